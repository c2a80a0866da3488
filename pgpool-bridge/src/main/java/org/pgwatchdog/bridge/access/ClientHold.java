package org.pgwatchdog.bridge.access;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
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

    /// Pgpool sleeps for a second after a change, and begins the next one only then.
    private static final Duration SLEEP_MAX = Duration.ofMillis(1500);

    /// How long it may be busy otherwise, as with starting a process.
    private static final Duration BUSY_MAX = Duration.ofMillis(30);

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
        held = children();
        release();
    }

    /// Holds the clients until the pool has made its next change, or until [#release]. Does nothing if they are held already.
    ///
    /// @param limit they go on by themselves after this time
    public synchronized void hold(Duration limit) {
        if (closed || !held.isEmpty()) {
            return;
        }
        held = children();
        held.forEach(child -> child.signal(PoolProcess.SIGSTOP));
        long hold = ++holds;
        CompletableFuture.delayedExecutor(limit.toMillis(), TimeUnit.MILLISECONDS)
                .execute(() -> release(hold));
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
        Optional<PoolProcess> main = traces.flatMap(PoolTraces::main);
        if (main.isEmpty()) {
            return request.get();
        }
        try {
            boolean _ =
                    Waits.until(SLEEP_MAX, LOOK, () -> !waits(main.get(), "nanosleep", "do_wait"));
            if (Waits.until(BUSY_MAX, LOOK, () -> waits(main.get(), "select", "poll"))) {
                hold(CHANGE_MAX);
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
                                CHANGE_MAX, LOOK, () -> !isHolding() || waits(main, "nanosleep")));
    }

    private synchronized boolean isHolding() {
        return !held.isEmpty();
    }

    private static boolean waits(PoolProcess main, String... functions) {
        return Stream.of(functions).anyMatch(main.waitsIn()::contains);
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
