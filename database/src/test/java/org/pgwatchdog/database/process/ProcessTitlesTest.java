package org.pgwatchdog.database.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The processes have the titles of versions of PostgreSQL that need not be installed.
final class ProcessTitlesTest {
    private final List<Process> servers = new ArrayList<>();

    /// PostgreSQL 12 leaves room for a database and a client.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "walreceiver streaming 0/3000148",
                "walreceiver   streaming 0/3000148",
                "12/main: walreceiver   idle"
            })
    void aWalReceiverIsFound(String title) throws IOException {
        assertThat(WalReceivers.exists(serverWith(title))).isTrue();
    }

    @Test
    void ioWorkersDoNotHideAStuckShutdown() throws IOException {
        Postmaster stuck = serverWith("io worker 0", "18/main: io worker 1", "checkpointer");
        await().until(() -> StuckShutdown.seemsStuck(stuck));

        assertThat(StuckShutdown.seemsStuck(serverWith("io worker 0"))).isFalse();
        assertThat(StuckShutdown.seemsStuck(serverWith("io worker 0", "checkpointer", "archiver")))
                .isFalse();
    }

    private Postmaster serverWith(String... titles) throws IOException {
        String script = "for title; do (exec -a \"postgres: $title\" cat <&3) & done 3<&0; wait";
        List<String> words = new ArrayList<>(List.of("bash", "-c", script, "postgres"));
        words.addAll(List.of(titles));
        Process server = new ProcessBuilder(words).start();
        servers.add(server);
        await().until(() -> server.children().filter(this::hasTitle).count() == titles.length);
        return new Postmaster(server.pid(), ProcessStat.started(server.pid()));
    }

    private boolean hasTitle(ProcessHandle child) {
        return WalReceivers.titleOf(child).startsWith("postgres: ");
    }

    @AfterEach
    void endServers() throws IOException {
        for (Process server : servers) {
            server.getOutputStream().close();
        }
    }
}
