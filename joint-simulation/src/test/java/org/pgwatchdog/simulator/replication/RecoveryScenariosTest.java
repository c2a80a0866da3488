package org.pgwatchdog.simulator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.core.model.WatchdogState;
import org.pgwatchdog.replication.Order;
import org.pgwatchdog.replication.rules.SynchronousMode;
import org.pgwatchdog.replication.rules.Trouble;

/// A host stays off after several faults. The others must serve clients without it if the record proves that no commit is lost.
@Tag("slow")
final class RecoveryScenariosTest extends ScenarioFixture {
    @Test
    void aCandidateWhoseHostFailsDoesNotBlockTheElection() {
        Runnable scenario =
                () -> {
                    world.databases.forEach(world.faults::powerOff);
                    world.databases.forEach(world.faults::powerOn);
                    long limit = world.now() + FAILOVER;
                    while (hostIn(WatchdogState.PARTICIPATING_IN_ELECTION).isEmpty()
                            && world.now() < limit) {
                        run.pass(1);
                    }
                    // The voter must also have received the candidate's new state.
                    run.pass(5);
                    SimPostgres candidate = hostIn(WatchdogState.STANDING_FOR_LEADER).orElseThrow();
                    world.faults.powerOff(candidate);
                    run.pass(20_000);
                    assertThat(world.cluster.leader()).isPresent();
                    world.faults.powerOn(candidate);
                };
        assertThat(play(Mutant.NONE, 2, scenario)).isEmpty();
    }

    @Test
    void aDisconnectedStandbyKeepsItsSynchronousStandbysAfterResetAll() {
        Runnable scenario =
                () -> {
                    c.misconfiguredUntil = world.now() + FAILOVER;
                    c.crash();
                    world.faults.powerOff(a);
                    run.pass(FAILOVER / 2);
                    assertThat(b.isPrimary()).as("the failover waits for C").isFalse();
                    b.resetAll();
                    run.pass(3000);
                    b.reload();
                    assertThat(b.synchronous.running).as("SAFETY").isNotEmpty();
                    world.faults.powerOn(a);
                };
        assertThat(play(Mutant.NONE, 3, scenario)).isEmpty();
    }

    /// A failover may need that server's WAL, and only the thread that waits can start it.
    @Test
    void aServerThatAwaitsACheckpointForItsRewindIsStartedIfThePrimaryIsLost() {
        Runnable scenario =
                () -> {
                    a.write(5);
                    world.faults.powerOff(a);
                    run.awaitService(Checker.NOT_WELL, FAILOVER);
                    SimPostgres successor = world.databases.get(record().primary());
                    // The loss of the leader would end all requests to it.
                    if (leader().equals(successor.host)) {
                        world.cluster.loseLeader();
                    }
                    run.pass(15_000);
                    a.holdBack();
                    a.host.powered = true;
                    a.host.startDaemon();
                    world.cluster.pools.get(a.id).start();
                    successor.checkpointsFrom = world.now() + 10 * FAILOVER;
                    run.passUntil(() ->
                            world.story.stream()
                                    .anyMatch(line -> line.contains("REWIND as CRASHED")));
                    run.pass(500);
                    assertThat(a.runs()).isFalse();
                    successor.host.isolatedUntil = Long.MAX_VALUE;
                    run.pass(15_000);
                    assertThat(a.runs()).isTrue();
                    successor.checkpointsFrom = 0;
                    successor.host.isolatedUntil = 0;
                };
        assertThat(play(Mutant.NONE, 3, scenario)).isEmpty();
    }

    /// Pgpool-II has all backends, and does not answer while it searches for a primary.
    @Test
    void theFirstLeaderAfterAPowerFailureDoesNotWaitForPgpool() {
        Runnable scenario =
                () -> {
                    world.cluster.detach(c.id);
                    run.pass(3000);
                    world.databases.forEach(world.faults::powerOff);
                    world.databases.forEach(world.faults::powerOn);
                    assertThat(timeUntilPromotion()).isLessThan(8000);
                    run.pass(FAILOVER);
                    assertThat(world.cluster.isAttached(c.id)).isFalse();
                };
        assertThat(play(Mutant.NONE, 3, scenario)).isEmpty();
    }

    @Test
    void oneOfTwoHostsContinuesPromptlyAfterAPowerFailure() {
        Runnable scenario =
                () -> {
                    world.databases.forEach(world.faults::powerOff);
                    world.faults.powerOn(b);
                    assertThat(timeUntil(() -> world.cluster.leader().isPresent()))
                            .isBetween(5000L, 7000L);
                    assertThat(timeUntilPromotion()).isLessThan(8000);
                    run.pass(FAILOVER);
                    world.faults.powerOn(a);
                };
        assertThat(play(Mutant.NONE, 2, scenario)).isEmpty();
    }

    /// The first promotion has already ended the isolation of the server, which accepts no connections as a standby.
    @Test
    void anInterruptedPromotionWithoutSqlIsRepeated() {
        Runnable scenario =
                () -> {
                    world.faults.powerOff(b);
                    run.pass(FAILOVER);
                    a.overflowed = true;
                    a.crash();
                    run.passUntil(a::isPromoting);
                    world.faults.powerOff(a);
                    world.faults.powerOn(a);
                    run.awaitService(Availability.NEEDLESS_WAIT, 30_000);
                    world.faults.powerOn(b);
                };
        assertThat(play(Mutant.NONE, 2, scenario)).isEmpty();
    }

    private long timeUntilPromotion() {
        return timeUntil(() -> world.databases.stream().anyMatch(SimPostgres::isPromoting));
    }

    private long timeUntil(BooleanSupplier condition) {
        long start = world.now();
        run.passUntil(condition);
        return world.now() - start;
    }

    private Optional<SimPostgres> hostIn(WatchdogState state) {
        return world.cluster.nodes().stream()
                .filter(node -> node.core.state().localNode().state() == state)
                .map(node -> world.databases.get(node.daemon.host.id))
                .findFirst();
    }

    private static Plan strictPair(boolean archive) {
        return new Plan(
                2, 1, true, List.of(0, 1), true, true, archive, 3, SynchronousMode.STRICT, true);
    }

    /// The successor's daemon ends during the promotion, so only the leader can record the timeline that the survivor follows.
    @Test
    void aStandbyOnTheTimelineOfASuccessorWithoutADaemonIsPromoted() {
        Runnable scenario =
                () -> {
                    world.cluster.detach(a.id);
                    run.passUntil(b::isPromoting);
                    b.host.killDaemon();
                    run.passUntil(() -> a.streamsFrom(b.id) && a.branch.equals(b.branch));
                    loseAllButA();
                    assertThat(a.isPrimary()).isTrue();
                    world.faults.powerOn(b);
                };
        assertThat(play(Mutant.NONE, strictPair(false), scenario)).isEmpty();
    }

    /// While archiving fails, both servers are promoted from the same position to the same timeline ID, and the second one is lost. No commit
    /// could complete without it. If the operator continues from the first one, `pg_rewind` would take the other's WAL for common history.
    @Test
    void anOperatorCanReturnToAnAbandonedTimeline() {
        Runnable scenario =
                () -> {
                    world.archiveFailsUntil = Long.MAX_VALUE;
                    run.passUntil(() -> a.end == b.end);
                    world.faults.powerOff(a);
                    world.faults.powerOff(b);
                    world.faults.powerOn(b);
                    world.faults.powerOn(a);
                    run.passUntil(a::isPrimary);
                    world.faults.powerOff(a);
                    run.passUntil(b::isPrimary);
                    run.pass(5000);
                    loseAllButA();
                    assertThat(a.branch.number).isEqualTo(b.branch.number);
                    SimDaemon leader = world.cluster.leader().orElseThrow();
                    assertThat(leader.vacancy()).contains("abandoned", "promote --force --to");
                    forcePromotion(leader, a);
                    world.faults.powerOn(b);
                    run.pass(FAILOVER);
                    assertThat(b.host.daemon.orElseThrow().trouble.code())
                            .isEqualTo(Trouble.Code.SECOND_PRIMARY);
                };
        assertThat(play(Mutant.NONE, strictPair(true), scenario)).isEmpty();
    }

    /// The survivor has missed the failover, so its backend status still names its own server as the primary.
    @Test
    void aLostPrimaryThatTheStatusTakesForAStandbyIsReplaced() {
        Runnable scenario =
                () -> {
                    a.host.killDaemon();
                    run.passUntil(() -> world.cluster.primary() == b.id);
                    world.faults.powerOff(b);
                    run.pass(10_000);
                    a.host.startDaemon();
                    run.passUntil(() -> a.standby && a.answers());
                    run.awaitService(Availability.NEEDLESS_WAIT, 15_000);
                };
        assertThat(play(Mutant.NONE, 2, scenario)).isEmpty();
    }

    /// The successor's daemon has not removed the former primary from the record, and only a failover waits for that server.
    @Test
    void aLostFormerPrimaryThatTheStatusTakesForAStandbyDelaysNoPromotion() {
        Runnable scenario =
                () -> {
                    world.cluster.detach(a.id);
                    SimPostgres successor = awaitPromotion();
                    successor.host.killDaemon();
                    run.passUntil(() -> world.cluster.primary() == successor.id);
                    run.passUntil(() -> world.cluster.isAttached(a.id));
                    assertThat(record().replaced()).contains(a.id);
                    world.faults.powerOff(successor);
                    world.faults.powerOn(successor);
                    run.pass(1000);
                    world.faults.powerOff(a);
                    run.pass(2500);
                    run.awaitService(Availability.NEEDLESS_WAIT, 20_000);
                    world.faults.powerOn(a);
                };
        assertThat(play(Mutant.NONE, 3, scenario)).isEmpty();
    }

    /// The order to follow waits for the end of the promotion, after which the server has WAL of its own.
    @Test
    void aServerThatIsBeingPromotedRefusesAnOutdatedOrderToFollow() {
        Runnable scenario =
                () -> {
                    world.cluster.detach(a.id);
                    SimPostgres successor = awaitPromotion();
                    SimDaemon daemon = successor.host.daemon.orElseThrow();
                    var order = Order.of(Order.Kind.FOLLOW, successor.id, a.id);
                    daemon.process.start(
                            "earlier leader",
                            () ->
                                    daemon.log(
                                            "refused: "
                                                    + daemon.replication
                                                            .carryOut(order)
                                                            .failure()));
                    run.pass(3000);
                    assertThat(world.story)
                            .anyMatch(line -> line.matches(".*refused: .* has been a primary.*"));
                };
        assertThat(play(Mutant.NONE, 3, scenario)).isEmpty();
    }

    private void loseAllButA() {
        world.faults.powerOff(a);
        world.faults.powerOff(b);
        world.faults.powerOn(a);
        run.pass(FAILOVER);
    }
}
