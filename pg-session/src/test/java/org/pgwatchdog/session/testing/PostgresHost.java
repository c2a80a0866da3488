package org.pgwatchdog.session.testing;

import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Where PostgreSQL's programs can be run for a test: in a container ([PostgresContainer]), or on this machine.
/// What a test does to its servers ([PostgresServer]) is the same commands everywhere.
final class PostgresHost implements AutoCloseable {
    private static final int PORTS = 3;
    private static final long COMMAND_SECONDS = 60;

    private final String origin;
    private final String binaries;
    private final String home;
    private final boolean here;
    private final List<Integer> ports;
    private final Runner runner;

    /// @param origin what PostgreSQL this is, for people
    /// @param binaries the directory of `initdb` and the others, in a shell's words
    /// @param home a directory for the servers' files
    /// @param here whether that is on this machine
    /// @param ports free ones, of 127.0.0.1 and of where the servers run
    PostgresHost(
            String origin,
            String binaries,
            String home,
            boolean here,
            List<Integer> ports,
            Runner runner) {
        this.origin = origin;
        this.binaries = binaries;
        this.home = home;
        this.here = here;
        this.ports = new ArrayList<>(ports);
        this.runner = runner;
    }

    /// This machine with its newest PostgreSQL; empty if it has none.
    static Optional<PostgresHost> withLocalBinaries() throws Exception {
        List<Path> found = localBinaries();
        return found.isEmpty()
                ? Optional.empty()
                : Optional.of(machine("binaries in " + found.getLast(), found.getLast()));
    }

    /// This machine with a PostgreSQL that comes with the tests.
    static PostgresHost withEmbeddedBinaries() throws Exception {
        return machine("embedded binaries", embeddedBinaries());
    }

    private static List<Path> localBinaries() throws IOException {
        Path versions = Path.of("/usr/lib/postgresql");
        if (!Files.isDirectory(versions)) {
            return List.of();
        }
        try (Stream<Path> all = Files.list(versions)) {
            return all.map(version -> version.resolve("bin"))
                    .filter(bin -> Files.isExecutable(bin.resolve("initdb")))
                    .sorted()
                    .toList();
        }
    }

    /// The library unpacks them for a server of its own; its process tells where to. Into a directory of this
    /// JVM, which goes with it: in the shared one of the library, a test that was killed while it unpacked
    /// would leave all later ones half a PostgreSQL.
    private static Path embeddedBinaries() throws Exception {
        Path unpacked = Files.createTempDirectory("pgwatchdog-pg-programs");
        Files.setPosixFilePermissions(unpacked, PosixFilePermissions.fromString("rwxr-xr-x"));
        Runtime.getRuntime().addShutdownHook(new Thread(() -> deleteAtEnd(unpacked)));
        try (EmbeddedPostgres server =
                        EmbeddedPostgres.builder()
                                .setOverrideWorkingDirectory(unpacked.toFile())
                                .start();
                Connection connection =
                        DriverManager.getConnection(server.getJdbcUrl("postgres", "postgres"));
                var result = connection.createStatement().executeQuery("SELECT pg_backend_pid()")) {
            result.next();
            return Path.of("/proc/" + result.getLong(1) + "/exe").toRealPath().getParent();
        }
    }

    private static void deleteAtEnd(Path tree) {
        try {
            delete(tree);
        } catch (IOException e) {
            System.err.println(tree + " could not be deleted: " + e);
        }
    }

    private static PostgresHost machine(String origin, Path binaries) throws Exception {
        Path home = ServerDirectories.create("pgwatchdog-pg");
        List<String> prefix = List.of();
        if ("root".equals(System.getProperty("user.name"))) {
            boolean known = Files.readString(Path.of("/etc/passwd")).contains("\npostgres:");
            String user = known ? "postgres" : "nobody";
            // What a killed server leaves of its shared memory goes with the namespace.
            prefix = List.of("unshare", "--ipc", "setpriv", "--reuid=" + user, "--clear-groups");
            Files.setPosixFilePermissions(home, PosixFilePermissions.fromString("rwxr-xr-x"));
            new ProcessBuilder("chown", user, home.toString()).start().waitFor();
        }
        List<String> before = prefix;
        return new PostgresHost(
                origin,
                binaries.toString(),
                home.toString(),
                true,
                freePorts(),
                new Runner() {
                    @Override
                    public String run(String script) throws Exception {
                        return runHere(before, script);
                    }

                    @Override
                    public void close() throws IOException {
                        delete(home);
                    }
                });
    }

    private static String runHere(List<String> prefix, String script) throws Exception {
        List<String> command = new ArrayList<>(prefix);
        command.addAll(List.of("sh", "-ec", script));
        Path output = Files.createTempFile("pgwatchdog-pg", ".out");
        try {
            Process process =
                    new ProcessBuilder(command)
                            .directory(Path.of("/").toFile())
                            .redirectErrorStream(true)
                            .redirectOutput(output.toFile())
                            .start();
            if (!process.waitFor(COMMAND_SECONDS, TimeUnit.SECONDS) || process.exitValue() != 0) {
                process.destroyForcibly();
                throw new IOException(script + " failed: " + Files.readString(output));
            }
            return Files.readString(output);
        } finally {
            Files.delete(output);
        }
    }

    /// As many ports of 127.0.0.1 as a test may want servers.
    static List<Integer> freePorts() {
        return Stream.generate(FreePorts::next).limit(PORTS).toList();
    }

    private static void delete(Path tree) throws IOException {
        try (Stream<Path> paths = Files.walk(tree)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    String origin() {
        return origin;
    }

    /// The directory of `initdb` and the others, in a shell's words.
    String binaries() {
        return binaries;
    }

    /// A directory for the servers' files.
    String home() {
        return home;
    }

    /// Where the servers' ports can be reached from the test.
    String address() {
        return "127.0.0.1";
    }

    /// A port that no server has yet.
    int takePort() {
        return ports.removeFirst();
    }

    /// True if the servers' files, Unix sockets among them, are on this machine.
    boolean isHere() {
        return here;
    }

    /// Runs a shell script as the user who owns the servers.
    String run(String script) throws Exception {
        return runner.run(script);
    }

    @Override
    public void close() throws Exception {
        runner.close();
    }

    /// Carries out what a host is asked for.
    interface Runner {
        /// Runs a shell script as the user who owns the servers, and returns what it says.
        String run(String script) throws Exception;

        /// Removes what the host had for its servers.
        void close() throws Exception;
    }
}
