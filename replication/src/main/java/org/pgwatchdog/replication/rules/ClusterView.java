package org.pgwatchdog.replication.rules;

import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/// What the cluster of watchdogs has decided about the backends, as one node knows it.
///
/// @param inTouch whether this node has a leader with a quorum; without, the rest may be old
/// @param paused whether an operator has paused the cluster
/// @param primary the primary; negative if there is none
/// @param attached the backends that serve clients, in ascending order
public record ClusterView(boolean inTouch, boolean paused, int primary, Set<Integer> attached) {
    public static final ClusterView OUT_OF_TOUCH = new ClusterView(false, false, -1, Set.of());

    public ClusterView {
        attached = Collections.unmodifiableSet(new TreeSet<>(attached));
    }

    public boolean isAttached(int backend) {
        return attached.contains(backend);
    }
}
