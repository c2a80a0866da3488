package org.pgwatchdog.database;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets the PostgreSQL servers of this host accept writes as primaries only while there is a permit.
///
/// When the permit ends, all processes of a primary are suspended, so that none acknowledges another commit. With a new
/// permit they go on as if nothing had happened. Standbys are left alone. Thread-safe.
public final class PrimaryFence implements AutoCloseable {
    /// How long a primary may run after the first start before there is a permit.
    private static final Duration GRACE = Duration.ofMinutes(1);

    private static final Logger LOG = LoggerFactory.getLogger(PrimaryFence.class);

    private final List<FencedServer> servers;
    private final Alarm alarm;
    private final ServerList list;
    private final Permit permit;
    private final Lookout lookout;
    private final FenceThread thread;
    private final Retirement retirement;
    private final List<String> guardArguments;
    private final GuardProcess guard;

    /// A server of this host.
    ///
    /// @param backend its number in pgpool.conf
    /// @param dataDirectory its data directory
    public record Server(int backend, Path dataDirectory) {}

    /// Hears of the servers. Must not wait.
    public interface Listener {
        /// Called at the start, and at each change.
        ///
        /// @param backends the numbers of all servers that run as primaries now, suspended or not
        void primariesRunning(SortedSet<Integer> backends);

        /// Called after each call of [#primariesRunning]: which servers run as standbys only because nobody knew at their
        /// start whether they had been replaced. [PrimaryFence#resumeAsPrimary] makes primaries of them again.
        ///
        /// @param positions the numbers of the servers, and how far each had come at least when it started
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
        this.alarm = new Alarm();
        this.list = ServerList.open(stateDirectory);
        long now = alarm.now();
        PermitFile.Last last = PermitFile.last(stateDirectory);
        long end = firstEnd(last, list, now);
        if (last.end() <= now || last.end() == Permit.ALWAYS) {
            // Nobody looked meanwhile.
            list.lapse();
        }
        this.permit = new Permit(alarm, PermitFile.open(stateDirectory, end, now), end);
        this.retirement = new Retirement(alarm, list);
        this.lookout = new Lookout(this.servers, permit, alarm, list, retirement, listener);
        this.thread = new FenceThread(this.servers, permit, alarm, lookout::hurry);
        this.guardArguments =
                GuardProcess.arguments(
                        stateDirectory,
                        now,
                        this.servers.stream().map(FencedServer::data).toList());
        this.guard = GuardProcess.start(guardArguments);
    }

    /// Until when primaries may run if no permit comes. After a restart, as long as the last process had one. After a boot,
    /// a server that was a primary may have been replaced meanwhile, so it may not run. A server that nobody has fenced so
    /// far gets some time.
    private static long firstEnd(PermitFile.Last last, ServerList list, long now) {
        boolean fenced = last.exists() && !list.isEmpty() && last.end() != Permit.ALWAYS;
        return fenced ? last.end() : now + GRACE.toNanos();
    }

    /// Starts to watch these servers.
    ///
    /// @param stateDirectory keeps what the guard and the next process must know; one for each process
    /// @throws UncheckedIOException if that directory cannot be written
    public static PrimaryFence start(List<Server> servers, Path stateDirectory, Listener listener) {
        try {
            PrimaryFence fence = new PrimaryFence(servers, stateDirectory, listener);
            fence.thread.start();
            fence.lookout.start();
            return fence;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Forgets what a fence has left in its state directory, if servers are not to be fenced any more: a former primary would
    /// start as a standby, and nobody would make it a primary again.
    public static void forget(Path stateDirectory) {
        try {
            Files.deleteIfExists(stateDirectory.resolve(ServerList.NAME));
            Files.deleteIfExists(stateDirectory.resolve(PermitFile.NAME));
        } catch (IOException e) {
            LOG.warn("PostgreSQL may start as a standby, because a file cannot be removed", e);
        }
    }

    /// Why this server could not be fenced by this process: an old version, another user, files that cannot be read. Empty if
    /// it can.
    public static Optional<String> obstacle(Server server) {
        try {
            return Obstacle.of(new DataDirectory(server.dataDirectory()));
        } catch (IOException e) {
            return Optional.of(e.toString());
        }
    }

    /// Lets these servers accept writes as primaries until then, and no others. One that does not run now and is not among
    /// them will start as a standby. A renewal does not wait for the disk.
    ///
    /// @param backends their numbers
    /// @param untilNanos on the clock of [System#nanoTime]
    public void permit(Collection<Integer> backends, long untilNanos) {
        allow(backends);
        permit.renew(untilNanos);
    }

    /// Lets these servers accept writes as primaries until the next permit, and no others.
    public void permitAlways(Collection<Integer> backends) {
        allow(backends);
        permit.set(Permit.ALWAYS);
    }

    private void allow(Collection<Integer> backends) {
        boolean changed = false;
        for (FencedServer server : servers) {
            changed |= server.allow(backends.contains(server.backend()));
        }
        if (changed) {
            alarm.wake();
            lookout.hurry();
        }
    }

    /// Ends a primary, and has it start as a standby next time. A standby is left alone; a server that does not run is only
    /// marked. Blocks for up to two minutes.
    ///
    /// @param orderly for a living primary that is to be replaced: its standbys receive everything, and it is started again
    ///     as a standby. Otherwise its processes are ended at once, whatever state they are in, and it stays stopped
    public Outcome end(int backend, boolean orderly) {
        Optional<FencedServer> server = server(backend);
        if (server.isEmpty()) {
            return new Outcome.Failed("backend " + backend + " is not on this host");
        }
        synchronized (server.get()) {
            return retirement.replace(server.get(), orderly);
        }
    }

    /// Ends the connection of each standby of this host to its primary; PostgreSQL connects anew by itself. A frozen primary that
    /// thaws could otherwise have a commit confirmed here before it is suspended, though another server has replaced it.
    public void disconnectStandbys() {
        for (FencedServer server : servers) {
            if (server.standby().filter(WalReceivers::end).isPresent()) {
                LOG.info(
                        "ended the connection of a standby to its primary: backend={}",
                        server.backend());
            }
        }
    }

    /// Makes a server the primary again that was kept from it, by PostgreSQL's own promotion. One that [#end] has stopped is
    /// started first. Blocks for up to two minutes.
    ///
    /// @return why it is none; empty: it accepts writes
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
            lookout.hurry();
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

    /// Whether this server was a primary and may not simply start as one again, as far as the disk says. May wait for it.
    public boolean isFormerPrimary(int backend) {
        try {
            Optional<FencedServer> server = server(backend);
            return server.isPresent()
                    && list.find(server.get().data())
                            .filter(last -> last != ServerList.Last.PRIMARY)
                            .isPresent();
        } catch (IOException e) {
            LOG.debug("backend {} has no data directory now", backend, e);
            return false;
        }
    }

    private Optional<FencedServer> server(int backend) {
        return servers.stream().filter(server -> server.backend() == backend).findFirst();
    }

    /// The command that does what this fence would do, after the end of this process: it suspends the primaries at the end of
    /// the permit, unless the next fence has taken over. A process for this runs already; this is for a guard that survives
    /// even if all processes of this service are killed.
    ///
    /// @param script the path of `primary-fence.sh`
    public List<String> guardCommand(Path script) {
        List<String> words = new ArrayList<>(List.of("/bin/sh", script.toString()));
        words.addAll(guardArguments);
        return List.copyOf(words);
    }

    /// Ends the watch, and leaves the servers to the last permit. When that ends, a small process suspends the primaries,
    /// unless the next fence has taken over. Call [#permitAlways] before to let them go on for good; a primary that is
    /// suspended then goes on before this returns.
    @Override
    public void close() {
        lookout.end();
        if (thread.end()) {
            Processes processes = new Processes();
            boolean permitted = permit.isValid();
            servers.forEach(server -> {
                if (server.apply(permitted, processes) && !server.isBanned()) {
                    LOG.warn(
                            "PostgreSQL stays suspended, because it may not accept writes: backend={} {};"
                                    + " a restart of PostgreSQL ends that",
                            server.backend(),
                            server.data().path());
                }
            });
            alarm.close();
        } else {
            LOG.error("the thread that suspends PostgreSQL does not end, so all stays as it is");
        }
        permit.flush();
        guard.release();
    }
}
