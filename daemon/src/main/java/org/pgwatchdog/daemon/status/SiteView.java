package org.pgwatchdog.daemon.status;

import java.util.function.Predicate;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.replication.membership.Members;

/// The cluster as the checks of the addresses see it, because each site has its own addresses.
public final class SiteView {
    private SiteView() {}

    /// Leaves out the nodes of other sites. If the leader is among them, the result has a quorum but no leader.
    public static ClusterSnapshot of(ClusterSnapshot all, Members members) {
        if (members.sites().size() < 2) {
            return all;
        }
        Predicate<NodeId> isNear = id -> members.areAtOneSite(id.value(), all.local().value());
        return new ClusterSnapshot(
                all.local(),
                all.leader().filter(isNear),
                all.term(),
                all.quorum(),
                all.standbyCount(),
                all.memberRemoteCount(),
                all.votesRequired(),
                all.escalated(),
                all.vip(),
                all.nodes().stream().filter(node -> isNear.test(node.id())).toList(),
                all.backends(),
                all.paused(),
                all.leaseRemaining(),
                all.legacy(),
                all.witness());
    }

    /// Whether a result of [#of] shows that another site is active.
    public static boolean isLedFromElsewhere(ClusterSnapshot near) {
        return near.leader().isEmpty() && near.quorum().permitsEscalation();
    }
}
