package org.pgwatchdog.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Wall clocks that are set while a cluster runs.
@Tag("slow")
final class ClockStepsTest {
    /// Only a process that starts reads its wall clock; in these profiles none does after the beginning.
    @ParameterizedTest
    @EnumSource(names = {"LOSSY_HEARTBEAT", "MINORITY_CUT", "ASYMMETRIC", "PAUSES"})
    void whoeverSetsThemChangesNothingAtAll(Profile profile) {
        for (long seed = 0; seed < 3; seed++) {
            SimulationOptions options = SilentRun.three(profile, seed);
            SimulationResult right =
                    SilentRun.of(options, world -> world.wallClocks.begin(Duration.ZERO));
            SimulationResult wrong =
                    SilentRun.of(options, world -> world.wallClocks.begin(WallClocks.STEP_MAX));
            assertThat(wrong).isEqualTo(right);
        }
    }

    @Test
    void heartbeatsWithTheTimeOfTheWallClockAreCaught() {
        assertThat(complaint(HeartbeatHabits.NATIVE, WallClocks.STEP_MAX)).contains("for dead");
        assertThat(complaint(HeartbeatHabits.NATIVE, Duration.ZERO)).isEmpty();
    }

    private static String complaint(HeartbeatHabits habits, Duration stepMax) {
        return firstComplaint(
                Profile.PAUSES,
                5,
                world -> {
                    world.wallClocks.breakHabits(habits);
                    world.wallClocks.begin(stepMax);
                });
    }

    /// A process that starts after its clock was set back sends older times than its predecessor.
    @Test
    void takingANodeForDeadWithoutAskingItIsCaught() {
        HeartbeatHabits hasty = new HeartbeatHabits(true, false);
        assertThat(
                        firstComplaint(
                                Profile.CLOCK_STEPS,
                                40,
                                world -> world.wallClocks.breakHabits(hasty)))
                .contains("for dead");
    }

    /// Of some seeds, or nothing.
    private static String firstComplaint(
            Profile profile, int seeds, Consumer<SimCluster> arrangement) {
        String complaint = "";
        for (long seed = 0; seed < seeds && complaint.isEmpty(); seed++) {
            complaint = SilentRun.of(SilentRun.three(profile, seed), arrangement).detail();
        }
        return complaint;
    }
}
