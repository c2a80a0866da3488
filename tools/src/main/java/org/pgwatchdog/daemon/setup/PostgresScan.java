package org.pgwatchdog.daemon.setup;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.pgwatchdog.database.DataDirectory;

/// Finds the data directories that the packages of PostgreSQL have made on this host.
final class PostgresScan {
    private static final Pattern DEBIAN =
            Pattern.compile("^\\s*data_directory\\s*=?\\s*'([^']+)'", Pattern.MULTILINE);

    /// A server that runs.
    ///
    /// @param data its data directory, as the host sees it
    record Server(Path data, int port) {}

    private PostgresScan() {}

    /// @param root the directory of the host's files, `/` for this host
    static List<Server> running(Path root) throws IOException {
        Set<Path> directories = new TreeSet<>();
        for (Path file : find(root.resolve("etc/postgresql"), "postgresql.conf")) {
            DEBIAN.matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                    .results()
                    .forEach(found -> directories.add(Path.of(found.group(1))));
        }
        for (Path file : find(root.resolve("var/lib/pgsql"), "postmaster.pid")) {
            directories.add(
                    Path.of("/")
                            .resolve(root.relativize(Objects.requireNonNull(file.getParent()))));
        }
        List<Server> servers = new ArrayList<>();
        for (Path data : directories) {
            new DataDirectory(root.resolve(Path.of("/").relativize(data)))
                    .port()
                    .ifPresent(port -> servers.add(new Server(data, port)));
        }
        return servers;
    }

    private static List<Path> find(Path directory, String name) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> found = Files.find(directory, 3, (file, _) -> file.endsWith(name))) {
            return found.toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }
}
