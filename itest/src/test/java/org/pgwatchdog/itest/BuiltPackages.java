package org.pgwatchdog.itest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.pgwatchdog.itest.net.Command;

/// The Debian package and the RPM package of this checkout, which are built once for all tests. The caller must hold
/// [PackageIT#BUILD_LOCK].
final class BuiltPackages {
    private static final Path DIRECTORY = Path.of("target", "packages");

    /// With the property `itest.packaged`, the packages that an earlier run has left are used.
    private static boolean built = Boolean.getBoolean("itest.packaged");

    private BuiltPackages() {}

    /// The directory that has them, relative to the module.
    static synchronized Path directory() throws IOException {
        if (!built) {
            Command.mustRun("rm", "-rf", DIRECTORY.toString());
            String output = Files.createDirectories(DIRECTORY).toRealPath().toString();
            Command.run(
                            Duration.ofMinutes(15),
                            List.of(
                                    "../packaging/build",
                                    "--fast",
                                    "--output",
                                    output,
                                    "deb",
                                    "rpm"))
                    .orThrow();
            built = true;
        }
        return DIRECTORY;
    }
}
