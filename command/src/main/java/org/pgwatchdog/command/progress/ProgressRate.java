package org.pgwatchdog.command.progress;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.OptionalDouble;

/// The recent rate at which an amount grows, such as an LSN or a number of copied bytes. It reads no clock. Not thread-safe.
public final class ProgressRate {
    /// The rate is the average over about this time.
    private static final Duration WINDOW = Duration.ofSeconds(30);

    /// Stored samples are at least this far apart, which limits their number. No rate is derived from a shorter time.
    private static final Duration SPACING = Duration.ofSeconds(1);

    /// Longer estimates are reduced to this one.
    private static final Duration ESTIMATE_MAX = Duration.ofDays(365);

    private final Deque<Sample> samples = new ArrayDeque<>();
    private Sample latest = new Sample(Duration.ZERO, 0);

    private record Sample(Duration time, long amount) {}

    /// Adds a sample. An amount that has decreased begins a new measurement.
    ///
    /// @param now the time on any monotonic clock
    public void note(Duration now, long amount) {
        if (amount < latest.amount()) {
            samples.clear();
        }
        latest = new Sample(now, amount);
        if (samples.isEmpty() || age(samples.getLast()).compareTo(SPACING) >= 0) {
            samples.addLast(latest);
        }
        while (samples.size() > 2 && age(samples.getFirst()).compareTo(WINDOW) > 0) {
            samples.removeFirst();
        }
    }

    /// Returns the growth per second, or nothing if the samples cover less than a second.
    public OptionalDouble perSecond() {
        if (samples.size() < 2) {
            return OptionalDouble.empty();
        }
        Sample first = samples.getFirst();
        return OptionalDouble.of((latest.amount() - first.amount()) * 1e9 / age(first).toNanos());
    }

    /// Returns the time in which the amount would grow by this much, or nothing if the rate is unknown or zero.
    public Optional<Duration> timeFor(long growth) {
        if (growth <= 0) {
            return Optional.of(Duration.ZERO);
        }
        double rate = perSecond().orElse(0);
        if (rate == 0) {
            return Optional.empty();
        }
        long millis = Math.round(growth * 1e3 / rate);
        return Optional.of(Duration.ofMillis(Math.min(millis, ESTIMATE_MAX.toMillis())));
    }

    private Duration age(Sample sample) {
        return latest.time().minus(sample.time());
    }
}
