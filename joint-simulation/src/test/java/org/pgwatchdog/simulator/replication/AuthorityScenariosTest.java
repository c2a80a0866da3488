package org.pgwatchdog.simulator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.replication.epoch.FullCopy;

/// Permits and the backend status follow the cluster record, whatever the nodes remember and whichever servers run as primaries.
@Tag("slow")
final class AuthorityScenariosTest extends ScenarioFixture {
    /// The node of the primary has never led and has missed the failover. It is elected while the successor has its permit.
    @Test
    void aNewLeaderDoesNotPermitItsReplacedPrimary() {
        Runnable scenario =
                () -> {
                    assertThat(leader()).isEqualTo(a.host);
                    world.cluster.detach(a.id);
                    run.pass(FAILOVER);
                    SimHost stale = world.hosts.get(world.cluster.primary());
                    SimHost voter = stale.equals(b.host) ? c.host : b.host;
                    // The node that has run longer wins the election.
                    voter.killDaemon();
                    voter.startDaemon();
                    run.pass(5000);
                    world.cluster.detach(voter.id);
                    run.pass(5000);
                    stale.separatedUntil[a.id] = world.now() + FAILOVER;
                    a.host.separatedUntil[stale.id] = world.now() + FAILOVER;
                    await(() -> world.cluster.primary() == a.id);
                    run.pass(2000);
                    a.host.killDaemon();
                    run.pass(5000);
                    assertThat(leader()).isEqualTo(stale);
                    a.host.startDaemon();
                };
        assertThat(play(Mutant.NONE, 3, scenario)).isEmpty();
    }

    /// Only the record shows the failover: the successor is lost before it can write the record itself, and the third node restarts.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFailoverThatAMajorityHasForgottenIsCompleted(boolean daemonOfARestarts) {
        Runnable scenario =
                () -> {
                    a.host.isolatedUntil = Long.MAX_VALUE;
                    world.cluster.networkChanged();
                    run.passUntil(() -> b.isPrimary() || c.isPrimary());
                    SimPostgres successor = b.isPrimary() ? b : c;
                    SimHost third = b.isPrimary() ? c.host : b.host;
                    world.faults.powerOff(successor);
                    assertThat(record().replaced()).containsExactly(a.id);
                    for (SimHost host :
                            daemonOfARestarts ? List.of(a.host, third) : List.of(third)) {
                        host.killDaemon();
                        host.startDaemon();
                    }
                    a.host.isolatedUntil = 0;
                    world.cluster.networkChanged();
                    run.awaitService(Checker.NOT_WELL, 2 * FAILOVER);
                    world.faults.powerOn(successor);
                };
        assertThat(play(Mutant.NONE, 3, scenario)).isEmpty();
    }

    @Test
    void aServerWhosePromotionNoDaemonSawDoesNotBootAsAPrimary() {
        Runnable scenario =
                () -> {
                    a.crash();
                    SimPostgres successor = awaitPromotion();
                    successor.host.killDaemon();
                    run.passUntil(successor::isPrimary);
                    successor.synchronous.inFile = "";
                    world.faults.powerOff(successor);
                    world.faults.powerOn(successor);
                    run.cluster.fences.get(successor.id).start();
                    assertThat(successor.standby).isTrue();
                    run.awaitService(Checker.NOT_WELL, 2 * FAILOVER);
                };
        assertThat(play(Mutant.NONE, 3, scenario)).isEmpty();
    }

    /// The successor's daemon is gone before the promotion ends, and its server is later started outside systemd.
    @Test
    void aSupersededSuccessorDoesNotKeepThePermit() {
        Runnable scenario =
                () -> {
                    a.crash();
                    SimPostgres lost = awaitPromotion();
                    lost.host.killDaemon();
                    run.passUntil(lost::isPrimary);
                    world.faults.powerOff(lost);
                    run.awaitService(Checker.NOT_WELL, FAILOVER);
                    SimPostgres primary = world.databases.get(record().primary());
                    SimPostgres third = world.databases.get(3 - lost.id - primary.id);
                    world.faults.powerOff(third);
                    world.faults.powerOff(primary);
                    world.faults.powerOn(third);
                    lost.start(false);
                    world.faults.powerOn(lost);
                    run.pass(FAILOVER);
                    assertThat(lost.isPrimary()).isFalse();
                    world.faults.powerOn(primary);
                };
        assertThat(play(Mutant.NONE, 3, scenario)).isEmpty();
    }

    @Test
    void aSuccessorGetsNoStandbyBeforeItsTimelineIsRecorded() {
        reveals(
                Mutant.FOLLOWS_AN_UNVERIFIED_SUCCESSOR,
                () -> {
                    a.crash();
                    run.pass(FAILOVER);
                });
    }

    /// The primary commits for this long after the mistake, which the bound in the record need not show yet.
    @ParameterizedTest
    @ValueSource(ints = {300, 600, 1200, 2500, 15_000})
    void aStandbyThatIsPromotedByMistakeDoesNotReplaceThePrimary(int millis) {
        Runnable scenario =
                () -> {
                    c.promoteByHand();
                    run.pass(millis);
                    run.passUntil(() -> a.branch.acknowledged > c.branch.fork);
                    world.faults.powerOff(a);
                    run.awaitService(Checker.NOT_WELL, FAILOVER);
                    assertThat(record().primary()).isEqualTo(b.id);
                };
        assertThat(play(Mutant.NONE, 3, scenario)).isEmpty();
    }

    @Test
    void aSuccessorKeepsItsSynchronousSettingUntilItIsVerified() {
        Runnable scenario =
                () -> {
                    a.crash();
                    SimPostgres successor = awaitPromotion();
                    world.hosts.forEach(host -> host.losesProposalsUntil = world.now() + 10_000);
                    run.passUntil(successor::isPrimary);
                    successor.synchronous.inFile = "";
                    run.pass(5000);
                    assertThat(world.checker.lastEpoch().awaitsVerificationOf(successor.id))
                            .isTrue();
                    assertThat(successor.synchronous.inFile).isNotEmpty();
                };
        assertThat(play(Mutant.NONE, 3, scenario)).isEmpty();
    }

    @Test
    void onlyTheChosenStandbyGetsAPermit() {
        reveals(
                Mutant.PERMITS_WITHOUT_THE_RECORD,
                () -> {
                    a.crash();
                    run.pass(FAILOVER);
                });
    }

    @Test
    void aPromotionByHandEntersTheRecordWhileTheFailoverWaits() {
        Runnable scenario =
                () -> {
                    stall(20_000, b, c);
                    run.pass(19_000);
                    world.faults.powerOff(a);
                    run.pass(FAILOVER);
                    SimPostgres chosen = b.end >= c.end ? b : c;
                    world.checker.promotedByHand();
                    chosen.promote();
                    run.awaitService(Checker.NOT_WELL, 20_000);
                    assertThat(record().primary()).isEqualTo(chosen.id);
                    assertThat(world.checker.promotions()).isOne();
                };
        assertThat(play(Mutant.NONE, 3, scenario)).isEmpty();
    }

    /// The leader's host is lost while the third node has no copy, so no failover could replace the primary.
    @Test
    void thePrimaryKeepsServingIfTheRecordCannotBeRead() {
        Runnable scenario =
                () -> {
                    world.cluster.loseLeader();
                    run.pass(5000);
                    SimPostgres lost = world.databases.get(leader().id);
                    assertThat(lost).isNotEqualTo(a);
                    SimHost third = world.hosts.get(3 - lost.id);
                    third.copy = FullCopy.BLANK;
                    third.losesProposalsUntil = world.now() + FAILOVER;
                    world.faults.powerOff(lost);
                    run.awaitService(Checker.NOT_WELL, 8000);
                    assertThat(world.checker.promotions()).isZero();
                    world.faults.powerOn(lost);
                };
        assertThat(play(Mutant.NONE, 3, scenario)).isEmpty();
    }
}
