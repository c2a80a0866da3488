package org.pgwatchdog.daemon.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PostgresUnitTest {
    private static final Path DATA = Path.of("/srv/pg/data");

    @TempDir Path root;

    @Test
    void theRunningServerNamesItsUnit() throws IOException {
        write("srv/pg/data/postmaster.pid", "77\n/srv/pg/data\n");
        process("0::/system.slice/system-postgresql.slice/postgresql@15-main.service", "data");

        assertThat(PostgresUnit.of(root, DATA)).contains("postgresql@15-main.service");
    }

    /// The user postgres writes `postmaster.pid`, and root adds a command to the unit.
    @ParameterizedTest
    @CsvSource({
        "77, 0::/system.slice/postgres-backup.service, elsewhere",
        "../proc/77, 0::/system.slice/postgresql.service, data",
        "77, 0::/user.slice/user-26.slice/user@26.service/postgres-backup.service, data",
        "77, 0::/system.slice/pgwatchdog-postgresql@1.service, data"
    })
    void otherUnitsAreNotTakenForIt(String pid, String group, String directory) throws IOException {
        write("srv/pg/data/postmaster.pid", pid + "\n");
        process(group, directory);

        assertThat(PostgresUnit.of(root, DATA)).isEmpty();
    }

    @Test
    void aClusterWhoseNameIsNoUnitNameHasNone() throws IOException {
        write("etc/postgresql/15/$(id)/postgresql.conf", "data_directory = '/srv/pg/data'\n");

        assertThat(PostgresUnit.of(root, DATA)).isEmpty();
    }

    @Test
    void theDataDirectoryIsReadAsPostgresqlReadsIt() throws IOException {
        write(
                "etc/postgresql/15/main/postgresql.conf",
                "data_directory = '/srv/pg/data'\nDATA_DIRECTORY '/srv/it''s \\'ä\\' a\\\\b/' # 'c'\n");

        assertThat(PostgresUnit.of(root, DATA)).isEmpty();
        assertThat(PostgresUnit.of(root, Path.of("/srv/it's 'ä' a\\b")))
                .contains("postgresql@15-main.service");
    }

    /// As a failover script starts it.
    @Test
    void aServerThatNoUnitStartedIsFoundByItsConfiguration() throws IOException {
        write("srv/pg/data/postmaster.pid", "77\n/srv/pg/data\n");
        process("0::/user.slice/session-3.scope", "data");
        write("etc/postgresql/15/other/postgresql.conf", "data_directory = '/srv/pg/data2'\n");
        write(
                "etc/postgresql/15/main/postgresql.conf",
                "data_directory = '/srv/pg/data'\t# here\n");

        assertThat(PostgresUnit.of(root, DATA)).contains("postgresql@15-main.service");
    }

    @Test
    void unitsForRhelNameTheDirectoryThemselves() throws IOException {
        write(
                "usr/lib/systemd/system/postgresql-14.service",
                "Environment=PGDATA=/srv/pg14/data/\n");
        write("usr/lib/systemd/system/postgresql-15.service", "Environment=PGDATA=/srv/pg/data/\n");

        assertThat(PostgresUnit.of(root, DATA)).contains("postgresql-15.service");
    }

    @Test
    void otherwiseThereIsNone() {
        assertThat(PostgresUnit.of(root, DATA)).isEmpty();
    }

    private void process(String group, String directory) throws IOException {
        write("proc/77/cgroup", group + "\n");
        Files.createSymbolicLink(
                root.resolve("proc/77/cwd"),
                Files.createDirectories(root.resolve("srv/pg").resolve(directory)));
    }

    private void write(String file, String text) throws IOException {
        Path path = root.resolve(file);
        Files.createDirectories(path.getParent());
        Files.writeString(path, text);
    }
}
