package org.pgwatchdog.daemon.logging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class LogWriterTest {
    private final CompletableFuture<Boolean> unblocked = new CompletableFuture<>();
    private final ByteArrayOutputStream written = new ByteArrayOutputStream();
    private final LogWriter writer =
            LogWriter.start(
                    new PrintStream(written, false, StandardCharsets.UTF_8) {
                        @Override
                        public void write(byte[] bytes, int offset, int length) {
                            unblocked.join();
                            super.write(bytes, offset, length);
                        }
                    },
                    new CompactFormatter(false, ZoneOffset.UTC));

    @Test
    void aBlockedOutputBlocksNoCallerAndTheDroppedRecordsAreCounted() {
        for (int i = 0; i < 7; i++) {
            log("x".repeat(LogWriter.WAITING_BYTES_MAX / 4) + i);
        }

        unblocked.complete(true);
        await().until(() -> lines().size() == 5);
        log("afterwards");
        await().until(() -> lines().size() == 6);

        assertThat(lines().subList(0, 4))
                .map(line -> line.substring(line.length() - 1))
                .containsExactly("0", "1", "2", "3");
        assertThat(lines().get(4)).contains("WARN", " 3 log records were dropped");
        assertThat(lines().get(5)).endsWith("afterwards");
    }

    private void log(String text) {
        writer.publish(new LogRecord(Level.INFO, text));
    }

    private List<String> lines() {
        return written.toString(StandardCharsets.UTF_8).lines().toList();
    }
}
