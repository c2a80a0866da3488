package org.pgwatchdog.daemon.failover;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;

/// The servers of this host that were promoted without a permit, and the timelines to report for them. Not thread-safe.
///
/// The leader grants the permit to the primary with the highest timeline. Suppose that A is the primary on timeline 1 and
/// that B is promoted by mistake. If B were reported with timeline 2, the next leader would stop A and keep B, which lacks
/// the commits that A has made since. The new timeline therefore counts only after the server has had a permit.
final class UnpermittedPrimaries {
    private final IntPredicate isMistake;
    private final Set<Integer> unpermitted = new HashSet<>();

    /// The timeline that each mistaken promotion has begun; zero until it is known.
    private final Map<Integer, Integer> mistaken = new HashMap<>();

    /// @param isMistake whether a promotion of this backend that has just been seen must be a mistake; false where scripts or
    ///     other tools promote servers
    UnpermittedPrimaries(IntPredicate isMistake) {
        this.isMistake = isMistake;
    }

    /// An independent copy.
    UnpermittedPrimaries copy() {
        UnpermittedPrimaries copy = new UnpermittedPrimaries(isMistake);
        copy.unpermitted.addAll(unpermitted);
        copy.mistaken.putAll(mistaken);
        return copy;
    }

    /// The servers that were promoted by mistake and have had no permit since, each with the timeline that it began.
    Map<Integer, Integer> mistaken() {
        return Map.copyOf(mistaken);
    }

    /// Takes over the [#mistaken] servers of an earlier process.
    void restore(Map<Integer, Integer> timelines) {
        unpermitted.addAll(timelines.keySet());
        mistaken.putAll(timelines);
    }

    /// The server has become a primary without a permit.
    ///
    /// @return whether that was a mistake
    boolean promoted(int backend) {
        unpermitted.add(backend);
        boolean isMistaken = isMistake.test(backend);
        if (isMistaken) {
            mistaken.put(backend, 0);
        } else {
            mistaken.remove(backend);
        }
        return isMistaken;
    }

    /// Forgets a mistake if the server has left its timeline, because it was rewound, copied or promoted again. The mistake would
    /// otherwise be held against a later timeline, which can contain acknowledged commits.
    ///
    /// @param timeline the newest timeline in the server's files; zero if it is unknown
    /// @return whether a mistake was forgotten
    boolean reviewMistake(int backend, int timeline) {
        mistaken.replace(backend, 0, timeline);
        if (timeline == 0 || mistaken.getOrDefault(backend, timeline) == timeline) {
            return false;
        }
        return forget(backend);
    }

    /// The server runs as a primary and has a permit.
    ///
    /// @return whether this changes the timeline to report for it
    boolean permitted(int backend) {
        return forget(backend);
    }

    private boolean forget(int backend) {
        unpermitted.remove(backend);
        return mistaken.remove(backend) != null;
    }

    /// The timeline to report for a running primary.
    int timelineOfRunning(int backend, FencedHost host) {
        return mistaken.containsKey(backend)
                ? host.timelineBeforeNewest(backend)
                : host.newestTimeline(backend);
    }

    /// The timeline to report for a server that has stopped being a primary; zero stands for an unknown timeline.
    int timelineOfStopped(int backend, int timeline) {
        return unpermitted.contains(backend) ? 0 : timeline;
    }
}
