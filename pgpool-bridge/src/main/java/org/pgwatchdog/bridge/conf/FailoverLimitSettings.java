package org.pgwatchdog.bridge.conf;

import java.time.Duration;
import java.util.List;

/// The limits for the automatic failovers of `manage_replication`.
///
/// @param maxLossBytes `replication_max_loss` in bytes; -1 means no limit
/// @param stallTimeout `replication_stall_timeout`; zero means that a stalled primary is only reported
public record FailoverLimitSettings(long maxLossBytes, Duration stallTimeout) {
    /// The name of the parameter that limits the loss of WAL.
    public static final String MAX_LOSS = "replication_max_loss";

    /// The name of the parameter that limits how long the primary may be unable to write WAL.
    public static final String STALL_TIMEOUT = "replication_stall_timeout";

    /// The name of the parameter that limits the primary's crash recovery if a standby can take over.
    public static final String CRASH_RECOVERY_TIMEOUT = "replication_crash_recovery_timeout";

    /// The name of the parameter that permits a switchover without an operator.
    public static final String AUTO_SWITCHOVER = "replication_auto_switchover";

    private static final long CRASH_RECOVERY_DEFAULT_SECONDS = 300;

    /// With a shorter timeout, a healthy primary could be terminated during a burst of disk activity.
    private static final Duration STALL_TIMEOUT_MIN = Duration.ofSeconds(10);

    static final List<OwnParameter> OWN =
            List.of(
                    Parameter.byteLimit(MAX_LOSS).clusterWide(),
                    Parameter.flag(AUTO_SWITCHOVER, false).clusterWide(),
                    Parameter.seconds(STALL_TIMEOUT, "0").clusterWide(),
                    Parameter.period(
                                    CRASH_RECOVERY_TIMEOUT,
                                    Long.toString(CRASH_RECOVERY_DEFAULT_SECONDS))
                            .clusterWide());

    static FailoverLimitSettings of(ConfigValues values) {
        return new FailoverLimitSettings(
                Long.parseLong(values.text(MAX_LOSS)), values.time(STALL_TIMEOUT));
    }

    /// Refuses a timeout that is too short, and warns about limits that have no effect. The latter is not an error, because
    /// a node must still start after an operator has turned `manage_replication` off.
    static void judge(ConfigValues values) {
        FailoverLimitSettings limits = of(values);
        Duration timeout = limits.stallTimeout();
        if (timeout.isPositive() && timeout.compareTo(STALL_TIMEOUT_MIN) < 0) {
            values.problem(
                    STALL_TIMEOUT,
                    "is so short that a busy primary could be terminated",
                    "at least "
                            + STALL_TIMEOUT_MIN.toSeconds()
                            + " seconds, or 0 to only report a stalled primary");
        }
        if (values.flag(ReplicationSettings.MANAGE)) {
            return;
        }
        String ignored = "has no effect, because manage_replication is off";
        if (limits.maxLossBytes() >= 0) {
            values.warning(MAX_LOSS, ignored, "-1");
        }
        if (values.flag(AUTO_SWITCHOVER)) {
            values.warning(AUTO_SWITCHOVER, ignored, "off");
        }
        if (timeout.isPositive()) {
            values.warning(STALL_TIMEOUT, ignored, "0");
        }
        if (values.time(CRASH_RECOVERY_TIMEOUT).toSeconds() != CRASH_RECOVERY_DEFAULT_SECONDS) {
            values.warning(
                    CRASH_RECOVERY_TIMEOUT, ignored, Long.toString(CRASH_RECOVERY_DEFAULT_SECONDS));
        }
    }
}
