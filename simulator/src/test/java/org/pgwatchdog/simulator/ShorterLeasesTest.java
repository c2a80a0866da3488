package org.pgwatchdog.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Leaders that keep shorter times while every node that is there runs pgwatchdog, and change them as natives come and
/// go: the guarantees are those of any lease.
@Tag("slow")
final class ShorterLeasesTest {
    private static final int SEEDS = 60;

    @Test
    void noTwoNodesHoldTheAddressWhileTimesChange() {
        for (long seed = 0; seed < SEEDS; seed++) {
            SimulationResult result = SilentRun.of(SilentRun.three(Profile.SHORTER_LEASES, seed));
            assertThat(result.ok()).as(() -> SilentRun.report(result)).isTrue();
        }
    }
}
