package org.pgwatchdog.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.core.effect.NoticeCode;

/// Two nodes and a witness store keep the promises of three nodes, whatever happens to any of them.
@Tag("slow")
@Tag("night")
final class WitnessSeedsTest {
    private static final int SEEDS = Integer.getInteger("simulator.seeds", 100);

    /// A leader that is behind loses its lease for a moment; one that is elected again finishes its own failover.
    @ParameterizedTest
    @ValueSource(longs = {441, 455})
    void rareOrdersOfEventsKeepTheRules(long seed) {
        SimulationResult result =
                SilentRun.of(
                        new SimulationOptions(
                                2, seed, SilentRun.SHORT, Profile.WITNESSED_PRIMARIES));

        assertThat(result.ok()).as(() -> SilentRun.report(result)).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"WITNESS", "WITNESSED_PRIMARIES"})
    void everySeedKeepsItsPromises(Profile profile) {
        Set<NoticeCode> reached = EnumSet.noneOf(NoticeCode.class);
        for (long seed = 0; seed < SEEDS; seed++) {
            SimulationResult result =
                    SilentRun.of(new SimulationOptions(2, seed, SilentRun.SHORT, profile));
            assertThat(result.ok()).as(() -> SilentRun.report(result)).isTrue();
            reached.addAll(result.notices().keySet());
        }
        assertThat(reached)
                .contains(
                        NoticeCode.WITNESS_USED,
                        NoticeCode.WITNESS_LOST,
                        NoticeCode.WITNESS_FOUND,
                        NoticeCode.WITNESS_BEHIND);
    }
}
