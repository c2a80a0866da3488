package org.pgwatchdog.replication.rules;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Selects the standbys that should confirm the commits of one primary. A standby is added when it has caught up, and is
/// removed when it has made no progress for some seconds.
final class StandbySelection {
    /// How long commits may wait for an attached standby that makes no progress. A restart usually takes less.
    static final Duration PATIENCE = Duration.ofSeconds(3);

    /// The same for a detached standby that is still connected. Two observations can be only milliseconds apart, and a healthy standby
    /// makes no progress between them.
    private static final Duration PATIENCE_IF_DETACHED = Duration.ofMillis(500);

    /// If two observations are further apart, the primary's own host may have been stalled.
    private static final Duration GAP = Duration.ofSeconds(5);

    private final Set<Integer> candidates;
    private final Set<Integer> selected;
    private final Map<Integer, Duration> progressAt = new TreeMap<>();
    private Confirmations last;
    private Duration lastAt;

    /// @param candidates all other backends
    /// @param initial those that confirm commits now
    StandbySelection(
            Duration now, Confirmations first, Set<Integer> candidates, Set<Integer> initial) {
        this.candidates = candidates;
        this.selected = new TreeSet<>(initial);
        this.last = first;
        this.lastAt = now;
        candidates.forEach(id -> progressAt.put(id, now));
    }

    void note(Duration now, ClusterView view, Confirmations own) {
        boolean excused = !view.inTouch() || now.minus(lastAt).compareTo(GAP) > 0;
        for (int id : candidates) {
            boolean caughtUp = own.flushedBy(id) >= last.flushed();
            if (caughtUp || own.flushedBy(id) > last.flushedBy(id) || excused) {
                progressAt.put(id, now);
            } else if (now.minus(progressAt.getOrDefault(id, now))
                            .compareTo(patience(id, view, own))
                    >= 0) {
                selected.remove(id);
            }
            if (caughtUp) {
                selected.add(id);
            }
        }
        last = own;
        lastAt = now;
    }

    private static Duration patience(int standby, ClusterView view, Confirmations own) {
        if (view.isAttached(standby)) {
            return PATIENCE;
        }
        return own.flushedBy(standby) >= 0 ? PATIENCE_IF_DETACHED : Duration.ZERO;
    }

    Set<Integer> selected() {
        return new TreeSet<>(selected);
    }

    /// Whether a selected standby has made no progress since the previous observation.
    boolean isInDoubt() {
        return selected.stream().anyMatch(id -> !lastAt.equals(progressAt.get(id)));
    }
}
