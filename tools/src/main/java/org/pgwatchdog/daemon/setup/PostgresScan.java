package org.pgwatchdog.daemon.setup;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import org.pgwatchdog.command.Account;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.DebianCluster;

/// Finds the data directories that the packages of PostgreSQL have made on this host.
final class PostgresScan {
    /// A server that runs.
    ///
    /// @param data its data directory, as the host sees it
    record Server(Path data, int port) {}

    private PostgresScan() {}

    /// @param root the directory of the host's files, `/` for this host
    static List<Server> running(Path root) throws IOException {
        Delegates delegates = Delegates.ofThisHost();
        Map<Path, Server> servers = new TreeMap<>();
        Path debian = root.resolve("etc/postgresql");
        Path redHat = root.resolve("var/lib/pgsql");
        for (Path place : List.of(debian, redHat)) {
            Optional<Account> user = delegates.forServer(place);
            Account.Work<List<Path>, IOException> search =
                    place.equals(debian) ? () -> ofDebian(place) : () -> ofRedHat(root, place);
            for (Path data : Delegates.as(user, search)) {
                Path onDisk = root.resolve(Path.of("/").relativize(data));
                Optional<Account> owner = delegates.forServer(onDisk);
                // One user's file must not make setup act as another user.
                if (user.isEmpty() || user.equals(owner)) {
                    Delegates.as(owner, () -> port(onDisk))
                            .ifPresent(port -> servers.put(data, new Server(data, port)));
                }
            }
        }
        return List.copyOf(servers.values());
    }

    private static List<Path> ofDebian(Path place) throws IOException {
        List<Path> directories = new ArrayList<>();
        for (Path file : find(place, "postgresql.conf")) {
            DebianCluster.dataDirectoryIn(file).ifPresent(directories::add);
        }
        return directories;
    }

    /// A control character in a name could add lines to the files that `setup` writes.
    private static List<Path> ofRedHat(Path root, Path place) throws IOException {
        return find(place, "postmaster.pid").stream()
                .map(file -> root.relativize(Objects.requireNonNull(file.getParent())))
                .map(Path.of("/")::resolve)
                .filter(data -> data.toString().matches("\\P{Cc}*"))
                .toList();
    }

    private static OptionalInt port(Path data) throws IOException {
        return Files.isRegularFile(data.resolve("postmaster.pid"))
                ? new DataDirectory(data).port()
                : OptionalInt.empty();
    }

    /// Leaves out directories that this user may not read, such as `lost+found`.
    private static List<Path> find(Path directory, String name) throws IOException {
        List<Path> found = new ArrayList<>();
        Files.walkFileTree(
                directory,
                Set.of(),
                3,
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                        if (file.endsWith(name)) {
                            found.add(file);
                        }
                        return FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFileFailed(Path file, IOException unreadable) {
                        return FileVisitResult.CONTINUE;
                    }
                });
        return found;
    }
}
