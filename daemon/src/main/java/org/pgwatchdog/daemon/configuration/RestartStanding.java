package org.pgwatchdog.daemon.configuration;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.core.model.WitnessStanding;
import org.pgwatchdog.daemon.failover.ManagedReplication;
import org.pgwatchdog.replication.membership.Members;
import org.pgwatchdog.replication.rules.ClusterView;

/// What a restart of the services of one node would mean for the cluster. It is sent to other nodes, so its names must not change.
///
/// @param leads whether the node is the leader of the active site
/// @param hasJoined whether it has a leader with a quorum, or is at a site that needs none
/// @param isSpare whether the cluster keeps its quorum without this node
/// @param regainsLeadership whether the leadership would return to it, because it has the primary and `leader_follows_primary` is on
/// @param obstacle why no service may be restarted now; empty if there is no reason
public record RestartStanding(
        boolean leads,
        boolean hasJoined,
        boolean isSpare,
        boolean regainsLeadership,
        String obstacle) {
    public RestartStanding {
        Objects.requireNonNull(obstacle);
    }

    /// The same with this obstacle, unless it has one.
    RestartStanding orObstacle(String other) {
        return obstacle.isEmpty()
                ? new RestartStanding(leads, hasJoined, isSpare, regainsLeadership, other)
                : this;
    }

    static RestartStanding of(
            ClusterSnapshot cluster,
            WatchdogSettings settings,
            Members members,
            ManagedReplication replication) {
        NodeId local = cluster.local();
        boolean isRemote = replication.isRemote(local);
        List<NodeSnapshot> voters =
                cluster.nodes().stream()
                        .filter(node ->
                                !members.isStored() || members.voters().contains(node.id().value()))
                        .toList();
        long others =
                voters.stream().filter(node -> node.reachable() && !node.id().equals(local)).count()
                        + cluster.witness().filter(WitnessStanding::ready).stream().count();
        ClusterView view = replication.view();
        return new RestartStanding(
                !isRemote && cluster.leader().equals(Optional.of(local)),
                isRemote || view.inTouch(),
                voters.stream().noneMatch(node -> node.id().equals(local))
                        || 2 * others > voters.size() + cluster.witness().stream().count(),
                settings.bridge().leaderFollowsPrimary()
                        && !settings.leaderFollowsAtPromotion()
                        && replication.localBackends().contains(view.primary()),
                replication.maintenance().isOn()
                        ? "maintenance mode is on"
                        : cluster.paused() ? "the cluster is paused" : "");
    }
}
