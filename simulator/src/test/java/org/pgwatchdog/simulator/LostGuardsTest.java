package org.pgwatchdog.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Leaders that are killed together with the guard of their address: never two hosts with it, whatever lives on them.
@Tag("slow")
final class LostGuardsTest {
    private static final int SEEDS = 40;

    @Test
    void theSuccessorWaitsForTheKernel() {
        for (long seed = 0; seed < SEEDS; seed++) {
            SimulationResult result = SilentRun.of(SilentRun.three(Profile.LOST_GUARDS, seed));
            assertThat(result.ok()).as(() -> SilentRun.report(result)).isTrue();
        }
    }
}
