package org.pgwatchdog.bridge.pool;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.pgwatchdog.bridge.engine.BridgeEvent;
import org.pgwatchdog.bridge.engine.PoolView;
import org.pgwatchdog.command.time.Task;

/// Notices that the local pgpool has mixed up its backends. That can only happen while its first attached backend is a
/// standby, and shows in nothing but its answer to clients. So it is asked for a login then, one at a time, and otherwise
/// never. Used by one thread.
final class StaleBackendMapProbe {
    private final PoolAccess pool;
    private final Consumer<BridgeEvent> listener;
    private final AtomicBoolean underWay = new AtomicBoolean();
    private long next = System.nanoTime();

    StaleBackendMapProbe(PoolAccess pool, Consumer<BridgeEvent> listener) {
        this.pool = pool;
        this.listener = listener;
    }

    /// Called with each status of the pool; returns at once.
    void seen(PoolView view) {
        boolean due = System.nanoTime() - next >= 0;
        if (due && view.hasStandbyFirst() && underWay.compareAndSet(false, true)) {
            next = System.nanoTime() + BridgeLimits.LOGIN_INTERVAL.toNanos();
            Task.run("pool-login", this::ask);
        }
    }

    private void ask() {
        try {
            if (pool.isMixedUp()) {
                listener.accept(new BridgeEvent.PoolMixedUp());
            }
        } finally {
            underWay.set(false);
        }
    }
}
