package org.pgwatchdog.database.replacement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.files.FreeSpace;
import org.pgwatchdog.database.files.MountPoints;
import org.pgwatchdog.database.files.StorageLayout;

/// Where a base backup goes, and what is refused before it begins.
class BackupDestinationTest {
    @TempDir Path home;

    private Path data;

    @BeforeEach
    void createDataDirectory() throws IOException {
        data = Files.createDirectory(home.resolve("main")).toRealPath();
    }

    @Test
    void hostKeepsItsDirectoriesAndANewTablespaceGetsThePrimarys() throws IOException {
        Files.createDirectories(home.resolve("ours/PG_15_1"));
        Files.createDirectory(data.resolve("pg_tblspc"));
        Files.createSymbolicLink(data.resolve("pg_tblspc/1"), home.resolve("ours"));
        Files.createSymbolicLink(data.resolve("pg_tblspc/3"), home.resolve("dropped"));
        Files.createSymbolicLink(data.resolve("pg_wal"), home.resolve("wal"));
        BackupDestination destination = to(tablespace(1, "theirs", 0), tablespace(2, "new", 0));

        destination.prepare(15, true);

        assertThat(destination.layout().directories())
                .containsExactly(
                        data, home.resolve("ours"), home.resolve("new"), home.resolve("wal"))
                .allMatch(Files::isDirectory);
    }

    @Test
    void tablespaceDirectoryThatCannotBeCreatedIsNamed() throws IOException {
        Files.createFile(home.resolve("file"));

        assertThatIOException()
                .isThrownBy(() -> to(tablespace(1, "file/space", 0)).prepare(15, true))
                .withMessageContaining("file/space does not exist and cannot be created");
    }

    @Test
    void tablespaceOfAnotherServerIsNotTakenOver() throws IOException {
        Files.createDirectories(home.resolve("space/PG_15_1"));
        BackupDestination destination = to(tablespace(1, "space", 0));

        destination.prepare(16, false);
        assertThatIOException()
                .isThrownBy(() -> destination.prepare(15, true))
                .withMessageContaining("PG_15_1 is needed for a tablespace");
    }

    @Test
    void directoriesOnOneFileSystemShareItsSpace() throws IOException {
        long part = Files.getFileStore(home).getUsableSpace() * 6 / 10;
        BackupDestination destination = to(tablespace(1, "space", part));
        destination.prepare(15, true);

        destination.checkSpace(part);
        assertThatIOException()
                .isThrownBy(() -> destination.checkSpace(2 * part))
                .withMessageMatching(
                        "the base backup needs \\d+ MB on the file system of .*main, .*");
    }

    @Test
    void oldFilesCountAsFreeOnlyOnTheirFileSystem() throws IOException {
        long bytes = 2 * Files.getFileStore(home).getUsableSpace();

        to().checkSpace(bytes, Map.of(MountPoints.device(data), bytes));
        assertThatIOException()
                .isThrownBy(() -> to().checkSpace(bytes, Map.of("another device", bytes)))
                .withMessageEndingWith("would be free without the old files");
    }

    @Test
    void reserveGrowsWithTheFileSystemUpToALimit() throws IOException {
        FreeSpace.check(data, 32L << 20, 1L << 30);
        FreeSpace.check(data, 1L << 30, 4L << 40);

        assertThatIOException().isThrownBy(() -> FreeSpace.check(data, 31L << 20, 1L << 30));
        assertThatIOException()
                .isThrownBy(() -> FreeSpace.check(data, 900L << 20, 4L << 40))
                .withMessage("only 900 MB were left on the file system of " + data);
    }

    @Test
    void preparedVolumesCountAsAnEmptyDataDirectory() throws IOException {
        Files.createDirectory(data.resolve("lost+found"));
        Files.createSymbolicLink(data.resolve("pg_wal"), home);
        assertThat(new DataDirectory(data).isEmpty()).isTrue();

        Files.createDirectory(data.resolve("base"));
        assertThat(new DataDirectory(data).isEmpty()).isFalse();
    }

    @Test
    void mountPointsAreRecognized() throws IOException {
        assertThat(MountPoints.contains(Path.of("/proc"))).isTrue();
        assertThat(MountPoints.contains(data)).isFalse();
    }

    private Tablespace tablespace(int oid, String location, long bytes) {
        return new Tablespace("pg_tblspc/" + oid, home.resolve(location), bytes);
    }

    private BackupDestination to(Tablespace... tablespaces) throws IOException {
        return new BackupDestination(StorageLayout.of(data), List.of(tablespaces));
    }
}
