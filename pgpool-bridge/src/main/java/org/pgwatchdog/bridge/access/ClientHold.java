package org.pgwatchdog.bridge.access;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.pgwatchdog.bridge.pool.PoolAccess;
import org.pgwatchdog.command.time.Waits;

/// Makes the clients of the local pgpool wait for a moment in which they would fail: it suspends the processes that serve them,
/// and the kernel keeps new connections in its queue. Thread-safe.
///
/// Up to 4.4, pgpool ends each session that sends anything while it attaches or detaches any backend (native
/// `pool_virtual_main_db_node_id`). And all releases refuse new clients while their primary is gone and not yet detached.
public final class ClientHold implements AutoCloseable {
    /// The longest wait for a change of the pool. One that takes longer is a search for a primary, which serves nobody.
    private static final Duration CHANGE_MAX = Duration.ofMillis(700);

    /// The same for an attachment, in which pgpool logs in to every backend.
    private static final Duration ATTACH_MAX = Duration.ofSeconds(2);

    /// How long a planned change waits for the logins that are in progress.
    private static final Duration LOGIN_MAX = Duration.ofMillis(500);

    /// The same before a standby is detached. It is shorter, because those logins hang if the standby has failed.
    private static final Duration LOGIN_BEFORE_DETACHMENT = Duration.ofMillis(300);

    /// Pgpool sleeps for a second after a change, and begins the next one only then.
    private static final Duration SLEEP_MAX = Duration.ofMillis(1500);

    /// How long it may be busy otherwise, as with starting a process.
    private static final Duration BUSY_MAX = Duration.ofMillis(30);

    /// How long the main process may be suspended while requests are queued for it.
    private static final Duration BATCH_MAX = Duration.ofSeconds(1);

    private static final Duration LOOK = Duration.ofMillis(5);

    private final Optional<PoolTraces> traces;
    private List<PoolProcess> held = List.of();

    /// Counts the holds, so that the time limit of one does not end the next.
    private long holds;

    private boolean closed;

    private ClientHold(Optional<PoolTraces> traces) {
        this.traces = traces;
    }

    /// One for this pgpool.
    public static ClientHold of(PoolTraces traces) {
        return new ClientHold(Optional.of(traces));
    }

    /// One that leaves pgpool's processes alone.
    public static ClientHold none() {
        return new ClientHold(Optional.empty());
    }

    /// Lets go of all that an earlier process held when it was killed.
    public synchronized void start() {
        held = traces.map(PoolTraces::processes).orElse(List.of());
        release();
    }

    /// Holds the clients until the pool has made its next change, or until [#release]. Does nothing if they are held already.
    ///
    /// @param limit they go on by themselves after this time
    public synchronized void hold(Duration limit) {
        boolean _ = begin(limit, _ -> true);
    }

    /// The same before a planned change: logins that are in progress complete first, because the change would make them fail.
    /// Open sessions continue until then. Blocks for a moment.
    public void holdAfterLogins(Duration limit) {
        holdAfterLogins(limit, LOGIN_MAX);
    }

    /// @param logins how long to wait for them
    void holdAfterLogins(Duration limit, Duration logins) {
        long hold;
        synchronized (this) {
            if (!begin(limit.plus(logins), child -> !child.hasClient())) {
                return;
            }
            hold = holds;
        }
        boolean _ = Waits.until(logins, LOOK, () -> !resumeLogins(hold));
        suspendAll(hold);
    }

    /// @return whether a new hold has begun
    private synchronized boolean begin(Duration limit, Predicate<PoolProcess> suspended) {
        if (closed || !held.isEmpty()) {
            return false;
        }
        held = children();
        held.stream().filter(suspended).forEach(child -> child.signal(PoolProcess.SIGSTOP));
        holds++;
        releaseWithin(limit);
        return true;
    }

    /// Replaces the time limit of the current hold, if there is one.
    public synchronized void extend(Duration limit) {
        holds++;
        releaseWithin(limit);
    }

    /// Whether Pgpool-II serves a client now.
    public boolean hasClients() {
        return children().stream().anyMatch(PoolProcess::hasClient);
    }

    /// Ends the current hold after this time at the latest.
    public synchronized void releaseWithin(Duration limit) {
        long hold = holds;
        CompletableFuture.delayedExecutor(limit.toMillis(), TimeUnit.MILLISECONDS)
                .execute(() -> release(hold));
    }

    /// A process may have accepted a connection just before it was suspended.
    ///
    /// @return whether a login is in progress
    private synchronized boolean resumeLogins(long hold) {
        List<PoolProcess> logins =
                held.stream().filter(child -> hold == holds && child.isLoggingIn()).toList();
        logins.forEach(child -> child.signal(PoolProcess.SIGCONT));
        return !logins.isEmpty();
    }

    private synchronized void suspendAll(long hold) {
        if (hold == holds && !held.isEmpty()) {
            held = Stream.concat(held.stream(), children().stream()).distinct().toList();
            held.forEach(child -> child.signal(PoolProcess.SIGSTOP));
        }
    }

    private synchronized void release(long hold) {
        if (hold == holds) {
            release();
        }
    }

    /// Lets the clients go on.
    public synchronized void release() {
        held.forEach(child -> child.signal(PoolProcess.SIGCONT));
        held = List.of();
    }

    /// Requests a change of the pool, and holds its clients until it is made. Blocks.
    ///
    /// Only its main process shows when that is: it waits in `select` while it has nothing to do, and sleeps after each change
    /// (native `failover`). Where the kernel does not tell that, no hold begins.
    PoolAccess.Verdict during(Supplier<PoolAccess.Verdict> request) {
        return during(request, BUSY_MAX, () -> hold(CHANGE_MAX));
    }

    /// The same for an attachment, which is less urgent than a detachment.
    PoolAccess.Verdict duringAttachment(Supplier<PoolAccess.Verdict> request) {
        return during(despiteReconnects(request), LOGIN_MAX, () -> holdAfterLogins(ATTACH_MAX));
    }

    /// The same for the detachment of a standby, which may be running: Pgpool-II refuses a client whose login it interrupts.
    PoolAccess.Verdict duringDetachmentOfStandby(Supplier<PoolAccess.Verdict> request) {
        return during(
                request, BUSY_MAX, () -> holdAfterLogins(CHANGE_MAX, LOGIN_BEFORE_DETACHMENT));
    }

    /// The same for several requests, which Pgpool-II then carries out without its pause in between. Its main process is suspended
    /// until all are queued. A busy one is not, because it may have to start the process that receives the requests.
    PoolAccess.Verdict duringBatch(Supplier<PoolAccess.Verdict> requests) {
        return during(
                despiteReconnects(() -> {
                    Optional<PoolProcess> idle =
                            traces.flatMap(PoolTraces::main)
                                    .filter(main -> main.waitsInAny("select", "poll"));
                    Runnable resume =
                            () -> idle.ifPresent(main -> main.signal(PoolProcess.SIGCONT));
                    idle.ifPresent(main -> main.signal(PoolProcess.SIGSTOP));
                    CompletableFuture.delayedExecutor(BATCH_MAX.toMillis(), TimeUnit.MILLISECONDS)
                            .execute(resume);
                    try {
                        return requests.get();
                    } finally {
                        resume.run();
                    }
                }),
                LOGIN_MAX,
                () -> hold(ATTACH_MAX));
    }

    /// @param busy how long to wait for a main process that is busy
    private PoolAccess.Verdict during(
            Supplier<PoolAccess.Verdict> request, Duration busy, Runnable hold) {
        Optional<PoolProcess> main = traces.flatMap(PoolTraces::main);
        if (main.isEmpty()) {
            return request.get();
        }
        try {
            boolean _ =
                    Waits.until(
                            SLEEP_MAX, LOOK, () -> !main.get().waitsInAny("nanosleep", "do_wait"));
            if (Waits.until(busy, LOOK, () -> main.get().waitsInAny("select", "poll"))) {
                hold.run();
            }
            PoolAccess.Verdict verdict = request.get();
            if (verdict.accepted()) {
                awaitChange();
            }
            return verdict;
        } finally {
            release();
        }
    }

    /// Lets the clients go on as soon as the pool has made the change that it is at. Blocks.
    public void releaseAfterChange() {
        awaitChange();
        release();
    }

    private void awaitChange() {
        traces.flatMap(PoolTraces::main)
                .ifPresent(main ->
                        Waits.until(
                                ATTACH_MAX,
                                LOOK,
                                () -> !isHolding() || main.waitsInAny("nanosleep")));
    }

    private synchronized boolean isHolding() {
        return !held.isEmpty();
    }

    private Supplier<PoolAccess.Verdict> despiteReconnects(Supplier<PoolAccess.Verdict> request) {
        return () ->
                traces.map(known -> RespawnLoop.interruptFor(known, request)).orElseGet(request);
    }

    private List<PoolProcess> children() {
        return traces.stream()
                .flatMap(known -> known.processes().stream())
                .filter(PoolProcess::servesClients)
                .toList();
    }

    @Override
    public synchronized void close() {
        closed = true;
        release();
    }
}
