package org.pgwatchdog.database;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.database.files.Timeouts;
import org.pgwatchdog.database.process.ProcessStat;
import org.pgwatchdog.database.process.Processes;
import org.pgwatchdog.database.process.SuspendedServer;
import org.pgwatchdog.database.rewind.CrashRecovery;
import org.pgwatchdog.database.startup.KilledServer;

/// A real server whose parent does not reap it, like the first process of many containers.
@Tag("slow")
class KilledServerTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private SocketServers servers;
    private LocalServer server;
    private ProcessHandle postmaster;
    private ProcessHandle parent;

    @BeforeEach
    void startBelowAParentThatDoesNotReap() throws Exception {
        servers = new SocketServers();
        server = new LocalServer(0, servers.data(0).path(), servers.home());
        String _ =
                servers.sh(
                        """
                        pg_ctl -D d0 -w stop
                        (postgres -D "$PWD/d0" -p 5000 & exec sleep 600) >log0 2>&1 &
                        timeout 30 sh -c 'until pg_isready -q -h "$PWD" -p 5000; do sleep 0.1; done'
                        """);
        postmaster = ProcessHandle.of(server.data().postmaster().orElseThrow().pid()).orElseThrow();
        parent = postmaster.parent().orElseThrow();
    }

    @AfterEach
    void stop() throws Exception {
        parent.destroyForcibly();
        servers.close();
    }

    private void kill() {
        postmaster.destroyForcibly();
        assertThat(Timeouts.await(PATIENCE, () -> ProcessStat.isZombie(postmaster.pid()))).isTrue();
    }

    private void assertStarts() throws IOException {
        server.start(false);
        assertThat(server.data().role()).isEqualTo(DataDirectory.Role.STANDBY);
    }

    @Test
    void startsAlthoughThePostmasterIsNeverReaped() throws Exception {
        kill();

        assertStarts();
    }

    @Test
    void startsAfterFencingHasLeftOnlyTheLockFileOfTheSocket() throws Exception {
        var running = server.data().postmaster().orElseThrow();
        new Processes().killChildren(running);
        assertThat(Timeouts.await(PATIENCE, () -> !SuspendedServer.hasChildren(running))).isTrue();
        server.data().removePostmasterFile();
        kill();

        assertStarts();
    }

    @Test
    void waitsForAChildThatStillUsesTheSharedMemory() throws Exception {
        long child = server.data().backgroundProcess("walwriter").orElseThrow().pid();
        String _ = servers.sh("kill -STOP " + child);
        kill();
        parent.destroyForcibly();
        String _ = servers.sh("(sleep 5; kill -CONT %d) >/dev/null 2>&1 &".formatted(child));

        assertStarts();
    }

    @Test
    void crashRecoveryRunsAlthoughThePostmasterIsNeverReaped() throws Exception {
        kill();

        new CrashRecovery(server.data(), server.program()).complete();

        assertThat(server.data().control().isShutDown()).isTrue();
        assertStarts();
    }

    @Test
    void keepsTheLockFileOfAnotherServerThatUsesTheSocket() throws Exception {
        kill();
        Path lock = servers.home().resolve(".s.PGSQL.5000.lock");
        Files.writeString(lock, parent.pid() + "\n");

        new KilledServer(server.data()).awaitRemoval();

        assertThat(lock).exists();
        assertThat(server.data().path().resolve("postmaster.pid")).doesNotExist();
    }
}
