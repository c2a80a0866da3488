package org.pgwatchdog.replication;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Report.State;

/// The last report in which a server has answered. A query that times out does not contradict it, but any other failure
/// does. Thread-safe.
final class LastAnswer {
    /// How long an answer stays valid while queries time out. In this time a session that hangs is closed and replaced.
    static final Duration VALIDITY = Sql.PATIENCE.multipliedBy(2);

    private final LongSupplier nanoTime;
    private Report answer = Report.unknown(-1);
    private long answeredAt;
    private boolean valid;

    LastAnswer(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    synchronized void note(Report report) {
        if (report.answers()) {
            answer = report;
            answeredAt = nanoTime.getAsLong();
            valid = true;
        } else if (!report.has(Flag.QUERY_TIMED_OUT) || showsOtherRole(report)) {
            valid = false;
        }
    }

    /// Without an answer, the state comes from the files, and is [State#STARTING] for a standby. The system identifier is
    /// missing if the files could not be read in time.
    private boolean showsOtherRole(Report silent) {
        return !silent.systemId().isEmpty()
                && silent.is(State.STARTING) != answer.is(State.STANDBY);
    }

    /// Records that the server has ended all sessions.
    synchronized void invalidate() {
        valid = false;
    }

    /// The last answer, however old; the report of an unknown backend if there is none.
    synchronized Report get() {
        return answer;
    }

    /// The last answer if it is still valid, and otherwise the given report.
    synchronized Report orElse(Report silent) {
        return valid && nanoTime.getAsLong() - answeredAt < VALIDITY.toNanos() ? answer : silent;
    }
}
