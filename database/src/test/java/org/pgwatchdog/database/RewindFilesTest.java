package org.pgwatchdog.database;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
}
