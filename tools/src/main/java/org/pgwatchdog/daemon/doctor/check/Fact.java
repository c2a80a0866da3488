package org.pgwatchdog.daemon.doctor.check;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/// A value that several checks need. The first check that asks for it determines it; the others wait. Thread-safe.
///
/// @param <T> the type of the value
public final class Fact<T> {
    private final Supplier<T> source;
    private final AtomicBoolean begun = new AtomicBoolean();
    private final CompletableFuture<T> known = new CompletableFuture<>();

    /// @param source determines the value; must end within the time limit of the run
    public Fact(Supplier<T> source) {
        this.source = source;
    }

    /// Returns the value.
    ///
    /// @throws IllegalStateException if the source threw an exception or the calling thread was interrupted
    public T get() {
        begin();
        try {
            return known.get();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted");
        } catch (ExecutionException broken) {
            throw new IllegalStateException(broken.getCause());
        }
    }

    /// Returns the value, or the result of `otherwise` if it is not known in time.
    public T get(Duration limit, Supplier<T> otherwise) {
        begin();
        try {
            return known.get(Math.max(0, limit.toNanos()), TimeUnit.NANOSECONDS);
        } catch (TimeoutException _) {
            return otherwise.get();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted");
        } catch (ExecutionException broken) {
            throw new IllegalStateException(broken.getCause());
        }
    }

    private void begin() {
        if (begun.compareAndSet(false, true)) {
            Thread.ofVirtual().name("doctor-fact").start(this::find);
        }
    }

    private void find() {
        try {
            known.complete(source.get());
        } catch (RuntimeException | Error broken) {
            known.completeExceptionally(broken);
        }
    }
}
