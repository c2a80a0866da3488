package org.pgwatchdog.database.replacement;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.database.files.Disk;

/// The host's files return unchanged, also from another file system and after an interruption.
class HostFileShelterTest {
    @Test
    void filesReturnFromAnotherFileSystemWithTheirModes(@TempDir Path data) throws IOException {
        Path memory = Path.of("/dev/shm");
        Path state =
                Files.isWritable(memory)
                        ? Files.createTempDirectory(memory, "pgwatchdog")
                        : Files.createTempDirectory("pgwatchdog");
        try {
            Files.writeString(data.resolve("PG_VERSION"), "15");
            Path tls = Files.createDirectory(data.resolve("tls"));
            Path key = Files.writeString(tls.resolve("key"), "ours");
            Files.createSymbolicLink(data.resolve("server.key"), Path.of("tls/key"));
            Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("r--------"));
            Files.setPosixFilePermissions(tls, PosixFilePermissions.fromString("r-x------"));
            HostFileShelter shelter = new HostFileShelter(data, state.resolve("shelter"));

            shelter.moveIn();
            assertThat(names(data)).containsExactly("PG_VERSION");
            Files.writeString(data.resolve("server.key"), "the source's");
            Files.createDirectory(data.resolve("log"));
            shelter.moveBack();

            assertThat(names(data)).containsExactly("PG_VERSION", "server.key", "tls");
            assertThat(data.resolve("server.key")).isSymbolicLink().hasContent("ours");
            assertThat(List.of(mode(tls), mode(key))).containsExactly("r-x------", "r--------");
            assertThat(state).isEmptyDirectory();
        } finally {
            Disk.remove(state);
        }
    }

    @Test
    void filesThatWereNotMovedYetSurviveAnInterruption(@TempDir Path home) throws IOException {
        Path data = Files.createDirectory(home.resolve("main"));
        HostFileShelter shelter = HostFileShelter.beside(data);
        Files.createDirectory(shelter.directory());
        Files.writeString(shelter.directory().resolve("moved"), "");
        Files.writeString(shelter.directory().resolve("waiting" + Disk.PART), "");
        Files.writeString(data.resolve("waiting"), "");

        shelter.moveBack();

        assertThat(names(data)).containsExactly("moved", "waiting");
        assertThat(shelter.exists()).isFalse();
    }

    private static List<String> names(Path directory) throws IOException {
        return Disk.list(directory).stream().map(Disk::name).toList();
    }

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }
}
