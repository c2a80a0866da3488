package org.pgwatchdog.lifecheck;

import java.time.Duration;
import java.time.Instant;
import org.pgwatchdog.core.model.MonotonicTime;

/// Follows real time, but omits the pauses of this JVM: it advances by at most one step between two readings.
final class PauseFreeClock implements TimeSource {
    private final Duration step;
    private long lastReading = System.nanoTime();
    private long elapsed;

    /// @param step the longest interval at which the tested code reads the clock while it runs
    PauseFreeClock(Duration step) {
        this.step = step;
    }

    @Override
    public synchronized MonotonicTime now() {
        long reading = System.nanoTime();
        elapsed += Math.min(reading - lastReading, step.toNanos());
        lastReading = reading;
        return new MonotonicTime(elapsed);
    }

    @Override
    public Instant wallClock() {
        return TimeSource.system().wallClock();
    }
}
