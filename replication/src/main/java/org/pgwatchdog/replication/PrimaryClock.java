package org.pgwatchdog.replication;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.scheduling.Scheduler;
import org.pgwatchdog.replication.membership.Member;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.step.Polling;

/// Remembers the clock of the primary's server. After a forced change, only that clock can tell which of its commits came later.
/// Thread-safe; only one thread at a time may call [#read].
final class PrimaryClock {
    private static final Duration PERIOD = Duration.ofMinutes(1);

    /// The time since a reading is shortened by one part in this many, because that clock may be slower than the local one.
    private static final int DRIFT_DIVISOR = 1000;

    private volatile @Nullable Reading last;

    private record Reading(long timeline, Instant time, long at) {}

    /// Asks this primary if that is due. Blocks, with a limit.
    void read(ClusterServers databases, Report primary) {
        Reading known = last;
        if (known == null
                || known.timeline() != primary.timeline()
                || Polling.since(known.at()).compareTo(PERIOD) > 0) {
            Reply reply = databases.send(Order.of(Order.Kind.READ_CLOCK, primary.backend()));
            ServerQuestions.timeIn(reply)
                    .filter(_ -> reply.report().is(Report.State.PRIMARY))
                    .ifPresent(time ->
                            last = new Reading(reply.report().timeline(), time, Scheduler.now()));
        }
    }

    /// The value of [Member#lostAt] for a change that is forced now, on a server with this timeline.
    long lostAt(long timeline) {
        Reading known = last;
        if (known == null || known.timeline() != timeline) {
            return Member.LOST_AT_ANY_TIME;
        }
        Duration passed = Polling.since(known.at());
        return Math.max(
                Member.LOST_AT_ANY_TIME,
                known.time().plus(passed).minus(passed.dividedBy(DRIFT_DIVISOR)).getEpochSecond());
    }
}
