package org.pgwatchdog.itest.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pgwatchdog.itest.net.Command;

/// A cache of the daemon's loaded classes (JEP 514), as the packages bring one. Without it a start takes longer than
/// the other nodes wait for a leader that restarts, and hundreds of starts keep the machine busy.
///
/// It is made once in the life of the test's process, by a daemon that leads a cluster of its own for a moment. It lies in
/// the checkout, so that hosts with files of their own find it, and fits the program wherever they see that.
final class StartCache {
    private static final Path DIRECTORY = Path.of("itest", "target", "start-cache");
    private static final Path CACHE = DIRECTORY.resolve("daemon.aot");
    private static final Duration TRAINING_LIMIT = Duration.ofSeconds(60);
    private static final Duration WRITING_LIMIT = Duration.ofSeconds(180);

    private static boolean made;

    private StartCache() {}

    /// What makes the JVM use the cache, on a host that has the checkout at this path.
    static synchronized String option(Path checkout) {
        if (!made) {
            make();
            made = true;
        }
        return "-XX:AOTCache=" + checkout.resolve(CACHE);
    }

    private static void make() {
        try {
            Path directory = Files.createTempDirectory("pgwatchdog-start-cache");
            Path cache = DaemonLauncher.CHECKOUT.resolve(CACHE);
            Files.createDirectories(cache.getParent());
            Files.deleteIfExists(cache);
            if (!train(directory, cache) || !Files.exists(cache)) {
                throw new AssertionError(
                        "no cache of classes was made: "
                                + Files.readString(directory.resolve("training.log")));
            }
            Files.setPosixFilePermissions(cache, PosixFilePermissions.fromString("rw-r--r--"));
            Command.run(Command.PATIENCE, List.of("rm", "-r", directory.toString())).orThrow();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new AssertionError(interrupted);
        }
    }

    /// Whether the daemon ended by itself, which it does when it has written the cache.
    private static boolean train(Path directory, Path cache)
            throws IOException, InterruptedException {
        Path conf = Files.writeString(directory.resolve("training.conf"), configuration(directory));
        Path log = directory.resolve("training.log");
        List<String> words = DaemonLauncher.java(DaemonLauncher.JDK);
        words.add("-XX:AOTCacheOutput=" + cache);
        words.addAll(List.of("-jar", DaemonLauncher.program(DaemonLauncher.CHECKOUT)));
        words.addAll(List.of("run", "-f", conf.toString(), "--node-id", "0"));
        Process daemon =
                new ProcessBuilder(words)
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        try {
            long end = System.nanoTime() + TRAINING_LIMIT.toNanos();
            while (!Files.readString(log).contains("to [LEADER]")
                    && daemon.isAlive()
                    && System.nanoTime() - end < 0) {
                Thread.sleep(100);
            }
            daemon.destroy();
            return daemon.waitFor(WRITING_LIMIT.toSeconds(), TimeUnit.SECONDS);
        } finally {
            daemon.destroyForcibly();
        }
    }

    private static String configuration(Path directory) throws IOException {
        int watchdog = freePort();
        int pool = freePort();
        return Stream.of(
                        "hostname0 = '127.0.0.1'",
                        "wd_port0 = " + watchdog,
                        "pgpool_port0 = " + pool,
                        "port = " + pool,
                        "heartbeat_hostname0 = '127.0.0.1'",
                        "heartbeat_port0 = " + freePort(),
                        "wd_authkey = 'training'",
                        "wd_ipc_socket_dir = '" + directory + "'",
                        "local_pgpool = off",
                        "delegate_ip = '127.0.0.100'",
                        "if_up_cmd = '/bin/true $_IP_$'",
                        "if_down_cmd = '/bin/true $_IP_$'",
                        "arping_cmd = ''")
                .collect(Collectors.joining("\n", "", "\n"));
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0)) {
            return socket.getLocalPort();
        }
    }
}
