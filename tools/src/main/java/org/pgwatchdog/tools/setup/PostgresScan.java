package org.pgwatchdog.tools.setup;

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
import java.util.regex.Pattern;
import org.pgwatchdog.command.Account;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.DebianCluster;

/// Finds the PostgreSQL servers of this host: those in the places of the packages, or else those that have systemd units of their own.
final class PostgresScan {
    private static final String DEBIAN = "etc/postgresql";
    private static final Pattern PORT = Pattern.compile("(?m)^[ \\t]*port[ \\t=']+([0-9]{1,5})\\b");

    /// A PostgreSQL server of this host.
    ///
    /// @param data its data directory, as the host sees it
    record Server(Path data, int port) {}

    private PostgresScan() {}

    /// The server of the cluster, which must be the only result of [#candidates].
    static Server onlyRunning(Path root, Set<Integer> ports) throws SetupRefusal, IOException {
        List<Server> running = candidates(root, ports);
        if (running.isEmpty()) {
            refuseServerWithoutUnit(root);
        }
        if (running.size() != 1) {
            throw new SetupRefusal(
                    "exactly one PostgreSQL server must be running on this host, but there are "
                            + running.size());
        }
        return running.getFirst();
    }

    /// The running servers that can belong to the cluster.
    ///
    /// @param ports those of the cluster's backends; empty if they are not known yet
    static List<Server> candidates(Path root, Set<Integer> ports) throws IOException {
        List<Server> all = running(root);
        List<Server> matching =
                all.stream().filter(server -> ports.contains(server.port())).toList();
        return matching.isEmpty() ? all : matching;
    }

    /// Explains why [#running] has found nothing, if a server is running nevertheless.
    static void refuseServerWithoutUnit(Path root) throws SetupRefusal {
        List<String> lines =
                new DatabaseProcesses(root)
                        .postmasters().stream()
                                .filter(server -> !server.hasOwnUnit())
                                .map(ServerControl::withoutUnit)
                                .toList();
        if (!lines.isEmpty()) {
            throw new SetupRefusal(lines);
        }
    }

    /// The servers that run.
    ///
    /// @param root the directory of the host's files, `/` for this host
    static List<Server> running(Path root) throws IOException {
        Delegates delegates = Delegates.ofThisHost();
        Map<Path, Server> servers = new TreeMap<>();
        Path debian = root.resolve(DEBIAN);
        Path redHat = root.resolve("var/lib/pgsql");
        for (Path place : List.of(debian, redHat)) {
            Optional<Account> user = delegates.forServer(place);
            Account.Work<List<Path>, IOException> search =
                    place.equals(debian) ? () -> ofDebian(place) : () -> ofRedHat(root, place);
            for (Path data : Delegates.as(user, search)) {
                Path onDisk = onDisk(root, data);
                Optional<Account> owner = delegates.forServer(onDisk);
                // One user's file must not make setup act as another user.
                if (user.isEmpty() || user.equals(owner)) {
                    Delegates.as(owner, () -> port(onDisk))
                            .ifPresent(port -> servers.put(data, new Server(data, port)));
                }
            }
        }
        return servers.isEmpty() ? ofUnits(root, delegates) : List.copyOf(servers.values());
    }

    /// For example, a unit for RHEL whose `PGDATA` is on another volume.
    private static List<Server> ofUnits(Path root, Delegates delegates) throws IOException {
        List<Server> servers = new ArrayList<>();
        for (DatabaseProcesses.Postmaster found : new DatabaseProcesses(root).postmasters()) {
            Path onDisk = onDisk(root, found.data());
            Optional<Account> owner = delegates.forServer(onDisk);
            // One user's process must not make setup act as another user.
            if (found.hasOwnUnit()
                    && (!Account.isProcessRoot()
                            || owner.map(Account::name).orElse("root").equals(found.user()))) {
                Delegates.as(owner, () -> port(onDisk))
                        .ifPresent(port -> servers.add(new Server(found.data(), port)));
            }
        }
        return servers;
    }

    /// The data directory of the only server that has this port, unless it is the configured directory. A stopped Debian cluster
    /// counts only if no server runs at the port, and the configured directory is gone or belongs to another Debian cluster.
    static Optional<Path> otherThan(Optional<Path> configured, String port, Path root)
            throws IOException {
        Delegates delegates = Delegates.ofThisHost();
        Optional<Path> present = configured.filter(Path::isAbsolute).map(it -> onDisk(root, it));
        if (present.isPresent()) {
            OptionalInt own =
                    Delegates.as(delegates.forServer(present.get()), () -> port(present.get()));
            if (own.isPresent() && Integer.toString(own.getAsInt()).equals(port)) {
                return Optional.empty();
            }
        }
        List<Path> found = at(port, running(root));
        if (found.isEmpty()) {
            Path place = root.resolve(DEBIAN);
            List<Server> clusters =
                    Delegates.as(delegates.forServer(place), () -> debianClusters(place));
            boolean isKnown =
                    clusters.stream().anyMatch(it -> configured.equals(Optional.of(it.data())));
            found = isKnown || present.filter(Files::exists).isEmpty() ? at(port, clusters) : found;
        }
        return (found.size() == 1 ? Optional.of(found.getFirst()) : Optional.<Path>empty())
                .filter(data -> !configured.equals(Optional.of(data)));
    }

    private static List<Path> at(String port, List<Server> servers) {
        return servers.stream()
                .filter(server -> Integer.toString(server.port()).equals(port))
                .map(Server::data)
                .toList();
    }

    private static Path onDisk(Path root, Path data) {
        return root.resolve(Path.of("/").relativize(data));
    }

    /// `pg_createcluster` always writes the port into postgresql.conf.
    private static List<Server> debianClusters(Path place) throws IOException {
        List<Server> servers = new ArrayList<>();
        for (Path file : find(place, "postgresql.conf")) {
            Optional<Path> data = DebianCluster.dataDirectoryIn(file);
            if (data.isPresent()) {
                PORT.matcher(FileChange.read(file))
                        .results()
                        .map(line -> new Server(data.get(), Integer.parseInt(line.group(1))))
                        .reduce((_, later) -> later)
                        .ifPresent(servers::add);
            }
        }
        return servers;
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
