package org.pgwatchdog.database.fence;

/// Until when primaries may run, on the kernel's clock since boot, which counts the time of a suspended machine, too.
/// Thread-safe; a renewal does not wait for the disk.
public final class Permit {
    /// Until something ends it.
    public static final long ALWAYS = Long.MAX_VALUE;

    private final BootClockTimer timer;
    private final PermitFile file;
    private volatile long end;
    private volatile int lapses;

    /// @param timer wakes the thread that acts when the permit ends
    /// @param file has the permit for the guard and the next process
    public Permit(BootClockTimer timer, PermitFile file, long end) {
        this.timer = timer;
        this.file = file;
        this.end = end;
    }

    public long end() {
        return end;
    }

    public boolean isValid() {
        return timer.now() < end;
    }

    /// Waits briefly until the guard and the next process can see the last renewal.
    public void flush() {
        file.flush();
    }

    /// How often it was renewed only after it had ended.
    public int lapses() {
        return lapses;
    }

    /// Moves the end of the permit.
    ///
    /// @param nanos the new end, on the clock of [System#nanoTime]
    public void renew(long nanos) {
        set(timer.now() + nanos - System.nanoTime());
    }

    /// The thread that acts need not know of a renewal, unless the permit has ended already or now ends earlier.
    public synchronized void set(long newEnd) {
        long now = timer.now();
        boolean lapsed = end <= now;
        if (lapsed && newEnd > now) {
            lapses++;
        }
        end = newEnd;
        file.write(newEnd);
        if (lapsed || newEnd < timer.time()) {
            timer.wake();
        }
    }
}
