package org.pgwatchdog.replication;

import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/// Lets one failover at a time take steps on this node. Thread-safe.
///
/// A failover that an operator or the leader's watch has begun can ask the cluster to attach a backend. That request is queued behind a
/// failover of the cluster itself, which must therefore be able to run meanwhile.
final class FailoverTurns {
    private final ReentrantLock steps = new ReentrantLock(true);

    /// Held throughout each failover that may attach a backend, so that only the cluster's own failover can overtake it.
    private final ReentrantLock attaching = new ReentrantLock(true);

    /// The number of turns so far. Guarded by [#steps].
    private long count;

    boolean isTaken() {
        return steps.isLocked() || attaching.isLocked();
    }

    /// Waits for a turn, and runs the failover.
    Reply take(boolean mayAttach, Supplier<Reply> failover) {
        if (mayAttach) {
            attaching.lock();
        }
        steps.lock();
        try {
            count++;
            return failover.get();
        } finally {
            steps.unlock();
            if (mayAttach) {
                attaching.unlock();
            }
        }
    }

    /// Releases the lock on the steps while the cluster handles a request, and acquires it again.
    ///
    /// @return whether another failover has run meanwhile
    boolean yieldDuring(Runnable request) {
        long before = count;
        steps.unlock();
        try {
            request.run();
        } finally {
            steps.lock();
        }
        return count != before;
    }
}
