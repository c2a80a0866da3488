package org.pgwatchdog.replication.observation;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.pgwatchdog.database.ControlFile;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.database.control.ServerControl;
import org.pgwatchdog.replication.report.WalEnd;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.LogicalSlots;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.session.ServerSession;
import org.pgwatchdog.session.FailureKind;
import org.pgwatchdog.session.SessionException;

/// Makes the [Report] of one database: from the server if it answers, else from its files. Thread-safe.
///
/// @param local empty if it is on another host
public record StatusCollector(ServerSession session, Optional<ServerControl> local) {
    /// With less, PostgreSQL cannot begin another file of its log.
    private static final long FREE_MIN = 32 << 20;

    /// How long one `restore_command` may run without writing to its file before it counts as hanging.
    private static final Duration RESTORE_MAX = Duration.ofSeconds(10);

    public Report report() {
        Report report = withoutWarning();
        return report.with(
                report.details().with(replayWarning(report)).with(LogicalSlots.leftBehind(report)));
    }

    private Report withoutWarning() {
        int backend = session.backend();
        if (local.isEmpty()) {
            return ask(Report.unknown(backend));
        }
        Path directory = local.get().data().path();
        try {
            LocalServer.Condition condition = local.get().condition().orElse(null);
            if (condition == null) {
                return DiskPosition.unread(ask(Report.unknown(backend)));
            }
            Report report = examine(local.get(), condition);
            return condition.freeBytes() < FREE_MIN
                    ? report.with(
                            new Trouble(
                                    Trouble.Code.DISK_FULL,
                                    "the disk of " + directory.resolve("pg_wal") + " is full",
                                    "free some disk space, but do not remove files from pg_wal; pgwatchdog then continues automatically"))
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
                                    "check the disk and the directory; if the files are lost, run: pgwatchdog database copy "
                                            + backend));
        }
    }

    private Report examine(ServerControl server, LocalServer.Condition condition)
            throws IOException {
        if (condition.control().isEmpty()) {
            return Report.of(
                    session.backend(),
                    condition.copyOrdered() ? Report.State.AWAITS_COPY : Report.State.EMPTY);
        }
        ControlFile control = condition.control().get();
        Report.State state = stateOf(condition, control, server);
        Report report =
                new Report(
                        session.backend(),
                        state,
                        control.systemId(),
                        Report.NOWHERE,
                        Report.Server.UNKNOWN,
                        Trouble.NONE);
        if (state == Report.State.STARTING || state == Report.State.UNKNOWN) {
            report = ask(report);
        }
        if (report.is(Report.State.STANDBY) && server.isIsolated()) {
            // It can accept connections before it has replayed all of its own WAL.
            report =
                    report.receiver().activity() == Report.Activity.BUSY
                            ? report.with(Report.State.STARTING)
                            : report.with(report.details().with(Flag.ISOLATED));
        }
        if (!report.answers() && state != Report.State.DAMAGED) {
            report = new DiskPosition(server).ofSilent(report);
        } else if (DiskPosition.isIdleStandby(report)) {
            report = new DiskPosition(server).ofIdleStandby(report);
        }
        // A promotion removes standby.signal before the recovery has ended.
        boolean mayRecover =
                state == Report.State.STARTING
                        || (state == Report.State.UNKNOWN && !report.is(Report.State.PRIMARY));
        return mayRecover ? withLocalCauses(report, server) : report;
    }

    /// Adds the causes of a stopped replay that SQL does not show.
    private static Report withLocalCauses(Report report, ServerControl server) throws IOException {
        Details details = report.details();
        if (report.has(Flag.REPLAY_PAUSED)) {
            for (Map.Entry<String, Long> limit : server.requiredLimits().entrySet()) {
                String running = details.settings().get(limit.getKey());
                if (running != null && Long.parseLong(running) < limit.getValue()) {
                    Trouble why =
                            new Trouble(
                                    Trouble.Code.REPLAY_PAUSED,
                                    "WAL replay is paused, because %s is %s here and %s on the primary"
                                            .formatted(limit.getKey(), running, limit.getValue()),
                                    "raise the setting in this host's configuration; pgwatchdog restarts the standby with the primary's value");
                    return report.with(details.with(Flag.NEEDS_RESTART).with(why));
                }
            }
        }
        // PostgreSQL 12 has no wait event for a conflict over a snapshot.
        if (report.server().version() == 12
                && report.server().replayed() < report.position().offset()
                && server.waitsForQuery()) {
            return report.with(details.with(Flag.REPLAY_BLOCKED));
        }
        boolean idle = !report.receiver().streams() && !report.has(Flag.ISOLATED);
        return idle && server.waitsForArchive(RESTORE_MAX)
                ? report.with(details.with(Flag.RESTORE_HANGS))
                : report;
    }

    /// Says why a standby does not replay.
    private static Trouble replayWarning(Report report) {
        if (WalEnd.isDamaged(report)) {
            return new Trouble(
                    Trouble.Code.WAL_DAMAGED,
                    "its WAL is damaged or missing at "
                            + WalEnd.replayable(report).position()
                            + ", so it cannot replay the WAL that follows",
                    "check its disk; if it does not get that WAL again from the primary, run: pgwatchdog database copy "
                            + report.backend());
        }
        if (report.has(Flag.REPLAY_PAUSED) && report.has(Flag.RECOVERY_TARGET)) {
            return new Trouble(
                    Trouble.Code.REPLAY_PAUSED,
                    "WAL replay is paused, probably at its recovery target, so its data is out of date",
                    "remove the recovery target and restart the server; pg_wal_replay_resume() would promote it");
        }
        if (report.has(Flag.REPLAY_PAUSED) && !report.has(Flag.NEEDS_RESTART)) {
            return new Trouble(
                    Trouble.Code.REPLAY_PAUSED,
                    "WAL replay is paused, so its data is out of date",
                    "if it was paused on purpose, run SELECT pg_wal_replay_resume() there; otherwise see its server log");
        }
        if (report.has(Flag.RESTORE_HANGS)) {
            return new Trouble(
                    Trouble.Code.REPLAY_BLOCKED,
                    "WAL replay waits for a restore_command that does not return",
                    "check the WAL archive");
        }
        return report.has(Flag.REPLAY_BLOCKED)
                ? new Trouble(
                        Trouble.Code.REPLAY_BLOCKED,
                        "WAL replay waits for a query, so its data is out of date",
                        "end the query or lower max_standby_streaming_delay; a failover that needs this standby terminates the query")
                : Trouble.NONE;
    }

    private static Report.State stateOf(
            LocalServer.Condition condition, ControlFile control, ServerControl server) {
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
                    control.isShutDown() && !server.awaitsRestart()
                            ? Report.State.STOPPED
                            : condition.marked() || server.awaitsRestart()
                                    ? Report.State.CRASHED_STANDBY
                                    : Report.State.CRASHED_PRIMARY;
        };
    }

    /// @param otherwise what is known without an answer
    private Report ask(Report otherwise) {
        try {
            return session.report();
        } catch (SessionException e) {
            if (e.isTimeout()) {
                return otherwise.with(otherwise.details().with(Flag.QUERY_TIMED_OUT));
            }
            if (e.kind() != FailureKind.REFUSES) {
                return otherwise;
            }
            return otherwise
                    .with(Report.State.UNKNOWN)
                    .with(
                            new Trouble(
                                    Trouble.Code.NO_ANSWER,
                                    "the server refuses pgwatchdog: " + e.getMessage(),
                                    "run pgwatchdog doctor on its host"));
        }
    }

    /// The room on the disk of its log; without a limit if that is unknown.
    public long freeBytes() {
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
