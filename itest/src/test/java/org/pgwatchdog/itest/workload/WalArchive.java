package org.pgwatchdog.itest.workload;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Stream;
import org.pgwatchdog.itest.net.Command;

/// A WAL archive that all hosts share. It is in the checkout, which a host mounts before it starts any service.
final class WalArchive implements AutoCloseable {
    private static final String ON_HOSTS = "/checkout/itest/";
    private static final String SCRIPT = ON_HOSTS + "src/test/resources/workload/archive.sh";

    private final Path directory;

    WalArchive() {
        try {
            directory = Files.createTempDirectory(Path.of("target"), "archive-");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        // The ID of the user postgres depends on the hosts' release.
        Command.mustRun("chmod", "777", directory.toString());
    }

    Map<String, String> settings() {
        String archive = ON_HOSTS + directory;
        return Map.of(
                "archive_mode", "on",
                "archive_command", "sh " + SCRIPT + " %p " + archive + "/%f",
                "restore_command", "cp " + archive + "/%f %p 2>/dev/null");
    }

    /// Until this call, the archive discards all files, because each new host begins with a database cluster of its own.
    void open() {
        Command.mustRun("touch", directory.resolve(".open").toString());
    }

    boolean hasSegmentSince(Instant time) {
        File[] segments = directory.toFile().listFiles((_, name) -> name.matches("[0-9A-F]{24}"));
        return Stream.of(segments).anyMatch(file -> file.lastModified() >= time.toEpochMilli());
    }

    @Override
    public void close() {
        Command.mustRun("rm", "-rf", directory.toString());
    }
}
