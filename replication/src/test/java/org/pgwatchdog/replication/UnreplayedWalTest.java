package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.pgwatchdog.replication.fitness.FindingKind;
import org.pgwatchdog.replication.fitness.ReportFindings;
import org.pgwatchdog.replication.report.ReplayTime;
import org.pgwatchdog.replication.report.WalEnd;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.FailoverLimits;
import org.pgwatchdog.replication.rules.HostFinding;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.SynchronousMode;
import org.pgwatchdog.replication.rules.Trouble;

/// Failovers while a standby has WAL that it has not replayed, or cannot replay.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
@Tag("ci")
final class UnreplayedWalTest {
    /// Backend 2 restarts on timeline 1, and has the only copy of a commit on timeline 2.
    @Test
    void aRestartedStandbyCountsWithTheWalOnItsDisk() throws Exception {
        try (Faults faults = Faults.inSynchronousCluster("bgwriter_lru_maxpages = 0")) {
            Trio trio = faults.trio();
            faults.failOver(1, "1");
            trio.awaitFollowing(0, 2);
            trio.paused = true;
            trio.cutOff(0);
            trio.sql(1, "INSERT INTO written VALUES (2)");
            faults.lose(1);
            faults.restartWithSlowReplay(2);

            Report restarted = trio.report(2);
            assertThat(WalEnd.positionAt(restarted, restarted.server().replayed()).timeline())
                    .isEqualTo(1);
            assertThat(restarted.timeline()).as("SAFETY: the timeline of its WAL").isEqualTo(2);
            faults.failOver(0, "1,2");
        }
    }

    @Test
    @Tag("night")
    void aSlowStandbyWithLessWalDoesNotDelayTheFailover() throws Exception {
        try (Faults faults = Faults.inSynchronousCluster()) {
            Trio trio = faults.trio();
            trio.paused = true;
            trio.sql(0, "INSERT INTO written VALUES (2)");
            faults.awaitReceipt(1, 2);
            faults.lose(0);
            faults.restartWithSlowReplay(2);

            faults.failOver(1, "1,2");

            assertThat(ReplayTime.backlog(trio.report(2))).isPositive();
            assertThat(trio.promotions)
                    .anyMatch(one -> one.contains("no acknowledged commit is lost"));
        }
    }

    @Test
    void aStandbyWithUnreplayedWalBeyondTheSwitchPointIsRewoundBeforeItConnects() throws Exception {
        try (Faults faults = Faults.inSynchronousCluster()) {
            Trio trio = faults.trio();
            faults.losePrimaryWithBackend2Ahead();
            trio.sh("echo \"recovery_min_apply_delay = '1h'\" >>d2/postgresql.auto.conf");
            trio.start(2);

            faults.failOver(-1, "1");

            assertThat(trio.primary).isEqualTo(1);
            assertThat(trio.promotions)
                    .as("no commit depends on the slow standby")
                    .noneMatch(one -> one.contains("fetches") || one.contains("has more WAL"));
            assertThat(trio.report(2).receiver().isCutOff()).isTrue();
            assertThat(trio.report(2).server().replayed())
                    .isLessThanOrEqualTo(trio.record().epoch().start().offset());
            trio.events.clear();
            trio.paused = false;

            faults.awaitEvent("backend 2 is rewound");

            assertThat(trio.events.stream().takeWhile(one -> !one.equals("backend 2 is rewound")))
                    .as("SAFETY: a diverged standby is not pointed at the primary")
                    .noneMatch(one -> one.contains("backend 2 is being reconfigured"));
        }
    }

    @Test
    void aStandbyIsNotPromotedAtItsRecoveryTarget() throws Exception {
        try (Faults faults = Faults.inSynchronousCluster()) {
            confirmBeyondRecoveryTarget(faults);
            faults.lose(0);

            faults.failOver(1, "1,2");
        }
    }

    @Test
    void aSynchronousStandbyIsRestartedWithoutItsRecoveryTarget() throws Exception {
        try (Faults faults = Faults.inSynchronousCluster()) {
            Trio trio = faults.trio();
            confirmBeyondRecoveryTarget(faults);
            assertThat(ReportFindings.ofStandby(trio.report(1)))
                    .extracting(HostFinding::kind)
                    .containsExactly(FindingKind.RECOVERY_TARGET);
            trio.paused = false;

            faults.awaitEvent("restarting it without its recovery target");
            trio.awaitFollowing(1);
            assertThat(trio.rows(1)).as(Trio.ROWS).isEqualTo("1,2");
        }
    }

    private static void confirmBeyondRecoveryTarget(Faults faults) throws Exception {
        Trio trio = faults.trio();
        trio.paused = true;
        trio.stop(2, "fast");
        pauseAtRecoveryTarget(trio);
        trio.sql(0, "INSERT INTO written VALUES (2)");
        trio.awaitRecord(0, 1);
    }

    /// Leaves backend 1 streaming, with its replay paused at a restore point.
    static void pauseAtRecoveryTarget(Trio trio) throws Exception {
        trio.stop(1, "fast");
        trio.sh("echo \"recovery_target_name = 'left_over'\" >>d1/postgresql.conf");
        trio.start(1);
        trio.awaitFollowing(1);
        trio.sql(
                0,
                "SELECT pg_create_restore_point('left_over'); SELECT pg_logical_emit_message(true, '', '')");
        trio.until("the pause", () -> trio.report(1).has(Details.Flag.REPLAY_PAUSED));
    }

    /// Both standbys are paused, so that the damage is found only after backend 1 has been chosen.
    @Test
    void theIntactStandbyIsPromotedAndRepairsTheDamagedOne() throws Exception {
        try (Faults faults = Faults.inSynchronousCluster()) {
            Trio trio = faults.trio();
            faults.pauseReplay(2);
            confirmBeyondDamagedPage(faults, 1, 2);
            faults.lose(0);

            faults.failOver(1, "1,2");

            assertThat(trio.primary).isEqualTo(2);
            trio.paused = false;
            trio.until(
                    "the repair",
                    () -> trio.report(1).streamsFrom(2) && trio.rows(1).equals("1,2"));
        }
    }

    @Test
    @Tag("night")
    void theClusterWaitsIfACommitIsOnlyBeyondADamagedPage() throws Exception {
        try (Faults faults = Faults.inSynchronousCluster()) {
            Trio trio = faults.trio();
            trio.paused = true;
            trio.cutOff(2);
            confirmBeyondDamagedPage(faults, 1);
            faults.lose(0);
            trio.stop(1, "immediate");
            trio.start(1);

            faults.awaitRefusal("its WAL is damaged");

            Reply forced =
                    trio.leader().carryOut(new Order(Order.Kind.REPLACE_PRIMARY, 0, 1, "", true));
            assertThat(forced.failure()).isEqualTo(Trouble.NONE);
            assertThat(trio.promotions).noneMatch(one -> one.contains("no acknowledged commit"));
        }
    }

    @Test
    void damagedWalCountsAgainstTheLossLimit() throws Exception {
        try (Faults faults = new Faults(new Trio())) {
            Trio trio = faults.trio();
            trio.limits = new FailoverLimits(16 << 10, Duration.ZERO, SynchronousMode.OFF);
            trio.form();
            trio.paused = true;
            trio.cutOff(2);
            confirmBeyondDamagedPage(faults, 1);
            faults.lose(0);

            assertThat(trio.failOver(1).failure().cause())
                    .as("SAFETY: the limit applies")
                    .contains("replication_max_loss is 16 kB");
        }
    }

    @Test
    @Tag("night")
    void aStandbyFetchesDamagedWalAgainFromARunningPrimary() throws Exception {
        try (Faults faults = Faults.inSynchronousCluster()) {
            Trio trio = faults.trio();
            confirmBeyondDamagedPage(faults, 1, 2);
            trio.sql(1, "SELECT pg_wal_replay_resume()");
            trio.awaitWarning(1, Trouble.Code.WAL_DAMAGED);
            trio.paused = false;

            faults.awaitEvent("has damaged WAL: restarting it");
            trio.awaitFollowing(1);
            trio.awaitRows("1,2");
        }
    }

    private static void confirmBeyondDamagedPage(Faults faults, int... receivers) throws Exception {
        faults.trio().paused = true;
        faults.pauseReplay(1);
        // A startup process that waits for WAL reads ahead once more before it pauses.
        faults.writeWal(0, 1);
        faults.awaitReceipt(receivers);
        long middle = faults.writeWal(0, 200);
        faults.trio().sql(0, "INSERT INTO written VALUES (2)");
        faults.awaitReceipt(receivers);
        faults.damagePage(1, middle);
    }
}
