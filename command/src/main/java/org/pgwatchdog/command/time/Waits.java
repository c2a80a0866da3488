package org.pgwatchdog.command.time;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.scheduling.Scheduler;

/// Waits with a time limit. An interrupt ends each wait, and stays set.
public final class Waits {
    private Waits() {}

    /// Something that may come true.
    ///
    /// @param <E> what the look at it may throw
    public interface Condition<E extends Exception> {
        boolean holds() throws E;
    }

    /// Waits that long.
    ///
    /// @return false if this thread is interrupted
    public static boolean sleep(Duration length) {
        try {
            Scheduler.current().sleep(length);
            return true;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /// Waits until the condition holds. Looks at once, and then after each pause.
    ///
    /// @return whether it held at the last look
    public static <E extends Exception> boolean until(
            Duration limit, Duration pause, Condition<E> condition) throws E {
        return until(limit, _ -> pause, condition);
    }

    /// The same with a pause that depends on the time waited so far.
    public static <E extends Exception> boolean until(
            Duration limit, UnaryOperator<Duration> pause, Condition<E> condition) throws E {
        var time = new TimeLimit(limit);
        while (!condition.holds()) {
            if (time.spent() || !sleep(pause.apply(limit.minus(time.remaining())))) {
                return false;
            }
        }
        return true;
    }

    /// Waits for an answer.
    ///
    /// @return empty if it is late, or this thread is interrupted
    /// @throws ExecutionException if the answer is a failure
    public static <T> Optional<T> answer(Future<T> question, Duration limit)
            throws ExecutionException {
        try {
            return Optional.of(Scheduler.current().get(question, limit));
        } catch (TimeoutException _) {
            return Optional.empty();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    /// Waits for the end of a thread, if there is one and it was started.
    ///
    /// @return true if it still runs after the whole limit
    public static boolean outlasts(@Nullable Thread thread, Duration limit) {
        try {
            return thread != null && thread.isAlive() && !thread.join(limit);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /// Whether the future is still incomplete after the whole limit; false if this thread is interrupted.
    static boolean isPendingAfter(CompletableFuture<?> future, Duration limit) {
        return !completes(future, limit) && !Thread.currentThread().isInterrupted();
    }

    /// Waits until the future has a result or has failed.
    ///
    /// @return whether it has; false also if this thread is interrupted
    public static boolean completes(CompletableFuture<?> future, Duration limit) {
        try {
            return answer(future.thenApply(_ -> true), limit).isPresent();
        } catch (ExecutionException _) {
            return true;
        }
    }
}
