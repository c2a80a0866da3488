package org.pgwatchdog.lifecheck;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.model.MonotonicTime;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The loop of the life check's thread: a bounded queue of events, and the watches that evaluate them. All queued
/// events are handled before any node is judged, so that a late wake-up does not declare nodes dead whose heartbeats
/// have already arrived. Tests call [#turn] themselves.
final class LifecheckLoop {
    private static final Logger LOG = LoggerFactory.getLogger(LifecheckLoop.class);

    /// Maximum sleep. It only limits the reaction time if the wake-up for a stop is lost.
    private static final Duration SLEEP_MAX = Duration.ofSeconds(1);

    private final BlockingQueue<Runnable> queue =
            new ArrayBlockingQueue<>(LifecheckLimits.QUEUE_MAX);
    private final TimeSource time;
    private volatile boolean stopped;
    private List<Watch> watches = List.of();
    private Runnable collect = () -> {};

    LifecheckLoop(TimeSource time) {
        this.time = time;
    }

    /// Sets the watches. Must be called before the first turn.
    void drive(List<Watch> driven) {
        watches = List.copyOf(driven);
    }

    /// Sets how each turn takes over what came without waking the thread: before the queued events, which may judge a
    /// node, and again after them, for they may have added one. Must be called before the first turn.
    void collectBy(Runnable collector) {
        collect = collector;
    }

    /// Queues `task` for the loop's thread. Returns false if the queue is full or the loop has stopped. Thread-safe.
    boolean offer(Runnable task) {
        return !stopped && queue.offer(task);
    }

    /// Queues `task` for the loop's thread and waits up to a second for space. For results of probes, which must not be
    /// lost and whose threads may block. Any thread except the loop's.
    void deliver(Runnable task) {
        try {
            if (!stopped && !queue.offer(task, 1, TimeUnit.SECONDS)) {
                LOG.error("the life check thread is not responding: a probe result was lost");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    void stop() {
        stopped = true;
        // If the queue is full, the loop is already awake.
        boolean _ = queue.offer(() -> {});
    }

    /// The body of the thread.
    void run() {
        while (!stopped) {
            Duration sleep = deadline().since(time.now());
            try {
                Runnable first =
                        queue.poll(
                                Math.min(sleep.toNanos(), SLEEP_MAX.toNanos()),
                                TimeUnit.NANOSECONDS);
                if (!stopped) {
                    turn(first);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    /// Handles all queued events, then runs every watch that is due.
    void turn(@Nullable Runnable first) {
        guarded(collect);
        guarded(first);
        for (Runnable task = queue.poll(); task != null; task = queue.poll()) {
            guarded(task);
        }
        guarded(collect);
        MonotonicTime now = time.now();
        for (Watch watch : watches) {
            if (now.hasReached(watch.deadline())) {
                guarded(() -> watch.run(now));
            }
        }
    }

    MonotonicTime deadline() {
        MonotonicTime earliest = MonotonicTime.NEVER;
        for (Watch watch : watches) {
            earliest = earliest.earlierOf(watch.deadline());
        }
        return earliest;
    }

    /// Logs an exception, so that one bad event does not end the life check.
    private static void guarded(@Nullable Runnable task) {
        if (task == null) {
            return;
        }
        try {
            task.run();
        } catch (RuntimeException e) {
            LOG.error("a step of the life check failed", e);
        }
    }
}
