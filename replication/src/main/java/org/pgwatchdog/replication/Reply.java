package org.pgwatchdog.replication;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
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
/// @param lastPrimary what the answering node last saw of the cluster's primary; null if it does not say
public record Reply(
        Trouble failure,
        String text,
        Report report,
        WalHistory history,
        long bytes,
        boolean busy,
        @Nullable LastPrimary lastPrimary) {
    /// A report of the cluster's primary, which a leader may need after that primary and the previous leader are gone.
    public record LastPrimary(Report report, long ageMillis) {
        public LastPrimary {
            Objects.requireNonNull(report);
        }
    }

    public Reply {
        Objects.requireNonNull(failure);
        Objects.requireNonNull(report);
        Objects.requireNonNull(history);
    }

    /// A reply that says nothing about the primary.
    public Reply(
            Trouble failure,
            String text,
            Report report,
            WalHistory history,
            long bytes,
            boolean busy) {
        this(failure, text, report, history, bytes, busy, null);
    }

    Reply with(Report other) {
        return new Reply(failure, text, other, history, bytes, busy, lastPrimary);
    }

    Reply with(LastPrimary seen) {
        return new Reply(failure, text, report, history, bytes, busy, seen);
    }

    static Reply of(Report report) {
        return new Reply(Trouble.NONE, "", report, WalHistory.NONE, 0, false);
    }

    /// An order that was carried out.
    public static Reply done(int backend, String text) {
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
