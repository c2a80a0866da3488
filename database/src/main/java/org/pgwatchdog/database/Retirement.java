package org.pgwatchdog.database;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import org.pgwatchdog.command.CommandOutcome;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Ends a server that is to be a primary no longer, and has it start as a standby next time. Blocks; each step has a
/// limit.
final class Retirement {
    private static final Logger LOG = LoggerFactory.getLogger(Retirement.class);

    /// Answers of the disk on which the data directory is.
    private static final Duration DISK_MAX = Duration.ofSeconds(5);

    /// From the order until no process of the server runs any more.
    private static final Duration SUSPENSION_MAX = Duration.ofSeconds(2);

    /// The time for the shutdown checkpoint. After it, the server is stopped without one.
    private static final Duration SHUTDOWN_MAX = Duration.ofSeconds(60);

    /// From SIGKILL until the kernel has removed the processes.
    private static final Duration KILL_MAX = Duration.ofSeconds(10);

    /// Until a standby accepts connections. It goes on starting after that.
    private static final Duration START_MAX = Duration.ofSeconds(30);

    private final Alarm alarm;
    private final ServerList list;

    /// @param alarm wakes the thread that suspends
    /// @param list has the servers that may not start as primaries again
    Retirement(Alarm alarm, ServerList list) {
        this.alarm = alarm;
        this.list = list;
    }

    /// Ends a server in whose place the cluster wants another primary.
    Outcome replace(FencedServer server, boolean orderly) {
        DataDirectory data = server.data();
        Optional<Postmaster> primary = server.primary().filter(ProcessStat::isAlive);
        try {
            if (primary.isEmpty()) {
                Optional<String> obstacle = Limited.files(DISK_MAX, () -> Obstacle.of(data));
                if (obstacle.isPresent()) {
                    return new Outcome.Failed(obstacle.get());
                }
                Optional<Postmaster> running = Limited.files(DISK_MAX, data::postmaster);
                if (running.isEmpty()) {
                    inTime(() -> {
                        StandingServer.killOrphans(data);
                        replaced(data);
                    });
                    return new Outcome.Stopped();
                }
                if (Limited.files(DISK_MAX, () -> data.role(running.get()))
                        == DataDirectory.Role.STANDBY) {
                    return new Outcome.RunsAsStandby();
                }
                primary = running;
            }
            return orderly && !server.isSuspended()
                    ? restart(server, primary.get())
                    : kill(server, primary.get(), () -> replaced(data));
        } catch (IOException e) {
            return new Outcome.Failed(e.toString());
        }
    }

    /// Ends a suspended server that somebody wants to stop. It starts as a standby next time, but may become the primary
    /// again.
    void stop(FencedServer server, Postmaster primary) {
        Outcome outcome = kill(server, primary, server.data()::holdBack);
        if (!(outcome instanceof Outcome.Stopped)) {
            LOG.warn(
                    "cannot end the suspended PostgreSQL: backend={} {}",
                    server.backend(),
                    outcome);
        }
    }

    /// The list counts if somebody removes the other file.
    private void replaced(DataDirectory data) throws IOException {
        list.add(data, ServerList.Last.REPLACED);
        data.markStandby();
    }

    /// A change of files that may not take longer than a disk that is well.
    private interface Change {
        void make() throws IOException;
    }

    private static void inTime(Change change) throws IOException {
        boolean _ =
                Limited.files(
                        DISK_MAX,
                        () -> {
                            change.make();
                            return true;
                        });
    }

    /// Has a living primary shut down in order, and starts it again as a standby.
    private Outcome restart(FencedServer server, Postmaster primary) throws IOException {
        DataDirectory data = server.data();
        PostgresPrograms programs = PostgresPrograms.of(data);
        server.rememberLog(primary);
        boolean managed = StandbyStart.isManaged(list.directory());
        StopNote note = new StopNote(list.directory(), server.backend());
        inTime(() -> {
            replaced(data);
            if (managed) {
                note.write(data);
            }
        });
        // Clients wait from here on, so the settings are read during the shutdown.
        Future<List<String>> overrides =
                Limited.begin(() -> managed ? StandbyStart.overrides(data) : List.of());
        LOG.info("shutting PostgreSQL down: backend={} {}", server.backend(), primary);
        new Shutdown(data, primary, server::isSuspended).run(SHUTDOWN_MAX);
        if (server.isSuspended()) {
            return kill(server, primary, () -> replaced(data));
        }
        List<String> lines = Limited.answer(overrides, DISK_MAX).orElse(StartOverrides.ISOLATION);
        inTime(() -> new StartOverrides(data).add(lines));
        if (data.runs()) {
            return new Outcome.RunsAsStandby();
        }
        CommandOutcome start = programs.start(server.log(), START_MAX);
        if (data.role() == DataDirectory.Role.STANDBY) {
            return new Outcome.RunsAsStandby();
        }
        LOG.warn(
                "PostgreSQL has shut down, but does not start again as a standby: backend={} {}",
                server.backend(),
                start.lastLine());
        return new Outcome.Stopped();
    }

    /// Ends a primary in whatever state it is, so that none of its processes runs another instruction.
    ///
    /// @param mark has it start as a standby next time
    private Outcome kill(FencedServer server, Postmaster primary, Change mark) {
        server.ban(primary);
        alarm.wake();
        // One that ends by itself meanwhile never stands.
        if (!Limited.await(
                SUSPENSION_MAX, () -> server.stands() || !ProcessStat.isAlive(primary))) {
            return new Outcome.Failed(primary + " and its children cannot be suspended");
        }
        try {
            inTime(mark);
        } catch (IOException e) {
            return new Outcome.Suspended("cannot have it start as a standby: " + e.getMessage());
        }
        server.rememberLog(primary);
        Processes processes = new Processes();
        processes.killChildren(primary);
        if (Limited.await(KILL_MAX, () -> !StandingServer.hasChildren(primary))) {
            forget(server.data());
        }
        processes.kill(primary);
        LOG.warn("ended PostgreSQL: backend={} {}", server.backend(), primary);
        return Limited.await(KILL_MAX, () -> !processes.isAlive(primary))
                ? new Outcome.Stopped()
                : new Outcome.Suspended("the kernel has not ended " + primary + " yet");
    }

    /// `pg_ctl stop` and `systemctl stop` wait until this file is gone, and fail if the postmaster ends before.
    private static void forget(DataDirectory data) {
        try {
            inTime(data::removePostmasterFile);
        } catch (IOException e) {
            LOG.debug("the next start removes postmaster.pid", e);
        }
    }
}
