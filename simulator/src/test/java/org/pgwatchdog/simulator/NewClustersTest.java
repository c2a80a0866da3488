package org.pgwatchdog.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.rules.SafetyRules;

/// Clusters whose nodes start for the first time, one after the other.
@Tag("slow")
final class NewClustersTest {
    private static final int SEEDS = 40;

    @Test
    void theAddressIsThereTwoSecondsAfterAMajorityRuns() {
        for (long seed = 0; seed < SEEDS; seed++) {
            SimulationResult result = SilentRun.of(options(seed));
            assertThat(result.ok()).as(() -> SilentRun.report(result)).isTrue();
        }
    }

    @Test
    void nodesThatWaitForPromisesNobodyHoldsAreCaught() {
        SimulatedCore.Maker cautious =
                SimulatedCore.with(
                        new SafetyRules() {
                            @Override
                            public boolean mayOweAnother(
                                    SortedSet<NodeId> suspects, NodeId candidate) {
                                return true;
                            }
                        });
        String complaint = "";
        for (long seed = 0; seed < SEEDS && complaint.isEmpty(); seed++) {
            complaint = SilentRun.of(options(seed), cautious).detail();
        }
        assertThat(complaint).contains("a majority of new nodes runs for 2 s");
    }

    private static SimulationOptions options(long seed) {
        return SimulationOptions.of(
                seed,
                OptionalInt.empty(),
                Optional.of(SilentRun.SHORT),
                Optional.of(Profile.NEW_CLUSTERS));
    }
}
