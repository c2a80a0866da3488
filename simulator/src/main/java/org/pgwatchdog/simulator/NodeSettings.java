package org.pgwatchdog.simulator;

import static org.pgwatchdog.core.model.Durations.longer;

import java.time.Duration;
import org.pgwatchdog.core.model.WatchdogConfig;

/// The contents of one node's configuration file.
///
/// @param config the core's settings
/// @param keepalive the interval between two of its heartbeats (`wd_heartbeat_keepalive`)
/// @param deadtime the silence after which it counts another node as dead (`wd_heartbeat_deadtime`)
record NodeSettings(WatchdogConfig config, Duration keepalive, Duration deadtime) {
    /// The times that the checkers' limits depend on.
    Waits waits() {
        return new Waits(keepalive, deadtime, config.escalationPatience());
    }

    /// The times in the configuration that the checkers' limits depend on.
    ///
    /// @param patience how long the core lets an operation on the address run before it starts the opposite one anyway
    record Waits(Duration keepalive, Duration deadtime, Duration patience) {
        /// The longer one of each time.
        Waits atLeast(Waits other) {
            return new Waits(
                    longer(keepalive, other.keepalive),
                    longer(deadtime, other.deadtime),
                    longer(patience, other.patience));
        }
    }
}
