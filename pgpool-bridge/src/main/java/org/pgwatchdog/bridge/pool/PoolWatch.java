package org.pgwatchdog.bridge.pool;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.pgwatchdog.bridge.engine.BridgeEvent;
import org.pgwatchdog.bridge.engine.PoolView;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the status of the local pgpool at regular times, when [PoolAccess#sign] changes, and when [#lookNow] is
/// called; more often for a while after the latter two. Pgpool cannot report changes by itself (PCP, 5.1), and each
/// query is a session in its log. One query at a time, on one thread.
final class PoolWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PoolWatch.class);

    private final PoolAccess pool;
    private final Consumer<BridgeEvent> listener;
    private final Duration interval;
    private final Duration calmSignInterval;
    private final BlockingQueue<Boolean> calls = new LinkedBlockingQueue<>(1);
    private final Thread thread;
    private final StaleBackendMapProbe mixUps;
    private long alertUntil = System.nanoTime();
    private Optional<PoolView> latest = Optional.empty();
    private volatile boolean closed;

    /// @param calmSignInterval how often [PoolAccess#sign] is read while nothing is changing
    PoolWatch(
            PoolAccess pool,
            Consumer<BridgeEvent> listener,
            Duration interval,
            Duration calmSignInterval) {
        this.calmSignInterval = calmSignInterval;
        this.pool = pool;
        this.listener = listener;
        this.interval = interval;
        this.mixUps = new StaleBackendMapProbe(pool, listener);
        this.thread = Thread.ofPlatform().daemon().name("pool-watch").unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    /// Asks for a query as soon as possible, and for frequent ones after it.
    void lookNow() {
        var _ = calls.offer(true);
    }

    private void run() {
        try {
            while (!closed) {
                Optional<String> sign = pool.sign();
                Optional<PoolView> before = latest;
                look();
                if (waitForNeed(sign, pause(sign, before))) {
                    alertUntil = System.nanoTime() + BridgeLimits.ALERT.toNanos();
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// @param before the result of the query before the latest one
    private Duration pause(Optional<String> sign, Optional<PoolView> before) {
        boolean isCalm =
                sign.isPresent()
                        && latest.equals(before)
                        && latest.filter(view -> view.isAttached(view.primary())).isPresent();
        long alert = alertUntil - System.nanoTime();
        if (isCalm && isEveryChangeSignaled(latest.orElseThrow())) {
            return alert > 0 ? Duration.ofNanos(alert) : BridgeLimits.LOOK_WHEN_IDLE;
        }
        if (alert > 0) {
            return BridgeLimits.ALERT_INTERVAL;
        }
        if (latest.isEmpty() || sign.isEmpty()) {
            return interval;
        }
        return isCalm ? BridgeLimits.LOOK_WHEN_CALM : BridgeLimits.LOOK_WITH_SIGN;
    }

    private boolean isEveryChangeSignaled(PoolView view) {
        long attached =
                view.backends().stream().filter(one -> one.used() && one.attached()).count();
        return (attached > 1 || pool.signShowsLastDetachment()) && pool.signShowsAllChanges();
    }

    /// Waits until [#lookNow] is called or [PoolAccess#sign] changes (true), or the pause is over (false).
    private boolean waitForNeed(Optional<String> sign, Duration pause) throws InterruptedException {
        long end = System.nanoTime() + pause.toNanos();
        Duration signInterval =
                pause.compareTo(BridgeLimits.LOOK_WHEN_CALM) >= 0
                        ? calmSignInterval
                        : BridgeLimits.SIGN_INTERVAL;
        for (long left = pause.toNanos(); left > 0; left = end - System.nanoTime()) {
            latest.ifPresent(mixUps::seen);
            long nap = Math.min(left, signInterval.toNanos());
            boolean called = calls.poll(nap, TimeUnit.NANOSECONDS) != null;
            if (called || !pool.sign().equals(sign)) {
                return true;
            }
        }
        return false;
    }

    private void look() {
        BridgeEvent news;
        try {
            news =
                    switch (pool.look()) {
                        case PoolAccess.Look.Seen(var view) -> new BridgeEvent.PoolSeen(view);
                        case PoolAccess.Look.Failed(var reason) -> new BridgeEvent.PoolLost(reason);
                    };
        } catch (RuntimeException fault) {
            LOG.error("could not check the local Pgpool-II", fault);
            news = new BridgeEvent.PoolLost(fault.toString());
        }
        listener.accept(news);
        latest =
                news instanceof BridgeEvent.PoolSeen(var view)
                        ? Optional.of(view)
                        : Optional.empty();
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
    }
}
