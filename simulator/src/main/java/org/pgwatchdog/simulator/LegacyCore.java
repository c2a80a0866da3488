package org.pgwatchdog.simulator;

import org.pgwatchdog.core.legacy.LegacyConfig;
import org.pgwatchdog.core.legacy.LegacyEffect;
import org.pgwatchdog.core.legacy.LegacyEvent;
import org.pgwatchdog.core.legacy.LegacyRules;
import org.pgwatchdog.core.legacy.LegacySnapshot;
import org.pgwatchdog.core.legacy.LegacyWatchdog;
import org.pgwatchdog.core.legacy.message.WallTime;
import org.pgwatchdog.core.model.MonotonicTime;

/// The cores for Pgpool-II 3.3 and 3.4. As with [SimulatedCore], tests can replace them by broken ones.
final class LegacyCore {
    private LegacyCore() {}

    /// Creates the core for one process of a node.
    @FunctionalInterface
    interface Maker {
        SimulatedCore<LegacyEvent, LegacyEffect, LegacySnapshot> make(
                LegacyConfig config, MonotonicTime origin, WallTime wall);
    }

    /// The real core.
    static SimulatedCore<LegacyEvent, LegacyEffect, LegacySnapshot> real(
            LegacyConfig config, MonotonicTime origin, WallTime wall) {
        return with(LegacyRules.STANDARD).make(config, origin, wall);
    }

    /// The real core with other safety rules.
    static Maker with(LegacyRules rules) {
        return (config, origin, wall) -> {
            LegacyWatchdog watchdog = new LegacyWatchdog(config, origin, wall, rules);
            return SimulatedCore.of(watchdog, watchdog::snapshot);
        };
    }
}
