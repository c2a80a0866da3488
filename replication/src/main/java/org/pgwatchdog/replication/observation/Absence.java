package org.pgwatchdog.replication.observation;

import java.time.Duration;
import java.util.OptionalLong;

/// Remembers when this node was last absent from the cluster, because it had not started, had no leader or was frozen. The primary may
/// have written any amount of WAL in that time. Times are in nanoseconds. Thread-safe.
public final class Absence {
    /// A shorter absence is ignored, because each election is one.
    private static final Duration LONG = Duration.ofSeconds(20);

    private OptionalLong since = OptionalLong.empty();

    /// Empty until the node is in touch for the first time.
    private OptionalLong ended = OptionalLong.empty();

    /// The node counts as absent from now on, until it is seen to be in touch again.
    public synchronized void mayBegin(long now) {
        since = OptionalLong.of(since.orElse(now));
    }

    /// The node has a leader with a quorum.
    public synchronized void inTouch(long now) {
        ended = OptionalLong.of(lastEnd(now));
        since = OptionalLong.empty();
    }

    /// Whether a report from that time is long before the end of the last absence.
    public synchronized boolean outdates(long reported, long now) {
        return isLong(reported, lastEnd(now));
    }

    private long lastEnd(long now) {
        return isLong(since.orElse(now), now) ? now : ended.orElse(now);
    }

    private static boolean isLong(long from, long to) {
        return to - from > LONG.toNanos();
    }
}
