package org.pgwatchdog.core.model;

import java.time.Duration;

/// Compares durations, and multiplies and divides them by whole numbers with the results of
/// [Duration#multipliedBy(long)] and [Duration#dividedBy(long)]. Those compute with BigDecimal: its first use delays the
/// start of the daemon or a takeover by some 50 ms, and the core computes several durations in each step.
public final class Durations {
    private Durations() {}

    public static Duration longer(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? other : one;
    }

    public static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) > 0 ? other : one;
    }

    /// `duration` times `factor`.
    public static Duration times(Duration duration, long factor) {
        return part(duration, factor, 1);
    }

    /// Half of `duration`, rounded towards zero to nanoseconds.
    public static Duration half(Duration duration) {
        return part(duration, 1, 2);
    }

    /// `duration` times `numerator` divided by `denominator`, rounded towards zero to nanoseconds.
    public static Duration part(Duration duration, long numerator, long denominator) {
        try {
            long nanos = Math.multiplyExact(duration.toNanos(), numerator);
            return Duration.ofNanos(nanos / denominator);
        } catch (ArithmeticException centuries) {
            return duration.multipliedBy(numerator).dividedBy(denominator);
        }
    }
}
