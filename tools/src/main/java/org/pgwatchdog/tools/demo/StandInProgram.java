package org.pgwatchdog.tools.demo;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Finds the AWS stand-in in the source tree in which this program was built. The stand-in is a test double and not
/// part of an installation.
public final class StandInProgram {
    /// The results of a full build and of `./pgwatchdog`; the newer one is used.
    private static final List<Path> JARS =
            List.of(
                    Path.of("aws-standin", "target", "aws-standin-program.jar"),
                    Path.of("aws-standin", "target", "program", "aws-standin-program.jar"));

    private StandInProgram() {}

    /// The command that runs the stand-in, without its last argument, the file that describes the simulated AWS.
    ///
    /// @param java the path of `java`
    /// @param program a file of this program
    /// @return empty outside a source tree
    public static Optional<List<String>> command(String java, Path program) {
        for (Path folder = program.toAbsolutePath(); folder != null; folder = folder.getParent()) {
            Optional<Path> jar =
                    JARS.stream()
                            .map(folder::resolve)
                            .filter(Files::isRegularFile)
                            .max(Comparator.comparingLong(one -> one.toFile().lastModified()));
            if (jar.isPresent()) {
                return Optional.of(
                        List.of(
                                java,
                                "-Xmx64m",
                                "-XX:+UseSerialGC",
                                "-XX:TieredStopAtLevel=1",
                                "-jar",
                                jar.get().toString()));
            }
        }
        return Optional.empty();
    }
}
