package org.pgwatchdog.simulator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A fault occurs at any moment of a switchover from backend 0 to backend 1. The cluster must continue with all
/// acknowledged commits. Times are milliseconds.
@Tag("slow")
@Tag("night")
final class SwitchoverSweepTest {
    private static final long STEP = 100;

    /// Long enough for the former primary to follow its successor.
    private static final long LAST = 6000;

    private static final long OUTAGE_MAX = 20_000;

    /// The leader first waits for the reply to the promotion.
    private static final long OUTAGE_WITHOUT_SUCCESSOR_MAX = 45_000;

    /// How many runs each moment gets. The leader's host changes from run to run.
    private static final int ROUNDS = Integer.getInteger("joint.sweeps", 1);

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void theOtherHostsContinue(int lost) {
        List<String> failures = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            for (long step = 0; step <= LAST / STEP; step++) {
                long seed = (round * 3L + lost) * 100 + step;
                if (Long.getLong("joint.seed", seed) == seed) {
                    play(seed, (int) (round + step) % 3, lost, step * STEP)
                            .ifPresent(text -> failures.add("-Djoint.seed=" + seed + ": " + text));
                }
            }
        }
        assertThat(failures).isEmpty();
    }

    /// The former leader keeps running, and the next one completes the switchover.
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7})
    void aHandoverOfTheLeadershipDoesNotUndoTheSwitchover(int seed) {
        World world = new World(seed, Mutant.NONE, _ -> Plan.scripted(3));
        JointRun run = new JointRun(world);
        Runnable scenario =
                () -> {
                    JointNode leader = run.cluster.leadingNode().orElseThrow();
                    int nextLeader = (run.leader().id + 1 + seed % 2) % 3;
                    leader.core.handOverTo(nextLeader);
                    leader.switchOver(1);
                    run.awaitService(Checker.NOT_WELL, 10_000);
                    assertThat(run.leader().id).isEqualTo(nextLeader);
                    assertThat(run.cluster.primary()).isEqualTo(1);
                    assertThat(world.checker.promotions()).isEqualTo(1);
                };
        assertThat(run.run(scenario)).isEmpty();
    }

    private static Optional<String> play(long seed, int leader, int lost, long delay) {
        World world = new World(seed, Mutant.NONE, _ -> Plan.scripted(3));
        JointRun run = new JointRun(world);
        world.primaryOnly = seed % 2 == 1;
        world.followsPrimary = seed % 4 == 3;
        return run.run(() -> {
            if (run.leader().id != leader) {
                run.cluster.leadingNode().orElseThrow().core.handOverTo(leader);
                run.pass(3000);
            }
            assertThat(run.leader().id).isEqualTo(leader);
            run.cluster.leadingNode().orElseThrow().switchOver(1);
            run.pass(delay);
            world.log("FAULT host " + lost + " stays off");
            world.faults.powerOff(world.databases.get(lost));
            world.cluster.networkChanged();
            run.awaitService(
                    Checker.NOT_WELL, lost == 1 ? OUTAGE_WITHOUT_SUCCESSOR_MAX : OUTAGE_MAX);
            world.faults.powerOn(world.databases.get(lost));
        });
    }
}
