package org.pgwatchdog.tools.doctor.check;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.time.Task;

/// A value that several checks need. The first check that asks for it determines it; the others wait. Thread-safe.
///
/// @param <T> the type of the value
public final class Fact<T> {
    /// Longer than any run.
    private static final Duration PATIENCE = Duration.ofDays(1);

    private final Supplier<T> source;
    private @Nullable Task<T> finding;

    /// @param source determines the value; must end within the time limit of the run
    public Fact(Supplier<T> source) {
        this.source = source;
    }

    /// Returns the value.
    ///
    /// @throws IllegalStateException if the source threw an exception or the calling thread was interrupted
    public T get() {
        return await(PATIENCE).orElseThrow();
    }

    /// Returns the value, or the result of `otherwise` if it is not known in time.
    public T get(Duration limit, Supplier<T> otherwise) {
        return await(limit).orElseGet(otherwise);
    }

    private Optional<T> await(Duration limit) {
        Optional<T> value = finding().await(limit);
        if (value.isEmpty() && Thread.currentThread().isInterrupted()) {
            throw new IllegalStateException("interrupted");
        }
        return value;
    }

    private synchronized Task<T> finding() {
        if (finding == null) {
            finding = Task.start("doctor-fact", source);
        }
        return finding;
    }
}
