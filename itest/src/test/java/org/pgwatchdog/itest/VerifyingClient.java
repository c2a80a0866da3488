package org.pgwatchdog.itest;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Command;
import org.pgwatchdog.itest.net.TestHosts;

/// An application that connects to the virtual IP with `sslmode=verify-full`, and remembers which of its rows were
/// acknowledged. Unlike a [WritingClient], it writes only when the test asks for it.
final class VerifyingClient implements AutoCloseable {
    static final String PSQL = "/usr/lib/postgresql/15/bin/psql";

    private final TestHosts network;
    private final Path roots;
    private final List<String> acknowledged = new ArrayList<>();
    private final Map<Integer, String> certificates = new TreeMap<>();
    private int attempts;

    VerifyingClient(TestHosts network) {
        this.network = network;
        this.roots = Path.of("target", network.prefix() + ".crt");
    }

    /// Replaces the trusted certificate of a host.
    void trust(int host, String certificate) {
        certificates.put(host, certificate);
        try {
            Files.writeString(roots, String.join("", certificates.values()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void createTable() {
        retry("the table", () -> run("CREATE TABLE IF NOT EXISTS written (n int PRIMARY KEY)"));
    }

    /// Makes one attempt to insert a new row.
    Command tryWrite() {
        String row = String.valueOf(++attempts);
        Command result = run("INSERT INTO written VALUES (" + row + ")");
        if (result.succeeded()) {
            acknowledged.add(row);
        }
        return result;
    }

    /// Returns when a new row has been acknowledged.
    void write() {
        retry("a write through the virtual IP", this::tryWrite);
    }

    /// Returns the acknowledged rows that the database lacks, and does not expect them from now on.
    List<String> takeMissingRows() {
        List<String> found = retry("the rows", () -> run("SELECT n FROM written")).lines().toList();
        List<String> missing = acknowledged.stream().filter(row -> !found.contains(row)).toList();
        acknowledged.removeAll(missing);
        return missing;
    }

    private static String retry(String what, Supplier<Command> attempt) {
        AtomicReference<Command> last = new AtomicReference<>();
        Await.until(
                what,
                InstalledCluster.STEP,
                () -> {
                    last.set(attempt.get());
                    return Optional.of(last.get())
                            .filter(result -> !result.succeeded())
                            .map(Command::errors);
                });
        return last.get().output();
    }

    private Command run(String statement) {
        String login =
                "host=%s port=9999 user=app password=secret connect_timeout=4 sslmode=verify-full sslrootcert=%s";
        return network.client()
                .run(
                        Duration.ofSeconds(10),
                        PSQL,
                        "-XAtqw",
                        login.formatted(network.vip(), roots),
                        "-c",
                        statement);
    }

    @Override
    public void close() {
        Command.mustRun("rm", "-f", roots.toString());
    }
}
