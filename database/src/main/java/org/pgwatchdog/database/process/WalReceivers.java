package org.pgwatchdog.database.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.pgwatchdog.command.time.TimeLimit;

/// Terminates the WAL receiver of a standby with SIGTERM. The receiver flushes the WAL that it has received.
public final class WalReceivers {
    /// Its title: `cluster_name` if there is one, its kind, and what it does unless `update_process_title` is off.
    private static final Pattern TITLE =
            Pattern.compile(
                    "postgres: (.*: )?walreceiver( (streaming|idle|restarting|stopping|starting).*)?");

    /// How long one call of [#terminate] repeats the signal.
    private static final Duration REPEAT_MAX = Duration.ofMillis(500);

    /// About the round trip time of a fast network.
    private static final Duration SIGNAL_INTERVAL = Duration.ofNanos(20_000);

    private WalReceivers() {}

    public static boolean exists(Postmaster standby) {
        return of(standby).findAny().isPresent();
    }

    /// Signals the receiver once, after which it accepts no more WAL. Returns false if the standby has no receiver.
    public static boolean end(Postmaster standby) {
        return of(standby).anyMatch(ProcessHandle::destroy);
    }

    /// Signals the receiver until it has exited, for a limited time.
    ///
    /// Since PostgreSQL 15.19, a receiver that is ahead of its upstream server polls that server for up to `wal_receiver_timeout`. A signal
    /// between two polls only starts the next poll, and the receiver exits only if another signal arrives before the reply. Until then,
    /// the standby can neither follow another server, nor be promoted, nor shut down.
    public static void terminate(Postmaster standby) {
        for (ProcessHandle receiver : of(standby).toList()) {
            TimeLimit limit = new TimeLimit(REPEAT_MAX);
            while (receiver.destroy() && !limit.spent()) {
                LockSupport.parkNanos(SIGNAL_INTERVAL.toNanos());
            }
        }
    }

    private static Stream<ProcessHandle> of(Postmaster standby) {
        return ProcessHandle.of(standby.pid()).stream()
                .filter(_ -> ProcessStat.isAlive(standby))
                .flatMap(ProcessHandle::children)
                .filter(child -> TITLE.matcher(titleOf(child)).matches());
    }

    /// Returns the title with single spaces. PostgreSQL 12 has three after the kind of a background process.
    public static String titleOf(ProcessHandle process) {
        try {
            Path file = ProcessStat.file(process.pid(), "cmdline");
            return Files.readString(file, StandardCharsets.ISO_8859_1)
                    .replaceAll("[\\x00 ]+", " ")
                    .strip();
        } catch (IOException _) {
            return ""; // It has ended.
        }
    }
}
