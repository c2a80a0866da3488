package org.pgwatchdog.database.fence;

import java.io.IOException;
import org.pgwatchdog.database.process.PreallocatedCalls;

/// Wakes one thread, at a time of the kernel's clock since boot or when another thread says so. That clock counts the
/// time for which the machine was suspended, too: if the time has come meanwhile, the thread wakes right after it.
public final class BootClockTimer implements AutoCloseable {
    private final PreallocatedCalls setting = new PreallocatedCalls(0);
    private final int timer;
    private volatile long time;
    private volatile boolean woken;

    public BootClockTimer() throws IOException {
        this.timer = setting.timer();
    }

    /// Now, on its clock.
    public synchronized long now() {
        return setting.sinceBoot();
    }

    /// What the thread waits for.
    long time() {
        return time;
    }

    /// Waits until that time, or until [#wake]. What another thread has changed before it called [#wake] is seen after
    /// this returns.
    ///
    /// @param calls those of the waiting thread
    void await(long until, PreallocatedCalls calls) {
        time = until;
        // Not by the lock of the other threads: one that has it may be waiting for a processor.
        calls.setTimer(timer, until);
        if (!woken) {
            calls.awaitTimer(timer);
        }
        woken = false;
    }

    public void wake() {
        woken = true;
        synchronized (this) {
            setting.setTimer(timer, 1);
        }
    }

    /// Only when no thread waits any more.
    @Override
    public synchronized void close() {
        setting.close(timer);
    }
}
