package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.pgwatchdog.database.Upstream;
import org.pgwatchdog.replication.observation.CommitWaitCheck;
import org.pgwatchdog.replication.rules.Confirmations;
import org.pgwatchdog.replication.sql.Sql;
import org.pgwatchdog.replication.sql.SqlSession;
import org.pgwatchdog.session.LoginTarget;

/// The ways in which a primary can stop waiting for its standbys while `synchronous_standby_names` appears to be right.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
@Tag("ci")
final class SynchronousCommitTest {
    @Test
    void theSettingReturnsToTheFilesBeforeAReload() throws Exception {
        try (Faults faults = Faults.inSynchronousCluster()) {
            Trio trio = faults.trio();
            trio.sql(0, "ALTER SYSTEM RESET ALL");
            trio.sql(1, "ALTER SYSTEM SET synchronous_standby_names = ''");
            trio.sql(2, "ALTER SYSTEM RESET ALL");

            for (int id : List.of(0, 1, 2)) {
                trio.until(
                        "SAFETY: the setting of backend " + id,
                        () ->
                                Files.readString(trio.data(id).resolve("postgresql.auto.conf"))
                                        .contains("ANY 1"));
            }

            assertThat(trio.data(2).resolve("postgresql.auto.conf"))
                    .content()
                    .contains("application_name");
            trio.sql(0, "SELECT pg_reload_conf()");
            faults.assertCommitsWait(0);
            faults.awaitEvent("backend 0 has lost the managed synchronous_standby_names");
            trio.awaitRecord(0, 1, 2);
        }
    }

    @Test
    @Tag("night")
    void aSuccessorKeepsTheSettingOnWhichItsRecordRelies() throws Exception {
        try (Faults faults = Faults.inSynchronousCluster()) {
            Trio trio = faults.trio();
            List<String> files = new CopyOnWriteArrayList<>();
            trio.beforePromotion =
                    id -> Faults.unchecked(() -> trio.sql(id, "ALTER SYSTEM RESET ALL"));
            trio.afterPromotion =
                    reply -> {
                        Faults.unchecked(() -> files.add(trio.sh("cat d1/postgresql.auto.conf")));
                        return reply;
                    };

            faults.failOver(1, "1");

            assertThat(files)
                    .as("SAFETY: the setting is in the file")
                    .isNotEmpty()
                    .allMatch(text -> text.contains("ANY 1"));
        }
    }

    @Test
    void aSuspendedArchiveStaysSuspendedAfterAReset() throws Exception {
        try (Trio trio = new Trio("restore_command = 'false'")) {
            trio.server(0).suspendArchiveAccess();
            trio.sql(0, "ALTER SYSTEM RESET ALL");

            trio.server(0).tidyAfterStart();

            assertThat(trio.server(0).configuredValue("restore_command")).isEmpty();
        }
    }

    /// Its `primary_conninfo` can be left over from an earlier time in which backend 1 was the primary.
    @Test
    void aDivergedServerThatConnectsByItselfConfirmsNothing() throws Exception {
        try (Faults faults = Faults.inSynchronousCluster()) {
            Trio trio = faults.trio();
            divergeBackend2(faults);
            trio.server(2)
                    .receiveFrom(
                            new Upstream(
                                    trio.asOwner(1).conninfo() + " application_name=db2", "", ""));
            trio.sh("echo 'local replication all trust' >>d1/pg_hba.conf; pg_ctl -D d1 reload");
            trio.start(2);

            assertThat(faults.flushed(1))
                    .as("SAFETY: no commit lies before its position")
                    .isGreaterThan(trio.report(2).position().offset());
            trio.until("the disconnection", () -> trio.report(2).receiver().isCutOff());
            trio.paused = false;
            trio.awaitFollowing(2);
            faults.assertCommitsWait(1);
        }
    }

    /// Promotes backend 1 while backend 2, which is not synchronous, is stopped with further WAL in the same segment.
    private static void divergeBackend2(Faults faults) throws Exception {
        faults.losePrimaryWithBackend2Ahead();
        faults.trio().loseForGood(2);
        faults.trio().attached.remove(2);
        faults.failOver(1, "1");
        faults.bringBack(2);
    }

    /// The test sends the status message that the WAL receiver of a diverged server would send.
    @Test
    void aPrimaryThatNoLongerWaitsIsDetectedAndRepaired() throws Exception {
        try (Faults faults = Faults.inSynchronousCluster()) {
            Trio trio = faults.trio();
            trio.sh("echo 'local replication all trust' >>d0/pg_hba.conf; pg_ctl -D d0 reload");
            // If the node saw this connection, it would distrust the commits for that reason.
            trio.stopNode(0);
            confirmAhead(trio, faults.flushed(0));
            trio.until(
                    "the end of that connection",
                    () ->
                            trio.sql(
                                            0,
                                            "SELECT 1 FROM pg_stat_replication WHERE client_addr IS NULL")
                                    .isEmpty());
            trio.startNode(0);
            trio.awaitRecord(0, 1, 2);
            faults.signal("STOP", 0, "walsender");
            trio.sql(0, "INSERT INTO written VALUES (2)");

            faults.awaitEvent("has acknowledged a commit that no standby had");
            trio.awaitRecord(0);

            assertThat(trio.forecast().isReady())
                    .as("SAFETY: no standby would be promoted")
                    .isFalse();
            faults.assertCommitsWait(0);
            trio.awaitRecord(0, 1, 2);
        }
    }

    @Test
    void theCheckLeavesTheNodesOwnSessionOpen() throws Exception {
        try (Trio trio = new Trio("synchronous_standby_names = 'absent'");
                var own =
                        new SqlSession(
                                trio::plan,
                                trio.plan().member(0),
                                Optional.of(trio.server(0)),
                                _ -> "")) {
            Sql shared = own.sql();
            var check = new CommitWaitCheck(own);
            var session = shared.ask("SELECT pg_backend_pid()");
            var silent = new Confirmations(1, 1, "absent", false, List.of());
            trio.until(
                    "the waiting commit",
                    () -> {
                        assertThat(check.findsFault(silent)).isFalse();
                        return !shared.ask(
                                        "SELECT 1 FROM pg_stat_activity WHERE wait_event = 'SyncRep'")
                                .isEmpty();
                    });
            assertThat(shared.ask("SELECT pg_backend_pid()")).isEqualTo(session);
        }
    }

    private static void confirmAhead(Trio trio, long flushed) throws IOException {
        LoginTarget login = trio.login(0);
        long claimed = flushed + 300_000;
        try (SocketChannel socket =
                SocketChannel.open(
                        UnixDomainSocketAddress.of(
                                Path.of(login.host(), ".s.PGSQL." + login.port())))) {
            send(
                    socket,
                    "",
                    text(
                            "\0\3\0\0user\0"
                                    + login.user()
                                    + "\0replication\0true\0application_name\0db2\0\0"));
            send(socket, "Q", text("START_REPLICATION 0/%X\0".formatted(flushed)));
            byte[] status =
                    ByteBuffer.allocate(34)
                            .put((byte) 'r')
                            .putLong(claimed)
                            .putLong(claimed)
                            .putLong(claimed)
                            .array();
            trio.until(
                    "the false confirmation",
                    () -> {
                        boolean streams =
                                !trio.sql(
                                                0,
                                                "SELECT 1 FROM pg_stat_replication WHERE state = 'streaming' AND client_addr IS NULL")
                                        .isEmpty();
                        if (streams) {
                            send(socket, "d", status);
                        }
                        return !trio.sql(
                                        0,
                                        "SELECT 1 FROM pg_stat_replication WHERE flush_lsn - '0/0' = "
                                                + claimed)
                                .isEmpty();
                    });
        }
    }

    private static byte[] text(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static void send(SocketChannel socket, String type, byte[] body) throws IOException {
        socket.write(
                ByteBuffer.allocate(type.length() + 4 + body.length)
                        .put(text(type))
                        .putInt(4 + body.length)
                        .put(body)
                        .flip());
    }
}
