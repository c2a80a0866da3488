package org.pgwatchdog.database;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.database.fence.BootClockTimer;
import org.pgwatchdog.database.fence.FencedServer;
import org.pgwatchdog.database.fence.Permit;
import org.pgwatchdog.database.fence.ServerList;
import org.pgwatchdog.database.process.Postmaster;
import org.pgwatchdog.database.process.SuspendedServer;
import org.pgwatchdog.database.programs.ControlData;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The thread that looks which servers run as primaries, and says so. It may wait for a disk, so what it knows already
/// does not depend on it.
final class RoleMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(RoleMonitor.class);

    /// How often it looks while there is a permit, in nanoseconds. When that ends, it looks at once.
    private static final long PERMITTED = 250_000_000;

    /// The same while all servers run as primaries. They lose that role only by an exit, which is reported.
    private static final long ONLY_PRIMARIES = 2_000_000_000;

    /// How often it looks without a permit: a server that was started or promoted meanwhile can write for that long.
    private static final long FORBIDDEN = 20_000_000;

    /// How often it checks whether a server that is held back has followed another one, in nanoseconds.
    private static final long FOLLOW_CHECK = 1_000_000_000;

    private final List<FencedServer> servers;
    private final Permit permit;
    private final BootClockTimer timer;
    private final PrimaryFence.Listener listener;
    private final ServerList list;
    private final Demotion demotion;
    private final SortedMap<Integer, WalPosition> heldBack = new TreeMap<>();

    /// The timeline that each server had when it was first seen to be held back.
    private final Map<Integer, Integer> heldOn = new HashMap<>();

    private final Map<Integer, Long> followCheckedAt = new HashMap<>();
    private final Set<Integer> unnoted = new HashSet<>();
    private final Set<Integer> disallowed = new HashSet<>();
    private final Set<Integer> suspended = new HashSet<>();
    private final Set<Integer> troubled = new HashSet<>();
    private boolean permitted = true;
    private int lapses;
    private final Thread thread = new Thread(this::run, "primary-roles");
    private volatile boolean closed;

    /// @param timer wakes the thread that suspends
    /// @param list gets the servers that run as primaries
    /// @param demotion terminates a suspended server that has received a shutdown request
    RoleMonitor(
            List<FencedServer> servers,
            Permit permit,
            BootClockTimer timer,
            ServerList list,
            Demotion demotion,
            PrimaryFence.Listener listener) {
        this.servers = List.copyOf(servers);
        this.permit = permit;
        this.timer = timer;
        this.list = list;
        this.demotion = demotion;
        this.listener = listener;
        thread.setDaemon(true);
    }

    void start() {
        thread.start();
    }

    /// Has it look now.
    void hurry() {
        LockSupport.unpark(thread);
    }

    void end() {
        closed = true;
        hurry();
    }

    private void run() {
        boolean first = true;
        while (!closed) {
            noteLapse();
            boolean changed = first;
            for (FencedServer server : servers) {
                logSuspension(server);
                changed |= look(server);
            }
            if (changed) {
                tell();
            }
            first = false;
            LockSupport.parkNanos(pause());
        }
    }

    private long pause() {
        if (!permit.isValid()) {
            return FORBIDDEN;
        }
        for (FencedServer server : servers) {
            if (server.primary().isEmpty()
                    || server.isSuspended()
                    || !server.isAllowed()
                    || !server.isWatched()) {
                return PERMITTED;
            }
        }
        boolean settled = permitted && suspended.isEmpty() && unnoted.isEmpty();
        return settled ? ONLY_PRIMARIES : PERMITTED;
    }

    /// A server that did not run when the permit ended may have been replaced since.
    private void noteLapse() {
        boolean nowPermitted = permit.isValid();
        int nowLapses = permit.lapses();
        if (nowPermitted == permitted && nowLapses == lapses) {
            return;
        }
        try {
            list.lapse();
            servers.forEach(server -> unnoted.add(server.backend()));
            permitted = nowPermitted;
            lapses = nowLapses;
        } catch (IOException e) {
            LOG.error(
                    "cannot note in state_dir that a former primary must not start as one: {}",
                    e.toString());
        }
    }

    private boolean look(FencedServer server) {
        boolean wasSuspended = server.isSuspended();
        boolean changed = false;
        try {
            changed = server.look();
            if (changed) {
                timer.wake();
                server.watchExit(() -> !closed, this::hurry);
            }
            changed |= hasFollowedAnother(server);
            boolean isNew =
                    server.isAllowed()
                            ? disallowed.remove(server.backend())
                            : disallowed.add(server.backend());
            if (changed || isNew) {
                unnoted.add(server.backend());
            }
            if (unnoted.contains(server.backend())) {
                note(server);
                unnoted.remove(server.backend());
            }
            Optional<Postmaster> primary = server.primary();
            if (wasSuspended && primary.isEmpty()) {
                SuspendedServer.killOrphans(server.data());
            }
            if (wasSuspended && primary.isPresent() && !server.isBanned()) {
                stopIfAsked(server, primary.get());
            }
            complain(server, server.obstacle());
        } catch (IOException e) {
            complain(server, Optional.of(e.toString()));
        }
        return changed;
    }

    /// Suppose that A is held back while B is promoted, and that A then follows B without a rewind. A is now on B's timeline. If
    /// it still counted as held back, it could be resumed in place of B after a power failure, without B's last commits.
    ///
    /// @return whether the server has just ceased to be held back
    private boolean hasFollowedAnother(FencedServer server) throws IOException {
        int backend = server.backend();
        if (!heldBack.containsKey(backend)
                || System.nanoTime() - followCheckedAt.getOrDefault(backend, 0L) < FOLLOW_CHECK) {
            return false;
        }
        followCheckedAt.put(backend, System.nanoTime());
        if (Timeline.newest(server.data().path())
                > heldOn.getOrDefault(backend, Integer.MAX_VALUE)) {
            server.data().endHoldBack();
        }
        return !server.data().isHeldBack();
    }

    private void complain(FencedServer server, Optional<String> problem) {
        if (problem.isEmpty()) {
            troubled.remove(server.backend());
        } else if (troubled.add(server.backend())) {
            LOG.error(
                    "PostgreSQL is NOT kept from accepting writes as a second primary: backend={} {}: {}",
                    server.backend(),
                    server.data().path(),
                    problem.get());
        }
    }

    /// Keeps in mind, beyond the end of this process, what the server was last.
    private void note(FencedServer server) throws IOException {
        heldBack.remove(server.backend());
        if (server.isBanned()) {
            return;
        }
        if (server.primary().isPresent()) {
            heldOn.remove(server.backend());
            list.add(
                    server.data(),
                    permit.isValid() && server.isAllowed()
                            ? ServerList.Last.PRIMARY
                            : ServerList.Last.FORMER);
        } else if (server.standby().isPresent()) {
            if (server.data().isHeldBack()) {
                heldBack.put(server.backend(), ControlData.of(server.data()).position());
                int timeline = Timeline.newest(server.data().path());
                if (timeline > 0) {
                    heldOn.putIfAbsent(server.backend(), timeline);
                }
                followCheckedAt.put(server.backend(), System.nanoTime());
            }
            list.add(server.data(), ServerList.Last.STANDBY);
        } else if (!server.isAllowed()) {
            list.lapse(server.data());
        }
    }

    /// A suspended server does not notice that it is to shut down, so whoever asked would wait for ever.
    private void stopIfAsked(FencedServer server, Postmaster primary) throws IOException {
        if (SuspendedServer.isToStop(primary) || server.data().isShuttingDown()) {
            LOG.warn(
                    "PostgreSQL was asked to stop while it is suspended, terminating it: backend={} {}",
                    server.backend(),
                    server.data().path());
            server.ban(primary);
            Task.run("primary-stop", () -> demotion.stop(server, primary));
        }
    }

    private void logSuspension(FencedServer server) {
        if (server.isSuspended() && suspended.add(server.backend())) {
            LOG.warn(
                    "suspended the primary PostgreSQL of this host, because it may not accept writes now:"
                            + " {}: backend={} {} afterMicros={}",
                    permit.isValid()
                            ? "this host's permit is not for this server"
                            : "this host has no valid permit from a leader with a majority",
                    server.backend(),
                    server.data().path(),
                    permit.isValid() ? "-" : (server.suspendedAt() - permit.end()) / 1000);
        } else if (!server.isSuspended() && suspended.remove(server.backend())) {
            LOG.info(
                    "PostgreSQL is no longer suspended: backend={} {}",
                    server.backend(),
                    server.data().path());
        }
    }

    private void tell() {
        TreeSet<Integer> primaries = new TreeSet<>();
        for (FencedServer server : servers) {
            if (server.primary().isPresent()) {
                primaries.add(server.backend());
            }
        }
        listener.primariesRunning(primaries);
        listener.heldBack(new TreeMap<>(heldBack));
    }
}
