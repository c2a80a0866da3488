package org.pgwatchdog.command.time;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.scheduling.Scheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Looks at something again and again, with a pause after each look. A look that throws is logged, and the next one
/// follows as usual. Thread-safe; only [#outlasts] blocks.
///
/// It has one platform thread, so a look that hangs delays only the following looks.
public final class PeriodicWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeriodicWatch.class);

    private final String name;
    private final Runnable look;
    private final Supplier<Duration> pause;
    private Runnable atEnd = () -> {};
    private boolean closed;
    private @Nullable Thread stopped;
    private volatile @Nullable Thread running;
    private volatile boolean woken;

    /// A watch that always pauses for the same time.
    public PeriodicWatch(String name, Runnable look, Duration pause) {
        this(name, look, () -> pause);
    }

    /// @param name of its thread
    /// @param pause asked on that thread after each look
    public PeriodicWatch(String name, Runnable look, Supplier<Duration> pause) {
        this.name = name;
        this.look = look;
        this.pause = pause;
    }

    /// Has the thread do this after its last look. To be called before the start.
    public synchronized PeriodicWatch atEnd(Runnable action) {
        atEnd = action;
        return this;
    }

    /// Starts with a look, unless it runs already or is closed.
    public void start() {
        startAfter(Duration.ZERO);
    }

    /// Starts with a pause, unless it runs already or is closed.
    public synchronized void startAfter(Duration delay) {
        if (running == null && !closed) {
            Runnable last = atEnd;
            Thread thread = Scheduler.current().newThread(name, () -> run(delay, last));
            running = thread;
            thread.start();
        }
    }

    /// Starts or stops it. A look in progress is interrupted.
    public synchronized void runIf(boolean wanted) {
        Thread thread = running;
        if (wanted) {
            start();
        } else if (thread != null) {
            running = null;
            stopped = thread;
            thread.interrupt();
        }
    }

    /// Ends the pause; during a look, the one that follows it.
    public void lookNow() {
        woken = true;
        Thread thread = running;
        if (thread != null) {
            LockSupport.unpark(thread);
        }
    }

    /// Stops it for good.
    @Override
    public synchronized void close() {
        closed = true;
        runIf(false);
    }

    /// Waits for the end of a watch that was stopped.
    ///
    /// @return true if its last look still runs after the whole limit
    public boolean outlasts(Duration limit) {
        Thread last;
        synchronized (this) {
            last = stopped;
        }
        return Waits.outlasts(last, limit);
    }

    private void run(Duration delay, Runnable last) {
        rest(delay);
        while (isWanted()) {
            woken = false;
            try {
                look.run();
            } catch (RuntimeException fault) {
                LOG.error(
                        "a periodic check failed; the next one may succeed: watch={}", name, fault);
            }
            rest(pause.get());
        }
        last.run();
    }

    /// Does not rely on the interrupt alone, because a look may have swallowed it.
    private boolean isWanted() {
        Thread self = Thread.currentThread();
        return self.equals(running) && !self.isInterrupted();
    }

    private void rest(Duration length) {
        var time = new TimeLimit(length);
        while (isWanted() && !woken && !time.spent()) {
            Scheduler.current().park(time.remaining().toNanos());
        }
    }
}
