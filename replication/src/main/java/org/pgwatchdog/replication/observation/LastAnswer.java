package org.pgwatchdog.replication.observation;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Report.State;
import org.pgwatchdog.replication.sql.Sql;

/// The last report in which a server has answered. A query that times out does not contradict it, but any other failure
/// does. Thread-safe.
public final class LastAnswer {
    /// How long an answer stays valid while queries time out. In this time a session that hangs is closed and replaced.
    static final Duration VALIDITY = Sql.PATIENCE.multipliedBy(2);

    private final LongSupplier nanoTime;
    private Report answer = Report.unknown(-1);
    private long answeredAt;
    private boolean valid;
    private boolean unanswered;
    private boolean commitsWait;

    public LastAnswer(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    public synchronized void note(Report report) {
        unanswered = !report.answers();
        if (report.answers()) {
            // A single report can catch the normal commit of a long statement.
            boolean worked = valid && answer.is(State.PRIMARY) && !answer.has(Flag.COMMITS_WAIT);
            commitsWait = report.has(Flag.COMMITS_WAIT) && !worked;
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
    public synchronized void invalidate() {
        valid = false;
    }

    /// The last answer, however old; the report of an unknown backend if there is none.
    public synchronized Report get() {
        return answer;
    }

    /// Whether the server has answered as a primary whose commits do not wait. This expires only while queries time out.
    public synchronized boolean showsWritablePrimary() {
        return valid && (!unanswered || isRecent()) && answer.is(State.PRIMARY) && !commitsWait;
    }

    private boolean isRecent() {
        return nanoTime.getAsLong() - answeredAt < VALIDITY.toNanos();
    }

    /// The last answer if it is still valid, and otherwise the given report.
    public synchronized Report orElse(Report silent) {
        return valid && isRecent() ? answer : silent;
    }
}
