package org.pgwatchdog.simulator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pgwatchdog.simulator.replication.PlacementRun.Change;

/// The real rules of `leader_follows_primary` keep the promises of a [PlacementRun]. In the scenarios, host 0 begins with both roles.
@Tag("slow")
@Tag("night")
final class PlacementSeedsTest {
    private int leaderMoves;

    @Test
    void allPromisesHold() {
        int runs =
                Seeds.requireNoComplaint(
                        "placement",
                        10,
                        seed -> World.joint(seed, Mutant.NONE),
                        this::playAndCount);
        assertThat(leaderMoves).as("moves of the leader").isGreaterThan(runs / 2);
    }

    private Optional<String> playAndCount(World world) {
        Optional<String> complaint = new PlacementRun(world).run();
        leaderMoves += world.leaderMoves;
        return complaint;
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

    /// The preference is only a head start, which a node gives if it has already heard from the primary's node. With this seed, all have.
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
        PlacementRun run = new PlacementRun(new World(2, Mutant.NONE, _ -> Plan.scripted(3)));
        run.world.followsPrimary = follows;
        return run.run.run(() -> scenario.accept(run));
    }
}
