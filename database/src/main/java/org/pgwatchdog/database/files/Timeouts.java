package org.pgwatchdog.database.files;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.Waits;

/// Waits with a limit for what may hang: disks and processes.
public final class Timeouts {
    private static final Duration PAUSE = Duration.ofMillis(5);
    private static final String NAME = "data-directory";

    private Timeouts() {}

    /// Does something with files in a thread of its own, which stays behind if the disk does not answer.
    public static <T> T files(Duration limit, Callable<T> work) throws IOException {
        return files(NAME, limit, () -> 0, work);
    }

    /// The same for work that is repeated while the disk hangs. With its own name it does not use up the limit of other work.
    ///
    /// @param progress begins at zero; the limit is renewed if it has changed
    public static <T> T files(String name, Duration limit, LongSupplier progress, Callable<T> work)
            throws IOException {
        FutureTask<T> task = new FutureTask<>(work);
        Task<Boolean> running =
                Task.start(
                        name,
                        () -> {
                            task.run();
                            return true;
                        });
        boolean done = running.await(limit).isPresent();
        long seen = 0;
        while (!done && progress.getAsLong() != seen && !Thread.currentThread().isInterrupted()) {
            seen = progress.getAsLong();
            done = running.await(limit).isPresent();
        }
        Optional<T> result = done ? answer(task, Duration.ZERO) : Optional.empty();
        if (result.isEmpty()) {
            throw new IOException(
                    Thread.currentThread().isInterrupted()
                            ? "interrupted"
                            : "the disk did not answer within " + limit.toSeconds() + " s");
        }
        return result.get();
    }

    /// Begins such work. The caller must not repeat it while it hangs.
    public static <T> Future<T> begin(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        Task.run(NAME, task);
        return task;
    }

    /// Waits for such work.
    ///
    /// @return empty if it is late, or this thread is interrupted
    public static <T> Optional<T> answer(Future<T> task, Duration limit) throws IOException {
        try {
            return Waits.answer(task, limit);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause
                    ? cause
                    : new IOException(String.valueOf(e.getCause()), e);
        }
    }

    /// Waits until something holds.
    ///
    /// @return whether it does
    public static boolean await(Duration limit, BooleanSupplier condition) {
        // An interrupt cuts the last pause short, and the condition may have come true in it.
        return Waits.until(limit, PAUSE, condition::getAsBoolean) || condition.getAsBoolean();
    }
}
