package org.pgwatchdog.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Changes of route tables that take effect after their node has let go.
@Tag("slow")
final class LateWritesTest {
    private static final int SEEDS_MAX = 100;

    @Test
    void theyHappen() {
        List<SimCluster> worlds = new ArrayList<>();
        for (long seed = 0; seed < 10; seed++) {
            SilentRun.of(SilentRun.three(Profile.LATE_WRITES, seed), worlds::add);
        }
        assertThat(worlds.stream().mapToInt(world -> world.routes.staleChanges()).sum())
                .isGreaterThan(5);
    }

    @Test
    void aLeaderThatNeverLooksAtItsRoutesIsCaught() {
        RouteJudge blind =
                new RouteJudge() {
                    @Override
                    public List<Integer> judge(Look look) {
                        return List.of();
                    }

                    @Override
                    public void repaired(Duration now, int table, int changes) {}
                };
        String complaint = "";
        for (long seed = 0; seed < SEEDS_MAX && complaint.isEmpty(); seed++) {
            complaint =
                    SilentRun.of(
                                    SilentRun.three(Profile.LATE_WRITES, seed),
                                    world ->
                                            world.routes.judgedBy(
                                                    () -> blind, Duration.ofSeconds(6)))
                            .detail();
        }
        assertThat(complaint).contains("table").contains("leads to n");
    }
}
