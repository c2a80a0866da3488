package org.pgwatchdog.core.cluster;

import java.util.List;
import java.util.Optional;
import org.pgwatchdog.core.message.Standing;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.MembershipStatus;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.core.model.QuorumStatus;

/// Makes immutable snapshots of a cluster for readers outside the core (protocol v4, 16.6 says what the summary
/// fields mean). Pure.
final class Snapshots {
    private Snapshots() {}

    static ClusterSnapshot of(ClusterState cluster, MonotonicTime now) {
        Optional<Standing> leaderStanding = cluster.remoteLeader().flatMap(RemoteNode::standing);
        boolean leads = cluster.leadsLocally();
        return new ClusterSnapshot(
                cluster.localId(),
                cluster.leader(),
                term(cluster),
                quorum(cluster, leaderStanding),
                leads ? cluster.standbys().size() : standbysOfLeader(cluster, leaderStanding),
                cluster.members() - 1,
                cluster.votesRequired(),
                cluster.escalation().isEscalated(),
                cluster.escalation().phase(),
                nodes(cluster, now),
                cluster.backends(),
                cluster.pause().paused(),
                cluster.lease().remaining(now),
                Optional.empty(),
                cluster.witness().standing());
    }

    /// The leader's last report can count a node that has been removed since.
    private static int standbysOfLeader(ClusterState cluster, Optional<Standing> leaderStanding) {
        int reported = leaderStanding.map(Standing::standbyCount).orElse(0);
        return cluster.config().failover().promotesByRecord()
                ? Math.min(reported, cluster.remotes().size())
                : reported;
    }

    private static long term(ClusterState cluster) {
        if (cluster.leadsLocally()) {
            return cluster.lease().electedTerm();
        }
        return cluster.remoteLeader().map(RemoteNode::electedTerm).orElse(0L);
    }

    private static QuorumStatus quorum(ClusterState cluster, Optional<Standing> leaderStanding) {
        if (cluster.leadsLocally()) {
            return cluster.local().quorum();
        }
        if (cluster.leader().isEmpty()) {
            return QuorumStatus.NO_LEADER;
        }
        return leaderStanding.map(Standing::quorum).orElse(QuorumStatus.ABSENT);
    }

    private static List<NodeSnapshot> nodes(ClusterState cluster, MonotonicTime now) {
        List<RemoteNode> remotes = cluster.remotes();
        NodeSnapshot[] nodes = new NodeSnapshot[remotes.size() + 1];
        nodes[0] = local(cluster, now);
        for (int index = 1; index < nodes.length; index++) {
            RemoteNode remote = remotes.get(index - 1);
            nodes[index] = remote.snapshot(now, cluster.standbys().contains(remote.id()));
        }
        return List.of(nodes);
    }

    private static NodeSnapshot local(ClusterState cluster, MonotonicTime now) {
        return new NodeSnapshot(
                cluster.config().localAddress(),
                cluster.local().state(),
                now.since(cluster.local().stateSince()),
                MembershipStatus.MEMBER,
                cluster.config().nodeName(),
                cluster.config().delegateIp(),
                cluster.priority(),
                Optional.empty(),
                Optional.empty(),
                NodeSnapshot.Kind.PGWATCHDOG,
                cluster.config().pgpoolVersion(),
                cluster.local().isLifecheckStarted(),
                true,
                false);
    }
}
