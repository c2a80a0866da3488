package org.pgwatchdog.replication.rules;

import java.util.List;
import java.util.Optional;
import org.pgwatchdog.replication.report.ReplayTime;
import org.pgwatchdog.replication.report.WalEnd;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.Trouble.Code;

/// Decides whether a standby is eligible for promotion, and whether its promotion would be quick. Failover, switchover
/// and the failover forecast all use these rules.
public final class Fitness {
    /// The problems that prevent a promotion, which are those of the data or the disk. Problems of the connection to
    /// the primary are not included. They also appear while a primary fails, and the limit on lost WAL covers their
    /// effect.
    ///
    /// For example, when the primary A fails, B may report that it is not streaming, and it can still be promoted. If C
    /// reports that it holds a different database, it cannot be promoted, because it has none of the cluster's data.
    private static final List<Code> BARRING =
            List.of(
                    Code.DISK_BROKEN,
                    Code.DISK_FULL,
                    Code.LOG_MISSING,
                    Code.OTHER_DATABASE,
                    Code.AHEAD_OF_PRIMARY,
                    Code.SECOND_PRIMARY,
                    Code.NEEDS_REWIND,
                    Code.REWIND_REFUSED,
                    Code.REWIND_FAILED);

    private static final String NO_NODE = "pgwatchdog does not answer on its host";

    private Fitness() {}

    /// Returns the known problem that prevents the promotion of this standby without `--force`; empty if there is none.
    ///
    /// @param primary the last report of the primary
    public static Optional<String> objection(Report standby, Report primary) {
        if (preventsPromotion(standby.trouble())) {
            return Optional.of(standby.trouble().toString());
        }
        if (standby.has(Flag.NODE_UNREACHABLE)) {
            return Optional.of(NO_NODE);
        }
        if (standby.has(Flag.REMOTE)) {
            return Optional.of("it is at another site; see pgwatchdog site switchover --help");
        }
        if (standby.has(Flag.LACKS_FILES) && !standby.has(Flag.ISOLATED)) {
            return Optional.of(
                    "it has run without files of a tablespace; to accept their loss, run: pgwatchdog database promote --force --to "
                            + standby.backend());
        }
        // A primary that was restarted as a standby may be promoted again, whatever its priority.
        if (standby.has(Flag.NEVER_PROMOTED) && !standby.has(Flag.ISOLATED)) {
            return Optional.of("backend_failover_priority" + standby.backend() + " is 0");
        }
        if (standby.has(Flag.NEEDS_RESTART) || standby.has(Flag.RECOVERY_TARGET)) {
            return standby.details()
                    .warning(Code.CONFIGURATION_ERROR)
                    .map(error -> "it needs a restart, and " + error);
        }
        // Only a pgwatchdog on its host could restart it with higher values.
        List<String> low = standby.details().limitsBelow(primary.details());
        return standby.has(Flag.REPLAY_PAUSED) && !low.isEmpty()
                ? Optional.of(
                        "its WAL replay is paused because "
                                + low.getFirst()
                                + " is lower than on the primary; raise it and restart the standby")
                : Optional.empty();
    }

    /// Whether this problem of a standby prevents its promotion without `--force`.
    public static boolean preventsPromotion(Trouble trouble) {
        return BARRING.contains(trouble.code());
    }

    /// Applies this node's failover priority for a backend to a report from another node. The backend is never promoted
    /// if its priority is 0 on either node.
    public static Report withPriority(Report report, FailoverLimits limits) {
        boolean never = !limits.isEligible(report.backend());
        Details details = report.details();
        if (report.answers() && never != report.has(Flag.NEVER_PROMOTED)) {
            details =
                    details.with(
                            new Trouble(
                                    Code.SETTINGS_DIFFER,
                                    "backend_failover_priority"
                                            + report.backend()
                                            + " is 0 on only some nodes",
                                    "use the same value on all nodes, and restart pgwatchdog"));
        }
        return report.with(never ? details.with(Flag.NEVER_PROMOTED) : details);
    }

    /// Whether nothing shows that applications would fail after the promotion of this standby. A failover prefers such a
    /// standby, but does not wait for one.
    public static boolean servesApplications(Report standby) {
        return !standby.has(Flag.NOT_READY);
    }

    /// Whether this standby can be expected to finish replaying its WAL quickly.
    public static boolean replaysPromptly(Report standby) {
        return !standby.has(Flag.REPLAY_PAUSED)
                && !standby.has(Flag.REPLAY_BLOCKED)
                && !standby.has(Flag.RESTORE_HANGS)
                && !standby.has(Flag.RECOVERY_TARGET)
                && !WalEnd.isDamaged(standby)
                && ReplayTime.backlog(standby) <= ReplayTime.negligibleLag(standby);
    }

    /// Whether this standby can be expected to finish replaying its WAL, however long that takes.
    static boolean replays(Report standby) {
        return replaysPromptly(standby) || ReplayTime.isAdvancing(standby);
    }

    /// Explains why a failover cannot rely on the WAL position of a standby that responds.
    static String whyNotComparable(Report standby) {
        if (WalEnd.isDamaged(standby)) {
            return "its WAL is damaged at " + WalEnd.replayable(standby).position();
        }
        if (standby.has(Flag.RELOAD_FAILS)) {
            return standby.details()
                    .warning(Code.CONFIGURATION_ERROR)
                    .map(Trouble::toString)
                    .orElse("its configuration has an error");
        }
        if (!standby.trouble().isNone()) {
            return standby.trouble().toString();
        }
        if (standby.has(Flag.NODE_UNREACHABLE)) {
            return NO_NODE;
        }
        if (standby.has(Flag.UNWRITABLE)) {
            return "its disk is full or not writable";
        }
        return standby.receiver().activity() == Report.Activity.BUSY
                ? "it is still replaying WAL, or its WAL receiver has not stopped"
                : "it is on another timeline, or its WAL receiver has not stopped";
    }
}
