package org.pgwatchdog.database.fence;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.process.ExitWatch;
import org.pgwatchdog.database.process.Postmaster;
import org.pgwatchdog.database.process.ProcessStat;
import org.pgwatchdog.database.process.Processes;
import org.pgwatchdog.database.programs.ServerLog;

/// One server of this host: whether it runs as a primary, and whether it is suspended.
///
/// Two threads use it. The one that looks (`RoleMonitor`) reads files and may wait for a disk; it says which process is a
/// primary's. The one that acts ([FenceThread]) suspends and resumes that process, and nobody else does.
public final class FencedServer {
    private final int backend;
    private final DataDirectory data;

    /// The process for which [#obstacle] was last looked for.
    private @Nullable Postmaster known;

    private Optional<String> obstacle = Optional.empty();
    private @Nullable ExitWatch exit;
    private boolean wasStarting;

    private volatile @Nullable Postmaster primary;
    private volatile @Nullable Postmaster standby;
    private volatile @Nullable Postmaster suspended;
    private volatile boolean complete;
    private volatile boolean allowed = true;
    private volatile long suspendedAt;
    private volatile Optional<Path> log = Optional.empty();
    private volatile @Nullable Postmaster banned;

    public FencedServer(int backend, DataDirectory data) {
        this.backend = backend;
        this.data = data;
    }

    public int backend() {
        return backend;
    }

    public DataDirectory data() {
        return data;
    }

    /// Looks what the server does now. For the thread that looks.
    ///
    /// @return whether that has changed
    public boolean look() throws IOException {
        if (isAsBefore()) {
            return false;
        }
        Postmaster running = data.postmaster().orElse(null);
        if (running != null && !running.equals(known)) {
            obstacle = FencingPrecheck.of(data);
            known = running;
        }
        if (obstacle.isPresent()) {
            running = null;
        }
        // A server that is starting may not have read standby.signal, so its role is not final.
        wasStarting = running != null && data.isStarting();
        // A process that is a primary's stays one: a primary becomes a standby only by a new start.
        boolean leads =
                running != null
                        && (running.equals(primary)
                                || data.role(running) == DataDirectory.Role.PRIMARY);
        Postmaster leading = leads ? running : null;
        Postmaster following = leads ? null : running;
        boolean changed = !Objects.equals(leading, primary) || !Objects.equals(following, standby);
        primary = leading;
        standby = following;
        return changed;
    }

    /// The usual case, with as little work as possible, because somebody looks all the time.
    private boolean isAsBefore() {
        Postmaster leading = primary;
        Postmaster following = standby;
        return leading != null
                ? isAlive(leading)
                : following != null && !wasStarting && isAlive(following) && data.isStillStandby();
    }

    private boolean isAlive(Postmaster postmaster) {
        return isWatched() || ProcessStat.isAlive(postmaster);
    }

    /// Has the exit of the running server reported. For the thread that looks, after each change.
    public void watchExit(BooleanSupplier wanted, Runnable ended) {
        exit =
                primary()
                        .or(this::standby)
                        .map(it -> ExitWatch.start(it, wanted, ended))
                        .orElse(null);
    }

    /// Whether the server is running and its exit will be reported. For the thread that looks.
    public boolean isWatched() {
        return exit != null && exit.isWaiting();
    }

    /// Why the running server cannot be suspended, and so counts as none.
    public Optional<String> obstacle() {
        return obstacle;
    }

    /// The first process of the server, if it runs as a standby.
    public Optional<Postmaster> standby() {
        return Optional.ofNullable(standby);
    }

    /// The first process of the server, if it runs as a primary.
    public Optional<Postmaster> primary() {
        return Optional.ofNullable(primary);
    }

    /// Says whether it may accept writes as a primary while there is a permit.
    ///
    /// @return whether that is new
    public boolean allow(boolean now) {
        boolean changed = now != allowed;
        allowed = now;
        return changed;
    }

    public boolean isAllowed() {
        return allowed;
    }

    /// Suspends a primary for good: no permit lets that process go on.
    public void ban(Postmaster postmaster) {
        primary = postmaster;
        banned = postmaster;
    }

    /// The file to which the last process printed that this module has ended, for the next one; empty if there is none.
    public Optional<Path> log() {
        return log;
    }

    /// Finds that file, while the process is there.
    public void rememberLog(Postmaster postmaster) {
        log = ServerLog.of(postmaster);
    }

    public boolean isBanned() {
        Postmaster now = primary;
        return now != null && now.equals(banned);
    }

    public boolean isSuspended() {
        return suspended != null;
    }

    /// When that was done, in nanoseconds since boot.
    public long suspendedAt() {
        return suspendedAt;
    }

    /// Whether no process of it runs any instruction.
    public boolean stands() {
        return suspended != null && complete;
    }

    /// Suspends the primary or lets it go on. For the thread that acts.
    ///
    /// @return whether it is suspended now
    public boolean apply(boolean permitted, Processes processes) {
        Postmaster last = suspended;
        // A suspended process stays what it is, whatever becomes of its files.
        Postmaster now = last != null && processes.isAlive(last) ? last : primary;
        if (now != null && (!permitted || !allowed || now.equals(banned))) {
            complete = processes.suspend(now);
            if (!now.equals(last)) {
                suspendedAt = processes.calls().sinceBoot();
                suspended = now;
            }
            return true;
        }
        if (last != null) {
            processes.resume(last);
            suspended = null;
        }
        return false;
    }
}
