package org.pgwatchdog.core.cluster;

import java.util.List;
import java.util.TreeMap;
import org.pgwatchdog.core.message.LeaseStanding;
import org.pgwatchdog.core.model.NodeId;

/// Tracks the other nodes that have been elected and have not finished their de-escalation. A leader that was frozen or isolated
/// finishes it after its successor has taken over.
final class FormerLeaders {
    private final TreeMap<NodeId, Long> unreleasedTerms = new TreeMap<>();

    /// Records the latest reports of these nodes.
    ///
    /// @return whether one of them has finished its de-escalation since the previous call
    boolean hasOneReleased(List<RemoteNode> nodes) {
        boolean released = false;
        for (RemoteNode node : nodes) {
            long reported = node.lease().map(LeaseStanding::released).orElse(0L);
            if (reported >= unreleasedTerms.getOrDefault(node.id(), Long.MAX_VALUE)) {
                unreleasedTerms.remove(node.id());
                released = true;
            }
            if (node.electedTerm() > reported) {
                unreleasedTerms.put(node.id(), node.electedTerm());
            }
        }
        return released;
    }
}
