package org.pgwatchdog.bridge.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.bridge.pool.PoolAccess;

/// With processes that have the titles of pgpool's. `NewClusterIT` has the real one.
final class ClientHoldTest {
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final String IDLE = "pgpool: wait for connection request";
    private static final String BUSY = "pgpool: app db 10.0.0.1(40000) idle in transaction";

    private Process pool;
    private PoolTraces traces;
    private ClientHold hold;

    @BeforeEach
    void startPool(@TempDir Path directory) throws IOException {
        pool =
                new ProcessBuilder(
                                "bash",
                                "-c",
                                "for title; do (exec -a \"$title\" sleep 600) & done; wait",
                                "pgpool",
                                IDLE,
                                BUSY,
                                "pgpool: worker process",
                                "pgpool: PCP: wait for connection request")
                        .start();
        Path pidFile = Files.writeString(directory.resolve("pgpool.pid"), pool.pid() + "\n");
        traces = new PoolTraces(pidFile, directory.resolve("pgpool_status"));
        hold = ClientHold.of(traces);
        awaitChildren(4);
    }

    private void awaitChildren(int count) {
        await().until(() ->
                pool.children()
                                .filter(child -> read(child, "cmdline").startsWith("pgpool: "))
                                .count()
                        == count);
    }

    @AfterEach
    void endPool() {
        pool.children().forEach(ProcessHandle::destroyForcibly);
        pool.destroyForcibly();
    }

    @Test
    void onlyThoseThatServeClientsAreHeld() {
        hold.hold(LONG);
        awaitHeld();

        hold.release();

        assertThat(stopped()).isEmpty();
    }

    @Test
    void aHoldEndsByItself() {
        hold.hold(Duration.ofSeconds(1));

        await().pollDelay(Duration.ofMillis(500)).until(() -> stopped().isEmpty());
    }

    @Test
    void aHoldCanBeShortened() {
        hold.hold(LONG);
        awaitHeld();

        hold.releaseWithin(Duration.ZERO);

        await().until(() -> stopped().isEmpty());
    }

    @Test
    void theNextChangeOfThePoolEndsIt() {
        hold.hold(LONG);
        awaitHeld();

        var _ =
                hold.during(() -> {
                    assertThat(stopped()).hasSize(2);
                    return new PoolAccess.Verdict(true, "");
                });

        assertThat(stopped()).isEmpty();
    }

    /// The login ends once the idle process is suspended, and notes the state of the open session at that moment.
    @Test
    void aPlannedHoldLetsALoginInProgressContinue(@TempDir Path directory) throws IOException {
        endPool();
        Path script =
                Files.writeString(
                        directory.resolve("pool"),
                        """
                        (exec -a "$1" sleep 600) & idle=$!
                        (exec -a "$2" sleep 600) & busy=$!
                        export idle busy
                        (exec -a "pgpool: accept connection" bash -c '
                            until read -r _ _ state _ </proc/$idle/stat && [ $state = T ]; do :; done
                            read -r _ _ state _ </proc/$busy/stat
                            exec -a "pgpool: app db 10.0.0.2(40000) idle, session was $state" sleep 600') &
                        wait
                        """);
        pool = new ProcessBuilder("bash", script.toString(), IDLE, BUSY).start();
        Files.writeString(traces.pidFile(), pool.pid() + "\n");
        awaitChildren(3);

        hold.holdAfterLogins(LONG, LONG);

        await().untilAsserted(() ->
                assertThat(stopped())
                        .hasSize(3)
                        .anyMatch(title -> title.matches(".*session was [^T]")));
        hold.release();
        assertThat(stopped()).isEmpty();
    }

    @Test
    void theNextDaemonLetsGoOfWhatAKilledOneHeld() {
        hold.hold(LONG);
        awaitHeld();

        ClientHold.of(traces).start();

        assertThat(stopped()).isEmpty();
    }

    @Test
    void aDaemonThatEndsHoldsNobody() {
        hold.hold(LONG);
        awaitHeld();

        hold.close();
        hold.hold(LONG);

        await().during(Duration.ofMillis(200)).until(() -> stopped().isEmpty());
    }

    private void awaitHeld() {
        await().untilAsserted(() -> assertThat(stopped()).containsExactlyInAnyOrder(IDLE, BUSY));
    }

    private List<String> stopped() {
        return pool.children()
                .filter(child -> read(child, "stat").contains(") T "))
                .map(child -> read(child, "cmdline").replaceFirst("(?s)\0.*", ""))
                .toList();
    }

    private static String read(ProcessHandle process, String file) {
        try {
            return Files.readString(Path.of("/proc/" + process.pid(), file));
        } catch (IOException _) {
            return "";
        }
    }
}
