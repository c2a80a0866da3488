package org.pgwatchdog.command.time;

import java.time.Duration;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The pool of platform threads on which each [Task] runs. Thread-safe.
///
/// Work gets an idle thread or a new one, so work that hangs delays no other work. It waits only if the pool is full or
/// the operating system refuses another thread. High CPU load causes neither.
public final class Workers {
    /// The size of the pool. The limits per name in [Task] keep a hanging resource far below it.
    private static final int THREADS_MAX = 1024;

    /// The time after which an idle thread ends.
    private static final long IDLE_SECONDS = 5;

    /// How long work may wait for a thread before [#stall] reports it.
    private static final Duration WAIT_MAX = Duration.ofSeconds(10);

    private static final String IDLE_NAME = "worker";

    static final Workers OF_THIS_PROCESS =
            new Workers(Thread.ofPlatform().daemon().name(IDLE_NAME).factory(), WAIT_MAX);

    private volatile ThreadPoolExecutor pool;
    private volatile ScheduledThreadPoolExecutor timer = newTimer();
    private final Duration waitMax;
    private final Deque<Job> waiting = new ConcurrentLinkedDeque<>();
    private volatile String refusal = "";

    private record Job(String name, Runnable work, TimeLimit patience) {}

    Workers(ThreadFactory threads, Duration waitMax) {
        this.waitMax = waitMax;
        this.pool = newPool(threads);
    }

    private static ThreadPoolExecutor newPool(ThreadFactory threads) {
        return new ThreadPoolExecutor(
                0, THREADS_MAX, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), threads);
    }

    /// Its thread starts at the first use.
    private static ScheduledThreadPoolExecutor newTimer() {
        var timer =
                new ScheduledThreadPoolExecutor(
                        1, Thread.ofPlatform().daemon().name("timer").factory());
        timer.setRemoveOnCancelPolicy(true);
        return timer;
    }

    /// Runs an action that does not block after a delay, on the one timer of all [PeriodicWatch]es.
    Future<?> schedule(Duration delay, Runnable action) {
        return timer.schedule(action, TimeUnit.NANOSECONDS.convert(delay), TimeUnit.NANOSECONDS);
    }

    /// Gives later work only to new threads, which inherit the capabilities of the thread that submits it. Running work continues,
    /// and the former threads end when they have been idle for a while.
    public static void renewThreads() {
        OF_THIS_PROCESS.timer = newTimer();
        OF_THIS_PROCESS.pool = newPool(OF_THIS_PROCESS.pool.getThreadFactory());
    }

    /// Describes work of this process that has waited too long for a thread, after another attempt to start it. Costs
    /// almost nothing while no work waits.
    public static Optional<String> stall() {
        return OF_THIS_PROCESS.findStall();
    }

    Optional<String> findStall() {
        for (Job job = waiting.poll(); job != null; job = waiting.poll()) {
            if (!handOver(job)) {
                waiting.addFirst(job);
                return job.patience().spent() ? Optional.of(describe(job)) : Optional.empty();
            }
        }
        return Optional.empty();
    }

    private String describe(Job job) {
        return "the task %s has waited more than %s s for a thread: %s"
                .formatted(job.name(), waitMax.toSeconds(), refusal);
    }

    /// Runs the work now, or when a thread is available. The thread has this name meanwhile.
    void execute(String name, Runnable work) {
        var job = new Job(name, work, new TimeLimit(waitMax));
        if (!handOver(job)) {
            waiting.addLast(job);
        }
    }

    private boolean handOver(Job job) {
        try {
            pool.execute(() -> runFrom(job));
            return true;
        } catch (RejectedExecutionException _) {
            refusal = "all " + THREADS_MAX + " worker threads are in use";
        } catch (OutOfMemoryError refused) { // This is how Java reports a failed pthread_create.
            refusal = String.valueOf(refused.getMessage());
        }
        return false;
    }

    private void runFrom(Job first) {
        Thread self = Thread.currentThread();
        for (@Nullable Job job = first; job != null; job = waiting.poll()) {
            self.setName(job.name());
            job.work().run();
            boolean _ = Thread.interrupted();
        }
        self.setName(IDLE_NAME);
    }
}
