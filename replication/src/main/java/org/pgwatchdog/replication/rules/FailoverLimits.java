package org.pgwatchdog.replication.rules;

import java.time.Duration;
import java.util.Map;

/// The operator's limits for automatic failovers.
///
/// @param maxLossBytes `replication_max_loss`: the most WAL that an automatic failover may lose; negative for no limit
/// @param stallTimeout `replication_stall_timeout`: how long the primary may be unable to write WAL before it is replaced;
///     zero to report this only
/// @param synchronous `replication_synchronous`
/// @param ranks by backend: a higher rank is preferred as the next primary, and zero is never chosen
/// @param confirmations `replication_synchronous_count`: how many standbys should confirm each commit
public record FailoverLimits(
        long maxLossBytes,
        Duration stallTimeout,
        SynchronousMode synchronous,
        Map<Integer, Integer> ranks,
        int confirmations) {
    /// No limits, as in a configuration that has none of these parameters.
    public static final FailoverLimits NONE = new FailoverLimits(-1, Duration.ZERO);

    public FailoverLimits {
        ranks = Map.copyOf(ranks);
    }

    /// Limits for a cluster in which one standby confirms each commit.
    public FailoverLimits(
            long maxLossBytes,
            Duration stallTimeout,
            SynchronousMode synchronous,
            Map<Integer, Integer> ranks) {
        this(maxLossBytes, stallTimeout, synchronous, ranks, 1);
    }

    /// Limits for a cluster in which all backends are equally preferred.
    public FailoverLimits(long maxLossBytes, Duration stallTimeout, SynchronousMode synchronous) {
        this(maxLossBytes, stallTimeout, synchronous, Map.of());
    }

    /// Limits for a cluster whose operator manages `synchronous_standby_names`.
    public FailoverLimits(long maxLossBytes, Duration stallTimeout) {
        this(maxLossBytes, stallTimeout, SynchronousMode.OFF);
    }

    public int rankOf(int backend) {
        return ranks.getOrDefault(backend, 1);
    }

    /// Whether this backend may be promoted, and may be a synchronous standby.
    public boolean isEligible(int backend) {
        return rankOf(backend) > 0;
    }

    /// Whether an automatic failover may lose this much WAL.
    public boolean permitsLoss(long bytes) {
        return maxLossBytes < 0 || bytes <= maxLossBytes;
    }
}
