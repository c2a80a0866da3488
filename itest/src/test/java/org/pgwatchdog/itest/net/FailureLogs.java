package org.pgwatchdog.itest.net;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The directory that keeps logs after their hosts are gone. The property `itest.logs` names it.
public final class FailureLogs {
    public static final Path DIRECTORY =
            Path.of(System.getProperty("itest.logs", "target/itest-logs"));

    private FailureLogs() {}

    /// Writes a file there, and returns its path.
    public static Path keep(String name, String text) {
        try {
            Path file = DIRECTORY.resolve(name);
            Files.createDirectories(file.getParent());
            return Files.writeString(file, text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
