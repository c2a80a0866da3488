package org.pgwatchdog.daemon.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServiceUserTest {
    private static final ServiceUser SERVICE = new ServiceUser("nobody");

    @TempDir Path directory;

    @BeforeEach
    void open() throws IOException {
        assumeTrue(ServiceUser.isRoot(), "only root can become another user");
        mode(directory, "rwxr-xr-x");
    }

    @Test
    void namesTheFileThatRootAloneMayRead() throws IOException {
        Path open = file("it's $(open)", "rw-r--r--");
        Path closed = file("two words", "rw-------");

        List<ServiceUser.Unreadable> found = SERVICE.unreadable(List.of(open, closed));

        assertThat(found).containsExactly(new ServiceUser.Unreadable(closed, "nobody"));
        assertThat(found.getFirst().remedy()).isEqualTo("chown nobody '" + closed + "'");
    }

    @Test
    void namesTheDirectoryThatIsClosedInPlaceOfItsFiles() throws IOException {
        Path inner = Files.createDirectory(directory.resolve("inner"));
        Path file = file("inner/pgwatchdog.conf", "rw-r--r--");
        mode(inner, "rwx------");

        assertThat(SERVICE.unreadable(List.of(file, file)))
                .containsExactly(new ServiceUser.Unreadable(inner, "nobody"));
    }

    @Test
    void rootReadsEverything() throws IOException {
        assertThat(new ServiceUser("root").unreadable(List.of(file("closed", "---------"))))
                .isEmpty();
    }

    private Path file(String name, String mode) throws IOException {
        return mode(Files.writeString(directory.resolve(name), "x"), mode);
    }

    private static Path mode(Path file, String mode) throws IOException {
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
    }
}
