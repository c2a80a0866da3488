package org.pgwatchdog.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.core.effect.NoticeCode;

/// Restarts of the leader's process: the address stays where it is, and whatever happens meanwhile, no other host has
/// it too.
@Tag("slow")
final class RestartsTest {
    private static final int SEEDS = 40;
    private static final int CALM_SEEDS = 8;
    private static final Duration LOOK_EVERY = Duration.ofMillis(5);
    private static final Duration LOOK_FOR = Duration.ofSeconds(8);

    @Test
    void neverDoTwoHostsHaveTheAddress() {
        long restarts = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            SimulationResult result = SilentRun.of(SilentRun.three(Profile.RESTARTS, seed));
            assertThat(result.ok()).as(() -> SilentRun.report(result)).isTrue();
            restarts += result.notices().getOrDefault(NoticeCode.RESTARTED, 0L);
        }
        assertThat(restarts).isGreaterThan(SEEDS);
    }

    @Test
    void theAddressNeverMovesInAHealthyCluster() {
        for (long seed = 0; seed < CALM_SEEDS; seed++) {
            SimulationOptions options =
                    SimulationOptions.of(
                            seed,
                            OptionalInt.of(3),
                            Optional.of(SilentRun.SHORT),
                            Optional.of(Profile.NEW_CLUSTERS));
            SimulationResult result = SilentRun.of(options, RestartsTest::restartNowAndThen);
            assertThat(result.ok()).as(() -> SilentRun.report(result)).isTrue();
            assertThat(result.notices().get(NoticeCode.RESTARTED)).isEqualTo(2L * 10);
        }
    }

    private static void restartNowAndThen(SimCluster cluster) {
        for (int count = 0; count < 10; count++) {
            cluster.timeline.after(
                    Duration.ofSeconds(70 + 10L * count), () -> restartLeader(cluster));
        }
    }

    private static void restartLeader(SimCluster cluster) {
        List<SimHost> before = cluster.segment.holders();
        cluster.restart(before.getFirst(), Duration.ofMillis(700));
        for (Duration at = LOOK_EVERY; at.compareTo(LOOK_FOR) < 0; at = at.plus(LOOK_EVERY)) {
            cluster.timeline.after(
                    at,
                    () -> {
                        if (!cluster.segment.holders().equals(before)) {
                            throw Violation.safety("a restart has moved the address");
                        }
                    });
        }
    }
}
