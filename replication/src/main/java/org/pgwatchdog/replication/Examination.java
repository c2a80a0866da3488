package org.pgwatchdog.replication;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Optional;
import org.pgwatchdog.database.ControlFile;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.session.FailureKind;
import org.pgwatchdog.session.SessionException;

/// Makes the [Report] of one database: from the server if it answers, else from its files. Thread-safe.
///
/// @param local empty if it is on another host
record Examination(Questions questions, Optional<LocalServer> local) {
    /// With less, PostgreSQL cannot begin another file of its log.
    private static final long FREE_MIN = 32 << 20;

    Report report() {
        int backend = questions.backend();
        if (local.isEmpty()) {
            return ask(Report.unknown(backend));
        }
        Path directory = local.get().data().path();
        try {
            LocalServer.Condition condition = local.get().condition().orElse(null);
            if (condition == null) {
                return ask(Report.unknown(backend));
            }
            Report report = ofFiles(condition);
            if (report.is(Report.State.STARTING) || report.is(Report.State.UNKNOWN)) {
                report = ask(report);
            }
            return condition.freeBytes() < FREE_MIN
                    ? report.with(
                            new Trouble(
                                    Trouble.Code.DISK_FULL,
                                    "the disk of " + directory.resolve("pg_wal") + " is full",
                                    "make room there, but remove no file in pg_wal; it goes on by itself then"))
                    : report;
        } catch (IOException e) {
            String what =
                    e instanceof FileSystemException
                            ? e.getClass().getSimpleName() + " " + e.getMessage()
                            : e.getMessage();
            return Report.unknown(backend)
                    .with(
                            new Trouble(
                                    Trouble.Code.DISK_BROKEN,
                                    directory + " cannot be read: " + what,
                                    "check the disk and the directory; after a new disk: pgwatchdog database copy "
                                            + backend));
        }
    }

    private Report ofFiles(LocalServer.Condition condition) {
        if (condition.control().isEmpty()) {
            return Report.of(
                    questions.backend(),
                    condition.copyOrdered() ? Report.State.AWAITS_COPY : Report.State.EMPTY);
        }
        ControlFile control = condition.control().get();
        // Whoever has all of a server that was shut down has more than the beginning of its last
        // checkpoint.
        WalPosition position =
                new WalPosition(condition.timeline(), control.checkpoint().offset() + 1);
        Report.State state = stateOf(condition, control);
        return new Report(
                questions.backend(),
                state,
                control.systemId(),
                state == Report.State.DAMAGED ? Report.NOWHERE : position,
                Report.Server.UNKNOWN,
                Trouble.NONE);
    }

    private static Report.State stateOf(LocalServer.Condition condition, ControlFile control) {
        if (condition.copyOrdered()) {
            return Report.State.AWAITS_COPY;
        }
        if (condition.unfinished()) {
            return Report.State.DAMAGED;
        }
        return switch (condition.role()) {
            case PRIMARY -> Report.State.UNKNOWN;
            case STANDBY -> Report.State.STARTING;
            case STOPPED ->
                    control.isShutDown()
                            ? Report.State.STOPPED
                            : condition.marked()
                                    ? Report.State.CRASHED_STANDBY
                                    : Report.State.CRASHED_PRIMARY;
        };
    }

    /// @param otherwise what is known without an answer
    private Report ask(Report otherwise) {
        try {
            return questions.report();
        } catch (SessionException e) {
            if (e.kind() != FailureKind.REFUSES) {
                return otherwise;
            }
            return otherwise
                    .with(Report.State.UNKNOWN)
                    .with(
                            new Trouble(
                                    Trouble.Code.NO_ANSWER,
                                    "it refuses pgwatchdog: " + e.getMessage(),
                                    "run pgwatchdog doctor on its host"));
        }
    }

    /// The room on the disk of its log; without a limit if that is unknown.
    long freeBytes() {
        try {
            return local.isPresent()
                    ? local.get()
                            .condition()
                            .map(LocalServer.Condition::freeBytes)
                            .orElse(Long.MAX_VALUE)
                    : Long.MAX_VALUE;
        } catch (IOException _) {
            return Long.MAX_VALUE;
        }
    }
}
