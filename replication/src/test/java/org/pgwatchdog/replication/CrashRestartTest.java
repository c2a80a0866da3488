package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.Socket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The restart that PostgreSQL makes by itself after one of its processes has crashed.
@Tag("slow")
@Tag("ci")
final class CrashRestartTest {
    /// Before PostgreSQL 18, the postmaster waits for such a client until `authentication_timeout`.
    @Test
    void aSilentClientDoesNotDelayIt() throws Exception {
        try (Faults faults = new Faults(new Trio("authentication_timeout = 600").form())) {
            Trio trio = faults.trio();
            // The stopped process keeps the postmaster in the state in which it still accepts
            // connections.
            faults.signal("STOP", 1, "checkpointer");
            faults.signal("KILL", 1, "background writer");
            trio.until(
                    "the crash",
                    () ->
                            faults.serverLogs()
                                    .contains("terminating any other active server processes"));

            try (var silent =
                    new Socket(InetAddress.getLoopbackAddress(), trio.plan().member(1).port())) {
                trio.until("the restart", () -> faults.serverLogs().contains("reinitializing"));
                assertThat(silent.getInputStream().read()).isNegative();
            }
            trio.awaitFollowing(1);
        }
    }
}
