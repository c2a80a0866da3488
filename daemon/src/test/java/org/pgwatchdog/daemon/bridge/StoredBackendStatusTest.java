package org.pgwatchdog.daemon.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.core.model.BackendState;
import org.pgwatchdog.core.model.BackendStatuses;

final class StoredBackendStatusTest {
    @TempDir Path directory;

    @Test
    void detachedBackendsAreKnownAfterARestart() {
        new StoredBackendStatus(directory)
                .store(
                        new BackendStatuses(
                                List.of(
                                        BackendState.WAITING,
                                        BackendState.UNUSED,
                                        BackendState.DOWN),
                                0));

        await().until(() -> new StoredBackendStatus(directory).detached().equals(List.of(2)));
        assertThat(directory.resolve("backend_status")).hasContent("up\nunused\ndown\n");
    }

    @Test
    void missingOrUselessFileDetachesNothing() throws IOException {
        StoredBackendStatus stored = new StoredBackendStatus(directory);
        assertThat(stored.detached()).isEmpty();

        for (String text : List.of("", "\0\0\0", "down\ndown\n")) {
            Files.writeString(directory.resolve("backend_status"), text);
            assertThat(stored.detached()).isEmpty();
        }
    }
}
