package org.pgwatchdog.daemon.logging;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/// Limits how often the same message is reported per period, and counts the suppressed ones. Thread-safe.
///
/// It remembers at most [#KEYS_MAX] messages and drops the least recently used first, so that a flood of different
/// messages costs no memory.
public final class RepeatLimit {
    static final Duration NEVER = Duration.ofNanos(Long.MAX_VALUE);

    static final int KEYS_MAX = 256;

    private final int burst;
    private final long periodNanos;
    private final long overNanos;
    private final LongSupplier nanoTime;
    private final Map<String, Seen> seen =
            new LinkedHashMap<>(16, 0.75f, true) {
                private static final long serialVersionUID = 1L;

                @Override
                protected boolean removeEldestEntry(Map.Entry<String, Seen> eldest) {
                    return size() > KEYS_MAX;
                }
            };

    private record Seen(long sinceNanos, long lastNanos, int told, long heldBack) {}

    /// @param burst how often a message may be reported within `period`, 1 or more
    public RepeatLimit(int burst, Duration period) {
        this(burst, period, NEVER, System::nanoTime);
    }

    RepeatLimit(int burst, Duration period, Duration over, LongSupplier nanoTime) {
        this.burst = burst;
        this.periodNanos = period.toNanos();
        this.overNanos = over.toNanos();
        this.nanoTime = nanoTime;
    }

    /// A limit for messages about lasting problems, which are repeated while the problem lasts. Such a message is
    /// reported at its beginning and then once per period.
    ///
    /// @param over the time without a repetition after which the problem counts as over, so that the next message is
    /// reported at once
    public static RepeatLimit ofLasting(Duration period, Duration over) {
        return new RepeatLimit(1, period, over, System::nanoTime);
    }

    /// Whether to report this message now.
    ///
    /// @return the number of repetitions suppressed since the last report; empty to suppress this one
    public synchronized OptionalLong admit(String fact) {
        long now = nanoTime.getAsLong();
        Seen before = seen.get(fact);
        if (before != null && now - before.lastNanos() >= overNanos) {
            before = null;
        }
        if (before != null && now - before.sinceNanos() < periodNanos) {
            boolean tell = before.told() < burst;
            seen.put(
                    fact,
                    new Seen(
                            before.sinceNanos(),
                            now,
                            before.told() + (tell ? 1 : 0),
                            tell ? 0 : before.heldBack() + 1));
            return tell ? OptionalLong.of(0) : OptionalLong.empty();
        }
        seen.put(fact, new Seen(now, now, 1, 0));
        return OptionalLong.of(before == null ? 0 : before.heldBack());
    }

    /// The messages whose problem lasts: each was repeated less than `over` ago, reported or not.
    public synchronized List<String> lasting() {
        long now = nanoTime.getAsLong();
        return seen.entrySet().stream()
                .filter(entry -> now - entry.getValue().lastNanos() < overNanos)
                .map(Map.Entry::getKey)
                .toList();
    }
}
