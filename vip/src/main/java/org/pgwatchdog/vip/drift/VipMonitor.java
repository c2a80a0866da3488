package org.pgwatchdog.vip.drift;

import java.time.Duration;
import java.util.Map;

/// Checks one of the places that decide where the virtual IP leads, such as a route table, and can repair it. Calls
/// block for about their limit at most, are made from worker threads, and end early when interrupted. A call never
/// waits for one that raises or drops the address, nor delays it.
public interface VipMonitor {
    /// Its name in the metrics, such as `aws_route_table`.
    String method();

    /// Checks without changing anything.
    ///
    /// @param thorough whether to check also what raising the address will need, which opens connections in advance
    VipLook look(Duration limit, boolean thorough);

    /// Makes one item lead to this node again. Does nothing if this node no longer holds the address
    /// ([Mended.Withheld]).
    Mended repair(MonitorId what, Duration limit);

    /// Changes of each item, beyond the first, that raising the address has needed since this node last released it.
    /// Others may have undone the earlier ones, so they count as repairs.
    default Map<MonitorId, Integer> changedAgain() {
        return Map.of();
    }

    /// Finds out who is behind a target, for messages.
    ///
    /// @return empty if that is unknown
    default String who(String target, Duration limit) {
        return "";
    }
}
