package org.pgwatchdog.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.database.fence.BootClockTimer;
import org.pgwatchdog.database.fence.FencedServer;
import org.pgwatchdog.database.fence.ServerList;
import org.pgwatchdog.database.process.Postmaster;
import org.pgwatchdog.database.process.ProcessStat;
import org.pgwatchdog.database.process.Shutdown;
import org.pgwatchdog.session.testing.BusyCheckpointer;

/// Real servers whose fast shutdown would never finish.
@Tag("slow")
@Tag("ci")
class ShutdownTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    /// A command that only SIGKILL ends. It writes its process ID to the file `hanging`.
    private static final String HANGS =
            "'trap \"\" INT QUIT TERM; sleep 300 & echo $! >../id; mv ../id ../hanging; wait'";

    private static final String WRITE =
            "CREATE TABLE written AS SELECT generate_series(1, 100000);";
    private static final String COUNT = "SELECT count(*) FROM written";

    @Test
    void primaryWithAHangingArchiveCommandIsRestartedAsAStandby() throws Exception {
        try (SocketServers servers =
                        new SocketServers("archive_mode = on", "archive_command = " + HANGS);
                BootClockTimer alarm = new BootClockTimer()) {
            streamingStandby(servers, 1);
            servers.sql(0, WRITE);
            Postmaster command = hangingCommand(servers);
            Demotion demotion = new Demotion(alarm, ServerList.open(servers.home()));

            Outcome outcome = demotion.replace(new FencedServer(0, servers.data(0)), true);

            assertThat(outcome).isEqualTo(new Outcome.RunsAsStandby());
            until(() -> !ProcessStat.isAlive(command));
            assertThat(servers.sh("cat log0")).contains("database system was shut down at");
            awaitShutdownCheckpoint(servers, 1);
        }
    }

    @Test
    void standbyThatConfirmsNothingDoesNotPreventACleanShutdown() throws Exception {
        try (SocketServers servers = new SocketServers()) {
            String receiver = streamingStandby(servers, 1);
            servers.sh("kill -STOP " + receiver);

            Shutdown.stop(servers.data(0), LIMIT);

            servers.sh("kill -CONT " + receiver);
            assertShutDownCleanly(servers, 0);
        }
    }

    /// A WAL sender whose socket is full keeps the shutdown checkpoint from beginning.
    @Test
    void blockedWalSenderIsTerminatedAndTheOtherStandbyReceivesEverything() throws Exception {
        try (SocketServers servers = new SocketServers()) {
            String receiver = streamingStandby(servers, 1);
            streamingStandby(servers, 2);
            servers.sh("kill -STOP " + receiver);
            servers.sql(0, WRITE);

            Shutdown.stop(servers.data(0), LIMIT);

            servers.sh("kill -CONT " + receiver);
            awaitShutdownCheckpoint(servers, 2);
            assertShutDownCleanly(servers, 0);
        }
    }

    @Test
    void onlyWalSenderIsTerminatedIfItStaysBlocked() throws Exception {
        try (SocketServers servers = new SocketServers()) {
            String receiver = streamingStandby(servers, 1);
            servers.sh("kill -STOP " + receiver);
            servers.sql(0, WRITE);

            Shutdown.stop(servers.data(0), LIMIT);

            servers.sh("kill -CONT " + receiver);
            assertShutDownCleanly(servers, 0);
        }
    }

    @Test
    void standbyWithAHangingArchiveCommandShutsDownCleanly() throws Exception {
        try (SocketServers servers = new SocketServers()) {
            servers.addStandby(1);
            servers.configure(1, "archive_mode = always", "archive_command = " + HANGS);
            servers.start(1);
            servers.sql(0, WRITE);
            Postmaster command = hangingCommand(servers);
            servers.configure(1, "archive_command = 'true'");

            Shutdown.stop(servers.data(1), LIMIT);

            until(() -> !ProcessStat.isAlive(command));
            assertShutDownCleanly(servers, 1);
        }
    }

    @Test
    void serverWhoseRecoveryHangsInRestoreCommandIsStopped() throws Exception {
        try (SocketServers servers = new SocketServers()) {
            servers.addStandby(1);
            servers.configure(1, "restore_command = " + HANGS);
            servers.sh("pg_ctl -D d1 -o '-p 5001' -W -l log1 start");
            Postmaster command = hangingCommand(servers);

            Shutdown.stop(servers.data(1), LIMIT);

            assertThat(servers.data(1).runs()).isFalse();
            until(() -> !ProcessStat.isAlive(command));
            servers.configure(1, "restore_command = ''");
            servers.start(1);
        }
    }

    @Test
    void serverThatWritesNoCheckpointInTimeIsStoppedAndRecovers() throws Exception {
        try (SocketServers servers = new SocketServers()) {
            servers.sql(0, WRITE);
            String checkpointer =
                    "SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'";
            servers.sh("kill -STOP " + servers.sql(0, checkpointer));

            Shutdown.stop(servers.data(0), Duration.ofSeconds(1));

            assertThat(servers.data(0).runs()).isFalse();
            assertThat(servers.data(0).control().isShutDown()).isFalse();
            servers.start(0);
            assertThat(servers.sql(0, COUNT)).isEqualTo("100000");
        }
    }

    /// The checkpointer is busy for longer than the stall limit and than the limit for WAL senders.
    @Test
    void shutdownThatMakesProgressIsCompletedAndReachesTheStandby() throws Exception {
        try (SocketServers servers = new SocketServers()) {
            streamingStandby(servers, 1);
            var shutdown =
                    new FutureTask<>(() -> {
                        Shutdown.stop(servers.data(0), Duration.ofSeconds(5));
                        return true;
                    });
            try (var busy =
                    new BusyCheckpointer(
                            servers.data(0).path(), servers.sql(0, BusyCheckpointer.PID))) {
                new Thread(shutdown).start();
                busy.workFor(12);
                assertThat(shutdown).isNotDone();
            }

            assertThat(shutdown).succeedsWithin(LIMIT);
            awaitShutdownCheckpoint(servers, 1);
            assertShutDownCleanly(servers, 0);
        }
    }

    @Test
    void silentClientThatConnectsDuringTheShutdownDoesNotDelayIt() throws Exception {
        try (SocketServers servers = new SocketServers("logging_collector = on")) {
            String checkpointer = servers.sql(0, BusyCheckpointer.PID);
            Path pidFile = servers.data(0).path().resolve("postmaster.pid");
            var socket = UnixDomainSocketAddress.of(servers.home().resolve(".s.PGSQL.5000"));
            var shutdown =
                    new FutureTask<>(() -> {
                        Shutdown.stop(servers.data(0), LIMIT);
                        return true;
                    });
            servers.sh("kill -STOP " + checkpointer);
            new Thread(shutdown).start();
            until(() -> Files.readString(pidFile).contains("stopping"));

            try (var client = SocketChannel.open(socket)) {
                // The answer to an SSLRequest proves that a child serves this connection.
                client.write(ByteBuffer.allocate(8).putInt(8).putInt(80877103).flip());
                assertThat(client.read(ByteBuffer.allocate(1))).isOne();
                servers.sh("kill -CONT " + checkpointer);

                assertThat(shutdown).succeedsWithin(LIMIT);
            }
            assertShutDownCleanly(servers, 0);
        }
    }

    /// @return the process ID of its WAL receiver
    private static String streamingStandby(SocketServers servers, int id) throws Exception {
        servers.addStandby(id);
        servers.start(id);
        String receiver = "SELECT pid FROM pg_stat_wal_receiver WHERE status = 'streaming'";
        until(() -> !servers.sql(id, receiver).isEmpty());
        return servers.sql(id, receiver);
    }

    private static Postmaster hangingCommand(SocketServers servers) throws Exception {
        Path file = servers.home().resolve("hanging");
        until(() -> Files.exists(file));
        long pid = Long.parseLong(Files.readString(file).strip());
        return new Postmaster(pid, ProcessStat.started(pid));
    }

    private static void awaitShutdownCheckpoint(SocketServers servers, int standby)
            throws Exception {
        long checkpoint = servers.data(0).control().checkpoint().offset();
        String replayed = "SELECT pg_last_wal_replay_lsn() - '0/0' > " + checkpoint;
        until(() -> servers.sql(standby, replayed).equals("t"));
    }

    private static void assertShutDownCleanly(SocketServers servers, int id) throws Exception {
        assertThat(servers.data(id).control().isShutDown()).isTrue();
        assertThat(servers.data(id).path().resolve("postmaster.pid")).doesNotExist();
        servers.start(id);
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(LIMIT).until(condition);
    }
}
