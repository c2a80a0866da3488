package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.rules.Trouble.Code;
import org.pgwatchdog.replication.sql.Sql;

/// Real servers whose settings have been changed: the forecast names each problem, and the failover works all the same.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
@Tag("ci")
class ChangedSettingsTest {
    @Test
    void maxConnectionsIsRaisedOnThePrimaryOnlyAndThenLowered() throws Exception {
        try (Trio trio = new Trio().form()) {
            trio.paused = true;
            trio.sh("echo 'max_connections = 120' >>d0/postgresql.conf; pg_ctl -D d0 reload");
            assertThat(trio.awaitWarning(0, Code.PENDING_RESTART).cause())
                    .contains("max_connections");
            trio.stop(0, "fast");
            trio.start(0);
            trio.sql(0, "INSERT INTO written VALUES (1)");
            // Before PostgreSQL 14, such a standby shuts down instead.
            if (trio.report(0).server().version() >= 14) {
                assertThat(trio.awaitWarning(1, Code.REPLAY_PAUSED).cause())
                        .contains("max_connections is 100 here and 120 on the primary");
                trio.awaitWarning(2, Code.SETTINGS_DIFFER);
                trio.until("the row", () -> trio.report(1).hasAllOf(trio.report(0)));
                trio.stop(0, "immediate");
                assertThat(trio.failOver(1).text()).startsWith("backend 1 is promoted");
                trio.sh("echo 'max_connections = 50' >>d0/postgresql.conf");
            }
            trio.paused = false;

            trio.awaitFollowing(trio.primary == 0 ? 1 : 0, 2);
            trio.awaitRows("1");
            assertThat(trio.sql(2, "SHOW max_connections")).isEqualTo("120");
            assertThat(trio.sh("cat d?/postgresql.auto.conf")).doesNotContain("max_connections");
        }
    }

    @Test
    void queriesThatBlockReplayDoNotBlockTheFailover() throws Exception {
        try (Trio trio =
                new Trio(
                                "max_standby_streaming_delay = -1",
                                "synchronous_standby_names = 'ANY 1 (*)'")
                        .form()) {
            trio.sql(0, "CREATE TABLE report AS SELECT 1 AS n");
            trio.until(
                    "the table",
                    () ->
                            trio.sql(1, "SELECT to_regclass('report')").equals("report")
                                    && trio.sql(2, "SELECT to_regclass('report')")
                                            .equals("report"));
            trio.sleepIn(1, "SELECT pg_sleep(600) FROM report");
            trio.sql(0, "TRUNCATE report; INSERT INTO written VALUES (1)");

            trio.awaitWarning(1, Code.REPLAY_BLOCKED);
            assertThat(trio.forecast().successor()).isEqualTo(2);
            assertThat(
                            trio.leader()
                                    .carryOut(Order.of(Order.Kind.SWITCH_OVER, -1, 1))
                                    .failure()
                                    .cause())
                    .contains("waits for a query");
            trio.stop(0, "immediate");
            trio.loseForGood(0);

            assertThat(trio.failOver(1).text()).startsWith("backend 2 is promoted");
            trio.awaitFollowing(1);
            trio.sql(2, "INSERT INTO written VALUES (2)");

            trio.stop(1, "fast");
            assertThat(trio.awaitTrouble(2, Code.COMMITS_WAIT).cause()).contains("ANY 1 (*)");
            assertThat(trio.forecast().isReady()).isFalse();
        }
    }

    @Test
    void misspelledParameterIsNamedAndDoesNotPreventTheFailover() throws Exception {
        try (Trio trio = new Trio().form()) {
            trio.sql(0, "INSERT INTO written VALUES (1)");
            trio.awaitRows("1");
            trio.sh(
                    "for data in d?; do echo 'work_men = 8MB' >>$data/postgresql.conf; pg_ctl -D $data reload; done");
            for (int id : List.of(0, 1, 2)) {
                assertThat(trio.awaitWarning(id, Code.CONFIGURATION_ERROR).cause())
                        .contains("d" + id + "/postgresql.conf:", "work_men");
            }
            assertThat(
                            trio.leader()
                                    .carryOut(Order.of(Order.Kind.SWITCH_OVER, -1, 1))
                                    .failure()
                                    .cause())
                    .contains("cannot be restarted", "work_men");
            trio.stop(0, "immediate");

            assertThat(trio.failOver(1).text()).startsWith("backend 1 is promoted");

            trio.sql(1, "INSERT INTO written VALUES (2)");
            trio.sh("sed -i /^work_men/d d?/postgresql.conf");
            trio.leader().carryOut(Order.of(Order.Kind.REJOIN, 0));
            trio.awaitFollowing(0, 2);
            trio.awaitRows("1,2");
        }
    }

    @Test
    void switchoverWorksDespiteARecoveryTargetATimeoutAndAFailingArchiver() throws Exception {
        try (Trio trio = new Trio("archive_mode = on", "archive_command = false").form()) {
            trio.sql(
                    0,
                    "SELECT format('ALTER SYSTEM SET recovery_target_time = %L', now()) \\gexec\n"
                            + "ALTER SYSTEM SET recovery_target_action = promote; INSERT INTO written VALUES (1); SELECT pg_switch_wal()");
            assertThat(trio.awaitWarning(0, Code.RECOVERY_TARGET).cause())
                    .contains("postgresql.auto.conf");
            trio.awaitWarning(0, Code.ARCHIVER_FAILING);
            trio.sh(
                    "for data in d?; do echo 'statement_timeout = 100' >>$data/postgresql.conf; pg_ctl -D $data reload; done");

            try (Sql session = trio.session(0)) {
                assertThat(session.ask("SELECT pg_sleep(0.3)")).hasSize(1);
                assertThat(session.ask("SHOW search_path").getFirst())
                        .containsExactly("pg_catalog");
            }
            Reply reply = trio.leader().carryOut(Order.of(Order.Kind.SWITCH_OVER, -1, 1));

            assertThat(reply.failure()).isEqualTo(Trouble.NONE);
            trio.sql(1, "INSERT INTO written VALUES (2)");
            trio.awaitFollowing(0, 2);
            trio.awaitRows("1,2");
            assertThat(trio.report(0).state()).isEqualTo(Report.State.STANDBY);
            trio.awaitWarning(0, Code.UNARCHIVED_WAL);
        }
    }

    /// As when the archive is on a network file system of the lost host.
    @Test
    void restoreCommandThatHangsDoesNotPreventTheFailover() throws Exception {
        try (Trio trio =
                new Trio("restore_command = 'test ! -e ../hang || sleep 600; false'").form()) {
            trio.sql(0, "INSERT INTO written VALUES (1)");
            trio.awaitRows("1");
            trio.sh("touch hang");
            trio.stop(0, "immediate");
            trio.loseForGood(0);

            trio.failOver(1);

            int standby = trio.awaitEitherSuccessor();
            trio.awaitFollowing(standby);
            assertThat(trio.report(standby).has(Details.Flag.RESTORE_HANGS)).isFalse();
            assertThat(trio.events)
                    .anyMatch(event -> event.contains("restarting it without the archive"));
            trio.until(
                    "its restore_command",
                    () ->
                            !trio.sh("cat d" + standby + "/postgresql.auto.conf")
                                    .contains("restore_command = ''"));
        }
    }
}
