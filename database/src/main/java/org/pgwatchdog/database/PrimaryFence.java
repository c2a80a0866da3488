package org.pgwatchdog.database;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.database.control.Fence;
import org.pgwatchdog.database.fence.BootClockTimer;
import org.pgwatchdog.database.fence.FenceThread;
import org.pgwatchdog.database.fence.FencedServer;
import org.pgwatchdog.database.fence.FencingPrecheck;
import org.pgwatchdog.database.fence.Permit;
import org.pgwatchdog.database.fence.PermitFile;
import org.pgwatchdog.database.fence.ServerList;
import org.pgwatchdog.database.process.Processes;
import org.pgwatchdog.database.process.WalReceivers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Fences the PostgreSQL servers of this host: a server can accept writes as a primary only while it has a permit.
///
/// When the permit expires, all processes of the primary are suspended, so that none of them acknowledges another
/// commit. When a new permit arrives, they continue where they stopped. Standbys are never suspended. Thread-safe.
///
/// For example, a network partition separates the primary A from B and C, and the majority promotes B. Clients that can
/// still reach A wait, because A is suspended. Without fencing, A could acknowledge commits that are lost when it is
/// rewound.
@SuppressWarnings("exports")
public final class PrimaryFence implements AutoCloseable, Fence {
    /// How long a primary may run without a permit after fencing has started for the first time.
    private static final Duration GRACE = Duration.ofMinutes(1);

    private static final Logger LOG = LoggerFactory.getLogger(PrimaryFence.class);

    private final List<FencedServer> servers;
    private final BootClockTimer timer;
    private final ServerList list;
    private final Permit permit;
    private final RoleMonitor roleMonitor;
    private final FenceThread thread;
    private final Demotion demotion;
    private final List<String> guardArguments;
    private final GuardProcess guard;

    /// A server of this host.
    ///
    /// @param backend its number in pgpool.conf
    /// @param dataDirectory its data directory
    public record Server(int backend, Path dataDirectory) {}

    /// Receives the roles of the servers. Its methods must not block.
    public interface Listener {
        /// Called at the start, and at each change.
        ///
        /// @param backends the numbers of all servers that run as primaries now, suspended or not
        void primariesRunning(SortedSet<Integer> backends);

        /// Reports the servers that are held back, after each call of [#primariesRunning]. These servers run as
        /// standbys only because it was unknown at their start whether they had been replaced.
        /// [PrimaryFence#resumeAsPrimary] makes such a server the primary again.
        ///
        /// @param positions for each backend number, a WAL position that the server had reached when it started
        default void heldBack(SortedMap<Integer, WalPosition> positions) {}
    }

    private PrimaryFence(List<Server> servers, Path stateDirectory, Listener listener)
            throws IOException {
        this.servers =
                servers.stream()
                        .map(server ->
                                new FencedServer(
                                        server.backend(),
                                        new DataDirectory(server.dataDirectory())))
                        .toList();
        this.timer = new BootClockTimer();
        this.list = ServerList.open(stateDirectory);
        long now = timer.now();
        PermitFile.Last last = PermitFile.last(stateDirectory);
        long end = firstEnd(last, list, now);
        if (last.end() <= now || last.end() == Permit.ALWAYS) {
            // The last permit has expired or was unlimited, so a primary may have been replaced.
            list.lapse();
        }
        this.permit = new Permit(timer, PermitFile.open(stateDirectory, end, now), end);
        this.demotion = new Demotion(timer, list);
        this.roleMonitor = new RoleMonitor(this.servers, permit, timer, list, demotion, listener);
        this.thread = new FenceThread(this.servers, permit, timer, roleMonitor::hurry);
        this.guardArguments =
                GuardProcess.arguments(
                        stateDirectory,
                        now,
                        this.servers.stream().map(FencedServer::data).toList());
        this.guard = GuardProcess.start(guardArguments);
    }

    /// Returns the time until which primaries may run if no permit arrives. After a restart of pgwatchdog, the permit
    /// of the previous process still applies. A server that has not been fenced before gets a grace period.
    ///
    /// After a reboot there is no permit. For example, B may have been promoted while the host of the primary A was
    /// down, so A must not accept writes until the leader permits it.
    static long firstEnd(PermitFile.Last last, ServerList list, long now) {
        boolean listed =
                StandbyStart.isManaged(list.directory()) ? !list.isEmpty() : list.hasPrimary();
        boolean fenced = last.exists() && listed && last.end() != Permit.ALWAYS;
        return fenced ? last.end() : now + GRACE.toNanos();
    }

    /// Starts to watch these servers.
    ///
    /// @param stateDirectory holds the state that the guard process and the next pgwatchdog process need; each daemon
    ///     has its own
    /// @throws UncheckedIOException if that directory cannot be written
    public static PrimaryFence start(List<Server> servers, Path stateDirectory, Listener listener) {
        try {
            PrimaryFence fence = new PrimaryFence(servers, stateDirectory, listener);
            fence.thread.start();
            fence.roleMonitor.start();
            return fence;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Removes the state of an earlier fence when fencing has been turned off. Otherwise a former primary would start
    /// as a standby, and nothing would make it the primary again.
    public static void forget(Path stateDirectory) {
        try {
            DurableFiles.delete(stateDirectory.resolve(ServerList.NAME));
            DurableFiles.delete(stateDirectory.resolve(PermitFile.NAME));
        } catch (IOException e) {
            LOG.warn("PostgreSQL may start as a standby, because a file cannot be removed", e);
        }
    }

    /// Returns the reason why this process cannot fence the server, such as an old PostgreSQL version, a different
    /// operating system user, or unreadable files; empty if it can.
    public static Optional<String> obstacle(Server server) {
        try {
            return FencingPrecheck.of(new DataDirectory(server.dataDirectory()));
        } catch (IOException e) {
            return Optional.of(e.toString());
        }
    }

    /// Permits only these servers to accept writes as primaries, until the given time. Any other server that is not
    /// running now will start as a standby. A renewal does not wait for the disk.
    ///
    /// @param backends the backend numbers of the permitted servers
    /// @param untilNanos the expiry time, on the clock of [System#nanoTime]
    @Override
    public void permit(Collection<Integer> backends, long untilNanos) {
        allow(backends);
        permit.renew(untilNanos);
    }

    /// Permits only these servers to accept writes as primaries, without a time limit, until the next permit replaces
    /// this one.
    @Override
    public void permitAlways(Collection<Integer> backends) {
        allow(backends);
        permit.set(Permit.ALWAYS);
    }

    /// Returns for how long a running primary has had no permit, including the time before this process started and the time for
    /// which the host was frozen. The result is zero for any other server. Does not block.
    @Override
    public Duration timeWithoutPermit(int backend) {
        FencedServer server = server(backend).orElse(null);
        if (server == null || server.primary().isEmpty()) {
            return Duration.ZERO;
        }
        long now = timer.now();
        long since = Math.min(permit.end(), server.isSuspended() ? server.suspendedAt() : now);
        return Duration.ofNanos(now - since);
    }

    private void allow(Collection<Integer> backends) {
        boolean changed = false;
        for (FencedServer server : servers) {
            changed |= server.allow(backends.contains(server.backend()));
        }
        if (changed) {
            timer.wake();
            roleMonitor.hurry();
        }
    }

    /// Stops a primary and marks it to start as a standby. A standby is not changed, and a server that is not running
    /// is only marked. Blocks as long as the shutdown makes progress.
    ///
    /// @param orderly true for a switchover: the primary shuts down cleanly, so that its standbys receive all WAL, and
    ///     it is restarted as a standby. If false, its processes are killed immediately, in whatever state they are,
    ///     and it stays stopped
    @Override
    public Outcome end(int backend, boolean orderly) {
        Optional<FencedServer> server = server(backend);
        if (server.isEmpty()) {
            return new Outcome.Failed("backend " + backend + " is not on this host");
        }
        synchronized (server.get()) {
            return demotion.replace(server.get(), orderly);
        }
    }

    /// Terminates the replication connection of each standby on this host. PostgreSQL reconnects automatically.
    ///
    /// For example, the host of the primary A freezes, B is promoted, and C is a standby on this host. When the host of
    /// A continues, A can run for a moment before it is suspended. If C were still connected, it could confirm a commit
    /// in that moment, and A would acknowledge a commit that B does not have.
    @Override
    public void disconnectStandbys() {
        for (FencedServer server : servers) {
            if (server.standby().filter(WalReceivers::end).isPresent()) {
                LOG.info(
                        "terminated the connection of a standby to its primary: backend={}",
                        server.backend());
            }
        }
    }

    /// Makes a server that was held back the primary again, by a regular PostgreSQL promotion. A server that [#end] has
    /// stopped is started first. Blocks for up to two minutes.
    ///
    /// @return the reason why the server has not become the primary; empty if it accepts writes
    @Override
    public Optional<String> resumeAsPrimary(int backend) {
        Optional<FencedServer> server = server(backend);
        if (server.isEmpty()) {
            return Optional.of("backend " + backend + " is not on this host");
        }
        if (!permit.isValid()) {
            return Optional.of("this host has no permit now");
        }
        synchronized (server.get()) {
            Optional<String> failure =
                    new Promotion(server.get()).promote(wasReplaced(server.get().data()));
            roleMonitor.hurry();
            return failure;
        }
    }

    private boolean wasReplaced(DataDirectory data) {
        try {
            return list.find(data).equals(Optional.of(ServerList.Last.REPLACED));
        } catch (IOException _) {
            return false;
        }
    }

    /// Whether the state on disk shows that this server was a primary and must not simply start as one again. May block
    /// on disk I/O.
    @Override
    public boolean isFormerPrimary(int backend) {
        try {
            Optional<FencedServer> server = server(backend);
            return server.isPresent()
                    && list.find(server.get().data())
                            .filter(last ->
                                    last == ServerList.Last.FORMER
                                            || last == ServerList.Last.REPLACED)
                            .isPresent();
        } catch (IOException e) {
            LOG.debug("backend {} has no data directory now", backend, e);
            return false;
        }
    }

    private Optional<FencedServer> server(int backend) {
        return servers.stream().filter(server -> server.backend() == backend).findFirst();
    }

    /// Returns the command for a guard process, which enforces the permit after this process has exited. The guard
    /// suspends the primaries when the permit expires, unless the next fence has taken over. This fence already runs
    /// such a process. The command is for an additional guard that survives even if all processes of this service are
    /// killed.
    ///
    /// For example, pgwatchdog is killed on the host of the primary A, and the other nodes promote B. Without a guard,
    /// A would continue to accept writes.
    ///
    /// @param script the path of `primary-fence.sh`
    public List<String> guardCommand(Path script) {
        List<String> words = new ArrayList<>(List.of("/bin/sh", script.toString()));
        words.addAll(guardArguments);
        return List.copyOf(words);
    }

    /// Stops watching the servers and leaves the last permit in force. When that permit expires, the guard process
    /// suspends the primaries, unless the next fence has taken over. To let the primaries run indefinitely, call
    /// [#permitAlways] first. A suspended primary is then resumed before this method returns.
    @Override
    public void close() {
        roleMonitor.end();
        if (thread.end()) {
            Processes processes = new Processes();
            boolean permitted = permit.isValid();
            servers.forEach(server -> {
                if (server.apply(permitted, processes) && !server.isBanned()) {
                    LOG.warn(
                            "PostgreSQL stays suspended, because it may not accept writes: backend={} {};"
                                    + " restart PostgreSQL to end the suspension",
                            server.backend(),
                            server.data().path());
                }
            });
            timer.close();
        } else {
            LOG.error(
                    "the thread that suspends PostgreSQL has not stopped, so the fencing state is left unchanged");
        }
        permit.flush();
        guard.release();
    }
}
