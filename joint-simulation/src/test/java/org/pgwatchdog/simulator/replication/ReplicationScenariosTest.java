package org.pgwatchdog.simulator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.replication.Order;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.SynchronousMode;
import org.pgwatchdog.replication.rules.Trouble;

/// Scenarios without a cluster record and mostly without fencing, where only the comparison of the servers protects the data. Each keeps
/// all promises, and breaks one if its rule is removed. A is the first primary, and B and C are its standbys. Times are milliseconds.
@Tag("slow")
final class ReplicationScenariosTest extends ScenarioFixture {

    @Test
    void theSuccessorFetchesTheCommitsOfADetachedStandby() {
        revealsWithoutRecord(
                Mutant.PROMOTES_WITHOUT_CATCHING_UP,
                1,
                () -> {
                    run.pass(100_000);
                    world.cluster.detach(c.id);
                    leaveBehind(b);
                    loseForAWhile(a);
                });
    }

    @Test
    void aLateOrderToDemoteDoesNotStartAServerThatTheOperatorHasStopped() {
        Runnable scenario =
                () -> {
                    a.stop();
                    world.checker.stoppedByOperator(a.id);
                    SimDaemon daemon = a.host.daemon.orElseThrow();
                    var order = Order.of(Order.Kind.DEMOTE, a.id);
                    daemon.process.start(
                            "leader", () -> daemon.log(daemon.replication.carryOut(order).text()));
                    run.pass(FAILOVER);
                    assertThat(a.runs()).isFalse();
                };
        passes(planWithoutRecord(3, 1, false), scenario);
    }

    @Test
    void aFailoverWaitsForTheStandbyThatHasConfirmedTheLastCommits() {
        revealsWithoutRecord(
                Mutant.IGNORES_SYNCHRONOUS_STANDBYS,
                1,
                () -> {
                    leaveBehind(b);
                    c.misconfiguredUntil = world.now() + FAILOVER;
                    c.crash();
                    loseForAWhile(a);
                });
    }

    @Test
    void aStandbyThatWasPromotedByMistakeIsNotAhead() {
        revealsWithoutRecord(
                Mutant.RANKS_BY_TIMELINE_NUMBER,
                1,
                () -> {
                    c.strayOff();
                    run.pass(1000);
                    loseForAWhile(a);
                });
    }

    @Test
    void aMistakenPromotionIsRevealedByAStandbyThatNamesNoUpstream() {
        Runnable scenario =
                () -> {
                    c.strayOff();
                    run.pass(1000);
                    b.configureSource(Report.Receiver.NOBODY, false);
                    world.faults.powerOff(a);
                    run.pass(FAILOVER);
                    assertThat(b.isPrimary()).isTrue();
                };
        passes(planWithoutRecord(3, 1, false), scenario);
    }

    /// Fencing suspends C, and later restarts it as a standby without an upstream. The primary fails before, during or after these steps.
    @ParameterizedTest
    @ValueSource(ints = {0, 100, 1000, 3000, 10_000, 20_000, 60_000})
    void aMistakenPromotionThatFencingHasEndedDoesNotWinTheFailover(int millis) {
        Runnable scenario =
                () -> {
                    c.promoteByHand();
                    run.pass(millis);
                    world.faults.powerOff(a);
                    run.pass(FAILOVER);
                    assertThat(b.isPrimary()).as("SAFETY").isTrue();
                    assertThat(c.isPrimary()).as("SAFETY").isFalse();
                    world.faults.powerOn(a);
                };
        passes(planWithoutRecord(3, 0, true), scenario);
    }

    @Test
    void aServerThatIsPromotedBesideThePrimaryIsTerminatedAtOnce() {
        Runnable scenario =
                () -> {
                    c.promoteByHand();
                    run.pass(2000);
                    assertThat(c.isPrimary()).isFalse();
                    assertThat(a.isPrimary()).isTrue();
                    loseForAWhile(a);
                };
        passes(planWithoutRecord(3, 0, true), scenario);
    }

    /// No node remembers the primary, or what it has found out about C.
    @Test
    void aMistakenPromotionDoesNotWinAfterAPowerFailure() {
        Runnable scenario =
                () -> {
                    c.promoteByHand();
                    run.pass(60_000);
                    world.databases.forEach(world.faults::powerOff);
                    run.pass(1000);
                    world.databases.forEach(world.faults::powerOn);
                    run.pass(FAILOVER);
                    assertThat(a.isPrimary() || b.isPrimary()).as("SAFETY").isTrue();
                    assertThat(c.isPrimary()).as("SAFETY").isFalse();
                };
        passes(planWithoutRecord(3, 0, true), scenario);
    }

    /// No node can tell whether clients have committed on B, and A has WAL that B lacks.
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aFailoverByHandWhileNoNodeRunsIsNotUndone(int startsLast) {
        Runnable scenario =
                () -> {
                    failOverByHand(startsLast);
                    waitsForTheOperator();
                };
        assertThat(play(Mutant.NONE, 3, scenario)).isEmpty();
    }

    /// No server that responds has WAL that B lacks.
    @Test
    void aFailoverByHandIsAcceptedWhileTheFormerPrimaryIsSilent() {
        Runnable scenario =
                () -> {
                    failOverByHand(a.id);
                    assertThat(b.isPrimary()).as("SAFETY").isTrue();
                };
        assertThat(play(Mutant.NONE, 3, scenario)).isEmpty();
    }

    @Test
    void anEarlierMistakeIsNotHeldAgainstAFailoverByHand() {
        Runnable scenario =
                () -> {
                    b.promoteByHand();
                    run.pass(FAILOVER);
                    SimDaemon daemon = b.host.daemon.orElseThrow();
                    var copy = Order.of(Order.Kind.COPY, b.id);
                    daemon.process.start(
                            "operator", () -> daemon.log(daemon.replication.carryOut(copy).text()));
                    run.pass(FAILOVER);
                    assertThat(b.branch).isSameAs(a.branch);
                    failOverByHand(c.id);
                    waitsForTheOperator();
                };
        assertThat(play(Mutant.NONE, 3, scenario)).isEmpty();
    }

    /// Replaces A by B while no node runs. One node then starts after the others have elected a leader.
    private void failOverByHand(int startsLast) {
        stall(2000, b, c);
        run.pass(1000);
        a.crash();
        world.hosts.forEach(SimHost::killDaemon);
        b.promoteByHand();
        run.pass(5000);
        world.hosts.stream().filter(host -> host.id != startsLast).forEach(SimHost::startDaemon);
        run.pass(5000);
        world.hosts.get(startsLast).startDaemon();
        run.pass(FAILOVER);
    }

    private void waitsForTheOperator() {
        assertThat(world.databases).as("SAFETY").noneMatch(SimPostgres::isPrimary);
        assertThat(world.story).anyMatch(line -> line.contains("began without pgwatchdog"));
        forcePromotion(leader().daemon.orElseThrow(), c);
    }

    /// C names no upstream, as after an earlier attempt to fail over, so it looks like a successor.
    @Test
    void aMistakenPromotionDoesNotReplaceTheCommitsThatAnotherStandbyHasConfirmed() {
        Runnable scenario =
                () -> {
                    c.strayOff();
                    run.pass(300);
                    c.configureSource(Report.Receiver.NOBODY, false);
                    world.faults.powerOff(a);
                    run.pass(FAILOVER);
                    assertThat(c.isPrimary()).as("SAFETY").isFalse();
                    assertThat(world.story)
                            .anyMatch(line ->
                                    line.contains(
                                            "may lack committed transactions that backend 1"));
                    forcePromotion(leader().daemon.orElseThrow(), b);
                };
        passes(planWithoutRecord(3, 1, false), scenario);
    }

    @Test
    void aStandbyThatWasFoundAheadOfThePrimaryIsNotPromoted() {
        revealsWithoutRecord(
                Mutant.PROMOTES_DESPITE_A_KNOWN_PROBLEM,
                0,
                () -> {
                    c.strayOff();
                    c.configureSource(Report.Receiver.NOBODY, false);
                    run.passUntil(() ->
                            c.host.daemon.orElseThrow().trouble.code()
                                    == Trouble.Code.AHEAD_OF_PRIMARY);
                    loseForAWhile(a);
                });
    }

    /// Only B remembers a position of A, and it is a minute old. C is in the place of a witness node.
    @Test
    void aPositionFromBeforeAnIsolationDoesNotShowTheLoss() {
        Runnable scenario =
                () -> {
                    run.pass(5000);
                    stall(10 * FAILOVER, b, c);
                    b.host.isolatedUntil = Long.MAX_VALUE;
                    world.cluster.networkChanged();
                    run.pass(60_000);
                    world.faults.powerOff(a);
                    c.host.killDaemon();
                    c.host.startDaemon();
                    b.host.isolatedUntil = 0;
                    world.cluster.networkChanged();
                    stall(0, b, c);
                    run.pass(FAILOVER);
                    assertThat(world.story)
                            .anyMatch(line -> line.contains("more than replication_max_loss"));
                    waitsFor(a);
                };
        passes(planWithoutRecord(3, 0, true, 100), scenario);
    }

    @Test
    void aSlowPromotionIsNotFollowedByASecondOne() {
        revealsWithoutRecord(
                Mutant.OVERLOOKS_A_PROMOTION,
                0,
                () -> {
                    b.promotesFrom = world.now() + 25_000;
                    c.promotesFrom = b.promotesFrom;
                    loseForAWhile(a);
                });
    }

    @Test
    void aRewindDoesNotBeginAfterThePrimaryWasLost() {
        revealsWithoutRecord(
                Mutant.BELIEVES_AN_OLD_REPORT_OF_THE_PRIMARY,
                0,
                () -> {
                    a.write(5);
                    loseForAWhile(a);
                    run.passUntil(() ->
                            world.story.stream()
                                    .anyMatch(line -> line.endsWith(SimRepair.DRY_RUN)));
                    loseForAWhile(world.databases.get(world.cluster.primary()));
                });
    }

    @Test
    void aStandbyThatAnOperatorHasDetachedStaysDetached() {
        revealsWithoutRecord(
                Mutant.ATTACHES_WHATEVER_STREAMS,
                0,
                () -> {
                    run.pass(100_000);
                    c.receivesFrom = world.now() + 30_000;
                    run.pass(20_000);
                    world.cluster.detach(c.id);
                });
    }

    @Test
    void aSuspendedPrimaryLearnsFromAStandbyThatItWasReplaced() {
        reveals(
                Mutant.OVERLOOKS_AN_UNRECORDED_FAILOVER,
                planWithoutRecord(3, 1, true),
                () -> {
                    world.cluster.loseLeader();
                    run.pass(10_000);
                    a.host.isolatedUntil = Long.MAX_VALUE;
                    run.passUntil(() -> b.isPrimary() || c.isPrimary());
                    SimPostgres successor = b.isPrimary() ? b : c;
                    SimHost third = b.isPrimary() ? c.host : b.host;
                    run.pass(5000);
                    world.faults.powerOff(successor);
                    third.killDaemon();
                    third.startDaemon();
                    a.host.isolatedUntil = 0;
                    run.pass(2 * FAILOVER);
                    world.faults.powerOn(successor);
                });
    }

    @Test
    void aLeaderTerminatesItsOwnPrimaryIfAHeldBackServerHasReplacedIt() {
        Runnable scenario =
                () -> {
                    world.cluster.loseLeader();
                    run.pass(10_000);
                    world.cluster.loseLeader();
                    run.pass(10_000);
                    a.host.cutUntil = Long.MAX_VALUE;
                    run.passUntil(b::isPrimary);
                    run.pass(3000);
                    a.host.killDaemon();
                    a.host.startDaemon();
                    run.pass(20_000);
                    world.faults.powerOff(b);
                    world.faults.powerOn(b);
                    a.host.cutUntil = 0;
                    run.pass(FAILOVER);
                    assertThat(leader()).isEqualTo(a.host);
                    assertThat(b.isPrimary()).isTrue();
                };
        passes(planWithoutRecord(2, 1, true), scenario);
    }

    @Test
    void theFormerPrimaryWaitsUntilItsFrozenSuccessorIsDetached() {
        Runnable scenario =
                () -> {
                    b.promotesFrom = world.now() + 15_000;
                    world.cluster.detach(a.id);
                    run.passUntil(b::isPromoting);
                    b.host.frozenUntil = world.now() + 2 * FAILOVER;
                    run.passUntil(a::isPrimary);
                    assertThat(world.cluster.isAttached(b.id)).as("SAFETY").isFalse();
                    run.pass(2 * FAILOVER);
                };
        passes(planWithoutRecord(2, 1, true), scenario);
    }

    /// The first leader promotes its own server while C is down, so C shows no sign of that failover.
    @Test
    void theNextLeaderWaitsUntilAFrozenSuccessorIsDetached() {
        Runnable scenario =
                () -> {
                    world.cluster.loseLeader();
                    run.pass(10_000);
                    assertThat(leader()).isEqualTo(b.host);
                    b.promotesFrom = world.now() + 15_000;
                    c.host.killDaemon();
                    c.stop();
                    world.cluster.detach(a.id);
                    run.passUntil(b::isPromoting);
                    b.host.frozenUntil = world.now() + 2 * FAILOVER;
                    c.start(true);
                    c.host.startDaemon();
                    run.passUntil(() -> a.isPromoting() || c.isPromoting());
                    assertThat(world.cluster.isAttached(b.id)).as("SAFETY").isFalse();
                    run.pass(2 * FAILOVER);
                };
        passes(planWithoutRecord(3, 0, true), scenario);
    }

    @Test
    void aFailoverPromotesNoServerWhileFencingResumesThePrimary() {
        Runnable scenario =
                () -> {
                    world.databases.forEach(world.faults::powerOff);
                    a.promotesFrom = world.now() + 50_000;
                    List.of(b, c).forEach(world.faults::powerOn);
                    run.pass(2000);
                    world.faults.powerOn(a);
                    run.passUntil(a::isPromoting);
                    run.passUntil(() -> world.cluster.primary() == a.id && a.isPrimary());
                    assertThat(world.story)
                            .anyMatch(line -> line.contains("resumes as the primary"))
                            .anyMatch(line -> line.contains("backend 0 is being promoted"))
                            .noneMatch(line -> line.contains("Promote["));
                };
        passes(planWithoutRecord(3, 0, true), scenario);
    }

    private void leaveBehind(SimPostgres standby) {
        standby.receivesFrom = world.now() + 2500;
        run.pass(2000);
    }

    private void loseForAWhile(SimPostgres server) {
        world.faults.powerOff(server);
        run.pass(FAILOVER);
        world.faults.powerOn(server);
    }

    /// @param confirmations zero for asynchronous replication
    private void revealsWithoutRecord(Mutant mutant, int confirmations, Runnable scenario) {
        reveals(mutant, planWithoutRecord(3, confirmations, false), scenario);
    }

    private void passes(Plan plan, Runnable scenario) {
        assertThat(playWithoutRecord(Mutant.NONE, plan, scenario)).isEmpty();
    }

    private void reveals(Mutant mutant, Plan plan, Runnable scenario) {
        passes(plan, scenario);
        assertThat(playWithoutRecord(mutant, plan, scenario).orElse(""))
                .startsWith(mutant.complaint);
    }

    private static Plan planWithoutRecord(int size, int confirmations, boolean fenced) {
        return planWithoutRecord(size, confirmations, fenced, -1);
    }

    private static Plan planWithoutRecord(
            int size, int confirmations, boolean fenced, int maxLoss) {
        return new Plan(
                size,
                confirmations,
                true,
                IntStream.range(0, size).boxed().toList(),
                fenced,
                false,
                false,
                maxLoss,
                SynchronousMode.OFF,
                false);
    }

    private Optional<String> playWithoutRecord(Mutant mutant, Plan plan, Runnable scenario) {
        create(mutant, plan);
        return world.run(() -> {
            run.pass(15_000);
            scenario.run();
        });
    }
}
