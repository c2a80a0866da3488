package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.replication.rules.FailoverLimits;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.SynchronousMode;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.session.testing.FreePorts;

/// Real clients that stream under the name of backend 2.
@Tag("slow")
@Tag("ci")
class ForeignSenderTest {
    private static final String SETTING = "SHOW synchronous_standby_names";
    private static final String SENDERS =
            "SELECT count(*) FROM pg_stat_replication WHERE application_name = 'db2' AND state = 'streaming' AND flush_lsn IS NOT NULL";

    private static Trio formed(String... settings) throws Exception {
        Trio trio = new Trio(settings);
        trio.sh("echo local replication all trust >>d0/pg_hba.conf; pg_ctl -D d0 reload");
        trio.limits = new FailoverLimits(-1, Duration.ZERO, SynchronousMode.ON);
        trio.form().awaitRecord(0, 1, 2);
        return trio;
    }

    /// Each client ends when it loses its connection.
    private static void startClient(Trio trio, String command) throws Exception {
        trio.sh(
                "%s -n -d '%s application_name=db2' >>log9 2>&1 &"
                        .formatted(command, trio.asOwner(0).conninfo()));
    }

    private static void assertStaysUnlisted(Trio trio) throws Exception {
        trio.until("the sender", () -> trio.sql(0, SENDERS).equals("1"));
        await().during(Duration.ofSeconds(5))
                .atMost(Duration.ofSeconds(8))
                .pollInterval(Duration.ofMillis(200))
                .untilAsserted(() -> {
                    assertThat(trio.record().base().standbys())
                            .as("SAFETY: the record")
                            .containsExactly(1);
                    assertThat(trio.sql(0, SETTING)).isEqualTo("ANY 1 (\"db1\")");
                });
    }

    private static void disconnectClient(Trio trio) throws Exception {
        trio.sql(
                0,
                "SELECT pg_terminate_backend(pid) FROM pg_stat_replication WHERE application_name = 'db2'");
        trio.until("no sender", () -> trio.sql(0, SENDERS).equals("0"));
    }

    @Test
    void noClientTakesThePlaceOfAStandbyWhoseHostIsOff() throws Exception {
        try (Trio trio = formed("wal_level = logical")) {
            trio.stopNode(2);
            trio.stop(2, "fast");
            trio.awaitRecord(0, 1);

            startClient(trio, "mkdir wal; pg_receivewal --synchronous -D wal");
            assertStaysUnlisted(trio);
            assertThat(trio.awaitWarning(0, Trouble.Code.FOREIGN_STANDBY).cause())
                    .contains("backend 2");
            disconnectClient(trio);

            trio.sql(0, "SELECT pg_create_logical_replication_slot('changes', 'test_decoding')");
            startClient(trio, "pg_recvlogical -S changes --start -F 1 -s 1 -f changes");
            trio.sql(0, "INSERT INTO written VALUES (1)");
            assertStaysUnlisted(trio);
            disconnectClient(trio);

            trio.sh(
                    "cp -a d2 d3; printf \"port = %d\\nprimary_slot_name = ''\\n\" >>d3/postgresql.auto.conf"
                            .formatted(FreePorts.next()));
            trio.start(3);
            assertStaysUnlisted(trio);
            trio.stop(3, "fast");

            // Without its node, the server answers for itself.
            trio.start(2);
            trio.awaitRecord(0, 1, 2);
        }
    }

    @Test
    void pgReceivewalLosesAListedNameAlthoughTheNodeIsSilent() throws Exception {
        try (Trio trio = formed()) {
            trio.stopNode(2);
            trio.stopNode(0);
            trio.stop(2, "fast");
            startClient(trio, "mkdir wal; pg_receivewal --synchronous -D wal");
            trio.until("the sender", () -> trio.sql(0, SENDERS).equals("1"));
            trio.startNode(0);

            trio.awaitRecord(0, 1);
            assertThat(trio.sql(0, SETTING)).isEqualTo("ANY 1 (\"db1\")");
        }
    }

    @Test
    void aStandbyThatAcceptsNoConnectionsBecomesSynchronous() throws Exception {
        try (Trio trio = formed()) {
            trio.openSubtransactions(0);
            trio.sql(0, "INSERT INTO written VALUES (1)");
            trio.until("the row", () -> trio.rows(2).equals("1"));
            trio.sql(2, "CHECKPOINT");
            trio.stop(2, "fast");
            trio.awaitRecord(0, 1);

            trio.sh("pg_ctl -D d2 -W -l log2 start >/dev/null");

            trio.awaitRecord(0, 1, 2);
            assertThat(trio.report(2).state()).isEqualTo(Report.State.STARTING);
        }
    }
}
