package org.pgwatchdog.simulator;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;

/// Runs without output, for tests.
final class SilentRun {
    static final Duration SHORT = SimulationOptions.hours(new BigDecimal("0.05"));

    private SilentRun() {}

    static SimulationResult of(SimulationOptions options) {
        return new Simulation(options).run();
    }

    static SimulationResult of(SimulationOptions options, SimulatedCore.Maker coreMaker) {
        return new Simulation(options, coreMaker, () -> 0).run();
    }

    /// A run in a world that was changed before it began.
    static SimulationResult of(SimulationOptions options, Consumer<SimCluster> arrangement) {
        return new Simulation(options).arranged(arrangement).run();
    }

    /// Three nodes, the short time.
    static SimulationOptions three(Profile profile, long seed) {
        return SimulationOptions.of(
                seed, OptionalInt.of(3), Optional.of(SHORT), Optional.of(profile));
    }

    static SimulationOptions drawn(long seed) {
        return SimulationOptions.of(
                seed, OptionalInt.empty(), Optional.of(SHORT), Optional.empty());
    }

    /// What a failing test prints: enough to repeat it.
    static String report(SimulationResult result) {
        return result.kind()
                + ": "
                + result.detail()
                + "\nreplay: "
                + result.options().replayCommand()
                + "\n"
                + String.join("\n", result.lastLines());
    }
}
