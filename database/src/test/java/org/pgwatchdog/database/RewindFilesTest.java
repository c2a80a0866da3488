package org.pgwatchdog.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.database.replacement.FileAccess;
import org.pgwatchdog.database.rewind.Rewind;

class RewindFilesTest {
    /// The PostgreSQL that the demonstration unpacks is such an installation.
    @Test
    void installationWithoutPgRewindIsAPermanentRefusal(@TempDir Path data) throws IOException {
        Files.writeString(data.resolve("PG_VERSION"), "15\n");
        Files.writeString(data.resolve("postmaster.opts"), data.resolve("bin/postgres") + "\n");
        Rewind rewind = new Rewind(new DataDirectory(data), data.resolve("rewinding"));

        assertThatExceptionOfType(RewindRefusal.class)
                .isThrownBy(rewind::checkFiles)
                .withMessage("pg_rewind is not installed")
                .matches(RewindRefusal::isPermanent);
    }

    @Test
    @EnabledIfSystemProperty(
            named = "user.name",
            matches = "root",
            disabledReason = "only root can give a directory to another user")
    void chownIsAdvisedOnlyIfAccessToAnotherUsersFileIsDenied(@TempDir Path data)
            throws IOException {
        Path file = Files.createDirectory(data.resolve("old conf"));
        IOException denied = new AccessDeniedException(file.toString());
        assertThat(new FileAccess(data).refusal(file, "is stuck", denied).remedy())
                .doesNotContain("chown");

        Files.setOwner(
                data,
                data.getFileSystem()
                        .getUserPrincipalLookupService()
                        .lookupPrincipalByName("nobody"));
        FileAccess access = new FileAccess(data);
        assertThat(access.refusal(file, "is stuck", denied).remedy())
                .isEqualTo("run as root: chown -R nobody '" + file + "'");
        IOException busy =
                new FileSystemException(file.toString(), null, "Device or resource busy");
        assertThat(access.refusal(file, "is stuck", busy).isCausedByForeignFile()).isFalse();
    }
}
