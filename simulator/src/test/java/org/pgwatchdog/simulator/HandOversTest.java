package org.pgwatchdog.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Hand-overs in which something happens to one of the nodes: two hosts have the address only as the two have agreed, and
/// never three.
@Tag("slow")
final class HandOversTest {
    private static final int SEEDS = 40;

    @Test
    void onlyTheLeaderAndItsSuccessorHaveTheAddressAtOnce() {
        int overlaps = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            int nodes = seed % 2 == 0 ? 3 : 5;
            SimulationResult result =
                    SilentRun.of(
                            SimulationOptions.of(
                                    seed,
                                    OptionalInt.of(nodes),
                                    Optional.of(SilentRun.SHORT),
                                    Optional.of(Profile.HAND_OVERS)));
            assertThat(result.ok()).as(() -> SilentRun.report(result)).isTrue();
            overlaps += result.longestOverlap().isZero() ? 0 : 1;
        }
        assertThat(overlaps).as("runs in which two had it").isGreaterThan(SEEDS / 3);
    }
}
