package org.pgwatchdog.vip;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;

/// Runs the operations on one virtual IP one after the other. Each waits for its turn at most for its own limit.
public final class OneAtATime {
    private final ReentrantLock lock = new ReentrantLock();

    /// Raises or drops the address with the rest of the limit; times out if an earlier operation does not end in time.
    public VipOutcome change(Duration limit, Function<TimeBudget, VipOutcome> operation) {
        return run(limit, operation, () -> new VipOutcome.TimedOut(busy(limit)));
    }

    /// The same for removing what an earlier run has left.
    LeftOvers cleanUp(Duration limit, Function<TimeBudget, LeftOvers> operation) {
        return run(limit, operation, () -> new LeftOvers(List.of(), List.of(busy(limit))));
    }

    private static String busy(Duration limit) {
        return "an earlier operation on the virtual IP did not finish within "
                + limit.toMillis()
                + " ms";
    }

    /// Runs the operation with the rest of the limit.
    ///
    /// @param busy the result if an earlier operation does not end in time
    public <T> T run(Duration limit, Function<TimeBudget, T> operation, Supplier<T> busy) {
        var budget = new TimeBudget(limit);
        try {
            if (!lock.tryLock(Math.max(1, limit.toNanos()), TimeUnit.NANOSECONDS)) {
                return busy.get();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return busy.get();
        }
        try {
            return operation.apply(budget);
        } finally {
            lock.unlock();
        }
    }
}
