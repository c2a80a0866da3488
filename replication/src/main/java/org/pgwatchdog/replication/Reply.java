package org.pgwatchdog.replication;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.rules.WalHistory;
import org.pgwatchdog.replication.step.StepFailure;

/// The answer to an [Order].
///
/// @param failure why it was not carried out; [Trouble#NONE] if it was
/// @param text what was done, for an operator; may be empty
/// @param report the database afterwards
/// @param history for [Order.Kind#INSPECT]
/// @param bytes for [Order.Kind#CHECKPOINT]
/// @param busy whether an operator's order for this database is still being carried out
/// @param lastPrimary what the answering node last saw of the cluster's primary; null if it does not say
/// @param progress of the base backup that this database is receiving; null if there is none, or the node does not say
public record Reply(
        Trouble failure,
        String text,
        Report report,
        WalHistory history,
        long bytes,
        boolean busy,
        @Nullable LastPrimary lastPrimary,
        @Nullable Progress progress) {
    /// How much of a base backup has been copied.
    ///
    /// @param totalBytes an estimate, which grows if the database does
    public record Progress(long copiedBytes, long totalBytes) {}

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

    /// A reply that says nothing about a base backup.
    public Reply(
            Trouble failure,
            String text,
            Report report,
            WalHistory history,
            long bytes,
            boolean busy,
            @Nullable LastPrimary lastPrimary) {
        this(failure, text, report, history, bytes, busy, lastPrimary, null);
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
        return new Reply(failure, text, other, history, bytes, busy, lastPrimary, progress);
    }

    Reply with(LastPrimary seen) {
        return new Reply(failure, text, report, history, bytes, busy, seen, progress);
    }

    Reply withText(String other) {
        return new Reply(failure, other, report, history, bytes, busy, lastPrimary, progress);
    }

    Reply with(Progress now) {
        return new Reply(failure, text, report, history, bytes, busy, lastPrimary, now);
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

    /// An order that was refused, or that was not answered.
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
