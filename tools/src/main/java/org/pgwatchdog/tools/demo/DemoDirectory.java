package org.pgwatchdog.tools.demo;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.pgwatchdog.command.time.Waits;

/// The directory with the demonstration's files. Each run creates a new one and removes it at the end, so that runs
/// cannot disturb each other.
final class DemoDirectory implements AutoCloseable {
    private static final long BYTES_NEEDED = 250L * 1024 * 1024;

    /// A valid path. It appears in configuration files and in the names of Unix sockets, which are limited to 107
    /// bytes.
    private static final Pattern PLAIN = Pattern.compile("[-A-Za-z0-9._/]{1,50}");

    private static final int REMOVALS_MAX = 20;
    private static final long REMOVAL_PAUSE_MILLIS = 100;

    private final Path path;

    private DemoDirectory(Path path) {
        this.path = path;
    }

    /// Creates the directory at a place with enough space where programs may be executed, also by `user`.
    ///
    /// @throws IOException if there is no such place, with the reason for each
    static DemoDirectory create(OrdinaryUser user) throws IOException, InterruptedException {
        return create(user, places());
    }

    static DemoDirectory create(OrdinaryUser user, Iterable<Path> places)
            throws IOException, InterruptedException {
        List<String> refusals = new ArrayList<>();
        for (Path place : places) {
            DemoDirectory directory;
            try {
                directory = new DemoDirectory(Files.createTempDirectory(place, "pgwd"));
            } catch (IOException | RuntimeException _) {
                refusals.add(place + ": not a directory that this user may write to");
                continue;
            }
            Optional<String> obstacle = directory.obstacle(user);
            if (obstacle.isEmpty()) {
                return directory;
            }
            directory.close();
            refusals.add(place + ": " + obstacle.get());
        }
        throw new IOException(
                "no usable directory for the demo's files; set TMPDIR to a suitable directory\n  "
                        + String.join("\n  ", refusals));
    }

    Path path() {
        return path;
    }

    /// Removes the directory. Repeats that while ending processes still write to it.
    @Override
    public void close() throws IOException {
        for (int removal = 1; ; removal++) {
            try {
                remove(path);
                return;
            } catch (IOException stuck) {
                if (removal == REMOVALS_MAX) {
                    throw new IOException(path + " could not be removed: " + stuck, stuck);
                }
            }
            if (!Waits.sleep(Duration.ofMillis(REMOVAL_PAUSE_MILLIS))) {
                throw new IOException(path + " was not removed");
            }
        }
    }

    private static List<Path> places() {
        return Stream.of(
                        System.getenv("TMPDIR"),
                        System.getProperty("java.io.tmpdir"),
                        "/var/tmp",
                        System.getenv("HOME"))
                .filter(place -> place != null && place.startsWith("/"))
                .map(Path::of)
                .distinct()
                .toList();
    }

    private Optional<String> obstacle(OrdinaryUser user) throws IOException, InterruptedException {
        if (!PLAIN.matcher(path.toString()).matches()) {
            return Optional.of("the path is too long, or has characters that need quotes");
        }
        long free = Files.getFileStore(path).getUsableSpace();
        if (free < BYTES_NEEDED) {
            return Optional.of(
                    "%d MB are free, %d are needed".formatted(free >> 20, BYTES_NEEDED >> 20));
        }
        if (user.other().isPresent()) {
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwx--x--x"));
        }
        Path program = Files.writeString(path.resolve("try"), "#!/bin/sh\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
        if (!user.canRun(program.toString())) {
            return Optional.of(
                    "programs cannot be run there"
                            + user.other()
                                    .map(other -> " by the user " + other.getName())
                                    .orElse("")
                            + " (mounted noexec, or not accessible to other users)");
        }
        Files.delete(program);
        return Optional.empty();
    }

    private static void remove(Path file) throws IOException {
        if (Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)) {
            try (DirectoryStream<Path> entries = Files.newDirectoryStream(file)) {
                for (Path entry : entries) {
                    remove(entry);
                }
            }
        }
        Files.deleteIfExists(file);
    }
}
