package org.pgwatchdog.command.time;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.scheduling.Scheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Looks at something again and again, with a pause after each look. A look that throws is logged, and the next one
/// follows as usual. Thread-safe; only [#outlasts] blocks.
///
/// It has no thread during a pause. Each look runs on one of the [Workers], so a look that hangs delays only the following looks of
/// this watch.
public final class PeriodicWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeriodicWatch.class);

    private final String name;
    private final Runnable look;
    private final Supplier<Duration> pause;
    private Runnable atEnd = () -> {};
    private boolean closed;

    /// Whether a look was requested before the start.
    private volatile boolean wokenEarly;

    private boolean ownThread;
    private @Nullable Series stopped;
    private volatile @Nullable Series running;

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

    /// Keeps a thread during the pauses, so that the looks continue when the process can start no more threads. To be called before the start.
    public synchronized PeriodicWatch onItsOwnThread() {
        ownThread = true;
        return this;
    }

    /// Has the watch do this after its last look. To be called before the start.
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
            var series = new Series(atEnd, ownThread);
            running = series;
            series.begin(wokenEarly ? Duration.ZERO : delay);
            wokenEarly = false;
        }
    }

    /// Starts or stops it. A look in progress is interrupted.
    public synchronized void runIf(boolean wanted) {
        if (wanted) {
            start();
        } else {
            stop(true);
        }
    }

    /// Stops it for good, but does not interrupt a look in progress, which may be writing a file.
    public synchronized void finish() {
        closed = true;
        stop(false);
    }

    private synchronized void stop(boolean interrupts) {
        Series series = running;
        if (series != null) {
            running = null;
            stopped = series;
            series.stop(interrupts);
        }
    }

    /// Ends the pause; during a look, the one that follows it.
    public void lookNow() {
        Series series = running;
        if (series != null) {
            series.wake();
        } else {
            wokenEarly = true;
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
        Series last;
        synchronized (this) {
            last = stopped;
        }
        return last != null && Waits.isPendingAfter(last.ended, limit);
    }

    /// The looks from one start to the next stop. At any time, either a thread or the timer continues them.
    private final class Series {
        private final Scheduler scheduler = Scheduler.current();
        private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
        private final Runnable last;
        private final boolean keepsThread;
        private volatile boolean over;
        private volatile boolean woken;

        // Guarded by this.
        private @Nullable Thread thread;
        private @Nullable Future<?> scheduled;

        Series(Runnable last, boolean keepsThread) {
            this.last = last;
            this.keepsThread = keepsThread;
        }

        void begin(Duration delay) {
            if (keepsThread) {
                scheduler.newThread(name, () -> run(delay)).start();
            } else if (!leaveFor(delay)) {
                dispatch();
            }
        }

        private void dispatch() {
            scheduler.execute(name, () -> run(Duration.ZERO), Workers.OF_THIS_PROCESS::execute);
        }

        synchronized void wake() {
            woken = true;
            if (keepsThread) {
                LockSupport.unpark(thread);
            } else {
                resume();
            }
        }

        synchronized void stop(boolean interrupts) {
            over = true;
            if (interrupts && thread != null) {
                thread.interrupt();
            }
            wake();
        }

        private synchronized void resume() {
            if (scheduled != null) {
                scheduled.cancel(false);
                scheduled = null;
                dispatch();
            }
        }

        private synchronized void occupy(@Nullable Thread by) {
            thread = by;
        }

        /// Leaves the pause to the timer, unless there is something to do now.
        private synchronized boolean leaveFor(Duration length) {
            if (keepsThread || over || woken || !length.isPositive()) {
                return false;
            }
            thread = null;
            scheduled = scheduler.schedule(length, this::resume, Workers.OF_THIS_PROCESS::schedule);
            return true;
        }

        private void run(Duration delay) {
            occupy(Thread.currentThread());
            boolean continues = false;
            try {
                continues = lookUntilPause(delay);
                if (!continues) {
                    last.run();
                }
            } finally {
                if (!continues) {
                    occupy(null);
                    ended.complete(true);
                }
            }
        }

        /// Returns false if the watch has been stopped.
        private boolean lookUntilPause(Duration delay) {
            for (Duration length = delay; !leaveFor(length); length = pause.get()) {
                var time = new TimeLimit(length);
                while (isWanted() && !woken && !time.spent()) {
                    scheduler.park(time.remaining().toNanos());
                }
                if (!isWanted()) {
                    return false;
                }
                woken = false;
                try {
                    look.run();
                } catch (RuntimeException fault) {
                    LOG.error(
                            "a periodic check failed; the next one may succeed: watch={}",
                            name,
                            fault);
                }
            }
            return true;
        }

        /// Does not rely on the interrupt alone, because a look may have swallowed it.
        private boolean isWanted() {
            return !over && !Thread.currentThread().isInterrupted();
        }
    }
}
