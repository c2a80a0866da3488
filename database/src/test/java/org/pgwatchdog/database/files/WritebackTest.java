package org.pgwatchdog.database.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which files are passed to the kernel. `bench/run cluster --rows large-switchover` measures the effect on commits.
class WritebackTest {
    @TempDir private Path data;

    @BeforeEach
    void createOneRelation() throws IOException {
        Files.createDirectory(data.resolve("pg_tblspc"));
        create("base/5/16384", 2);
    }

    @Test
    void allSegmentsInAllTablespacesAreWrittenInPortions() throws IOException {
        create("base/5/16384.1", 3);
        create("volume/PG_15_202209061/5/16390", 4);
        Files.createSymbolicLink(data.resolve("pg_tblspc/16389"), data.resolve("volume"));

        assertThat(portionsWithDirtyMegabytes(128)).isEqualTo(9);
    }

    @Test
    void temporaryUnloggedSmallAndUnchangedFilesAreSkipped() throws IOException {
        create("base/5/t3_16400", 2);
        create("base/pgsql_tmp/pgsql_tmp77.0", 2);
        create("base/5/16401.1", 2);
        create("base/5/16401_init", 0);
        create("base/5/16402", 1);
        create("base/5/16403", 2);
        Files.setLastModifiedTime(data.resolve("base/5/16403"), FileTime.fromMillis(0));

        assertThat(portionsWithDirtyMegabytes(128)).isEqualTo(2);
    }

    @Test
    void nothingIsDoneOnAHostWithFewDirtyPages() throws IOException {
        assertThat(portionsWithDirtyMegabytes(127)).isZero();
    }

    private long portionsWithDirtyMegabytes(int megabytes) throws IOException {
        String counters =
                Files.readString(Path.of("/proc/meminfo"))
                        .replaceFirst("(Dirty: +)\\d+", "$1 " + megabytes * 1024);
        return new Writeback(data, Files.writeString(data.resolve("meminfo"), counters)).run();
    }

    private void create(String name, int portions) throws IOException {
        Path file = data.resolve(name);
        Files.createDirectories(file.getParent());
        try (var content = new RandomAccessFile(file.toFile(), "rw")) {
            content.setLength(portions * Writeback.PORTION_BYTES);
        }
    }
}
