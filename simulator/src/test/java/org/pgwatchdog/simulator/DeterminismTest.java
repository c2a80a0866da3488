package org.pgwatchdog.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pgwatchdog.simulator.Profile.Trait;

/// The simulator must repeat itself, or a failing seed is worth nothing.
@Tag("slow")
@Tag("night")
final class DeterminismTest {
    @ParameterizedTest
    @EnumSource
    void theSameSeedGivesTheSameTrace(Profile profile) {
        SimulationOptions options =
                SimulationOptions.of(
                        4711,
                        OptionalInt.of(profile.has(Trait.WITNESS_STORE) ? 2 : 4),
                        Optional.of(SilentRun.SHORT),
                        Optional.of(profile));
        SimulationResult first = SilentRun.of(options);
        SimulationResult second = SilentRun.of(options);
        assertThat(second).isEqualTo(first);
        assertThat(first.steps()).isGreaterThan(500);
    }

    @Test
    void anotherSeedGivesAnotherTrace() {
        assertThat(SilentRun.of(SilentRun.drawn(1)).traceHash())
                .isNotEqualTo(SilentRun.of(SilentRun.drawn(2)).traceHash());
    }

    /// Pins the draws across machines, JDKs and refactorings: a seed in a bug report stays good. Change
    /// the numbers only together with the list of past failures.
    @Test
    void theGeneratorsAreWhatTheyWere() {
        assertThat(new Seed(42).derive("network").next()).isEqualTo(NETWORK_42);
        assertThat(new Seed(42).derive("nemesis").next()).isEqualTo(NEMESIS_42);
    }

    private static final long NETWORK_42 = 6510484387395616205L;
    private static final long NEMESIS_42 = 6080116862053503114L;
}
