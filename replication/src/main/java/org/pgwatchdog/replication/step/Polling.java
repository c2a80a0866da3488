package org.pgwatchdog.replication.step;

import java.time.Duration;
import org.pgwatchdog.command.scheduling.Scheduler;
import org.pgwatchdog.command.time.Waits;

/// Waiting in small steps.
public final class Polling {
    private static final Duration PAUSE = Duration.ofMillis(10);

    private Polling() {}

    /// Waits until it holds.
    ///
    /// @return whether it holds; false also if this thread is interrupted
    public static <E extends Exception> boolean until(Duration limit, Waits.Condition<E> condition)
            throws E {
        // What is not over at once is asked for less often.
        return Waits.until(limit, passed -> PAUSE.plus(passed.dividedBy(20)), condition);
    }

    /// Returns the time that has passed.
    ///
    /// @param start by [Scheduler#now]
    public static Duration since(long start) {
        return Duration.ofNanos(Scheduler.now() - start);
    }
}
