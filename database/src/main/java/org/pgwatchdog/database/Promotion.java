package org.pgwatchdog.database;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.pgwatchdog.command.CommandOutcome;
import org.pgwatchdog.database.fence.FencedServer;
import org.pgwatchdog.database.programs.PostgresPrograms;

/// Makes a primary of a server that was kept from being one. Blocks, with a limit.
final class Promotion {
    /// For a start, in which PostgreSQL replays what it had not written to its tables.
    private static final Duration START_MAX = Duration.ofSeconds(60);

    /// A standby first replays what it has received.
    private static final Duration PROMOTION_MAX = Duration.ofSeconds(60);

    /// How often a start is tried: what is left of a killed server may be in the way for a moment.
    private static final int STARTS_MAX = 5;

    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final FencedServer server;
    private final DataDirectory data;

    Promotion(FencedServer server) {
        this.server = server;
        this.data = server.data();
    }

    /// Promotes the server, unless it is a primary already.
    ///
    /// @param mayStart whether to start it first if it does not run, because nobody but this module has stopped it
    /// @return why it is none; empty: it accepts writes
    Optional<String> promote(boolean mayStart) {
        try {
            if (mayStart) {
                start();
            }
            return switch (data.role()) {
                case PRIMARY -> Optional.empty();
                case STOPPED ->
                        Optional.of(
                                "PostgreSQL does not run"
                                        + server.log().map(file -> ", see " + file).orElse(""));
                case STANDBY -> promote();
            };
        } catch (IOException e) {
            return Optional.of(e.toString());
        }
    }

    private void start() throws IOException {
        PostgresPrograms programs = PostgresPrograms.of(data);
        for (int count = 0; count < STARTS_MAX; count++) {
            if (data.runs()) {
                return;
            }
            if (count > 0) {
                LockSupport.parkNanos(PAUSE.toNanos());
            }
            CommandOutcome _ = programs.start(server.log(), START_MAX);
        }
    }

    private Optional<String> promote() throws IOException {
        // With its restore_command the server finds out which timeline numbers are in use.
        StandbyStart.release(data);
        data.reload();
        CommandOutcome outcome = PostgresPrograms.of(data).promote(PROMOTION_MAX);
        return outcome.succeeded()
                ? Optional.empty()
                : Optional.of("pg_ctl promote failed: " + outcome.lastLine());
    }
}
