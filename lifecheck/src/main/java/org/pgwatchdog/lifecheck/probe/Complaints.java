package org.pgwatchdog.lifecheck.probe;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.lifecheck.TimeSource;

/// A rate limiter for repeated log messages. The first message about a subject may be logged immediately. After that,
/// one message per period may be logged, together with the number of suppressed messages. Thread-safe.
public final class Complaints {
    /// Maximum number of remembered subjects. All further ones share one entry.
    private static final int SUBJECTS_MAX = 256;

    private final TimeSource time;
    private final Duration period;
    private final Map<String, Entry> entries = new HashMap<>();

    public Complaints(TimeSource time, Duration period) {
        this.time = time;
        this.period = period;
    }

    /// Empty if the message must be suppressed, else the number of messages suppressed before it.
    public synchronized OptionalLong mayLog(String subject) {
        boolean room = entries.containsKey(subject) || entries.size() < SUBJECTS_MAX;
        Entry entry = entries.computeIfAbsent(room ? subject : "", _ -> new Entry());
        MonotonicTime now = time.now();
        if (entry.logged && now.since(entry.last).compareTo(period) < 0) {
            entry.omitted++;
            return OptionalLong.empty();
        }
        long omitted = entry.omitted;
        entry.logged = true;
        entry.last = now;
        entry.omitted = 0;
        return OptionalLong.of(omitted);
    }

    /// Removes a subject whose problem is over. Returns true if it had been logged.
    public synchronized boolean settle(String subject) {
        return entries.remove(subject) != null;
    }

    private static final class Entry {
        private boolean logged;
        private MonotonicTime last = MonotonicTime.ZERO;
        private long omitted;
    }
}
