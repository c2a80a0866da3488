package org.pgwatchdog.bridge.engine;

import java.time.Duration;
import org.pgwatchdog.core.model.MonotonicTime;

/// Requests that an earlier process of this node may have left in the queue of the local Pgpool-II. Pgpool-II works on no request
/// while it searches for a primary, so such a request can detach a standby long after that process has ended. [OwnChanges] does not
/// know of it, and it must not be taken for an operator's decision.
final class InheritedRequests {
    /// The time in which Pgpool-II empties its queue after it has found a primary.
    private static final Duration DRAINING = Duration.ofSeconds(3);

    private MonotonicTime until = MonotonicTime.ZERO;

    /// Takes note of this process's first view of Pgpool-II.
    void first(PoolView view, MonotonicTime now) {
        until = now.plus(hasPrimary(view) ? DRAINING : EngineLimits.OWN_CHANGE_MEMORY);
    }

    void seen(PoolView view, MonotonicTime now) {
        if (hasPrimary(view)) {
            until = until.earlierOf(now.plus(DRAINING));
        }
    }

    boolean arePossible(MonotonicTime now) {
        return now.isBefore(until);
    }

    private static boolean hasPrimary(PoolView view) {
        return view.isAttached(view.primary());
    }
}
