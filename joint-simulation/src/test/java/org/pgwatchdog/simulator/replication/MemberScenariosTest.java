package org.pgwatchdog.simulator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.replication.membership.Member;
import org.pgwatchdog.replication.membership.Members;

/// Changes of the members in fixed sequences. The cluster begins with A, B and C, and A has the primary and the leader.
@Tag("slow")
@Tag("ci")
final class MemberScenariosTest extends ScenarioFixture {
    private MemberRun operator;

    @Test
    void aClusterGrowsToFiveHostsAndShrinksToThreeOtherOnes() {
        Runnable scenario =
                () -> {
                    for (int added = 0; added < 2; added++) {
                        operator.add();
                        run.awaitService(Checker.NOT_WELL, 0);
                        operator.awaitCompletion();
                    }
                    assertThat(members().voters()).containsExactly(0, 1, 2, 3, 4);
                    assertThat(record().confirmations()).isEqualTo(2);
                    assertThat(world.checker.promotions()).isZero();

                    operator.add();
                    operator.awaitCompletion();
                    for (SimPostgres old : List.of(c, b, a)) {
                        operator.remove(old.id);
                        operator.awaitCompletion();
                    }
                    assertThat(members().voters()).containsExactly(3, 4, 5);
                    assertThat(record().confirmations()).isOne();
                    assertThat(world.checker.promotions()).isOne();
                    run.pass(FAILOVER);
                    assertThat(world.databases.get(record().primary()).slots)
                            .doesNotContainKeys(0, 1, 2);
                };

        assertThat(play(Mutant.NONE, scenario)).isEmpty();
    }

    @Test
    void aLostHostIsReplacedWithoutAnInterruptionAndIsRefusedAfterwards() {
        Runnable scenario =
                () -> {
                    world.faults.powerOff(c);
                    run.pass(10_000);
                    operator.remove(c.id);
                    run.awaitService(Checker.NOT_WELL, 0);
                    operator.add();
                    run.awaitService(Checker.NOT_WELL, 0);
                    operator.bringBack(List.of(c), 0);
                    operator.awaitCompletion();
                    assertThat(members().voters()).containsExactly(0, 1, 3);
                };

        assertThat(play(Mutant.NONE, scenario)).isEmpty();
    }

    @Test
    void aPromotionByHandGetsNoPermitUntilItIsRecorded() {
        Runnable scenario =
                () -> {
                    operator.add();
                    operator.awaitCompletion();
                    SimPostgres d = world.databases.get(3);
                    stall(20_000, b, c, d);
                    run.pass(19_000);
                    world.faults.powerOff(a);
                    run.pass(FAILOVER);
                    SimPostgres chosen =
                            Collections.max(List.of(b, c, d), Comparator.comparing(one -> one.end));
                    world.hosts.forEach(host -> host.losesProposalsUntil = world.now() + 6000);
                    world.checker.promotedByHand();
                    chosen.promote();
                    run.pass(5000);
                    assertThat(record().primary()).isEqualTo(a.id);
                    run.awaitService(Checker.NOT_WELL, 20_000);
                    assertThat(record().primary()).isEqualTo(chosen.id);
                };

        assertThat(play(Mutant.NONE, scenario)).isEmpty();
    }

    @Test
    void aHostVotesOnlyAfterItHasCaughtUp() {
        Runnable scenario =
                () -> {
                    stall(20_000, world.databases.get(3));
                    operator.add();
                    run.pass(18_000);
                    assertThat(members().has(3)).isTrue();
                    assertThat(members().voters()).doesNotContain(3);
                    operator.awaitCompletion();
                    assertThat(members().voters()).contains(3);
                };

        assertThat(play(Mutant.NONE, scenario)).isEmpty();
    }

    @Test
    void theOnlyStandbyWithTheLastCommitsStaysUntilTheRecordHasReleasedIt() {
        Runnable scenario =
                () -> {
                    stall(8000, b);
                    run.pass(1000);
                    operator.remove(c.id);
                    operator.awaitCompletion();
                };

        assertThat(play(Mutant.NONE, scenario)).isEmpty();
        assertThat(play(Mutant.REMOVES_A_SYNCHRONOUS_STANDBY, scenario).orElse(""))
                .startsWith(Checker.RELIES_ON_A_FORMER_MEMBER);
    }

    @Test
    void commandsThatWouldCostTheQuorumOrSplitTheClusterAreRefused() {
        Runnable scenario =
                () -> {
                    world.faults.powerOff(c);
                    run.pass(10_000);
                    assertThat(refusalOf(node -> node.remove(b.id)))
                            .startsWith("too few of the remaining members");
                    assertThat(refusalOf(node -> node.force(List.of(a.id), Set.of())))
                            .startsWith("a majority of the members answers");
                    assertThat(members().isStored()).isFalse();
                };

        assertThat(play(Mutant.NONE, scenario)).isEmpty();
    }

    @Test
    void aRemovalThatCannotEndIsCanceled() {
        Runnable scenario =
                () -> {
                    for (SimPostgres standby : List.of(b, c)) {
                        world.cluster.detach(standby.id);
                        run.pass(5000);
                    }
                    assertThat(refusalOf(node -> node.remove(a.id))).isEmpty();
                    run.pass(10_000);
                    assertThat(members().is(a.id, Member.Stage.DRAINING)).isTrue();

                    assertThat(refusalOf(node -> node.cancelRemoval(a.id))).isEmpty();
                    run.awaitService(Checker.NOT_WELL, 5000);
                    assertThat(members().isComplete()).isTrue();
                    assertThat(members().voters()).containsExactly(0, 1, 2);
                };
        assertThat(play(Mutant.NONE, scenario)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aLoneHostServesClientsAndTheLostOnesYield(int survivor) {
        Runnable scenario =
                () -> {
                    List<SimPostgres> lost =
                            Stream.of(a, b, c).filter(one -> one.id != survivor).toList();
                    lost.forEach(world.faults::powerOff);
                    run.pass(FAILOVER);
                    operator.force(List.of(world.databases.get(survivor)));
                    assertThat(world.checker.promotions()).isEqualTo(survivor == a.id ? 0 : 1);
                    operator.bringBack(lost, 0);
                    for (int added = 0; added < 2; added++) {
                        operator.add();
                        operator.awaitCompletion();
                    }
                    assertThat(members().voters()).containsExactly(survivor, 3, 4);
                };

        assertThat(play(Mutant.NONE, scenario)).isEmpty();
        assertThat(play(Mutant.RETURNS_WITHOUT_ASKING, scenario).orElse(""))
                .startsWith(MemberRun.FORMER_MEMBER);
    }

    @Test
    void theLostHostsYieldAlthoughTheyKnowNoMemberAnyMore() {
        Runnable scenario =
                () -> {
                    List.of(b, c).forEach(world.faults::powerOff);
                    run.pass(FAILOVER);
                    operator.force(List.of(a));
                    operator.add();
                    operator.awaitCompletion();
                    operator.remove(a.id);
                    operator.awaitCompletion();
                    assertThat(members().voters()).containsExactly(3);

                    for (SimPostgres lost : List.of(b, c)) {
                        lost.host.installed = true;
                        world.faults.powerOn(lost);
                    }
                    run.pass(5000);

                    assertThat(List.of(b, c)).allMatch(one -> one.host.daemon.isEmpty());
                    operator.awaitCompletion();
                    run.awaitService(Checker.NOT_WELL, 0);
                };

        assertThat(play(Mutant.NONE, scenario)).isEmpty();
    }

    @Test
    void aLoneHostWaitsForNoOtherOneAfterAPowerFailure() {
        Runnable scenario =
                () -> {
                    List.of(b, c).forEach(world.faults::powerOff);
                    run.pass(FAILOVER);
                    operator.force(List.of(a));
                    world.faults.powerOff(a);
                    run.pass(1000);
                    world.faults.powerOn(a);
                    long boot = world.now();

                    run.passUntil(a::isPrimary);

                    assertThat(world.now() - boot).isLessThan(7000);
                };

        assertThat(play(Mutant.NONE, scenario)).isEmpty();
    }

    private String refusalOf(MemberRun.Command command) {
        CompletableFuture<String> result = operator.orderLeader("command", command);
        run.passUntil(result::isDone);
        return result.join();
    }

    private Members members() {
        return world.checker.lastMembers();
    }

    private Optional<String> play(Mutant mutant, Runnable scenario) {
        world = MemberRun.world(SEED, mutant);
        operator = new MemberRun(world);
        run = operator.run;
        a = world.databases.get(0);
        b = world.databases.get(1);
        c = world.databases.get(2);
        return run.run(scenario);
    }
}
