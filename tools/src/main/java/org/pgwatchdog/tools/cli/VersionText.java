package org.pgwatchdog.tools.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.pgwatchdog.daemon.status.Version;
import picocli.CommandLine.IVersionProvider;

/// The output of `--version`: the version of the program and, if it was installed from a package, that of the package.
final class VersionText implements IVersionProvider {
    @Override
    public String[] getVersion() {
        return lines(Path.of(System.getProperty("java.home")));
    }

    /// `packaging/build` writes the version into a file next to the Java runtime that the package contains.
    static String[] lines(Path runtime) {
        String program = "pgwatchdog " + Version.text();
        try {
            String packaged = Files.readString(runtime.resolveSibling("pgwatchdog.version"));
            return new String[] {program, "package version " + packaged.strip()};
        } catch (IOException notPackaged) {
            return new String[] {program};
        }
    }
}
