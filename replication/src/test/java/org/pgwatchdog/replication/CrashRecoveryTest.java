package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.FailoverLimits;
import org.pgwatchdog.replication.rules.MaintenanceMode;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.SynchronousMode;

/// Real primaries of which one process is killed. A named pipe in place of a file holds each recovery until the test releases it.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class CrashRecoveryTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    @Test
    void aSynchronousStandbyTakesOverOnlyAfterTheFirstCrash() throws Exception {
        try (Trio trio = new Trio()) {
            trio.limits = new FailoverLimits(-1, Duration.ZERO, SynchronousMode.ON);
            trio.form().awaitRecord(0, 1, 2);
            trio.sql(0, "INSERT INTO written VALUES (1)");
            trio.maintenance = true;
            crash(trio, "backend_type = 'walwriter'");
            awaitObjection(trio, MaintenanceMode.OBSTACLE);
            assertThat(trio.node(1).slowServers().isMakingProgress(0)).isTrue();
            assertThat(trio.node(0).reportOrLastAnswer(0).answers()).isFalse();

            trio.maintenance = false;
            replacePrimary(trio);
            trio.awaitFollowing(0, 2);
            trio.awaitRows("1");
            trio.awaitRecord(1, 0, 2);

            crash(trio, "application_name = 'pgwatchdog_replication' AND client_addr IS NULL");
            awaitObjection(trio, "the primary was replaced recently");
            finishRecovery(trio);
            trio.sql(1, "INSERT INTO written VALUES (2)");
            trio.awaitRows("1,2");
        }
    }

    @Test
    void aPrimaryWithUnsentCommitsFinishesItsRecovery() throws Exception {
        try (Trio trio = new Trio().form()) {
            trio.sh("pkill -STOP -P $(head -n 1 d0/postmaster.pid) -f walsender");
            trio.sql(0, "INSERT INTO written VALUES (1)");
            crash(trio, "backend_type IN ('checkpointer', 'walsender')");
            awaitObjection(trio, "commits that no standby has received");

            trio.stopNode(0);
            trio.events.clear();
            trio.startNode(0);
            trio.node(0).setCrashRecoveryTimeout(TIMEOUT);
            awaitObjection(trio, "commits that no standby has received");
            finishRecovery(trio);
            trio.awaitRows("1");
        }
    }

    /// A file that every recovery reads, and every checkpoint replaces.
    private static String origins(Trio trio) {
        return "d" + trio.primary + "/pg_logical/replorigin_checkpoint";
    }

    private static void crash(Trio trio, String processes) throws Exception {
        trio.node(trio.primary).setCrashRecoveryTimeout(TIMEOUT);
        trio.sql(trio.primary, "CHECKPOINT");
        String pids =
                trio.sql(
                        trio.primary,
                        "SELECT string_agg(pid::text, ' ') FROM pg_stat_activity WHERE "
                                + processes);
        // The first signal can end the other processes.
        trio.sh(
                "mv %1$s origins; mkfifo %1$s; kill -KILL %2$s || :"
                        .formatted(origins(trio), pids));
    }

    private static void replacePrimary(Trio trio) throws Exception {
        trio.until("the termination", () -> !trio.server(0).runs());
        trio.paused = true;
        trio.sh("mv origins " + origins(trio));
        assertThat(trio.report(0).has(Flag.RECOVERY_ABANDONED)).isTrue();
        assertThat(trio.failOver(1).text()).contains("backend 1 is promoted");
        trio.paused = false;
    }

    private static void finishRecovery(Trio trio) throws Exception {
        trio.sh("timeout 60 dd if=origins of=" + origins(trio));
        trio.until("the same primary", () -> trio.report(trio.primary).is(Report.State.PRIMARY));
        trio.until(
                "the end of the step",
                () -> !trio.leader().slowServers().isMakingProgress(trio.primary));
    }

    private static void awaitObjection(Trio trio, String reason) {
        trio.until(
                reason,
                () ->
                        trio.events.stream()
                                .anyMatch(event ->
                                        event.contains("continues its crash recovery")
                                                && event.contains(reason)));
    }
}
