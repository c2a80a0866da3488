package org.pgwatchdog.core.message;

import java.time.Duration;
import java.util.List;

/// What a leader tells a node about the databases that this node guards: which may accept writes as the primary, and for
/// how long (docs/failover/safety.md, "Fencing of the primary").
///
/// @param answered the beacon whose answer the leader has received last
/// @param rest how long the permit lasts from when the node answered that beacon; zero if there is no new permit;
///     [#UNLIMITED] while the cluster has no leases to grant
/// @param allowed the backends that may be the primary
/// @param ending the backends to end, because another one is or will be the primary
/// @param orderly whether they are alive and replaced on purpose, so that their standbys are to receive everything first
/// @param resuming the backends that are to be the primary again, because no other has taken their place
public record PrimaryPermit(
        int answered,
        Duration rest,
        List<Integer> allowed,
        List<Integer> ending,
        boolean orderly,
        List<Integer> resuming) {
    /// Lasts until a leader grants a shorter one.
    public static final Duration UNLIMITED = Duration.ofDays(365);

    public PrimaryPermit {
        if (rest.isNegative()) {
            throw new IllegalArgumentException("a permit for " + rest);
        }
        allowed = List.copyOf(allowed);
        ending = List.copyOf(ending);
        resuming = List.copyOf(resuming);
    }

    public boolean isUnlimited() {
        return rest.compareTo(UNLIMITED) >= 0;
    }
}
