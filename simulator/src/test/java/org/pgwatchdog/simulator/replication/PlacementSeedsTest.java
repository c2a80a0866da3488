package org.pgwatchdog.simulator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pgwatchdog.simulator.replication.PlacementRun.Change;

/// The real rules of `leader_follows_primary` keep the promises of a [PlacementRun]. In the scenarios, host 0 begins with both roles.
@Tag("slow")
final class PlacementSeedsTest {
    private static final int SEEDS = Integer.getInteger("placement.seeds", 10);

    @Test
    void allPromisesHold() {
        Long only = Long.getLong("joint.seed");
        if (only != null) {
            PlacementRun run = new PlacementRun(World.joint(only, Mutant.NONE));
            Optional<String> complaint = run.run();
            run.world.story.forEach(System.out::println);
            assertThat(complaint).isEmpty();
            return;
        }
        List<String> failures = new ArrayList<>();
        int moves = 0;
        long first = Long.getLong("placement.firstSeed", 0);
        for (long seed = first; seed < first + SEEDS; seed++) {
            PlacementRun run = new PlacementRun(World.joint(seed, Mutant.NONE));
            String option = "-Djoint.seed=" + seed;
            run.run().ifPresent(text -> failures.add(option + ": " + text));
            moves += run.world.leaderMoves;
        }
        assertThat(failures).isEmpty();
        assertThat(moves).as("moves of the leader").isGreaterThan(SEEDS / 2);
    }

    /// The next leader resumes a switchover whose successor was promoted by a frozen leader. Both servers then run as primaries.
    @Test
    void aResumedSwitchoverPermitsOnlyOnePrimary() {
        assertThat(new PlacementRun(World.joint(247, Mutant.NONE)).run()).isEmpty();
    }

    /// Two successors are lost before they have written the record, and only the first primary has followed the second one.
    @Test
    void aFormerPrimaryThatHasFollowedTheSuccessorIsPromoted() {
        assertThat(new PlacementRun(World.joint(1632, Mutant.NONE)).run()).isEmpty();
    }

    /// The leader has missed two failovers, and a restored standby is ready to confirm the commits of the first primary.
    @Test
    void aReplacedPrimaryIsTerminatedInsteadOfResumed() {
        PlacementRun run = new PlacementRun(World.joint(1848, Mutant.NONE));
        assertThat(run.run()).isEmpty();
        assertThat(run.world.story).anyMatch(line -> line.contains("the record shows a successor"));
    }

    @ParameterizedTest
    @EnumSource(names = {"SWITCHOVER", "CRASH"})
    void theLeaderFollowsOnlyWithTheSetting(Change change) {
        assertThat(play(true, run -> run.requireFollowing(change))).isEmpty();
        assertThat(play(false, run -> run.requireFollowing(change)).orElse(""))
                .startsWith(PlacementRun.APART);
    }

    @ParameterizedTest
    @EnumSource(names = {"SWITCHOVER", "CRASH"})
    void theLeaderStaysOnTheOnlyFitHostEvenAfterTheRepair(Change change) {
        Consumer<PlacementRun> scenario =
                run -> {
                    run.makeFollowersUnfit();
                    run.requireFollowing(change);
                    assertThat(run.run.cluster.primary()).isPositive();
                    run.world.hosts.forEach(host -> host.defects.remove(Defect.VIP_BLOCKED));
                    run.requireRest();
                    assertThat(run.run.leader().id).isZero();
                };
        assertThat(play(true, scenario)).isEmpty();
    }

    @Test
    void theRecordedPrimarysNodeWinsTheElectionAfterAPowerFailure() {
        Consumer<PlacementRun> scenario =
                run -> {
                    run.run.cluster.leadingNode().orElseThrow().switchOver(2);
                    run.run.pass(15_000);
                    int moves = run.world.leaderMoves;
                    run.requireFollowing(Change.BLACKOUT);
                    assertThat(run.run.leader().id).isEqualTo(2);
                    assertThat(run.world.leaderMoves).isEqualTo(moves);
                };
        assertThat(play(true, scenario)).isEmpty();
    }

    private static Optional<String> play(boolean follows, Consumer<PlacementRun> scenario) {
        PlacementRun run = new PlacementRun(new World(0, Mutant.NONE, _ -> Plan.scripted(3)));
        run.world.followsPrimary = follows;
        return run.run.run(() -> scenario.accept(run));
    }
}
