package org.pgwatchdog.simulator;

import java.time.Duration;
import java.util.PriorityQueue;

/// The virtual time and the scheduled actions, ordered by time and then by the order of scheduling. Time jumps to the
/// next entry; nothing ever waits.
public final class VirtualScheduler {
    /// Maximum number of entries on the timeline. A healthy run has a few per connection and node.
    private static final int TIMELINE_ENTRIES_MAX = 200_000;

    private final PriorityQueue<Entry> queue = new PriorityQueue<>();
    private long now;
    private long sequence;

    /// The current time, in virtual nanoseconds since the start of the run.
    public long now() {
        return now;
    }

    void after(Duration delay, Runnable action) {
        after(delay.toNanos(), action);
    }

    public void after(long delayNanos, Runnable action) {
        at(now + delayNanos, action);
    }

    void at(long nanos, Runnable action) {
        if (nanos < now) {
            throw new IllegalArgumentException(nanos + " is before now, " + now);
        }
        if (queue.size() >= TIMELINE_ENTRIES_MAX) {
            throw new Violation(
                    SimulationResult.Kind.CRASH, "more than " + queue.size() + " entries are due");
        }
        queue.add(new Entry(nanos, sequence++, action));
    }

    /// The time of the next entry; `Long.MAX_VALUE` if there is none.
    long next() {
        Entry head = queue.peek();
        return head == null ? Long.MAX_VALUE : head.nanos();
    }

    /// Advances the time without running anything. Must not skip an entry.
    void advanceTo(long nanos) {
        if (nanos < now || nanos > next()) {
            throw new IllegalArgumentException(
                    "cannot go from " + now + " to " + nanos + ", next entry at " + next());
        }
        now = nanos;
    }

    /// Advances to the next entry and runs it.
    public void runNext() {
        Entry head = queue.remove();
        now = head.nanos();
        head.action().run();
    }

    private record Entry(long nanos, long sequence, Runnable action) implements Comparable<Entry> {
        @Override
        public int compareTo(Entry other) {
            int byTime = Long.compare(nanos, other.nanos);
            return byTime == 0 ? Long.compare(sequence, other.sequence) : byTime;
        }
    }
}
