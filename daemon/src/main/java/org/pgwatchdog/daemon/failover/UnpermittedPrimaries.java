package org.pgwatchdog.daemon.failover;

import java.util.HashSet;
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
    private final Set<Integer> mistaken = new HashSet<>();

    /// @param isMistake whether a promotion of this backend that has just been seen must be a mistake; false where scripts or
    ///     other tools promote servers
    UnpermittedPrimaries(IntPredicate isMistake) {
        this.isMistake = isMistake;
    }

    /// An independent copy.
    UnpermittedPrimaries copy() {
        UnpermittedPrimaries copy = new UnpermittedPrimaries(isMistake);
        copy.unpermitted.addAll(unpermitted);
        copy.mistaken.addAll(mistaken);
        return copy;
    }

    /// The servers that were promoted by mistake and have had no permit since.
    Set<Integer> mistaken() {
        return Set.copyOf(mistaken);
    }

    /// Takes over the [#mistaken] servers of an earlier process.
    void restore(Set<Integer> backends) {
        unpermitted.addAll(backends);
        mistaken.addAll(backends);
    }

    /// The server has become a primary without a permit.
    ///
    /// @return whether that was a mistake
    boolean promoted(int backend) {
        unpermitted.add(backend);
        boolean isMistaken = isMistake.test(backend);
        if (isMistaken) {
            mistaken.add(backend);
        }
        return isMistaken;
    }

    /// The server runs as a primary and has a permit.
    ///
    /// @return whether this changes the timeline to report for it
    boolean permitted(int backend) {
        unpermitted.remove(backend);
        return mistaken.remove(backend);
    }

    /// The timeline to report for a running primary.
    int timelineOfRunning(int backend, FencedHost host) {
        return mistaken.contains(backend)
                ? host.timelineBeforeNewest(backend)
                : host.newestTimeline(backend);
    }

    /// The timeline to report for a server that has stopped being a primary; zero stands for an unknown timeline.
    int timelineOfStopped(int backend, int timeline) {
        return unpermitted.contains(backend) ? 0 : timeline;
    }
}
