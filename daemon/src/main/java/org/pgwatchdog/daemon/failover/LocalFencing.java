package org.pgwatchdog.daemon.failover;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.scheduling.Scheduler;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.core.address.WritePermission;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.message.PrimaryRole;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.daemon.loop.Driver;
import org.pgwatchdog.database.Outcome;
import org.pgwatchdog.database.PrimaryFence;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.database.control.Fence;
import org.pgwatchdog.replication.epoch.RecordAuthority;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Connects the core with the PostgreSQL servers of this host (`primary_fencing`): hands on its permits, has servers ended, and
/// reports which ones run as primaries. Thread-safe; the methods that the core calls never wait.
public final class LocalFencing
        implements Driver.Databases, PrimaryFence.Listener, Maintenance.Fencing, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LocalFencing.class);

    /// The time limit for listing a server's WAL directory.
    private static final Duration DISK_MAX = Duration.ofSeconds(5);

    /// How long the start waits to learn which servers run as primaries. Other nodes must know that from the beginning.
    private static final Duration FIRST_LOOK_MAX = Duration.ofSeconds(3);

    /// The shortest time between two ends of a standby's connection: it must get time to connect anew.
    private static final Duration DISCONNECT_AGAIN = Duration.ofSeconds(10);

    /// How long maintenance mode waits for a demotion. systemd can report the start of the former primary a few seconds after the
    /// switchover has finished.
    private static final Duration DEMOTION_END_MAX = Duration.ofSeconds(5);

    private final List<PrimaryFence.Server> servers;
    private final Supplier<MonotonicTime> clock;
    private final Consumer<Event> core;
    private final IntConsumer died;
    private final Optional<RecordAuthority> authority;
    private final WithheldPermits withheld = new WithheldPermits();
    private volatile CompletableFuture<Boolean> looked = new CompletableFuture<>();
    private volatile CompletableFuture<Boolean> permitted = new CompletableFuture<>();
    private final SortedMap<Integer, Integer> ended = new TreeMap<>();

    /// The servers that this node is terminating, each with the number of that attempt.
    private final SortedMap<Integer, Long> ending = new TreeMap<>();

    private long attempts;

    private final UnpermittedPrimaries unpermitted;

    /// Keeps the reports in order. Never taken by the core's thread.
    private final Object reporting = new Object();

    private SortedSet<Integer> primaries = new TreeSet<>();
    private SortedMap<Integer, WalPosition> heldBack = new TreeMap<>();
    private List<Integer> granted = List.of();
    private List<Integer> allowed = List.of();
    private MonotonicTime until = MonotonicTime.ZERO;
    private MonotonicTime disconnectFrom = MonotonicTime.ZERO;
    private @Nullable Fence fence;

    /// Whether fencing is suspended for maintenance mode.
    private boolean suspended;

    private volatile @Nullable FencedHost host;
    private volatile Runnable changed = () -> {};
    private volatile Runnable beforeReport = () -> {};

    /// @param servers the servers to fence; none: this class does nothing
    /// @param clock the core's clock
    /// @param core takes the events
    /// @param died told the number of a primary that has ended without having been stopped
    /// @param isMistake whether a promotion of this backend without a permit must be a mistake
    /// @param authority empty without `manage_replication`
    public LocalFencing(
            List<PrimaryFence.Server> servers,
            Supplier<MonotonicTime> clock,
            Consumer<Event> core,
            IntConsumer died,
            IntPredicate isMistake,
            Optional<RecordAuthority> authority) {
        this.unpermitted = new UnpermittedPrimaries(isMistake);
        this.servers = List.copyOf(servers);
        this.clock = clock;
        this.core = core;
        this.died = died;
        this.authority = authority;
    }

    /// Sets who is told when [#writePermission] may have changed.
    ///
    /// @param listener must not block
    /// @param before runs before the core learns which servers are primaries, and without a lock that [#writePermission] needs
    public void onChange(Runnable listener, Runnable before) {
        changed = listener;
        beforeReport = before;
    }

    /// Begins to fence. Call it before the core starts, and [#coreStarted] right after.
    ///
    /// @param directory where the fence keeps what must outlive this process
    public void start(Path directory) {
        if (!servers.isEmpty()) {
            start(new LocalFencedHost(servers, directory));
        }
    }

    /// The same on a host that may be simulated.
    public void start(FencedHost given) {
        host = given;
        boolean maintenance = given.isInMaintenance();
        synchronized (this) {
            unpermitted.restore(given.mistakenPromotions());
            suspended = maintenance;
        }
        given.mistakenPromotions().keySet().forEach(id -> tellFailovers(id, true));
        if (!maintenance) {
            startFence();
        }
    }

    private FencedHost host() {
        return Objects.requireNonNull(host);
    }

    private void startFence() {
        try {
            Fence started = host().startFence(this);
            synchronized (this) {
                fence = started;
                // A permit may have arrived while the fence was starting.
                if (!until.equals(MonotonicTime.ZERO)) {
                    apply();
                }
            }
            if (!Waits.completes(looked, FIRST_LOOK_MAX)) {
                LOG.warn("still checking which PostgreSQL servers of this host are primaries");
            }
        } catch (UncheckedIOException e) {
            LOG.error(
                    "primary_fencing does not work, because state_dir cannot be written: an old"
                            + " primary on this host could accept writes at the same time as a new primary",
                    e);
        }
    }

    /// Afterwards the core is told that this node guards no database, so the leader neither grants permits nor waits for them.
    @Override
    public void suspendFencing() throws IOException {
        boolean _ = Waits.until(DEMOTION_END_MAX, Duration.ofMillis(50), this::isNoneEnding);
        synchronized (this) {
            Fence last = fence;
            if (last == null) {
                return;
            }
            if (!ending.isEmpty() || (!primaries.isEmpty() && !mayAllWrite())) {
                throw new IOException(
                        "a primary on this host has no permit to accept writes, and may have been replaced. Wait until the cluster has a quorum and a primary, or stop that server");
            }
            last.permitAlways(servers.stream().map(PrimaryFence.Server::backend).toList());
            fence = null;

            suspended = true;
        }
        host().stopFence();
        synchronized (reporting) {
            core.accept(new Event.DatabasesGuarded(List.of(), List.of(), List.of()));
        }
    }

    private synchronized boolean isNoneEnding() {
        return ending.isEmpty();
    }

    @Override
    public void resumeFencing() {
        synchronized (this) {
            if (!suspended) {
                return;
            }
            suspended = false;

            primaries = new TreeSet<>();
            ended.clear();
            // The core repeats a permit only if it has an end.
            until = until.isNever() ? until : MonotonicTime.ZERO;
            looked = new CompletableFuture<>();
            permitted =
                    until.isNever()
                            ? CompletableFuture.completedFuture(true)
                            : new CompletableFuture<>();
        }
        startFence();

        report();
        if (!Waits.completes(permitted, FIRST_LOOK_MAX)) {
            LOG.warn("fencing has resumed, but this host has no permit yet");
        }
    }

    /// Gives the core what it must know before its first election.
    public void coreStarted() {
        authority.ifPresent(_ -> core.accept(Event.PrimaryRecorded.UNREAD));
        report();
    }

    /// Tells the core which databases this node guards. Reads their files, and therefore does not hold the lock that
    /// [#permit] needs on the core's thread.
    private void report() {
        synchronized (reporting) {
            roles().ifPresent(now -> {
                beforeReport.run();
                changed.run();
                Event.DatabasesGuarded guarded = now.read(servers, host());
                keepHeld(guarded.held());
                core.accept(guarded);
                host().storeMistakenPromotions(now.unpermitted().mistaken());
            });
        }
    }

    /// The fence lists a restarted primary as a standby before the start command returns, which can take seconds. The leader would
    /// withhold the successor's permit if the server were not reported as held back in that time.
    private synchronized void keepHeld(List<PrimaryRole> held) {
        held.stream()
                .filter(one ->
                        ending.containsKey(one.backend()) && !primaries.contains(one.backend()))
                .forEach(one -> ended.putIfAbsent(one.backend(), one.timeline()));
    }

    private synchronized Optional<Roles> roles() {
        if (fence == null) {
            return Optional.empty();
        }
        return Optional.of(
                new Roles(
                        fence,
                        Set.copyOf(primaries),
                        Map.copyOf(heldBack),
                        Map.copyOf(ended),
                        unpermitted.copy()));
    }

    /// What was known about the servers at one moment.
    private record Roles(
            Fence fence,
            Set<Integer> primaries,
            Map<Integer, WalPosition> heldBack,
            Map<Integer, Integer> ended,
            UnpermittedPrimaries unpermitted) {
        /// Adds the timelines from the servers' files.
        Event.DatabasesGuarded read(List<PrimaryFence.Server> servers, FencedHost host) {
            List<Integer> all = servers.stream().map(PrimaryFence.Server::backend).toList();
            List<PrimaryRole> running = new ArrayList<>();
            List<PrimaryRole> held = new ArrayList<>();
            for (PrimaryFence.Server server : servers) {
                int id = server.backend();
                if (primaries.contains(id)) {
                    running.add(new PrimaryRole(id, unpermitted.timelineOfRunning(id, host)));
                } else if (heldBack.containsKey(id)) {
                    held.add(
                            new PrimaryRole(
                                    id,
                                    unpermitted.timelineOfStopped(
                                            id, (int) heldBack.get(id).timeline())));
                } else if (ended.containsKey(id)) {
                    held.add(new PrimaryRole(id, ended.get(id)));
                } else if (fence.isFormerPrimary(id)) {
                    // It was ended by an earlier process.
                    held.add(
                            new PrimaryRole(
                                    id,
                                    unpermitted.timelineOfStopped(id, host.newestTimeline(id))));
                }
            }
            return new Event.DatabasesGuarded(all, running, held);
        }
    }

    // What the fence reports.

    @Override
    public void primariesRunning(SortedSet<Integer> backends) {
        lostSince(backends).stream()
                .map(PrimaryFence.Server::backend)
                .filter(host()::hasCrashed)
                .forEach(died::accept);
        reviewMistakes();
    }

    /// Runs on the thread that notes the promotions, so that none is noted between reading a timeline and comparing it.
    private void reviewMistakes() {
        Set<Integer> mistaken;
        synchronized (this) {
            mistaken = unpermitted.mistaken().keySet();
        }
        for (int id : mistaken) {
            int timeline = host().newestTimeline(id);
            synchronized (this) {
                if (unpermitted.reviewMistake(id, timeline)) {
                    tellFailovers(id, false);
                }
            }
        }
    }

    /// Takes note of the primaries that run now.
    ///
    /// @return those that have ended since, and not on this node's order
    private synchronized List<PrimaryFence.Server> lostSince(Set<Integer> backends) {
        List<PrimaryFence.Server> lost =
                servers.stream()
                        .filter(server -> primaries.contains(server.backend()))
                        .filter(server -> !backends.contains(server.backend()))
                        .filter(server -> !ending.containsKey(server.backend()))
                        .toList();
        // The first report shows no promotion, even if it arrives after a permit.
        if (looked.isDone() && !until.equals(MonotonicTime.ZERO)) {
            for (int id : backends) {
                if (!primaries.contains(id) && !allowed.contains(id)) {
                    tellFailovers(id, unpermitted.promoted(id));
                }
            }
        }
        primaries = new TreeSet<>(backends);
        if (withheld.retain(backends)) {
            allowGranted();
        }
        // A server can be promoted again before the command that restarted it has returned.
        ending.keySet().removeIf(id -> backends.contains(id) && ended.containsKey(id));
        ended.keySet().removeAll(backends);
        return lost;
    }

    private void tellFailovers(int backend, boolean isMistaken) {
        authority.ifPresent(it -> it.promotedByMistake(backend, isMistaken));
    }

    @Override
    public void heldBack(SortedMap<Integer, WalPosition> positions) {
        synchronized (this) {
            heldBack = new TreeMap<>(positions);
        }
        if (looked.isDone()) {
            report();
        }
        looked.complete(true);
    }

    // What the core orders.
    @Override
    public void readRecord(Effect.ReadRecord question) {

        // A new leader's first question must not wait for a question of its previous term.
        boolean _ =
                Task.tryRun(
                        question.first() ? "claim-record" : "review-primaries",
                        1,
                        () ->
                                authority
                                        .flatMap(record ->
                                                record.decide(question.first(), question.running()))
                                        .map(it ->
                                                new Event.PrimaryRecorded(
                                                        question.term(),
                                                        it.version(),
                                                        it.primary(),
                                                        it.rejected()))
                                        .ifPresent(core));
    }

    /// Lets these backends accept writes until then, and no others.
    @Override
    public synchronized void permit(List<Integer> backends, MonotonicTime end) {
        granted = backends;
        until = end;
        Fence now = fence;
        for (int id : primaries) {
            if (now != null
                    && withheld.needsComparison(
                            id, now.timeWithoutPermit(id), granted.contains(id))) {
                Task.run("compare-primary", () -> compareWithRecord(id));
            }
        }
        allowGranted();
    }

    /// An internal error is logged by the task. The primary then counts as replaced, so that a failover compares it with the others.
    private void compareWithRecord(int backend) {
        boolean replaced = true;
        try {
            replaced = authority.filter(record -> record.wasReplaced(backend)).isPresent();
        } finally {
            compared(backend, replaced);
        }
    }

    private synchronized void compared(int backend, boolean replaced) {
        if (!withheld.compared(backend, replaced)) {
            allowGranted();
        } else if (!ending.containsKey(backend)) {
            LOG.warn(
                    "terminating backend {}, because it was replaced while it was suspended",
                    backend);
            end(backend, false);
        }
    }

    private void allowGranted() {
        allowed = withheld.allowedOf(granted);
        apply();
        permitted.complete(true);
        changed.run();
        for (int id : allowed) {
            if (primaries.contains(id) && unpermitted.permitted(id)) {
                Task.run("report-primary", this::report);
            }
        }
    }

    private void apply() {
        Fence now = fence;
        if (now == null) {
            return;
        }
        if (until.isNever()) {
            now.permitAlways(allowed);
        } else {
            now.permit(allowed, Scheduler.now() + until.since(clock.get()).toNanos());
        }
    }

    /// Ends a database that another one replaces; the core hears how that went.
    @Override
    public void end(int backend, boolean orderly) {
        Fence now = current();
        if (now == null) {
            core.accept(new Event.PrimaryEnded(backend, false, "this node does not fence it"));
            return;
        }
        long attempt;
        synchronized (this) {
            attempt = ++attempts;
            ending.put(backend, attempt);
        }
        changed.run();
        Task.run(
                "end-primary",
                () -> {
                    int timeline = timelineOf(backend);
                    Outcome outcome = now.end(backend, orderly);
                    synchronized (this) {
                        if (ending.remove(backend, attempt) && outcome.isFenced()) {
                            primaries.remove(backend);
                            ended.put(backend, unpermitted.timelineOfStopped(backend, timeline));
                        }
                    }
                    if (outcome.isFenced()) {
                        report();
                    }
                    core.accept(
                            new Event.PrimaryEnded(backend, outcome.isFenced(), inWords(outcome)));
                });
    }

    /// The newest timeline in its files; 0 if that is unknown. A disk that hangs must not keep a primary from being fenced.
    private int timelineOf(int backend) {
        return Task.start("timeline-" + backend, () -> host().newestTimeline(backend))
                .await(DISK_MAX)
                .orElse(0);
    }

    private static String inWords(Outcome outcome) {
        return switch (outcome) {
            case Outcome.RunsAsStandby _ -> "it runs as a standby";
            case Outcome.Stopped _ -> "it is stopped, and will start as a standby";
            case Outcome.Suspended(var reason) -> "it is suspended, but not terminated: " + reason;
            case Outcome.Failed(var reason) -> reason;
        };
    }

    /// The primary's host is silent, so it may be replaced: the standbys of this host must confirm no more commits to it. May be
    /// called again and again; waits for a moment.
    public void primarySilent() {
        Fence now;
        synchronized (this) {
            if (fence == null || clock.get().isBefore(disconnectFrom)) {
                return;
            }
            now = fence;
            disconnectFrom = clock.get().plus(DISCONNECT_AGAIN);
        }
        now.disconnectStandbys();
    }

    /// Makes a database the primary again that was kept from it.
    @Override
    public void resume(int backend) {
        Fence now = current();
        if (now != null) {
            Supplier<Optional<String>> promotion =
                    () -> objectionToResuming(backend).or(() -> now.resumeAsPrimary(backend));
            Task.run(
                    "resume-primary",
                    () -> {
                        Optional<String> failure =
                                authority
                                        .map(managed -> managed.whileResuming(backend, promotion))
                                        .orElseGet(promotion);
                        failure.ifPresent(why ->
                                LOG.error(
                                        "backend {} could not become the primary again: {}",
                                        backend,
                                        why));
                    });
        }
    }

    private Optional<String> objectionToResuming(int backend) {
        if (forgetIfOutdated(backend)) {
            return Optional.of("it has followed a more recent primary in the meantime");
        }
        return authority.map(record -> record.mayResume(backend)).orElse(true)
                ? Optional.empty()
                : Optional.of(
                        "another server is being promoted, or the cluster record names another primary or cannot be read");
    }

    /// A server that this node once ended may be an ordinary standby by now. Promoting it would skip the comparison with the others.
    ///
    /// @return whether it is one
    private boolean forgetIfOutdated(int backend) {
        int timeline = timelineOf(backend);
        synchronized (this) {
            if (heldBack.containsKey(backend)
                    || ended.getOrDefault(backend, timeline) >= timeline) {
                return false;
            }
            ended.remove(backend);
        }
        report();
        return true;
    }

    private synchronized @Nullable Fence current() {
        return fence;
    }

    /// Lets the databases go on without this process, if they may accept writes now. Call it only if nobody will take over.
    public synchronized void release() {
        Fence now = fence;
        if (now != null && mayAllWrite()) {
            now.permitAlways(allowed);
        }
    }

    /// Whether a primary runs on this host that may not accept writes now.
    public synchronized boolean lacksPermit() {
        return fence != null && !primaries.isEmpty() && !mayAllWrite();
    }

    /// Whether this server runs as a primary and has the permit to accept writes; empty if it is not fenced at the moment.
    public synchronized Optional<Boolean> isPermittedPrimary(int backend) {
        return fence == null
                ? Optional.empty()
                : Optional.of(
                        primaries.contains(backend)
                                && !ending.containsKey(backend)
                                && mayAllWrite());
    }

    /// What fencing says about the server of this host. It is undecided unless there is exactly one.
    public synchronized WritePermission writePermission() {
        if (servers.size() == 1 && suspended) {
            return WritePermission.of(WritePermission.Kind.MAINTENANCE);
        }
        if (servers.size() != 1 || fence == null || !looked.isDone()) {
            return WritePermission.of(WritePermission.Kind.UNDECIDED);
        }
        if (primaries.isEmpty() || !ending.isEmpty()) {
            return WritePermission.of(WritePermission.Kind.NO_PRIMARY);
        }
        if (until.equals(MonotonicTime.ZERO)) {
            return WritePermission.of(WritePermission.Kind.UNDECIDED);
        }
        return mayAllWrite()
                ? new WritePermission(WritePermission.Kind.PERMITTED, until)
                : WritePermission.of(WritePermission.Kind.SUSPENDED);
    }

    private boolean mayAllWrite() {
        return (until.isNever() || clock.get().isBefore(until)) && allowed.containsAll(primaries);
    }

    @Override
    public void close() {
        if (current() != null) {
            host().stopFence();
        }
    }
}
