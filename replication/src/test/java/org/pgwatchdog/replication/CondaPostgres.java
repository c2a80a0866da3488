package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/// Installs another release of PostgreSQL from conda-forge.
public final class CondaPostgres {
    private CondaPostgres() {}

    /// Returns the directory of its programs.
    ///
    /// @param directory a temporary directory, which is opened to the user of the servers
    /// @param release a major version, or a minor release such as `18.3`
    public static Path install(Path directory, String release)
            throws IOException, InterruptedException {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path prefix = directory.resolve("postgresql-" + release);
        Process process =
                new ProcessBuilder(
                                "timeout",
                                "900",
                                "micromamba",
                                "create",
                                "-qy",
                                "-c",
                                "conda-forge",
                                "-p",
                                prefix.toString(),
                                "postgresql=" + release)
                        .redirectErrorStream(true)
                        .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return prefix.resolve("bin");
    }
}
