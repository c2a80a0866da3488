package org.pgwatchdog.replication.rules;

import java.time.Duration;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.Trouble.Code;

/// Notices a primary that answers queries but completes no commits, which no health check detects.
final class PrimaryProgress {
    /// How long commits must have been stuck before an operator is told.
    private static final Duration NOTICE = Duration.ofSeconds(5);

    private final Duration stallTimeout;
    private final SynchronousMode mode;
    private Duration now = Duration.ZERO;
    private Duration flushedAt = Duration.ZERO;
    private Duration confirmedAt = Duration.ZERO;
    private Report last = Report.unknown(-1);

    PrimaryProgress(FailoverLimits limits) {
        this.stallTimeout = limits.stallTimeout();
        this.mode = limits.synchronous();
    }

    /// Takes note of one report. Both conditions must hold in consecutive reports, because each is normal for a moment.
    void note(Duration time, Report own) {
        now = time;
        if (!persists(own, Flag.WRITING_WAL) || !own.position().equals(last.position())) {
            flushedAt = now;
        }
        if (!persists(own, Flag.COMMITS_WAIT)) {
            confirmedAt = now;
        }
        last = own;
    }

    private boolean persists(Report own, Flag flag) {
        return own.has(flag) && last.has(flag);
    }

    /// Whether the primary has been unable to write WAL for longer than the operator allows.
    boolean hasStalledTooLong() {
        return !stallTimeout.isZero() && now.minus(flushedAt).compareTo(stallTimeout) >= 0;
    }

    /// Why commits do not complete; [Trouble#NONE] if they do.
    Trouble trouble() {
        if (now.minus(flushedAt).compareTo(NOTICE) >= 0) {
            return new Trouble(
                    Code.WAL_STALLED,
                    "the primary cannot commit, because writes to pg_wal do not complete",
                    stallTimeout.isZero()
                            ? "check the storage; set replication_stall_timeout to have such a primary replaced"
                            : "check the storage; the primary is replaced after "
                                    + stallTimeout.toSeconds()
                                    + " s");
        }
        if (now.minus(confirmedAt).compareTo(NOTICE) >= 0) {
            return new Trouble(
                    Code.COMMITS_WAIT,
                    "commits wait for a synchronous standby (synchronous_standby_names = '"
                            + last.server().synchronousNames()
                            + "')",
                    switch (mode) {
                        case OFF ->
                                "restore a standby, or clear synchronous_standby_names and reload to commit without a standby";
                        case ON ->
                                "restore a standby; pgwatchdog events shows why the primary cannot commit without a standby";
                        case STRICT ->
                                "restore a standby, or set replication_synchronous = 'on' to commit without a standby";
                    });
        }
        return Trouble.NONE;
    }
}
