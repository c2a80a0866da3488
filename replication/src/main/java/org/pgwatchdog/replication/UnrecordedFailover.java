package org.pgwatchdog.replication;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.report.Strays;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.Report;

/// Detects a failover that fencing does not know of, in a cluster without a record. The nodes forget a failover when they restart,
/// but the standbys that have followed its successor remain on that timeline.
record UnrecordedFailover(ClusterServers databases) {
    /// How long a former primary waits for the reports of the other servers.
    private static final Duration REPORTS_MAX = Duration.ofSeconds(1);

    /// Whether another server has left this primary, and is on a timeline that has branched off from its timeline.
    boolean hasReplaced(int primary) {
        List<Long> ended =
                reportsBesides(primary)
                        .filter(one ->
                                Strays.upstreamOf(one) != primary && !Strays.isKnownStray(one))
                        .filter(one -> !one.has(Flag.PROMOTED_BY_MISTAKE))
                        .flatMap(one -> one.details().history().stream())
                        .map(WalPosition::timeline)
                        .toList();
        return !ended.isEmpty() && ended.contains(databases.look(primary).timeline());
    }

    /// Whether another server is being promoted.
    boolean isReplacing(int primary) {
        return reportsBesides(primary).anyMatch(one -> one.is(Report.State.PROMOTING));
    }

    private Stream<Report> reportsBesides(int primary) {
        List<Integer> others =
                databases.names().keySet().stream().filter(id -> id != primary).toList();
        return databases.lookAt(others, REPORTS_MAX).stream();
    }
}
