package org.pgwatchdog.simulator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.replication.epoch.FullCopy;
import org.pgwatchdog.replication.rules.SynchronousMode;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.rules.WalBound;
import org.pgwatchdog.simulator.replication.SimPostgres.Backup;

/// Each scenario keeps all promises in the joint simulation, and breaks one if its rule is removed. A is the first primary,
/// and B and C are its standbys. Times are milliseconds.
@Tag("slow")
final class JointScenariosTest extends ScenarioFixture {

    @Test
    void aRestoredPrimaryDoesNotCountAsTheRecordedOne() {
        reveals(
                Mutant.FAILS_OVER_WITHOUT_THE_BOUND,
                () -> {
                    Backup backup = a.backUp();
                    loseAAndBWithTheLastCommits();
                    a.restore(backup);
                    world.faults.powerOn(a);
                    waitsFor(b);
                });
    }

    /// The restored server has all WAL that the bound covers, so only the epoch shows that it has had another timeline.
    @Test
    void aPrimaryThatWasSetBackBeforeItsPromotionNeedsAnOperatorAndANewTimeline() {
        Runnable scenario =
                () -> {
                    world.faults.powerOff(b);
                    await(() -> record().standbys().isEmpty());
                    a.crash();
                    run.passUntil(() -> a.standby && a.answers());
                    Backup backup = a.backUp();
                    run.passUntil(() -> world.checker.lastEpoch().start().timeline() == 2);
                    world.faults.powerOff(a);
                    a.restore(backup);
                    a.holdBack();
                    world.checker.waiveCommitsBeyondTheBound();
                    world.faults.powerOn(a);
                    run.pass(FAILOVER);
                    assertThat(record().bound().isReachedBy(a.answer())).isTrue();
                    assertThat(a.isPrimary()).as("SAFETY").isFalse();

                    SimDaemon leader = world.cluster.leader().orElseThrow();
                    assertThat(leader.vacancy()).contains("was set back", "promote --force");
                    forcePromotion(leader, a);
                    assertThat(a.branch.number).as("SAFETY").isEqualTo(3);
                    world.faults.powerOn(b);
                };
        var plan =
                new Plan(
                        2, 1, true, List.of(0, 1), true, true, false, -1, SynchronousMode.ON, true);
        assertThat(play(Mutant.NONE, plan, scenario)).isEmpty();
    }

    @Test
    void aRestoredStandbyDoesNotCountAsSynchronous() {
        reveals(
                Mutant.COUNTS_A_RESTORED_STANDBY,
                () -> {
                    Backup backup = b.backUp();
                    loseAAndBWithTheLastCommits();
                    b.restore(backup);
                    world.faults.powerOn(b);
                    waitsFor(a);
                });
    }

    @Test
    void theOtherHostsExposeASnapshotThatIncludesTheRecord() {
        reveals(
                Mutant.TAKES_THE_BOUND_FROM_THE_PRIMARYS_HOST,
                () -> {
                    Backup backup = a.backUp();
                    FullCopy copy = a.host.copy;
                    loseAAndBWithTheLastCommits();
                    a.restore(backup);
                    a.host.copy = copy;
                    world.faults.powerOn(a);
                    waitsFor(b);
                });
    }

    @Test
    void aPrimaryThatWasSetBackStartsReadOnly() {
        reveals(
                Mutant.STARTS_A_PRIMARY_WITHOUT_COMPARISON,
                () -> {
                    setBackA();
                    run.cluster.fences.get(a.id).start();
                    run.pass(FAILOVER);
                    assertThat(record().forked()).isEmpty();
                });
    }

    /// `pg_ctl` bypasses the comparison at the start. Nothing is lost only if the standbys reconnect late.
    @Test
    void aPrimaryThatRunsAfterItWasSetBackIsStopped() {
        reveals(
                Mutant.OVERLOOKS_A_FORK,
                () -> {
                    setBackA();
                    run.pass(100);
                    b.connectsFrom = world.now() + 10_000;
                    c.connectsFrom = b.connectsFrom;
                    a.start(false);
                    run.pass(FAILOVER);
                    assertThat(record().forked()).containsExactly(a.id);
                    assertThat(world.databases).noneMatch(SimPostgres::isPrimary);
                });
    }

    @Test
    void aStandbyLeavesTheRecordWhenItsCloneConfirmsCommits() {
        reveals(
                Mutant.TRUSTS_THE_NAME_OF_A_WAL_SENDER,
                () -> {
                    stall(20_000, c);
                    a.synchronous.cloned = b.id;
                    world.checker.cloned(10_000);
                    run.pass(20_000);
                    assertThat(record().standbys()).isEmpty();
                    a.synchronous.cloned = -1;
                });
    }

    @Test
    void theBoundExposesACloneOfAStandbyWhoseHostIsOff() {
        reveals(
                Mutant.FAILS_OVER_WITHOUT_THE_BOUND,
                () -> {
                    stall(FAILOVER, c);
                    await(() -> !record().standbys().contains(c.id));
                    world.faults.powerOff(b);
                    a.synchronous.cloned = b.id;
                    world.checker.cloned(3 * FAILOVER);
                    run.pass(20_000);
                    assertThat(record().standbys()).containsExactly(b.id);
                    world.faults.powerOff(a);
                    a.synchronous.cloned = -1;
                    world.faults.powerOn(b);
                    waitsFor(a);
                });
    }

    @Test
    void aServerWithCommitsThatThePrimaryLacksIsNotRewound() {
        reveals(
                Mutant.REWINDS_WITHOUT_THE_BOUND,
                () -> {
                    stall(20_000, b, c);
                    run.pass(19_000);
                    world.faults.powerOff(a);
                    run.pass(FAILOVER);
                    SimPostgres chosen = b.end >= c.end ? b : c;
                    world.checker.promotedByHand();
                    chosen.promote();
                    await(() -> record().primary() == chosen.id);
                    world.faults.powerOn(a);
                    run.pass(FAILOVER);
                    assertThat(a.host.daemon.orElseThrow().trouble.code())
                            .isEqualTo(Trouble.Code.HAS_LOST_COMMITS);
                });
    }

    @Test
    void theLossLimitAppliesIfSessionsCommitLocally() {
        reveals(
                Mutant.OVERLOOKS_LOCAL_COMMITS,
                () -> {
                    world.commitsLocally = true;
                    b.host.slowUntil = world.now() + 20_000;
                    c.host.slowUntil = b.host.slowUntil;
                    run.pass(20_000);
                    assertThat(record().standbys()).containsExactly(b.id, c.id);
                    world.faults.powerOff(a);
                    waitsFor(a);
                });
    }

    @Test
    void aStandbyStaysInTheRecordWhileItsWalSenderConfirmsCommits() {
        reveals(
                Mutant.DOES_NOT_WAIT_FOR_THE_WAL_SENDERS,
                () -> {
                    a.synchronous.blockedSender = c.id;
                    stall(20_000, c);
                    run.pass(10_000);
                    stall(2000, b);
                    await(() -> a.end > b.end);
                    c.end = a.end;
                    a.tick();
                    world.checker.tick();
                    a.synchronous.blockedSender = -1;
                });
    }

    @Test
    void thePrimaryDoesNotOverwriteADetachmentInTheRecord() {
        reveals(
                Mutant.WRITES_THE_RECORD_WITHOUT_COMPARISON,
                () -> {
                    WalBound before = record().bound();
                    await(() -> !record().bound().equals(before));
                    world.cluster.detach(c.id);
                    run.pass(5000);
                    assertThat(record().detached()).containsExactly(c.id);
                });
    }

    @Test
    void commitsWaitUntilAMajorityHasStoredThatTheyNeedNot() {
        reveals(
                Mutant.ACTS_BEFORE_A_MAJORITY_HAS_STORED_THE_RECORD,
                () -> {
                    b.host.losesProposalsUntil = world.now() + 20_000;
                    c.host.losesProposalsUntil = b.host.losesProposalsUntil;
                    stall(20_000, b, c);
                    run.pass(20_000);
                });
    }

    @Test
    void aLostStandbyStaysInTheRecordWhileTheOtherOneLags() {
        reveals(
                Mutant.RECORDS_A_STANDBY_BEFORE_IT_HAS_CAUGHT_UP,
                () -> {
                    stall(20_000, b);
                    await(() -> a.branch.acknowledged > b.end);
                    world.faults.powerOff(c);
                    run.pass(20_000);
                });
    }

    @Test
    void theCountIsLoweredInTheRecordFirst() {
        reveals(
                Mutant.LOWERS_THE_COUNT_IN_THE_SETTING_FIRST,
                5,
                () -> {
                    await(() -> record().confirmations() == 2);
                    stall(15_000, b, c, world.databases.get(3));
                    await(() -> record().standbys().size() == 1);
                    await(() -> record().confirmations() == 2);
                });
    }

    @Test
    void theRecordedPrimaryDoesNotWaitForASilentStandby() {
        Runnable scenario =
                () -> {
                    loseAAndBWithTheLastCommits();
                    a.holdBack();
                    a.start(true);
                    world.faults.powerOn(a);
                    await(a::isPrimary);
                };
        assertThat(play(Mutant.NONE, 3, scenario)).isEmpty();
    }

    /// After its restart, the standby that has the last commits replays WAL of the previous timeline.
    @Test
    void aReplayingStandbyIsNotDismissed() {
        reveals(
                Mutant.DISMISSES_A_REPLAYING_STANDBY,
                () -> {
                    world.recoversSlowlyUntil = world.now() + 2 * FAILOVER;
                    run.pass(20_000);
                    a.write(5);
                    a.crash();
                    SimPostgres successor = awaitPromotion();
                    SimPostgres other = successor.equals(b) ? c : b;
                    await(() -> record().standbys().equals(Set.of(other.id)));
                    other.replaysSlowlyUntil = world.recoversSlowlyUntil;
                    run.passUntil(() ->
                            record().standbys().contains(a.id)
                                    && record().bound().isReachedBy(a.answer()));
                    // The next WAL bound would show that the restarted standby has had more WAL.
                    successor.host.killDaemon();
                    stall(2000, a);
                    run.passUntil(() -> successor.branch.acknowledged > a.end);
                    world.faults.powerOff(successor);
                    other.crash();
                    other.start(true);
                    other.replayed = other.checkpoint;
                    run.pass(2 * FAILOVER);
                    world.faults.powerOn(successor);
                });
    }

    /// Without its daemon, nothing shows that the primary is being promoted again.
    @Test
    void aStandbyThatCatchesUpFromAChosenServerCanConfirmItsCommits() {
        Runnable scenario =
                () -> {
                    List.of(b, c).forEach(one -> one.receivesFrom = world.now() + 1000);
                    a.write(20);
                    world.databases.forEach(world.faults::powerOff);
                    a.promotesFrom = world.now() + FAILOVER;
                    // The leader must outlast the daemon of A.
                    world.databases.forEach(world.faults::powerOn);
                    a.host.killDaemon();
                    run.passUntil(() -> world.cluster.leader().isPresent());
                    a.host.startDaemon();
                    run.passUntil(a::isPromoting);
                    a.host.killDaemon();
                    run.pass(3000);
                    world.cluster.detach(a.id);
                    run.pass(1000);
                    a.host.startDaemon();
                    run.passUntil(() -> b.streamsFrom(a.id) || c.streamsFrom(a.id));
                    run.pass(100);
                    assertThat(world.checker.lastEpoch().awaitsVerificationOf(a.id)).isTrue();
                    assertThat(world.checker.lastEpoch().provesNoCommitOn(a.id))
                            .as("SAFETY")
                            .isFalse();
                    run.pass(FAILOVER);
                };
        assertThat(play(Mutant.NONE, 3, scenario)).isEmpty();
    }

    /// The first successor is lost with much WAL, and the second one begins the same timeline ID at the same LSN.
    @Test
    void aTwinOfTheClustersTimelineIsNotPromoted() {
        revealsTwin(_ -> {});
    }

    /// The second promotion ends the isolation that has marked the twin as a former primary.
    @Test
    void aTwinIsNotPromotedAfterAnInterruptedSecondPromotion() {
        revealsTwin(twin -> {
            twin.crash();
            twin.holdBack();
            twin.promotesFrom = world.now() + FAILOVER;
            twin.start(true);
            run.passUntil(a::answers);
            twin.host.startDaemon();
            run.passUntil(twin::isPromoting);
            assertThat(twin.isolated).as("isolated").isFalse();
            twin.promotesFrom = 0;
        });
    }

    private void revealsTwin(Consumer<SimPostgres> beforeItsLoss) {
        Runnable scenario =
                () -> {
                    world.archiveFailsUntil = Long.MAX_VALUE;
                    a.stop();
                    a.phase = SimPostgres.Phase.CRASHED;
                    SimPostgres twin = awaitPromotion();
                    twin.host.killDaemon();
                    run.passUntil(twin::isPrimary);
                    twin.write(1000);
                    beforeItsLoss.accept(twin);
                    world.faults.powerOff(twin);
                    run.awaitService(Checker.NOT_WELL, FAILOVER);
                    SimPostgres second = world.databases.get(record().primary());
                    assertThat(second.branch.positionOf(second.branch.fork + 1))
                            .isEqualTo(twin.branch.positionOf(twin.branch.fork + 1));
                    world.databases.get(3 - twin.id - second.id).replaysSlowlyUntil =
                            world.now() + 2 * FAILOVER;
                    run.pass(15_000);
                    world.faults.powerOff(second);
                    twin.holdBack();
                    twin.start(true);
                    world.faults.powerOn(twin);
                    run.pass(2 * FAILOVER);
                    world.faults.powerOn(second);
                };
        // Without a limit for the loss, the failover could leave the twin's further WAL behind.
        Plan plan = Plan.scripted(3).withArchive();
        assertThat(play(Mutant.NONE, plan, scenario)).isEmpty();
        assertThat(play(Mutant.CONFUSES_TWIN_TIMELINES, plan, scenario).orElse(""))
                .startsWith(Mutant.CONFUSES_TWIN_TIMELINES.complaint);
    }

    @Test
    void aDetachedStandbyTakesOverIfAllAttachedBackendsFailTogether() {
        Runnable scenario =
                () -> {
                    world.cluster.detach(c.id);
                    run.pass(5000);
                    stall(FAILOVER, b);
                    await(() -> record().standbys().equals(Set.of(c.id)));
                    assertThat(world.cluster.isAttached(b.id)).isTrue();
                    b.misconfiguredUntil = world.now() + 3 * FAILOVER;
                    b.crash();
                    world.faults.powerOff(a);
                    run.awaitService(Availability.NEEDLESS_WAIT, FAILOVER);
                    world.faults.powerOn(a);
                    run.pass(3 * FAILOVER);
                };
        assertThat(play(Mutant.NONE, 3, scenario)).isEmpty();
    }

    @Test
    void theOnlyAttachedBackendIsReplacedAfterAShutdown() {
        Runnable scenario =
                () -> {
                    world.cluster.detach(b.id);
                    run.pass(5000);
                    a.stop();
                    run.awaitService(Availability.NEEDLESS_WAIT, 30_000);
                };
        assertThat(play(Mutant.NONE, 2, scenario)).isEmpty();
    }

    /// Its restart is too quick for a failover, and its open subtransactions keep it from accepting connections as a standby.
    @Test
    void aPrimaryThatNeverAnswersAsAStandbyIsPromoted() {
        Runnable scenario =
                () -> {
                    world.faults.powerOff(b);
                    run.pass(20_000);
                    a.overflowed = true;
                    a.crash();
                    a.host.killDaemon();
                    a.host.startDaemon();
                    run.awaitService(Availability.NEEDLESS_WAIT, 60_000);
                };
        assertThat(play(Mutant.NONE, 2, scenario)).isEmpty();
    }

    @Test
    void aSuccessorThatAcknowledgedNothingIsReplacedWithoutTheFormerPrimary() {
        Runnable scenario =
                () -> {
                    run.passUntil(() -> b.end == a.end && c.end == a.end);
                    a.crash();
                    a.damaged = true;
                    world.faults.powerOff(awaitPromotion());
                    run.awaitService(Availability.NEEDLESS_WAIT, 30_000);
                };
        assertThat(play(Mutant.NONE, 3, scenario)).isEmpty();
    }

    /// The daemon of B is away, so the witness store marks the host of A as ahead.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theRecordDecidesWhetherTheSurvivorOfTwoHostsIsPromoted(boolean confirmsCommits) {
        Runnable scenario =
                () -> {
                    b.host.killDaemon();
                    stall(confirmsCommits ? 0 : FAILOVER, b);
                    run.pass(30_000);
                    assertThat(run.cluster.cores.witness().ahead()).contains(NodeId.of(a.id));
                    world.faults.powerOff(a);
                    b.host.startDaemon();
                    if (confirmsCommits) {
                        run.awaitService(Availability.NEEDLESS_WAIT, 30_000);
                    } else {
                        waitsFor(a);
                    }
                };
        assertThat(play(Mutant.NONE, 2, scenario)).isEmpty();
    }

    @Test
    void fiveHostsSurviveTheLossOfTwo() {
        Runnable scenario =
                () -> {
                    await(() -> record().confirmations() == 2);
                    stall(20_000, world.databases.get(3), world.databases.get(4));
                    run.pass(1000);
                    world.faults.powerOff(a);
                    world.faults.powerOff(b);
                    await(() -> world.databases.stream().anyMatch(SimPostgres::isPrimary));
                };
        assertThat(play(Mutant.NONE, 5, scenario)).isEmpty();
    }

    /// C has reached the bound, so only the restored server's own WAL shows that commits are missing.
    private void loseAAndBWithTheLastCommits() {
        run.pass(10_000);
        WalBound before = record().bound();
        await(() -> !record().bound().equals(before) && record().bound().isReachedBy(c.answer()));
        stall(2000, c);
        await(() -> a.branch.acknowledged > c.end);
        world.faults.powerOff(a);
        world.faults.powerOff(b);
    }

    private void setBackA() {
        Backup backup = a.backUp();
        run.pass(20_000);
        a.stop();
        a.restore(backup);
    }
}
