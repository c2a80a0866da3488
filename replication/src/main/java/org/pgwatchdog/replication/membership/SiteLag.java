package org.pgwatchdog.replication.membership;

import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// Measures how far one site is behind the primary. It needs no common clock, and keeps counting while that site cannot be reached.
public final class SiteLag {
    private static final int SAMPLES_MAX = 2000;

    /// When the primary was first seen at each LSN that the site has not reached.
    private final NavigableMap<Long, Duration> pending = new TreeMap<>();

    private long received = -1;

    /// The missing WAL.
    ///
    /// @param age for how long the oldest part is known to have existed
    public record Amount(long bytes, Duration age) {}

    /// Takes note of one observation, and returns the lag; empty if the position of the site has never been known.
    ///
    /// @param primary the LSN of the primary
    /// @param site the highest LSN at the site; negative if it is unknown now
    public Optional<Amount> note(Duration now, long primary, long site) {
        received = site < 0 ? received : site;
        pending.tailMap(primary, false).clear();
        if (pending.size() == SAMPLES_MAX) {
            List<Long> lsns = List.copyOf(pending.keySet());
            IntStream.range(0, SAMPLES_MAX / 2 - 1)
                    .forEach(half -> pending.remove(lsns.get(2 * half + 1)));
        }
        pending.putIfAbsent(primary, now);
        pending.headMap(received, true).clear();
        return received < 0
                ? Optional.empty()
                : Optional.of(
                        new Amount(
                                Math.max(0, primary - received),
                                now.minus(pending.values().stream().findFirst().orElse(now))));
    }
}
