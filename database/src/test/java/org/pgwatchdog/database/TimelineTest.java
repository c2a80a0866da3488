package org.pgwatchdog.database;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a data directory says about its timeline.
final class TimelineTest {
    @TempDir Path data;

    @Test
    void aPromotionCountsBeforeItsHistoryIsWritten() throws IOException {
        Path wal = Files.createDirectory(data.resolve("pg_wal"));
        Files.createDirectory(wal.resolve("archive_status"));
        Files.createFile(wal.resolve("000000090000000000000003"));
        Files.createFile(wal.resolve("00000009.history"));
        assertThat(Timeline.newest(data)).isEqualTo(9);
        Files.createFile(wal.resolve("0000000A0000000000000003"));
        assertThat(Timeline.newest(data)).isEqualTo(10);
    }

    @Test
    void withoutALogTheTimelineIsUnknown() {
        assertThat(Timeline.newest(data)).isZero();
    }

    @Test
    void aPromotionAlsoCountsInADirectoryThatIsUsuallyNotListed() throws IOException {
        Path wal = Files.createDirectory(data.resolve("pg_wal"));
        for (int number = 1; number <= 600; number++) {
            Files.createFile(wal.resolve("00000001%016X".formatted(number)));
        }
        // In archive recovery, with a checkpoint on timeline 1.
        byte[] control =
                ByteBuffer.allocate(52)
                        .order(ByteOrder.nativeOrder())
                        .putInt(16, 5)
                        .putInt(48, 1)
                        .array();
        Files.write(Files.createDirectory(data.resolve("global")).resolve("pg_control"), control);
        Path signal = Files.createFile(data.resolve("standby.signal"));
        Files.createFile(wal.resolve("00000009.history"));
        Files.createFile(wal.resolve("0000000A0000000000000003"));
        assertThat(Timeline.newest(data)).isEqualTo(9);
        Files.delete(signal);
        assertThat(Timeline.newest(data)).isEqualTo(10);
    }
}
