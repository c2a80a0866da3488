package org.pgwatchdog.replication.rules;

import java.time.Duration;

/// The operator's limits for automatic failovers.
///
/// @param maxLossBytes `replication_max_loss`: the most WAL that an automatic failover may lose; negative for no limit
/// @param stallTimeout `replication_stall_timeout`: how long the primary may be unable to write WAL before it is replaced;
///     zero to report this only
public record FailoverLimits(long maxLossBytes, Duration stallTimeout) {
    /// No limits, as in a configuration that has neither parameter.
    public static final FailoverLimits NONE = new FailoverLimits(-1, Duration.ZERO);

    /// Whether an automatic failover may lose this much WAL.
    public boolean permitsLoss(long bytes) {
        return maxLossBytes < 0 || bytes <= maxLossBytes;
    }
}
