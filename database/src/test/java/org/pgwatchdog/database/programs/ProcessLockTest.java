package org.pgwatchdog.database.programs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ProcessLockTest {
    @Test
    void aSecondAttemptOfThisProcessLeavesTheLockInPlace(@TempDir Path directory)
            throws IOException {
        Path file = Files.createFile(directory.resolve("lock"));
        String inode = ":" + Files.getAttribute(file, "unix:ino") + " ";

        try (ProcessLock _ = ProcessLock.tryAcquire(file).orElseThrow()) {
            assertThat(ProcessLock.tryAcquire(file)).isEmpty();
            assertThat(Files.readAllLines(Path.of("/proc/locks")))
                    .anyMatch(line -> line.contains(inode));
        }

        ProcessLock.tryAcquire(file).orElseThrow().close();
    }
}
