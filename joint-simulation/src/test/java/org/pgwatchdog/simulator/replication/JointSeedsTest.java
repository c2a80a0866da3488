package org.pgwatchdog.simulator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The real core, bridge engine and replication rules together lose no acknowledged commit and recover without an operator.
@Tag("slow")
@Tag("ci")
final class JointSeedsTest {
    private static final int SEEDS = 30;

    private int recoveries;

    @Test
    void allPromisesHold() {
        int runs =
                Seeds.requireNoComplaint(
                        "joint", SEEDS, seed -> World.joint(seed, Mutant.NONE), this::play);
        assertThat(recoveries).as("recoveries while a host stayed off").isGreaterThan(runs / 5);
    }

    private Optional<String> play(World world) {
        var run = new JointRun(world);
        Optional<String> complaint = run.run();
        recoveries += run.recoveredWithoutOne ? 1 : 0;
        return complaint;
    }

    @Tag("night")
    @Test
    void allPromisesHoldIfThePoolsUseOnlyThePrimary() {
        Seeds.requireNoComplaint(
                "joint",
                SEEDS,
                seed -> World.joint(seed, Mutant.NONE),
                world -> new JointRun(world).withPrimaryOnly().run());
    }

    @Tag("night")
    @Test
    void allPromisesHoldWithoutEpochs() {
        Seeds.requireNoComplaint(
                "upgrade",
                SEEDS / 2,
                seed -> World.joint(seed, Mutant.NONE),
                world -> {
                    world.lacksEpochs = true;
                    return play(world);
                });
    }

    @Tag("night")
    @Test
    void allPromisesHoldWithFaultsOfTheWal() {
        Seeds.requireNoComplaint(
                "joint", SEEDS, seed -> World.withWalFaults(seed, Mutant.NONE), this::play);
    }

    @Tag("night")
    @Test
    void allPromisesHoldWithFaultsOfAWorkload() {
        Seeds.requireNoComplaint(
                "joint", SEEDS, seed -> World.withWorkloadFaults(seed, Mutant.NONE), this::play);
    }

    @Tag("night")
    @ParameterizedTest
    @CsvSource({
        "LETS_A_DIVERGED_STANDBY_CONNECT, 327",
        "PROMOTES_AT_A_RECOVERY_TARGET, 207",
        "PROMOTES_AT_A_DAMAGED_RECORD, 89",
        "READS_ONLY_THE_RUNNING_SETTING, 253"
    })
    void aLossOfRelease020IsCaught(Mutant mutant, long firstSeed) {
        Seeds.requireCaught(mutant, firstSeed, seed -> play(World.withWalFaults(seed, mutant)));
    }

    @Tag("night")
    @ParameterizedTest
    @CsvSource({
        "LOSES_THE_RECORD_IN_A_POWER_FAILURE, 12",
        "COMMITS_ALONE_WITHOUT_THE_RECORD, 5",
        "IGNORES_THE_RECORD, 690",
        "STORES_THE_RECORD_ON_ONE_HOST, 5",
        "ADDS_A_STANDBY_WITHOUT_THE_RECORD, 76",
        "DOES_NOT_WAIT_FOR_THE_CHECKPOINTER, 35"
    })
    void isCaught(Mutant mutant, long firstSeed) {
        Seeds.requireCaught(mutant, firstSeed, seed -> new JointRun(seed, mutant).run());
    }

    @Test
    void fencingDoesNotResumeAPrimaryThatWasReplaced() {
        assertThat(restartOfBothFormerPrimaries(Mutant.NONE)).isEmpty();
        assertThat(restartOfBothFormerPrimaries(Mutant.RESUMES_A_PRIMARY_WITHOUT_THE_RECORD))
                .hasValueSatisfying(
                        complaint -> assertThat(complaint).startsWith(Checker.LOST_COMMIT));
    }

    /// Host A fails, and B commits alone until it is restarted as a standby. After a power failure, only A is still marked as a
    /// former primary.
    private static Optional<String> restartOfBothFormerPrimaries(Mutant mutant) {
        JointRun run = new JointRun(1, mutant);
        World world = run.world;
        SimPostgres first = world.databases.get(0);
        SimPostgres second = world.databases.get(1);
        return run.run(() -> {
            world.faults.powerOff(first);
            run.pass(30_000);
            assertThat(world.cluster.primary()).isEqualTo(second.id);
            assertThat(second.synchronous.running).isEmpty();
            world.cluster.detach(second.id);
            run.pass(3000);
            assertThat(second.standby).isTrue();
            world.faults.powerOff(second);
            world.faults.powerOn(first);
            run.pass(30_000);
            world.faults.powerOn(second);
        });
    }

    /// Host A freezes while its server is being promoted. B is promoted instead, commits alone and loses power. A then
    /// finishes its promotion on a higher timeline, and becomes the leader.
    @ParameterizedTest
    @ValueSource(longs = {1331, 1, 3, 5, 7, 9, 11})
    void aPromotionThatEndsAfterALaterFailoverIsNotAccepted(long seed) {
        JointRun run = new JointRun(seed, Mutant.NONE).withPrimaryOnly();
        World world = run.world;
        SimPostgres late = world.databases.get(0);
        SimPostgres successor = world.databases.get(1);
        Optional<String> complaint =
                run.run(() -> {
                    world.faults.powerOff(late);
                    late.holdBack();
                    late.start(true);
                    world.faults.powerOn(late);
                    run.passUntil(late::isPromoting);
                    late.host.frozenUntil = world.now() + 12_000;
                    world.cluster.networkChanged();
                    run.passUntil(
                            () -> successor.branch.number > 1 && successor.branch.promised() > 0);
                    world.faults.powerOff(successor);
                    run.pass(Math.max(0, late.host.frozenUntil - world.now() - 400));
                    world.faults.powerOn(successor);
                    run.pass(20_000);
                });
        assertThat(complaint).isEmpty();
        assertThat(world.story).anyMatch(line -> line.contains("backend 0 begins timeline"));
    }

    @Test
    void aNewLeaderWaitsForAPermitThatWasRenewedThroughTheThirdNode() {
        assertThat(renewalsThroughTheThirdNode(Mutant.NONE)).isEmpty();
        assertThat(renewalsThroughTheThirdNode(Mutant.IGNORES_THE_PROMISES_OF_ITS_VOTERS))
                .anyMatch(complaint -> complaint.startsWith(Checker.TWO_WRITERS));
    }

    @Test
    void aNewLeaderDoesNotWaitForAPermitThatHasExpired() {
        JointRun run = new JointRun(0, Mutant.NONE);
        SimPostgres primary = run.world.databases.get(0);
        Optional<String> complaint =
                run.run(() -> {
                    assertThat(run.world.cluster.leads(primary.host.daemon.orElseThrow())).isTrue();
                    run.world.faults.powerOff(primary);
                    assertThat(orderFailoverAfterElection(run)).as("milliseconds").isLessThan(200);
                    run.pass(20_000);
                    run.world.faults.powerOn(primary);
                });
        assertThat(complaint).isEmpty();
    }

    private static List<String> renewalsThroughTheThirdNode(Mutant mutant) {
        return LongStream.of(0, 2, 4, 6)
                .mapToObj(seed -> renewalThroughTheThirdNode(new JointRun(seed, mutant)))
                .flatMap(Optional::stream)
                .toList();
    }

    /// The leader, on the primary's host, is separated from one follower, whose promise expires. Then the leader is killed, so
    /// that the other follower votes at once, and its host is isolated while the primary still has a permit.
    private static Optional<String> renewalThroughTheThirdNode(JointRun run) {
        World world = run.world;
        SimHost old = world.hosts.get(0);
        return run.run(() -> {
            long end = world.now() + 20_000;
            old.separatedUntil[1] = end;
            world.hosts.get(1).separatedUntil[0] = end;
            world.cluster.networkChanged();
            run.pass(3500);
            old.killDaemon();
            run.pass(150);
            old.isolatedUntil = end;
            world.cluster.networkChanged();
            long _ = orderFailoverAfterElection(run);
            run.pass(20_000);
            old.startDaemon();
        });
    }

    /// Has an operator detach backend 0 as soon as there is a new leader.
    ///
    /// @return how long the leader then waited before it let its bridge promote a standby
    private static long orderFailoverAfterElection(JointRun run) {
        World world = run.world;
        SimPostgres old = world.databases.get(0);
        long end = world.now() + 15_000;
        while (world.cluster.leader().isEmpty() && world.now() < end) {
            run.pass(10);
        }
        // The leader first gathers the backend status, which may need one retransmission.
        run.pass(300);
        long ordered = world.now();
        world.cluster.detach(old.id);
        while (!world.cluster.isFailingOver() && world.now() < end) {
            run.pass(10);
        }
        if (world.cluster.isFailingOver() && old.isPrimary() && !old.isSuspended()) {
            throw new Checker.Complaint(
                    Checker.TWO_WRITERS, "the failover begins while the old primary has a permit");
        }
        return world.now() - ordered;
    }

    @Test
    void aSeedDecidesAllThatHappens() {
        JointRun first = new JointRun(7, Mutant.NONE);
        JointRun second = new JointRun(7, Mutant.NONE);
        assertThat(first.run()).isEqualTo(second.run());
        assertThat(first.world.story).hasSizeGreaterThan(100).isEqualTo(second.world.story);
    }
}
