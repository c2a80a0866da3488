package org.pgwatchdog.database.fence;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.command.time.Waits;

@Timeout(60)
final class PermitFileTest {
    @TempDir Path state;

    /// A write holds the file's monitor, so holding it here has the same effect as a disk that hangs.
    @Test
    void renewalsDoNotWaitForTheDiskAndTheLastOneIsWritten() throws IOException {
        PermitFile file = PermitFile.open(state, 10, 1);

        synchronized (file) {
            CompletableFuture.runAsync(() -> file.write(20))
                    .thenRunAsync(() -> file.write(30))
                    .join();
            assertThat(end()).isEqualTo(10);
        }

        assertThat(Waits.until(Duration.ofHours(1), Duration.ofMillis(5), () -> end() == 30))
                .isTrue();
    }

    @Test
    void aShorterOrUnlimitedPermitIsWrittenAtOnce() throws IOException {
        PermitFile file = PermitFile.open(state, 10, 1);

        file.write(Permit.ALWAYS);
        assertThat(end()).isEqualTo(Permit.ALWAYS);
        file.write(5);
        assertThat(end()).isEqualTo(5);
    }

    private long end() throws IOException {
        return PermitFile.last(state).end();
    }
}
