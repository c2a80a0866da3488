package org.pgwatchdog.database.process;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.progress.LongStep;
import org.pgwatchdog.command.progress.ProcessActivity;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.database.ControlFile;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.files.Timeouts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A fast shutdown that continues while it makes progress, but that no standby, WAL archive or client can block. An
/// instance is used once, and blocks.
///
/// PostgreSQL waits for other hosts twice during a fast shutdown. Before the shutdown checkpoint, it waits until no WAL
/// sender has output pending. After the checkpoint, it waits until the standbys have confirmed all WAL and the archiver has
/// finished. This class ends the first wait by terminating WAL senders, and the second by an immediate shutdown. At that
/// point `pg_control` already says "shut down", so the next start needs no crash recovery. A standby can also wait for its WAL
/// receiver; see [WalReceivers#terminate]. Any server can wait for [RefusedConnections], or be in a [StuckShutdown].
public final class Shutdown {
    private static final Logger LOG = LoggerFactory.getLogger(Shutdown.class);

    /// How long WAL senders and the archiver may delay the shutdown before the checkpoint, and again after it.
    private static final Duration GRACE = Duration.ofSeconds(2);

    /// After this time without progress before the shutdown checkpoint, all WAL senders are terminated, not only those that lag.
    private static final Duration SENDERS_MAX = Duration.ofSeconds(10);

    /// In an immediate shutdown, the postmaster itself kills the children that are left after 5 s.
    private static final Duration IMMEDIATE_MAX = Duration.ofSeconds(7);

    /// How long a killed postmaster may exist without any activity. Releasing a large shared memory takes longer.
    private static final Duration KILL_MAX = Duration.ofSeconds(10);

    /// How long a shutdown must have made no progress before it can count as a [StuckShutdown].
    private static final Duration STUCK = Duration.ofSeconds(1);

    private static final Duration POLL = Duration.ofMillis(100);
    private static final int SIGQUIT = 3;

    /// `DB_SHUTDOWNING` in `pg_control`: the shutdown checkpoint of a primary has begun.
    private static final int CHECKPOINT_BEGUN = 3;

    private final DataDirectory data;
    private final Postmaster postmaster;
    private final BooleanSupplier abandoned;
    private final Processes processes = new Processes();

    /// The processes of `archive_command` and `restore_command`. They cannot be found once their parent has exited.
    private final Set<ProcessHandle> commands = new HashSet<>();

    private final Set<ProcessHandle> terminated = new HashSet<>();
    private @Nullable Future<ControlFile> reading;
    private boolean stuck;

    /// @param abandoned whether the caller ends the server in another way, so that [#run] must return at once
    public Shutdown(DataDirectory data, Postmaster postmaster, BooleanSupplier abandoned) {
        this.data = data;
        this.postmaster = postmaster;
        this.abandoned = abandoned;
    }

    /// Shuts down the server of this data directory, if it runs. See [#run].
    public static void stop(DataDirectory data, Duration stallLimit) throws IOException {
        Optional<Postmaster> running = data.postmaster();
        if (running.isPresent()) {
            new Shutdown(data, running.get(), () -> false).run(stallLimit);
        }
    }

    /// Shuts the server down, and waits until the postmaster has exited.
    ///
    /// @param stallLimit after this time without progress, the server is stopped without a checkpoint, which takes about 7 s more.
    ///     The next start then performs crash recovery
    /// @throws IOException if the server still runs
    public void run(Duration stallLimit) throws IOException {
        rememberCommands();
        signal(PreallocatedCalls.SIGINT);
        try (LongStep step = LongStep.begin(data.path(), LongStep.Kind.SHUTDOWN, stallLimit)) {
            boolean clean = !awaitExit(POLL) && awaitCheckpoint(step);
            if (clean) {
                awaitLastWal(step);
            }
            if (!isOver()) {
                LOG.warn(
                        "requesting an immediate shutdown of PostgreSQL, because {}: {}",
                        clean
                                ? "it still waits for a standby or for the archiver after its shutdown checkpoint"
                                : stuck
                                        ? "a fast shutdown cannot end its crash recovery"
                                        : step.describeStall(),
                        data.path());
                stopImmediately();
            }
        }
        killCommands();
    }

    /// @return whether the shutdown checkpoint, or the last restartpoint of a standby, is written
    private boolean awaitCheckpoint(LongStep step) throws IOException {
        var activity = new ShutdownActivity(postmaster);
        TimeLimit receiver = new TimeLimit(GRACE);
        while (!awaitExit(POLL)) {
            rememberCommands();
            Optional<ControlFile> control = control();
            if (control.filter(ControlFile::isShutDown).isPresent()) {
                return true;
            }
            boolean begun = control.filter(file -> file.state() == CHECKPOINT_BEGUN).isPresent();
            WalSenders senders = begun ? new WalSenders(Map.of()) : WalSenders.of(postmaster);
            step.report(activity.writtenBytes(), 0);
            step.noteActivity(activity.counter(!senders.all().isEmpty()) + senders.highestLsn());
            stuck =
                    !begun
                            && step.progress().idleMillis() >= STUCK.toMillis()
                            && StuckShutdown.seemsStuck(postmaster);
            if (stuck || step.isStalled()) {
                return false;
            }
            if (control.isPresent()) {
                terminateBlocking(senders, Duration.ofMillis(step.progress().idleMillis()));
            }
            if (receiver.spent() && control.filter(file -> !file.isPrimaryAtWork()).isPresent()) {
                WalReceivers.terminate(postmaster);
            }
        }
        return false;
    }

    /// The senders are not to blame while the server is working, for example on a checkpoint that began before the shutdown. The
    /// signal is repeated, because a WAL sender can block again while it sends its error message.
    private void terminateBlocking(WalSenders senders, Duration idle) {
        if (idle.compareTo(SENDERS_MAX) >= 0) {
            terminated.addAll(senders.all());
        } else if (idle.compareTo(GRACE) >= 0) {
            terminated.addAll(senders.lagging());
        }
        terminated.forEach(ProcessHandle::destroy);
    }

    /// Waits for the exit as long as the most advanced standby is still receiving WAL.
    private void awaitLastWal(LongStep step) throws IOException {
        long sent = WalSenders.of(postmaster).highestLsn();
        while (!awaitExit(GRACE)) {
            long now = WalSenders.of(postmaster).highestLsn();
            if (now <= sent) {
                return;
            }
            sent = now;
            step.noteActivity(sent);
        }
    }

    private void stopImmediately() throws IOException {
        rememberCommands();
        signal(SIGQUIT);
        // The archiver ignores SIGQUIT while it waits for its command.
        killCommands();
        if (awaitExit(IMMEDIATE_MAX)) {
            return;
        }
        rememberCommands();
        processes.killChildren(postmaster);
        processes.kill(postmaster);
        long activity;
        do {
            activity = ProcessActivity.of(postmaster.pid());
        } while (!awaitExit(KILL_MAX) && activity != ProcessActivity.of(postmaster.pid()));
        if (!isOver()) {
            throw new IOException(
                    "PostgreSQL was killed, but the kernel has not terminated "
                            + postmaster
                            + " yet");
        }
    }

    /// Reads `pg_control`. A disk that hangs blocks one other thread, and not this one.
    ///
    /// @return empty if the file cannot be read now
    private Optional<ControlFile> control() {
        if (reading == null || reading.isDone()) {
            reading = Timeouts.begin(data::control);
        }
        try {
            return Timeouts.answer(reading, POLL);
        } catch (IOException e) {
            LOG.debug("cannot read pg_control during the shutdown", e);
            return Optional.empty();
        }
    }

    private void signal(int signal) throws IOException {
        if (processes.isAlive(postmaster)
                && processes.calls().kill(postmaster.pid(), signal) == PreallocatedCalls.EPERM) {
            throw new IOException(postmaster + " belongs to another user");
        }
    }

    private boolean awaitExit(Duration limit) throws InterruptedIOException {
        var time = new TimeLimit(limit);
        while (!Timeouts.await(POLL, this::isOver)) {
            if (Thread.currentThread().isInterrupted()) {
                throw new InterruptedIOException("interrupted while PostgreSQL was shutting down");
            }
            RefusedConnections.terminateIfLast(postmaster);
            if (time.spent()) {
                return false;
            }
        }
        return true;
    }

    private boolean isOver() {
        return !processes.isAlive(postmaster) || abandoned.getAsBoolean();
    }

    private void rememberCommands() {
        Optional<ProcessHandle> server =
                ProcessHandle.of(postmaster.pid()).filter(_ -> processes.isAlive(postmaster));
        server.ifPresent(parent ->
                parent.descendants()
                        .filter(process -> !process.parent().equals(server))
                        .forEach(commands::add));
    }

    private void killCommands() {
        commands.forEach(ProcessHandle::destroyForcibly);
    }
}
