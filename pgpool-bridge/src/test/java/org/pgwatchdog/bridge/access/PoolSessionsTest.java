package org.pgwatchdog.bridge.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.bridge.conf.Endpoint;

@Timeout(60)
class PoolSessionsTest {
    @TempDir private Path directory;

    /// As on a kernel without `CONFIG_INET_DIAG_DESTROY`.
    @Test
    void aProcessIsEndedOnlyByForceAndIfItsConnectionCannotBeReset() throws Exception {
        try (ServerSocket backend = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            Process worker = connected("pgpool: worker process", backend.getLocalPort());
            try (Socket _ = backend.accept()) {
                PoolSessions sessions =
                        new PoolSessions(
                                traces(worker),
                                List.of(new Endpoint("127.0.0.1", backend.getLocalPort())),
                                (_, _) -> {
                                    throw new IOException("not supported");
                                });
                assertThat(sessions.end(List.of(0), false)).isEmpty();
                assertThat(worker.isAlive()).isTrue();

                assertThat(sessions.end(List.of(0), true))
                        .contains("worker process " + worker.pid() + " was terminated");
                assertThat(worker.waitFor(10, TimeUnit.SECONDS)).isTrue();
            } finally {
                worker.destroyForcibly();
            }
        }
    }

    @Test
    void onlyTheWorkerGetsTheSignalToRestart() throws Exception {
        try (ServerSocket backend = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            Process child =
                    connected("pgpool: app db 10.0.0.1 worker process", backend.getLocalPort());
            Process worker = connected("pgpool: worker process", backend.getLocalPort());
            try {
                while (!worker.waitFor(50, TimeUnit.MILLISECONDS)) {
                    new PoolSessions(traces(child), List.of(), (_, _) -> 0).wakeWorker();
                    new PoolSessions(traces(worker), List.of(), (_, _) -> 0).wakeWorker();
                }
                assertThat(worker.exitValue()).as("128 + SIGUSR1").isEqualTo(138);
                assertThat(child.isAlive()).isTrue();
            } finally {
                child.destroyForcibly();
                worker.destroyForcibly();
            }
        }
    }

    /// As without `CAP_NET_ADMIN`.
    @Test
    void aSessionThatCannotBeResetIsEndedWithItsProcess() throws Exception {
        try (ServerSocket backend = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            Process idle = connected("pgpool: wait for connection request", backend.getLocalPort());
            Process busy = connected("pgpool: app db 10.0.0.1(40000) idle", backend.getLocalPort());
            List<Endpoint> backends = List.of(new Endpoint("127.0.0.1", backend.getLocalPort()));
            PoolSessions.Reset refused =
                    (_, _) -> {
                        throw new IOException("not permitted");
                    };
            try {
                do {
                    new PoolSessions(traces(idle), backends, refused).endSessions(0);
                    new PoolSessions(traces(busy), backends, refused).endSessions(0);
                } while (!busy.waitFor(50, TimeUnit.MILLISECONDS));
                assertThat(busy.exitValue()).as("128 + SIGQUIT").isEqualTo(131);
                assertThat(idle.isAlive()).isTrue();
            } finally {
                idle.destroyForcibly();
                busy.destroyForcibly();
            }
        }
    }

    @Test
    void aStartingPoolLosesOnlyItsPendingAttempts() throws Exception {
        try (ServerSocket backend = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            Process main = connected("pgpool", backend.getLocalPort());
            Set<Long> aborted = new TreeSet<>();
            var kernel =
                    new PoolSessions.Reset() {
                        @Override
                        public int reset(InetSocketAddress remote, Set<Long> sockets) {
                            assertThat(sockets).as("established connections").isEmpty();
                            return 0;
                        }

                        @Override
                        public int abortConnecting(InetSocketAddress remote, Set<Long> sockets) {
                            aborted.addAll(sockets);
                            return 1;
                        }
                    };
            try (Socket _ = backend.accept()) {
                var search =
                        new StartupSearch(
                                new PoolSessions(
                                        traces(main),
                                        List.of(new Endpoint("127.0.0.1", backend.getLocalPort())),
                                        kernel));
                search.check();
                assertThat(aborted).isEqualTo(new PoolProcess(main.pid()).sockets());
            } finally {
                main.destroyForcibly();
            }
        }
    }

    private PoolTraces traces(Process pool) throws IOException {
        Path pidFile = directory.resolve("pgpool.pid");
        Files.writeString(pidFile, pool.pid() + "\n");
        return new PoolTraces(pidFile, directory.resolve("pgpool_status"));
    }

    /// A process of this name with a connection to this port.
    private static Process connected(String name, int port) throws IOException {
        // Java's threads block SIGQUIT, and a process inherits that.
        return new ProcessBuilder(
                        "env",
                        "--default-signal=QUIT",
                        "bash",
                        "-c",
                        "ulimit -c 0; exec 3<>/dev/tcp/127.0.0.1/$1; exec -a \"$0\" sleep 60",
                        name,
                        Integer.toString(port))
                .start();
    }
}
