package org.pgwatchdog.simulator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.bridge.engine.BridgeEvent;

/// The primary address waits for a silent host as long as necessary, and no longer. Host 0 has the primary and the leader.
@Tag("slow")
final class JointAddressTest {
    private static final long OUTAGE = 15_000;

    @Test
    void theWaitCountsFromTheEndOfTheOldLease() {
        Consumer<JointRun> faults =
                run -> {
                    World world = run.world;
                    isolateFirstHost(run);
                    run.passUntil(() -> world.cluster.primary() > 0);
                    long possible =
                            Math.max(world.now(), world.hosts.getFirst().primaryAddressUntil);
                    run.passUntil(world.hosts.get(world.cluster.primary())::hasPrimaryAddress);
                    assertThat(world.now() - possible).as("needless milliseconds").isLessThan(500);
                };
        assertThat(complaints(Mutant.NONE, faults)).isEmpty();
    }

    @Test
    void theAddressWaitsForAPermitOfTheCurrentLeader() {
        Consumer<JointRun> faults =
                run -> {
                    run.cluster.leadingNode().orElseThrow().core.handOverTo(1);
                    run.pass(10_000);
                    isolateFirstHost(run);
                    voteAgainstFirstHost(run);
                };
        assertThatOnlyTheMutantFails(Mutant.DOES_NOT_WAIT_FOR_A_SILENT_HOST, faults);
    }

    /// The successor has not heard from the leader for long. The leader is then killed, so that the third node votes at once.
    @Test
    void theAddressWaitsForALeaseThatWasRenewedThroughTheThirdNode() {
        Consumer<JointRun> faults =
                run -> {
                    World world = run.world;
                    SimHost old = world.hosts.getFirst();
                    world.hosts.get(1).cutUntil = world.now() + 2500;
                    world.cluster.networkChanged();
                    run.pass(2400);
                    old.killDaemon();
                    run.pass(90);
                    isolateFirstHost(run);
                    run.passUntil(() -> world.cluster.leader().isPresent());
                    run.pass(50);
                    voteAgainstFirstHost(run);
                    run.pass(OUTAGE);
                    old.startDaemon();
                };
        assertThatOnlyTheMutantFails(Mutant.IGNORES_THE_EXPIRIES_OF_OTHER_NODES, faults);
    }

    /// The failover then begins as soon as fencing allows it.
    private static void voteAgainstFirstHost(JointRun run) {
        run.cluster.nodes().stream()
                .filter(node -> node.core.id() != 0)
                .forEach(node -> node.bridge.offer(new BridgeEvent.HostSilent(0)));
    }

    private static void isolateFirstHost(JointRun run) {
        run.world.hosts.getFirst().isolatedUntil = run.world.now() + OUTAGE;
        run.world.cluster.networkChanged();
    }

    private static void assertThatOnlyTheMutantFails(Mutant mutant, Consumer<JointRun> faults) {
        assertThat(complaints(Mutant.NONE, faults)).as("SAFETY").isEmpty();
        assertThat(complaints(mutant, faults)).anyMatch(text -> text.startsWith(mutant.complaint));
    }

    private static List<String> complaints(Mutant mutant, Consumer<JointRun> faults) {
        return LongStream.of(0, 2, 4, 6)
                .mapToObj(seed -> new JointRun(seed, mutant))
                .map(run ->
                        run.run(() -> {
                            if (run.leader().id != 0) {
                                run.cluster.leadingNode().orElseThrow().core.handOverTo(0);
                                run.pass(10_000);
                            }
                            faults.accept(run);
                        }))
                .flatMap(Optional::stream)
                .toList();
    }
}
