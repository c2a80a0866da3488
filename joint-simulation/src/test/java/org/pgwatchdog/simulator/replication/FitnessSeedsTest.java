package org.pgwatchdog.simulator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pgwatchdog.replication.fitness.Handover;

/// The real rules of fitness keep the two promises of a [FitnessRun]. In the scenarios, host 0 begins with both roles.
@Tag("slow")
@Tag("night")
final class FitnessSeedsTest {
    private int predictions;
    private int handovers;

    @Test
    void allPromisesHold() {
        int runs =
                Seeds.requireNoComplaint(
                        "fitness", 24, FitnessSeedsTest::world, this::playAndCount);
        assertThat(predictions).as("losses after \"ready\"").isGreaterThan(runs / 8);
        assertThat(handovers).as("runs with a handover").isGreaterThan(runs / 8);
    }

    /// Half of the seeds have `bridge_primary_only`.
    private static World world(long seed) {
        World world = World.joint(seed, Mutant.NONE);
        world.primaryOnly = seed % 4 >= 2;
        return world;
    }

    private Optional<String> playAndCount(World world) {
        var run = new FitnessRun(world);
        Optional<String> complaint = run.run();
        predictions += run.testedPrediction ? 1 : 0;
        handovers += run.testedHandover ? 1 : 0;
        return complaint;
    }

    @ParameterizedTest
    @EnumSource(names = {"VIP_BLOCKED", "POOL_REFUSED", "PRIMARY_ADDRESS_BLOCKED"})
    void aRoleMovesToTheOnlyFitHost(Defect defect) {
        reveals(
                Mutant.NEVER_HANDS_OVER,
                run -> {
                    add(run, defect, 0, 1);
                    run.requireFitHolders(35_000);
                    assertThat(run.testedHandover).isTrue();
                });
    }

    @Test
    void theRolesStayIfAllHostsHaveTheSameDefects() {
        reveals(
                Mutant.HANDS_OVER_TO_ANY_HOST,
                run -> {
                    add(run, Defect.VIP_BLOCKED, 0, 1, 2);
                    add(run, Defect.PRIMARY_ADDRESS_BLOCKED, 0, 1, 2);
                    run.requireFitHolders(Handover.COOLDOWN.toMillis() + 35_000);
                });
    }

    @Test
    void thePredictionIsNotReadyWithoutAFitStandby() {
        reveals(
                Mutant.PREDICTS_WITHOUT_FINDINGS,
                run -> {
                    add(run, Defect.NO_CLOUD_API, 1, 2);
                    run.requireTruePrediction();
                });
    }

    @Test
    void theFitStandbyIsPromotedAlthoughItLags() {
        reveals(
                Mutant.PROMOTES_WITHOUT_FINDINGS,
                run -> {
                    add(run, Defect.NO_CLOUD_API, 1);
                    run.world.databases.get(2).receivesFrom = run.world.now() + 1000;
                    run.run.pass(900);
                    run.requireTruePrediction();
                    assertThat(run.testedPrediction).isTrue();
                });
    }

    @Test
    void aStandbyWithAFullDiskDoesNotPreventAFailover() {
        Consumer<FitnessRun> scenario =
                run -> {
                    add(run, Defect.DISK_FULL, 1);
                    run.run.pass(15_000);
                    run.requireTruePrediction();
                    assertThat(run.testedPrediction).isTrue();
                };
        assertThat(play(Mutant.NONE, scenario)).isEmpty();
    }

    private static void add(FitnessRun run, Defect defect, int... hosts) {
        for (int id : hosts) {
            run.world.hosts.get(id).defects.add(defect);
        }
        run.run.pass(2000);
    }

    private static void reveals(Mutant mutant, Consumer<FitnessRun> scenario) {
        assertThat(play(Mutant.NONE, scenario)).isEmpty();
        assertThat(play(mutant, scenario).orElse("")).startsWith(mutant.complaint);
    }

    private static Optional<String> play(Mutant mutant, Consumer<FitnessRun> scenario) {
        FitnessRun run = new FitnessRun(new World(0, mutant, _ -> Plan.scripted(3)));
        return run.run.run(() -> scenario.accept(run));
    }
}
