package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A shutdown that waits for a session does not keep new clients away.
@Tag("slow")
final class UnrequestedShutdownTest {
    @Test
    void aSmartShutdownIsCompletedExceptInMaintenanceMode() throws Exception {
        try (Faults faults = Faults.inSynchronousCluster()) {
            Trio trio = faults.trio();
            trio.maintenance = true;
            for (int id : List.of(0, 2)) {
                trio.sleepIn(id, "SELECT pg_sleep(600)");
                trio.sh("pg_ctl -D d%d -W -m smart stop".formatted(id));
            }
            await().during(Duration.ofSeconds(10))
                    .atMost(Trio.PATIENCE)
                    .until(() -> trio.server(0).runs() && trio.server(2).runs());

            trio.maintenance = false;

            trio.until(
                    "the exit of both servers",
                    () -> !trio.server(0).runs() && !trio.server(2).runs());
            assertThat(trio.server(0).data().control().isShutDown()).isTrue();
            trio.start(2);
            faults.failOver(1, "1");
        }
    }
}
