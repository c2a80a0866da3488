package org.pgwatchdog.database;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.command.files.FileMetadata;
import org.pgwatchdog.database.files.Disk;
import org.pgwatchdog.database.files.HostFiles;
import org.pgwatchdog.database.files.ManagedSetting;
import org.pgwatchdog.database.files.StartOverrides;
import org.pgwatchdog.database.wal.TimelineReservation;

/// The modes of the files that pgwatchdog writes in a data directory, without and with `initdb -g`.
class GroupAccessTest {
    @TempDir Path path;

    @ParameterizedTest
    @ValueSource(ints = {0700, 0750})
    void allFilesButThePasswordFollowTheDataDirectory(int mode) throws IOException {
        Files.setAttribute(path, "unix:mode", mode);
        Files.createDirectory(path.resolve("pg_wal"));
        Files.setAttribute(Files.createFile(path.resolve(HostFiles.AUTO)), "unix:mode", 0600);
        var data = new DataDirectory(path);

        data.holdBack();
        new ManagedSetting(data).set("backend1");
        new StartOverrides(data).add(StartOverrides.ISOLATION);
        new TimelineReservation(data).reserve(1, 2);
        HostFiles.writePassword(path, "secret");
        Disk.createDirectory(path.resolve("copy"), path);

        for (String name :
                List.of(
                        "standby.signal",
                        "pgwatchdog.synchronous",
                        HostFiles.AUTO,
                        StartOverrides.LIST,
                        "pg_wal/00000002.history")) {
            assertThat(modeOf(name)).as(name).isEqualTo(mode & 0666);
        }
        data.markStandby();
        assertThat(modeOf("standby.signal")).isEqualTo(mode & 0666);
        assertThat(modeOf("copy")).isEqualTo(mode);
        assertThat(modeOf("pgwatchdog.pgpass")).isEqualTo(0600);
    }

    private int modeOf(String name) throws IOException {
        return FileMetadata.like(path.resolve(name)).mode();
    }
}
