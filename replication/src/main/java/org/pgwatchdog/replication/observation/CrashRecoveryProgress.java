package org.pgwatchdog.replication.observation;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.progress.LongStep;
import org.pgwatchdog.command.progress.ProcessActivity;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.database.ControlFile;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.LocalServer;

/// Observes the crash recovery of a server that was a primary, and shows it as a [LongStep]. Used by one thread, which may block
/// on the disk.
///
/// The WAL writer exits with all other processes after a crash, and starts again when the server accepts writes. Its absence
/// therefore covers every phase: the exit of the sessions, the sync of the data directory, the replay and the final checkpoint.
public final class CrashRecoveryProgress implements AutoCloseable {
    private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(1);

    private final LocalServer server;
    private final DataDirectory data;
    private final StartupProbe startup;
    private final Runnable mayHaveCrashed;
    private BooleanSupplier awaitsExit = () -> false;
    private Optional<ProcessHandle> walWriter = Optional.empty();
    private TimeLimit sample = new TimeLimit(Duration.ZERO);
    private @Nullable LongStep step;
    private long firstLsn;
    private long lastLsn;

    /// @param mayHaveCrashed runs on another thread when the WAL writer exits
    public CrashRecoveryProgress(LocalServer server, Runnable mayHaveCrashed) {
        this.mayHaveCrashed = mayHaveCrashed;
        this.server = server;
        this.data = server.data();
        this.startup = new StartupProbe(server);
    }

    /// Examines the server, and returns for how long it has been recovering; empty if it is not.
    public Optional<Duration> update() throws IOException {
        if (!isRecovering()) {
            close();
            return Optional.empty();
        }
        if (step == null) {
            step = LongStep.begin(data.path(), LongStep.Kind.CRASH_RECOVERY);
            lastLsn = 0;
        }
        LongStep current = step;
        if (sample.spent()) {
            sample = new TimeLimit(SAMPLE_INTERVAL);
            measure(current);
        }
        return Optional.of(Duration.ofMillis(current.progress().elapsedMillis()));
    }

    /// Whether the server must be examined frequently, because it is recovering or because a crash would not be reported.
    public boolean needsPolling() {
        return wasPrimary() && !awaitsExit.getAsBoolean();
    }

    /// Whether the server was a primary, running or recovering, when it was last examined.
    private boolean wasPrimary() {
        return walWriter.isPresent() || step != null;
    }

    /// Whether the server is recovering at this moment. For a healthy primary, this reads one file in `/proc`.
    public boolean isRecovering() throws IOException {
        if (walWriter.filter(ProcessHandle::isAlive).isPresent()) {
            return false;
        }
        boolean wasPrimary = wasPrimary();
        walWriter = Optional.empty();
        ControlFile control = data.control();
        // The final checkpoint briefly leaves the state "shut down".
        if (!control.isOfPrimary() || (control.isShutDown() && step == null)) {
            return false;
        }
        walWriter = data.backgroundProcess("walwriter");
        walWriter.ifPresent(process -> awaitsExit = DataDirectory.onExit(process, mayHaveCrashed));
        return walWriter.isEmpty()
                && !data.isShuttingDown()
                && server.runs()
                && (wasPrimary || data.backgroundProcess("startup").isPresent());
    }

    /// The postmaster is left out, because it is also active when it only rejects logins.
    private void measure(LongStep current) throws IOException {
        long activity = 0;
        for (String name : List.of("startup", "checkpointer")) {
            activity +=
                    data.backgroundProcess(name)
                            .map(one -> ProcessActivity.of(one.pid()))
                            .orElse(0L);
        }
        current.noteActivity(activity);
        long replayed = startup.replayed();
        if (replayed > 0) {
            if (lastLsn == 0) {
                firstLsn = replayed;
                lastLsn = server.storedWal().end().offset();
            }
            current.report(Math.max(0, replayed - firstLsn), lastLsn - firstLsn);
        }
    }

    /// Ends the current step, if there is one.
    @Override
    public void close() {
        if (step != null) {
            step.close();
            step = null;
        }
    }
}
