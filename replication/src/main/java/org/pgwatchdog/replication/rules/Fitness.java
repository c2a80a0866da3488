package org.pgwatchdog.replication.rules;

import java.util.List;
import java.util.Optional;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.Trouble.Code;

/// Whether a standby may be promoted, and whether that would be quick. Failover, switchover and forecast all ask here.
public final class Fitness {
    /// Problems of the data or of the disk. Problems of the connection to the primary are not among them: they also appear
    /// while a primary fails, and what they cost is covered by the limit on lost WAL.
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

    private Fitness() {}

    /// The known problem that keeps this standby from being promoted without `--force`.
    ///
    /// @param primary the last report of the primary
    public static Optional<String> objection(Report standby, Report primary) {
        if (BARRING.contains(standby.trouble().code())) {
            return Optional.of(standby.trouble().toString());
        }
        // A primary that was restarted as a standby keeps its role, whatever its priority is.
        if (standby.has(Flag.NEVER_PROMOTED) && !standby.has(Flag.ISOLATED)) {
            return Optional.of("backend_failover_priority" + standby.backend() + " is 0");
        }
        if (standby.has(Flag.NEEDS_RESTART)) {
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

    /// A report of another node, with the priority that this node has for the backend. The value 0 counts if either node has it.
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

    /// Whether it will have replayed all of its WAL in a moment.
    public static boolean replaysPromptly(Report standby) {
        return !standby.has(Flag.REPLAY_PAUSED)
                && !standby.has(Flag.REPLAY_BLOCKED)
                && !standby.has(Flag.RESTORE_HANGS)
                && standby.position().offset() - standby.server().replayed() <= Upkeep.LAG_MAX;
    }

    /// Why a failover cannot rely on the position of a standby that answers.
    static String whyNotComparable(Report standby) {
        if (standby.has(Flag.RELOAD_FAILS)) {
            return standby.details()
                    .warning(Code.CONFIGURATION_ERROR)
                    .map(Trouble::toString)
                    .orElse("its configuration has an error");
        }
        if (!standby.trouble().isNone()) {
            return standby.trouble().toString();
        }
        return standby.receiver().activity() == Report.Activity.BUSY
                ? "it is still replaying WAL"
                : "it is on another timeline, or its WAL receiver has not stopped";
    }
}
