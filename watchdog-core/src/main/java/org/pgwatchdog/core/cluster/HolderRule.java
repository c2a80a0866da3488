package org.pgwatchdog.core.cluster;

import java.util.List;

/// Decides for [PrimaryPermits] which backend may accept writes.
interface HolderRule {
    /// Called in each step in which this node leads with a lease.
    ///
    /// @param asked whether this leader has received the other nodes' view of the backends
    void chooseHolder(boolean asked);

    /// Whether the host of these backends gets a new permit. Until then it keeps the permit of the previous leader, or the initial
    /// permit that it has after its first start.
    boolean isDecidedFor(List<Integer> guarded);

    /// Whether this backend may run as the primary.
    boolean isAllowed(int backend);

    /// Whether this running primary must be terminated, although no failover replaces it.
    boolean mustStop(int backend);
}
