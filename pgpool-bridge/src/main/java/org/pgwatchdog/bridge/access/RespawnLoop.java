package org.pgwatchdog.bridge.access;

import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.pgwatchdog.bridge.pool.PoolAccess;
import org.pgwatchdog.command.time.Waits;

/// Keeps reconnecting clients from delaying the attachment of a backend.
///
/// Without a backend, each child of Pgpool-II exits when it has refused one client. The main process handles requests only after it has
/// replaced all children that have exited (native `reaper`), which never happens if clients reconnect fast enough. Suspending the
/// replacements ends that loop. Children that existed before, and thus the open sessions, are not affected.
///
/// A child is suspended only when it has set its process title. Just after the fork, it still has the exit callbacks of the main
/// process (native `fork_a_child`). If it were terminated then, it would remove the semaphores and the pid file.
final class RespawnLoop {
    /// After this time the children are resumed, and the bridge repeats its request.
    private static final Duration LIMIT = Duration.ofSeconds(3);

    /// A child lives for only a few milliseconds.
    private static final Duration POLL = Duration.ofMillis(1);

    private RespawnLoop() {}

    /// Sends a request for which Pgpool-II writes its status file, and suspends new children until it has done so or is idle. Blocks.
    static PoolAccess.Verdict interruptFor(
            PoolTraces traces, Supplier<PoolAccess.Verdict> request) {
        Optional<String> sign = traces.sign();
        PoolAccess.Verdict verdict = request.get();
        if (verdict.accepted() && sign.isPresent()) {
            traces.main().ifPresent(main -> suspendNewChildren(main, traces, sign));
        }
        return verdict;
    }

    private static void suspendNewChildren(
            PoolProcess main, PoolTraces traces, Optional<String> sign) {
        Set<PoolProcess> earlier = new HashSet<>(main.listedChildren());
        Set<PoolProcess> suspended = new HashSet<>();
        try {
            boolean _ =
                    Waits.until(
                            LIMIT,
                            POLL,
                            () -> {
                                if (!traces.sign().equals(sign)
                                        || main.waitsInAny("select", "poll", "nanosleep")) {
                                    return true;
                                }
                                for (PoolProcess child : main.listedChildren()) {
                                    if (!earlier.contains(child)
                                            && child.servesClients()
                                            && suspended.add(child)) {
                                        child.signal(PoolProcess.SIGSTOP);
                                    }
                                }
                                return false;
                            });
        } finally {
            suspended.forEach(child -> child.signal(PoolProcess.SIGCONT));
        }
    }
}
