package org.pgwatchdog.session;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// A time limit for a blocking call whose own time-outs start again with each received byte. If the call has not ended
/// by then, `cut` runs and must make it end. It has its own thread, because closing a TLS socket may block.
final class Cutoff implements AutoCloseable {
    /// Also serves all connection pools, each of which would otherwise keep a thread. Its thread starts at the first use.
    static final ScheduledThreadPoolExecutor TIMER =
            new ScheduledThreadPoolExecutor(
                    1, Thread.ofPlatform().daemon().name("session-timer").factory());

    static {
        TIMER.setRemoveOnCancelPolicy(true);
    }

    private final Future<?> alarm;
    private volatile boolean struck;

    Cutoff(Duration limit, Runnable cut) {
        alarm = TIMER.schedule(() -> strike(cut), limit.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void strike(Runnable cut) {
        struck = true;
        try {
            Thread.ofPlatform().daemon().name("session-cutoff").start(cut);
        } catch (OutOfMemoryError _) { // No thread is available.
            cut.run();
        }
    }

    /// True if the limit was reached before the call ended.
    boolean struck() {
        return struck;
    }

    @Override
    public void close() {
        alarm.cancel(false);
    }
}
