package org.pgwatchdog.replication.rules;

import java.time.Duration;

/// The operator's limits for automatic failovers.
///
/// @param maxLossBytes `replication_max_loss`: the most WAL that an automatic failover may lose; negative for no limit
/// @param stallTimeout `replication_stall_timeout`: how long the primary may be unable to write WAL before it is replaced;
///     zero to report this only
/// @param synchronous `replication_synchronous`
public record FailoverLimits(
        long maxLossBytes, Duration stallTimeout, SynchronousMode synchronous) {
    /// No limits, as in a configuration that has none of these parameters.
    public static final FailoverLimits NONE = new FailoverLimits(-1, Duration.ZERO);

    /// Limits for a cluster whose operator manages `synchronous_standby_names`.
    public FailoverLimits(long maxLossBytes, Duration stallTimeout) {
        this(maxLossBytes, stallTimeout, SynchronousMode.OFF);
    }

    /// Whether an automatic failover may lose this much WAL.
    public boolean permitsLoss(long bytes) {
        return maxLossBytes < 0 || bytes <= maxLossBytes;
    }
}
