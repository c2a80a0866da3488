package org.pgwatchdog.replication;

import java.util.Objects;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.rules.WalHistory;

/// The answer to an [Order].
///
/// @param failure why it was not carried out; [Trouble#NONE] if it was
/// @param text what was done, for an operator; may be empty
/// @param report the database afterwards
/// @param history for [Order.Kind#INSPECT]
/// @param bytes for [Order.Kind#CHECKPOINT]
/// @param busy whether an operator's order for this database is still being carried out
public record Reply(
        Trouble failure, String text, Report report, WalHistory history, long bytes, boolean busy) {
    public Reply {
        Objects.requireNonNull(failure);
        Objects.requireNonNull(report);
        Objects.requireNonNull(history);
    }

    static Reply of(Report report) {
        return new Reply(Trouble.NONE, "", report, WalHistory.NONE, 0, false);
    }

    static Reply done(int backend, String text) {
        return new Reply(Trouble.NONE, text, Report.unknown(backend), WalHistory.NONE, 0, false);
    }

    static Reply failed(int backend, Trouble why) {
        return new Reply(why, "", Report.unknown(backend), WalHistory.NONE, 0, false);
    }

    /// An order that was refused, or that nobody answered.
    public static Reply failed(int backend, String why) {
        return failed(backend, StepFailure.of(why).trouble());
    }

    public boolean succeeded() {
        return failure.isNone();
    }

    Reply orThrow() throws StepFailure {
        if (!succeeded()) {
            throw new StepFailure(failure);
        }
        return this;
    }
}
