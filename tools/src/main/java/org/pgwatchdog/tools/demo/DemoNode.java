package org.pgwatchdog.tools.demo;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.daemon.control.ControlSocketPath;
import org.pgwatchdog.daemon.wiring.VipGuards;
import org.pgwatchdog.tools.client.LocalDaemon;
import org.pgwatchdog.tools.client.Status;

/// One node of the demonstration: a process with the real daemon, and a relay that replaces its pgpool. Both end
/// together.
final class DemoNode {

    private static final Duration STOP_LIMIT = Duration.ofSeconds(10);

    private final int id;
    private final Path directory;
    private final Path config;
    private final DemoPorts ports;
    private final List<String> java;
    private final DemoPostgres postgres;
    private @Nullable Process process;
    private @Nullable TcpRelay pool;

    /// @param java the command that runs this program, without arguments
    DemoNode(int id, Path directory, DemoPorts ports, List<String> java, DemoPostgres postgres) {
        this.id = id;
        this.directory = directory;
        this.config = directory.resolve("pgwatchdog.conf");
        this.ports = ports;
        this.java = java;
        this.postgres = postgres;
    }

    int id() {
        return id;
    }

    Path config() {
        return config;
    }

    /// Starts the relay and the process.
    void start() throws IOException {
        // A new client is led to the primary that this node knows then.
        pool =
                new TcpRelay(
                        ports.pool(id), () -> primary().map(one -> postgres.server(one).port()));
        List<String> command = new ArrayList<>(java);
        command.addAll(List.of("run", "-f", config.toString(), "--node-id", String.valueOf(id)));
        ProcessBuilder builder = new ProcessBuilder(command);
        hideAws(builder.environment());
        builder.environment().put(VipGuards.SERVICE_VARIABLE, VipGuards.BESIDE);
        process =
                builder.redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .redirectError(
                                ProcessBuilder.Redirect.appendTo(directory.resolve("log").toFile()))
                        .start();
    }

    /// The databases as this node sees them; none if it does not answer.
    List<Status.Backend> databases() {
        return daemon().status().map(Status::backends).orElse(List.of());
    }

    /// The number of the attached primary that this node knows.
    Optional<Integer> primary() {
        return databases().stream()
                .filter(one -> one.isAttached() && one.isPrimary())
                .map(Status.Backend::id)
                .findFirst();
    }

    /// Hides the AWS credentials of the current user from the daemon.
    private void hideAws(Map<String, String> environment) {
        environment.keySet().removeIf(name -> name.startsWith("AWS_"));
        String none = directory.resolve("no-aws-profile").toString();
        environment.put("AWS_CONFIG_FILE", none);
        environment.put("AWS_SHARED_CREDENTIALS_FILE", none);
    }

    long pid() {
        return process == null ? -1 : process.pid();
    }

    boolean isAlive() {
        return process != null && process.isAlive();
    }

    /// Kills the process with `kill -9` and closes its relay, as if the host had died.
    void kill() {
        if (process != null) {
            process.destroyForcibly();
        }
        if (pool != null) {
            pool.close();
        }
    }

    /// Stops the process in order, and closes its relay.
    void stop() {
        if (process != null) {
            stop(process, STOP_LIMIT);
        }
        if (pool != null) {
            pool.close();
        }
    }

    /// Stops a process with SIGTERM, and with SIGKILL if that fails or this thread is interrupted.
    static void stop(Process process, Duration limit) {
        process.destroy();
        try {
            if (!process.waitFor(limit)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException _) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }

    /// It does not answer before the start and after the end.
    LocalDaemon daemon() {
        return new LocalDaemon(ControlSocketPath.of(directory, ports.watchdog(id)));
    }

    /// The last lines of the node's log.
    String logTail() {
        try {
            List<String> lines = Files.readAllLines(directory.resolve("log"));
            return String.join("\n", lines.subList(Math.max(0, lines.size() - 10), lines.size()));
        } catch (IOException none) {
            return "no log: " + none.getMessage();
        }
    }
}
