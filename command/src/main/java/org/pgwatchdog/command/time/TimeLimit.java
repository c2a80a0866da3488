package org.pgwatchdog.command.time;

import java.time.Duration;
import org.pgwatchdog.command.scheduling.Scheduler;

/// The time that is left of a limit. It runs from the construction of this object. Thread-safe.
public class TimeLimit {
    private static final Duration TIMEOUT_MIN = Duration.ofMillis(1);

    private final Duration limit;
    private final long start = Scheduler.now();

    public TimeLimit(Duration limit) {
        this.limit = limit;
    }

    /// The whole limit.
    public final Duration limit() {
        return limit;
    }

    /// The time left, never negative.
    public final Duration remaining() {
        Duration left = limit.minusNanos(Scheduler.now() - start);
        return left.isNegative() ? Duration.ZERO : left;
    }

    /// The time left, but a millisecond at least: to sockets and drivers a timeout of zero means none.
    public final Duration asTimeout() {
        Duration left = remaining();
        return left.compareTo(TIMEOUT_MIN) < 0 ? TIMEOUT_MIN : left;
    }

    /// Whether nothing is left.
    public final boolean spent() {
        return remaining().isZero();
    }

    /// The smaller of the time left and another limit.
    public final Duration atMost(Duration other) {
        Duration left = remaining();
        return left.compareTo(other) < 0 ? left : other;
    }
}
