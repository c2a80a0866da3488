package org.pgwatchdog.bridge.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.bridge.pool.PoolAccess;

final class RespawnLoopTest {
    /// Like Pgpool-II, this script writes its status file only when it has no child to replace. With job control, `wait` also returns
    /// for a suspended child. The script fails if a child without a title is suspended.
    private static final String POOL =
            """
            set -m
            while
                sleep 0.2 & wait $! || exit
                (exec -a 'pgpool: wait for connection request' sleep 0.05) & wait $!
            do :; done
            echo up >pgpool_status
            while [ -e /proc/$! ]; do sleep 0.05; done
            """;

    @Test
    void anAttachmentSuspendsNewChildrenUntilThePoolHandlesIt(@TempDir Path directory)
            throws IOException {
        Path status = Files.writeString(directory.resolve("pgpool_status"), "down\n");
        Process pool =
                new ProcessBuilder("bash", "-c", POOL, "pgpool")
                        .directory(directory.toFile())
                        .start();
        Path pidFile = Files.writeString(directory.resolve("pgpool.pid"), pool.pid() + "\n");
        try (ClientHold hold = ClientHold.of(new PoolTraces(pidFile, status))) {
            var accepted = new PoolAccess.Verdict(true, "");
            assertThat(
                            hold.duringAttachment(() -> {
                                assertThat(status).hasContent("down");
                                return accepted;
                            }))
                    .isEqualTo(accepted);

            await("the child is resumed")
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> !pool.isAlive());
            assertThat(status).hasContent("up");
        } finally {
            pool.children().forEach(ProcessHandle::destroyForcibly);
            pool.destroyForcibly();
        }
    }
}
