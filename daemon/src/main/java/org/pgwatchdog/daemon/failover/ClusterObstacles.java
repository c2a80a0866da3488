package org.pgwatchdog.daemon.failover;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.pgwatchdog.bridge.conf.BridgeSettings;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.core.model.WatchdogState;
import org.pgwatchdog.core.model.WitnessStanding;
import org.pgwatchdog.core.rules.QuorumPolicy;

/// Finds the reasons outside the databases for which a failover could not begin if the primary's host were lost. Pure.
///
/// @param halfVotes `enable_consensus_with_half_votes`
/// @param removesLostNodes whether `wd_lost_node_removal_timeout` is set
/// @param disallowed the backends with the flag `DISALLOW_TO_FAILOVER`
/// @param storesMembers whether the cluster stores its members, and therefore cannot use a witness store
record ClusterObstacles(
        boolean halfVotes,
        boolean removesLostNodes,
        Set<Integer> disallowed,
        boolean storesMembers) {
    static ClusterObstacles of(WatchdogSettings settings) {
        return new ClusterObstacles(
                settings.cluster().halfVotes(),
                settings.cluster().membership().lostNodeRemoval().isPositive(),
                settings.bridge().backends().stream()
                        .filter(backend -> !backend.flag().failoverAllowed())
                        .map(BridgeSettings.Backend::id)
                        .collect(Collectors.toSet()),
                settings.storesMembers());
    }

    /// The first obstacle, as a sentence without a final period.
    ///
    /// @param lost the nodes that run on the primary's host
    Optional<String> find(ClusterSnapshot cluster, int primary, Set<NodeId> lost) {
        if (disallowed.contains(primary)) {
            return Optional.of("the primary has DISALLOW_TO_FAILOVER in backend_flag" + primary);
        }
        List<NodeSnapshot> remaining =
                cluster.nodes().stream()
                        .filter(node -> hasJoined(node) && !lost.contains(node.id()))
                        .toList();
        // Built-in watchdogs do not know about a pause, and would still elect a leader.
        if (cluster.paused()
                && cluster.leader().filter(lost::contains).isPresent()
                && remaining.stream().noneMatch(node -> node.kind() == NodeSnapshot.Kind.NATIVE)) {
            return Optional.of(
                    "the leader runs on the primary's host, and no other leader can be elected while the"
                            + " cluster is paused; run pgwatchdog resume");
        }
        return missingQuorum(cluster, remaining.size(), lost);
    }

    /// A quorum and a consensus need the same number of votes. No standby is promoted without a quorum, even if
    /// `failover_when_quorum_exists` is off.
    private Optional<String> missingQuorum(
            ClusterSnapshot cluster, int remaining, Set<NodeId> lost) {
        Optional<WitnessStanding> store = cluster.witness();
        // Whether the other node can use the store is among the findings of that node.
        boolean storeVotes =
                store.filter(own -> own.ready() || lost.contains(cluster.local())).isPresent();
        int votes = remaining + (storeVotes ? 1 : 0);
        int required =
                removesLostNodes && store.isEmpty()
                        ? QuorumPolicy.votesRequired(
                                Math.max(1, cluster.memberRemoteCount() + 1 - lost.size()),
                                halfVotes)
                        : cluster.votesRequired();
        if (votes >= required) {
            return Optional.empty();
        }
        String remedy;
        if (store.filter(witness -> !witness.ready()).isPresent()) {
            remedy = "the witness store is not ready";
        } else if (cluster.nodes().stream().allMatch(ClusterObstacles::hasJoined)) {
            remedy =
                    "add a node on another host"
                            + (cluster.nodes().size() == 2 && !storesMembers
                                    ? ", or set witness_store"
                                    : "");
        } else {
            remedy = "start the nodes that are missing";
        }
        return Optional.of(
                "without the primary's host the cluster would have no quorum ("
                        + votes
                        + " of "
                        + required
                        + " required votes); "
                        + remedy);
    }

    private static boolean hasJoined(NodeSnapshot node) {
        return node.state() == WatchdogState.LEADER || node.state() == WatchdogState.STANDBY;
    }
}
