package org.pgwatchdog.simulator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Failovers during large records, subtransactions and queries on a standby, and with segments in the archive. A is the first primary.
@Tag("slow")
final class WorkloadScenariosTest extends ScenarioFixture {
    private boolean hasArchive;
    private Map<Integer, Integer> priorities = Map.of();

    @Override
    void create(Mutant mutant, Plan plan) {
        super.create(mutant, hasArchive ? plan.withArchive() : plan);
        world.hasSegments = true;
        world.priorities = priorities;
    }

    private void splitRecord() {
        a.tail.begin(2);
        await(() -> b.tail.end() == a.tail.end() && c.tail.end() == a.tail.end());
    }

    private void awaitService() {
        run.awaitService(Availability.NEEDLESS_WAIT, FAILOVER);
    }

    private void assertNoRewind() {
        assertThat(world.story).noneMatch(line -> line.contains(SimRepair.DRY_RUN));
    }

    @Test
    void aStandbyFollowsTheSuccessorWithoutItsSplitRecord() {
        reveals(
                Mutant.FOLLOWS_WITH_A_SPLIT_RECORD,
                () -> {
                    splitRecord();
                    world.faults.powerOff(a);
                    awaitService();
                    await(() -> b.streams() || c.streams());
                    assertNoRewind();
                });
    }

    @Test
    void aFormerPrimaryFollowsTheSuccessorWithoutItsSplitRecord() {
        reveals(
                Mutant.FOLLOWS_WITH_A_SPLIT_RECORD,
                () -> {
                    stall(2000, b, c);
                    run.pass(1000);
                    a.tail.begin(2);
                    Stream.of(b, c).forEach(one -> one.tail.extendTo(a.branch, a.end));
                    world.faults.powerOff(a);
                    awaitService();
                    world.faults.powerOn(a);
                    await(a::streams);
                    assertNoRewind();
                });
    }

    /// A is promoted again while the host of C is off, so C still names the right source.
    private void promoteAgainWithoutC() {
        Stream.of(a, b, c).forEach(world.faults::powerOff);
        world.faults.powerOn(a);
        world.faults.powerOn(b);
        await(a::isPrimary);
        awaitService();
    }

    /// An idle A stays just before the segment that C requests, so the WAL receiver of C waits for it.
    @Test
    void aStandbyThatWaitsForTheNewTimelineIsStillOnItsOwn() {
        reveals(
                Mutant.BELIEVES_THE_TIMELINE_OF_A_WAL_RECEIVER,
                () -> {
                    a.tail.begin(20);
                    await(() -> b.tail.end() == a.tail.end() && c.tail.end() == a.tail.end());
                    promoteAgainWithoutC();
                    run.passUntil(() -> c.tail.waitsFor(a));
                    a.stalledUntil = world.now() + 10_000;
                    c.host.powered = true;
                    new SimFence(world, c).start();
                    await(() -> c.answers() && c.waitsForWal());
                    world.faults.powerOn(c);
                });
    }

    /// PostgreSQL starts before the daemon.
    @Test
    void aStandbyThatReturnsWithASplitRecordDoesNotConnectByItself() {
        reveals(
                Mutant.RECONNECTS_WITH_A_SPLIT_RECORD,
                () -> {
                    splitRecord();
                    promoteAgainWithoutC();
                    c.host.powered = true;
                    new SimFence(world, c).start();
                    run.pass(10_000);
                    world.faults.powerOn(c);
                });
    }

    /// Leaves the archive with a part of the current segment, in which A then acknowledges another commit.
    private void commitBeyondTheArchive() {
        run.passUntil(() -> a.end % Branch.SEGMENT > 0 && a.end % Branch.SEGMENT < 4);
        long archived = a.end;
        world.archive.store(a.branch, archived);
        run.passUntil(() -> a.branch.acknowledged > archived);
    }

    @Test
    void anUnfinishedSegmentReplacesNoCommitWhenThePrimaryIsLost() {
        hasArchive = true;
        reveals(
                Mutant.RESTORES_WITHOUT_THE_CHECK,
                () -> {
                    commitBeyondTheArchive();
                    world.faults.powerOff(a);
                    awaitService();
                });
    }

    @Test
    void anUnfinishedSegmentReplacesNoCommitAfterAPowerFailure() {
        hasArchive = true;
        reveals(
                Mutant.RESTORES_WITHOUT_THE_CHECK,
                () -> {
                    commitBeyondTheArchive();
                    Stream.of(a, b, c).forEach(world.faults::powerOff);
                    world.faults.powerOn(b);
                    world.faults.powerOn(c);
                    awaitService();
                });
    }

    @Test
    void aSegmentThatIsArchivedAfterTheFailoverDoesNotDivertALaggingStandby() {
        hasArchive = true;
        Runnable scenario =
                () -> {
                    c.paused = true;
                    run.pass(3000);
                    run.passUntil(() -> a.end % Branch.SEGMENT > 0 && a.end % Branch.SEGMENT < 4);
                    world.archiveFailsUntil = Long.MAX_VALUE;
                    stall(1000, b, c);
                    a.write(1);
                    a.switchWal();
                    world.faults.powerOff(a);
                    await(b::isPrimary);
                    await(() -> c.source == b.id);
                    world.archive.store(a.branch, a.end);
                    c.paused = false;
                    await(() -> c.streamsFrom(b.id));
                    assertNoRewind();
                };
        reveals(Mutant.RESTORES_BEFORE_THE_NEW_TIMELINE, scenario);
    }

    /// B cannot read the archive, and fetches WAL from the detached C while that standby goes on restoring more.
    @Test
    void aStandbyThatRestoresWalDuringTheFailoverCanFollowTheSuccessor() {
        hasArchive = true;
        reveals(
                Mutant.IGNORES_WAL_RESTORED_AFTER_THE_COMPARISON,
                () -> {
                    world.cluster.detach(c.id);
                    run.pass(100);
                    stall(1000, b, c);
                    a.write(400);
                    a.switchWal();
                    world.archive.archiveFrom(a);
                    b.restoreCommand.fails = true;
                    world.faults.powerOff(a);
                    c.disconnect();
                    awaitService();
                    await(() -> c.streamsFrom(b.id));
                    assertNoRewind();
                });
    }

    private void openSubtransactions() {
        a.branch.openSubtransactions(a.end);
        run.pass(2000);
        world.databases.forEach(SimPostgres::writeCheckpoint);
    }

    private void restartDuringSubtransactions(SimPostgres... standbys) {
        openSubtransactions();
        for (SimPostgres standby : standbys) {
            standby.stop();
            standby.start(true);
        }
        run.pass(10_000);
        assertThat(standbys).allMatch(one -> one.streams() && !one.answers());
        assertThat(record().standbys()).containsExactlyInAnyOrder(b.id, c.id);
    }

    /// The daemon of C is not running when A is promoted again.
    @Test
    void aStandbyThatAcceptsNoConnectionsDoesNotReconnectWithASplitRecord() {
        reveals(
                Mutant.RECONNECTS_WITH_A_SPLIT_RECORD,
                () -> {
                    restartDuringSubtransactions(c);
                    splitRecord();
                    Stream.of(a, b).forEach(world.faults::powerOff);
                    run.pass(10_000);
                    c.host.killDaemon();
                    Stream.of(a, b).forEach(world.faults::powerOn);
                    await(a::isPrimary);
                    run.pass(20_000);
                    world.faults.powerOn(c);
                });
    }

    @Test
    void aStandbyThatAcceptsNoConnectionsIsCompared() {
        reveals(
                Mutant.COMPARES_ONLY_SERVERS_THAT_ANSWER,
                () -> {
                    restartDuringSubtransactions(c);
                    world.faults.powerOff(a);
                    awaitService();
                });
    }

    @Test
    void aStandbyThatAcceptsNoConnectionsIsPromotedIfItAloneHasACommit() {
        reveals(
                Mutant.COMPARES_ONLY_SERVERS_THAT_ANSWER,
                () -> {
                    restartDuringSubtransactions(c);
                    stall(2000, b);
                    await(() -> a.branch.acknowledged > b.end);
                    world.faults.powerOff(a);
                    awaitService();
                    assertThat(c.isPrimary()).isTrue();
                });
    }

    @Test
    void oneOfTwoStandbysThatAcceptNoConnectionsIsPromoted() {
        reveals(
                Mutant.COMPARES_ONLY_SERVERS_THAT_ANSWER,
                () -> {
                    restartDuringSubtransactions(b, c);
                    world.faults.powerOff(a);
                    awaitService();
                });
    }

    @Test
    void aDetachedStandbyIsPromotedIfTheOnlyAttachedOneAcceptsNoConnections() {
        priorities = Map.of(2, 0);
        Runnable scenario =
                () -> {
                    world.cluster.detach(b.id);
                    openSubtransactions();
                    c.stop();
                    c.start(true);
                    run.pass(10_000);
                    assertThat(c.answers()).isFalse();
                    assertThat(record().standbys()).containsExactly(b.id);
                    assertThat(world.cluster.isAttached(b.id)).isFalse();
                    world.faults.powerOff(a);
                    awaitService();
                };
        assertThat(play(Mutant.NONE, 3, scenario)).isEmpty();
        assertThat(b.isPrimary()).isTrue();
    }

    @Test
    void aPowerFailureDuringSubtransactionsNeedsNoOperator() {
        reveals(
                Mutant.COMPARES_ONLY_SERVERS_THAT_ANSWER,
                () -> {
                    openSubtransactions();
                    Stream.of(a, b, c).forEach(world.faults::powerOff);
                    world.faults.powerOn(b);
                    world.faults.powerOn(c);
                    awaitService();
                });
    }

    /// B is the only synchronous standby. C is never promoted, and has that many records more when A is lost.
    private void loseWithCAhead(int records) {
        await(() -> record().standbys().equals(Set.of(b.id)));
        a.stalledUntil = Long.MAX_VALUE;
        await(() -> b.end == a.end);
        stall(1000, b);
        a.write(records);
        await(() -> c.end == a.end);
        world.faults.powerOff(a);
        a.stalledUntil = 0;
    }

    /// C shows the incomplete record as received WAL, but A does not after its restart.
    @Test
    void anIncompleteRecordDoesNotPutAStandbyAheadOfItsPrimary() {
        priorities = Map.of(1, 0, 2, 0);
        Runnable scenario =
                () -> {
                    splitRecord();
                    a.crash();
                    awaitService();
                };
        assertThat(play(Mutant.NONE, 3, scenario)).isEmpty();
        assertThat(a.isPrimary()).isTrue();
    }

    @Test
    void aQueryDoesNotBlockACatchUp() {
        priorities = Map.of(2, 0);
        reveals(
                Mutant.CATCHES_UP_BEHIND_A_QUERY,
                () -> {
                    b.blockedUntil = Long.MAX_VALUE;
                    run.pass(2000);
                    loseWithCAhead(world.plan.maxLoss() + 1);
                    awaitService();
                    assertThat(b.branch.fork).isEqualTo(a.end);
                });
    }

    @Test
    void aDetachedStandbyCatchesUpWithOneThatIsNeverPromoted() {
        priorities = Map.of(2, 0);
        Runnable scenario =
                () -> {
                    world.cluster.detach(b.id);
                    run.pass(5000);
                    loseWithCAhead(world.plan.maxLoss() + 1);
                    assertThat(world.cluster.isAttached(b.id)).isFalse();
                    awaitService();
                };
        assertThat(play(Mutant.NONE, 3, scenario)).isEmpty();
        assertThat(b.branch.fork).isEqualTo(a.end);
    }

    @Test
    void unconfirmedWalThatCannotBeFetchedIsLeftBehind() {
        priorities = Map.of(2, 0);
        reveals(
                Mutant.REQUIRES_UNCONFIRMED_WAL,
                () -> {
                    loseWithCAhead(1);
                    stall(3 * FAILOVER, b);
                    awaitService();
                    assertThat(b.branch.fork).isLessThan(a.end);
                });
    }
}
