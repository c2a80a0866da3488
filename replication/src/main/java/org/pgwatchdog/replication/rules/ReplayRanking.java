package org.pgwatchdog.replication.rules;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import org.pgwatchdog.replication.report.ReplayTime;

/// Compares equally safe successors by the time that they need to replay all WAL of the most advanced standby.
final class ReplayRanking {
    /// How much longer clients may have to wait for a standby that is preferred for other reasons, such as its priority. The
    /// estimates vary, so a quarter of the shortest one is added.
    private static final Duration TOLERANCE = Duration.ofSeconds(10);

    private final long end;
    private final Duration acceptable;

    ReplayRanking(List<Report> candidates, Report furthest) {
        this.end = furthest.position().offset();
        Duration shortest =
                candidates.stream()
                        .map(one -> ReplayTime.toReach(one, end))
                        .min(Comparator.naturalOrder())
                        .orElse(Duration.ZERO);
        this.acceptable = shortest.plus(shortest.dividedBy(4)).plus(TOLERANCE);
    }

    /// Whether this standby would be ready not much later than the first one.
    boolean isAmongFirst(Report standby) {
        return ReplayTime.toReach(standby, end).compareTo(acceptable) <= 0;
    }

    /// Ranks a standby higher if it would be ready sooner. Fractions of a second do not count.
    Comparator<Report> byReadiness() {
        return Comparator.comparingLong(one -> -ReplayTime.toReach(one, end).toSeconds());
    }
}
