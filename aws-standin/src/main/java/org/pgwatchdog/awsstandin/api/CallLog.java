package org.pgwatchdog.awsstandin.api;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.SortedMap;
import java.util.function.LongFunction;
import org.pgwatchdog.awsstandin.http.ApiLimits;

/// All calls in the order in which they took effect: who, when, what, and how it ended. Safe for use by
/// several threads; keeps the last [ApiLimits#LOG_CALLS_MAX].
public final class CallLog {
    /// One call.
    ///
    /// @param number from 1, without gaps
    /// @param arrivedAt when it came; a delayed call took effect at `at`
    /// @param caller ARN, empty if the signature was refused
    /// @param action `service:Action`
    /// @param outcome `ok` or the error's code
    public record Entry(
            long number,
            Instant arrivedAt,
            Instant at,
            String requestId,
            String caller,
            String action,
            SortedMap<String, String> parameters,
            String outcome,
            boolean write) {
        public boolean ok() {
            return outcome.equals("ok");
        }
    }

    private final Deque<Entry> entries = new ArrayDeque<>();
    private long lastNumber;

    /// Appends the entry that is made for the next number.
    synchronized void add(LongFunction<Entry> entry) {
        lastNumber++;
        entries.addLast(entry.apply(lastNumber));
        if (entries.size() > ApiLimits.LOG_CALLS_MAX) {
            entries.removeFirst();
        }
    }

    /// All calls kept, oldest first.
    public synchronized List<Entry> all() {
        return List.copyOf(entries);
    }

    /// Calls of actions that change something, including refused ones and dry runs.
    public List<Entry> writes() {
        return all().stream().filter(Entry::write).toList();
    }

    /// Successful calls of actions that change something.
    public List<Entry> applied() {
        return writes().stream().filter(Entry::ok).toList();
    }

    /// How often `service:Action` was called, however it ended.
    public long count(String action) {
        return all().stream().filter(entry -> entry.action().equals(action)).count();
    }

    /// Forgets all entries; the numbering continues.
    public synchronized void clear() {
        entries.clear();
    }
}
