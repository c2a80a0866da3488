package org.pgwatchdog.command.scheduling;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;

/// The clock, the threads and the random numbers of one process. Thread-safe.
///
/// The joint simulation runs several daemons in one JVM, and gives each its own scheduler with a virtual clock. Code that it runs
/// must create its threads and make all timed waits through this interface, usually by way of `command.time`. Locks and waits without
/// a time limit need no special treatment.
public interface Scheduler {
    /// Bound only by a simulation.
    ScopedValue<Scheduler> SIMULATED = ScopedValue.newInstance();

    /// Returns the scheduler of the calling thread's process.
    static Scheduler current() {
        return SIMULATED.orElse(SystemScheduler.INSTANCE);
    }

    /// Returns the [#nanoTime] of the calling thread's process.
    static long now() {
        return current().nanoTime();
    }

    /// See [System#nanoTime].
    long nanoTime();

    /// Returns a number that is not negative and is less than the bound.
    int random(int bound);

    /// Returns a daemon thread that has not been started.
    Thread newThread(String name, Runnable work);

    /// Runs work on another thread.
    ///
    /// @param pool accepts the name and the work in a real process
    void execute(String name, Runnable work, BiConsumer<String, Runnable> pool);

    /// Runs an action after a delay, unless the result is cancelled before. The action must not block.
    ///
    /// @param timer is used in a real process
    Future<?> schedule(
            Duration delay, Runnable action, BiFunction<Duration, Runnable, Future<?>> timer);

    /// See [java.util.concurrent.locks.LockSupport#parkNanos(long)].
    void park(long nanos);

    /// See [Thread#sleep(Duration)].
    void sleep(Duration length) throws InterruptedException;

    /// Waits for a result, as [Future#get] does with a timeout.
    <T> T get(Future<T> future, Duration limit)
            throws InterruptedException, ExecutionException, TimeoutException;

    /// The number of running tasks for which no caller waits, by name. Names without such tasks have no entry.
    Map<String, Integer> unattendedTasks();
}
