package org.pgwatchdog.command.time;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;

/// Work on a thread of its own, so that its caller can stop waiting wherever it hangs. Thread-safe.
///
/// What the work throws reaches whoever asks for its result, as the cause of an `IllegalStateException`.
///
/// @param <T> its result
public final class Task<T> {
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private final Thread thread;

    private Task(Thread.Builder builder, Supplier<T> work) {
        thread = builder.start(() -> run(work));
    }

    /// Starts the work on a virtual thread of that name.
    public static <T> Task<T> start(String name, Supplier<T> work) {
        return new Task<>(Thread.ofVirtual().name(name), work);
    }

    /// Starts work that would pin the carrier of a virtual thread, such as a name look-up.
    public static <T> Task<T> startOnPlatformThread(String name, Supplier<T> work) {
        return new Task<>(Thread.ofPlatform().daemon().name(name), work);
    }

    /// Does the same work for several things at once, and waits for the end of all; for a single one it uses this
    /// thread. An interrupt is passed on, so the work must have a limit and end soon when interrupted.
    ///
    /// @param atOnce how many run at the same time
    /// @return the results, in the order of the things
    public static <A, R> List<R> each(
            String name, List<A> things, int atOnce, Function<A, R> work) {
        if (things.size() == 1) {
            return List.of(work.apply(things.getFirst()));
        }
        var turns = new Semaphore(atOnce);
        Function<A, R> inTurn =
                thing -> {
                    turns.acquireUninterruptibly();
                    try {
                        return work.apply(thing);
                    } finally {
                        turns.release();
                    }
                };
        List<Task<R>> tasks =
                things.stream().map(thing -> start(name, () -> inTurn.apply(thing))).toList();
        awaitEnd(tasks);
        return tasks.stream().map(Task::join).toList();
    }

    /// Waits for the result. The work goes on if it is late.
    ///
    /// @return empty if it is late, or this thread is interrupted
    public Optional<T> await(Duration limit) {
        try {
            return Waits.answer(result, limit);
        } catch (ExecutionException broken) {
            throw new IllegalStateException(
                    thread.getName() + ": " + broken.getCause(), broken.getCause());
        }
    }

    /// Waits for the result of work that has a limit of its own. An interrupt is passed on to it.
    public T join() {
        awaitEnd(List.of(this));
        return await(Duration.ZERO).orElseThrow();
    }

    /// Interrupts the work, and returns at once.
    public void interrupt() {
        thread.interrupt();
    }

    /// Interrupts the work, and waits until it has ended, whatever its result.
    public void stop() {
        interrupt();
        awaitEnd(List.of(this));
    }

    /// Completes with the work, for waiting for the first of several things.
    public CompletableFuture<T> result() {
        return result.copy();
    }

    private void run(Supplier<T> work) {
        try {
            result.complete(work.get());
        } catch (RuntimeException | Error fault) {
            result.completeExceptionally(fault);
        }
    }

    private static <T> void awaitEnd(List<Task<T>> tasks) {
        boolean interrupted = false;
        for (Task<T> task : tasks) {
            while (task.thread.isAlive()) {
                try {
                    task.thread.join();
                } catch (InterruptedException _) {
                    interrupted = true;
                    tasks.forEach(Task::interrupt);
                }
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
