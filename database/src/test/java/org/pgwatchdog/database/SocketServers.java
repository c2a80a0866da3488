package org.pgwatchdog.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.pgwatchdog.session.testing.ServerDirectories;

/// A real primary (number 0) and its standbys in a temporary directory. They listen on Unix sockets only.
///
/// `-Dpostgres.programs=DIRECTORY` selects another PostgreSQL than the newest of this machine.
final class SocketServers implements AutoCloseable {
    private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");

    private final Path programs = programs();
    private final Path home = ServerDirectories.create("pgwatchdog-servers");

    SocketServers(String... settings) throws Exception {
        if (IS_ROOT) {
            Files.setOwner(
                    home,
                    home.getFileSystem()
                            .getUserPrincipalLookupService()
                            .lookupPrincipalByName("postgres"));
        }
        String _ = sh("initdb -D d0 -A trust --no-sync --wal-segsize=1");
        configure(0, "listen_addresses = ''", "unix_socket_directories = '" + home + "'");
        configure(0, "fsync = off", "shared_buffers = 8MB", "wal_sender_timeout = 0");
        configure(0, settings);
        start(0);
    }

    private static Path programs() throws IOException {
        Optional<Path> found =
                Optional.ofNullable(System.getProperty("postgres.programs")).map(Path::of);
        Path debian = Path.of("/usr/lib/postgresql");
        if (found.isEmpty() && Files.isDirectory(debian)) {
            try (Stream<Path> versions = Files.list(debian)) {
                found =
                        versions.map(version -> version.resolve("bin"))
                                .filter(bin -> Files.exists(bin.resolve("initdb")))
                                .max(Comparator.naturalOrder());
            }
        }
        assumeTrue(
                found.isPresent() || Boolean.getBoolean("itest.required"),
                "needs an installed PostgreSQL");
        return found.orElseThrow();
    }

    Path home() {
        return home;
    }

    DataDirectory data(int id) {
        return new DataDirectory(home.resolve("d" + id));
    }

    void configure(int id, String... settings) throws IOException {
        Files.write(
                data(id).path().resolve("postgresql.conf"),
                List.of(settings),
                StandardOpenOption.APPEND);
    }

    /// Takes a base backup of the primary, and leaves it stopped.
    void addStandby(int id) throws Exception {
        String _ = sh("pg_basebackup -h \"$PWD\" -p 5000 -D d%d -R -N -c fast".formatted(id));
    }

    void start(int id) throws Exception {
        String _ = sh("pg_ctl -D d%1$d -o '-p 500%1$d' -w -l log%1$d start".formatted(id));
    }

    String sql(int id, String statements) throws IOException {
        return new LocalServer(id, data(id).path(), home)
                .askAsOwner(statements).stream()
                        .map(row -> String.join(" ", row))
                        .reduce("", (_, later) -> later);
    }

    /// Runs a script as the owner of the servers, in their directory.
    String sh(String script) throws Exception {
        List<String> words = new ArrayList<>();
        if (IS_ROOT) {
            words.addAll(
                    List.of("setpriv", "--reuid=postgres", "--regid=postgres", "--init-groups"));
        }
        words.addAll(List.of("sh", "-ec", "PATH=" + programs + ":$PATH; " + script));
        Process process =
                new ProcessBuilder(words)
                        .directory(home.toFile())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(script + "\n" + output).isZero();
        return output.strip();
    }

    @Override
    public void close() throws Exception {
        String _ =
                sh(
                        "for data in d?; do pg_ctl -D $data -w -m immediate stop || :; done; rm -rf \"$PWD\"");
    }
}
