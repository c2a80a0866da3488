package org.pgwatchdog.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.rules.SafetyRules;

/// Rules that only matter where nodes with different settings live together.
@Tag("slow")
final class ChangingConfigsTest {
    /// Where the mutant shows.
    private static final long FIRST_SEED = 36;

    private static final int SEEDS_MAX = 150;

    @Test
    void aPromiseThatLastsAsLongAsTheOwnLeaseIsCaught() {
        SimulatedCore.Maker mutant =
                (config, id, memory) ->
                        SimulatedCore.with(
                                        new SafetyRules() {
                                            @Override
                                            public MonotonicTime boundUntil(
                                                    MonotonicTime received, Duration promised) {
                                                return received.plus(
                                                        config.lease().orElseThrow().length());
                                            }
                                        })
                                .make(config, id, memory);
        assertThat(isCaught(Profile.CHANGING_CONFIGS, SEEDS_MAX, mutant)).isTrue();
        assertThat(isCaught(Profile.FORGETFUL_VOTERS, 10, mutant)).isFalse();
    }

    /// Otherwise nothing of it would be tried.
    @Test
    void nodesWithDifferentSettingsLiveTogether() {
        List<SimCluster> worlds = new ArrayList<>();
        for (long seed = 0; seed < 5; seed++) {
            SilentRun.of(SilentRun.three(Profile.CHANGING_CONFIGS, seed), worlds::add);
        }
        assertThat(worlds.stream().mapToInt(world -> world.configFiles.mixtures()).sum())
                .isGreaterThan(10);
    }

    private static boolean isCaught(Profile profile, int seeds, SimulatedCore.Maker mutant) {
        for (long seed = FIRST_SEED; seed < FIRST_SEED + seeds; seed++) {
            SimulationResult result = SilentRun.of(SilentRun.three(profile, seed), mutant);
            if (result.kind() == SimulationResult.Kind.SAFETY) {
                return true;
            }
        }
        return false;
    }
}
