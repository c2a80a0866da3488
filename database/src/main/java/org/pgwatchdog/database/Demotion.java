package org.pgwatchdog.database;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import org.pgwatchdog.command.CommandOutcome;
import org.pgwatchdog.command.progress.LongStep;
import org.pgwatchdog.database.fence.BootClockTimer;
import org.pgwatchdog.database.fence.FencedServer;
import org.pgwatchdog.database.fence.FencingPrecheck;
import org.pgwatchdog.database.fence.ServerList;
import org.pgwatchdog.database.files.StartOverrides;
import org.pgwatchdog.database.files.StopNote;
import org.pgwatchdog.database.files.Timeouts;
import org.pgwatchdog.database.process.Postmaster;
import org.pgwatchdog.database.process.ProcessStat;
import org.pgwatchdog.database.process.Processes;
import org.pgwatchdog.database.process.Shutdown;
import org.pgwatchdog.database.process.SuspendedServer;
import org.pgwatchdog.database.programs.PostgresPrograms;
import org.pgwatchdog.database.startup.KilledServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Demotes a primary: stops the server and marks it to start as a standby. The methods block, and each step has a time
/// limit.
///
/// The mark is written before the server is stopped. For example, B replaces the primary A. If A were stopped first and
/// pgwatchdog then crashed, A could be started again as a primary and accept writes that B never receives.
final class Demotion {
    private static final Logger LOG = LoggerFactory.getLogger(Demotion.class);

    /// The time limit for an operation on the disk that holds the data directory.
    private static final Duration DISK_MAX = Duration.ofSeconds(5);

    /// The time limit for suspending all processes of the server.
    private static final Duration SUSPENSION_MAX = Duration.ofSeconds(2);

    /// The time limit for the kernel to remove the processes after SIGKILL.
    private static final Duration KILL_MAX = Duration.ofSeconds(10);

    /// How long to wait for the restarted standby to accept connections. Its startup continues after this time.
    private static final Duration START_MAX = Duration.ofSeconds(30);

    private final BootClockTimer timer;
    private final ServerList list;

    /// Creates the demotion procedure for the servers of one fence.
    ///
    /// @param timer wakes the thread that suspends servers
    /// @param list the servers that must not start as primaries again
    Demotion(BootClockTimer timer, ServerList list) {
        this.timer = timer;
        this.list = list;
    }

    /// Demotes a server that the cluster is replacing with another primary.
    Outcome replace(FencedServer server, boolean orderly) {
        DataDirectory data = server.data();
        Optional<Postmaster> primary = server.primary().filter(ProcessStat::isAlive);
        try {
            if (primary.isEmpty()) {
                Optional<String> obstacle =
                        Timeouts.files(DISK_MAX, () -> FencingPrecheck.of(data));
                if (obstacle.isPresent()) {
                    return new Outcome.Failed(obstacle.get());
                }
                Optional<Postmaster> running = Timeouts.files(DISK_MAX, data::postmaster);
                if (running.isEmpty()) {
                    inTime(() -> {
                        SuspendedServer.killOrphans(data);
                        replaced(data);
                    });
                    return new Outcome.Stopped();
                }
                if (Timeouts.files(DISK_MAX, () -> data.role(running.get()))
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

    /// Terminates a suspended server that has been asked to shut down. It starts as a standby next time, but may become
    /// the primary again.
    void stop(FencedServer server, Postmaster primary) {
        Outcome outcome = kill(server, primary, server.data()::holdBack);
        if (!(outcome instanceof Outcome.Stopped)) {
            LOG.warn(
                    "cannot terminate the suspended PostgreSQL: backend={} {}",
                    server.backend(),
                    outcome);
        }
    }

    /// Marks the server as replaced, both in the server list and with `standby.signal`. For example, if an operator
    /// removes that file from A after B was promoted, the list still prevents A from starting as a second primary.
    private void replaced(DataDirectory data) throws IOException {
        list.add(data, ServerList.Last.REPLACED);
        // pg_basebackup and other restore tools need the directory to stay empty.
        if (!data.isEmpty()) {
            data.markStandby();
        }
    }

    /// A change to files, which must finish within the time that a healthy disk needs.
    private interface Change {
        void make() throws IOException;
    }

    private static void inTime(Change change) throws IOException {
        boolean _ =
                Timeouts.files(
                        DISK_MAX,
                        () -> {
                            change.make();
                            return true;
                        });
    }

    /// Shuts a running primary down cleanly and restarts it as a standby. For example, in a switchover from A to B, the
    /// clean shutdown lets A send all of its WAL to B and C before B is promoted.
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
                Timeouts.begin(() -> managed ? StandbyStart.overrides(data) : List.of());
        LOG.info("shutting PostgreSQL down: backend={} {}", server.backend(), primary);
        new Shutdown(data, primary, server::isSuspended).run(LongStep.STALL_LIMIT);
        if (server.isSuspended()) {
            return kill(server, primary, () -> replaced(data));
        }
        List<String> lines =
                Timeouts.answer(overrides, DISK_MAX)
                        .orElse(managed ? StandbyStart.UNCHECKED_FORMER_PRIMARY : List.of());
        inTime(() -> new StartOverrides(data).add(lines));
        new KilledServer(data).awaitRemoval();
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

    /// Kills a primary in any state. Its processes are suspended first, so that none of them executes another
    /// instruction.
    ///
    /// If the server cannot be marked, it stays suspended and is not killed. For example, B is replacing A, and the
    /// disk of A hangs. If A were killed without the mark, a restart could bring it back as a second primary.
    ///
    /// @param mark makes the server start as a standby next time
    private Outcome kill(FencedServer server, Postmaster primary, Change mark) {
        server.ban(primary);
        timer.wake();
        // A server that exits by itself in the meantime is never reported as suspended.
        if (!Timeouts.await(
                SUSPENSION_MAX, () -> server.stands() || !ProcessStat.isAlive(primary))) {
            return new Outcome.Failed(primary + " and its children cannot be suspended");
        }
        try {
            inTime(mark);
        } catch (IOException e) {
            return new Outcome.Suspended(
                    "cannot configure the server to start as a standby: " + e.getMessage());
        }
        server.rememberLog(primary);
        Processes processes = new Processes();
        processes.killChildren(primary);
        if (Timeouts.await(KILL_MAX, () -> !SuspendedServer.hasChildren(primary))) {
            forget(server.data());
        }
        processes.kill(primary);
        LOG.warn("terminated PostgreSQL: backend={} {}", server.backend(), primary);
        return Timeouts.await(KILL_MAX, () -> !processes.isAlive(primary))
                ? new Outcome.Stopped()
                : new Outcome.Suspended("the kernel has not terminated " + primary + " yet");
    }

    /// Removes `postmaster.pid`. Both `pg_ctl stop` and `systemctl stop` wait until this file is gone, and they fail if
    /// the postmaster exits while the file still exists.
    private static void forget(DataDirectory data) {
        try {
            inTime(data::removePostmasterFile);
        } catch (IOException e) {
            LOG.debug("the next start removes postmaster.pid", e);
        }
    }
}
