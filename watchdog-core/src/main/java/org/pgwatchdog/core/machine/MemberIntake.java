package org.pgwatchdog.core.machine;

import org.pgwatchdog.core.cluster.ClusterState;
import org.pgwatchdog.core.cluster.RemoteNode;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.LostReason;
import org.pgwatchdog.core.model.NodeId;

/// Applies a change of the stored members, and keeps the events of other nodes from the state machine.
final class MemberIntake {
    private MemberIntake() {}

    /// Returns whether the event needs no further handling. The drivers apply a change at another moment than the core, so an event can
    /// concern a node that is not a member yet, or not any more.
    static boolean consumes(Event event, ClusterState cluster, EventIntake intake) {
        return switch (event) {
            case Event.MembersChanged next -> {
                apply(next, cluster, intake);
                yield false;
            }
            case Event.LinkOpened(var peer) -> turnsAway(peer, cluster);
            case Event.PeerAccepted(var peer, _, _) -> turnsAway(peer, cluster);
            case Event.MessageReceived(var peer, _, _) -> !cluster.isMember(peer);
            case Event.LinkClosed(var peer, _, _) -> !cluster.isMember(peer);
            case Event.ConnectFailed(var peer, _, _) -> !cluster.isMember(peer);
            case Event.SendFailed(var peer, _) -> !cluster.isMember(peer);
            case Event.LifecheckReported(var node, _, _) -> !cluster.isMember(node);
            default -> false;
        };
    }

    private static boolean turnsAway(NodeId peer, ClusterState cluster) {
        if (cluster.isMember(peer)) {
            return false;
        }
        cluster.out().add(new Effect.Disconnect(peer));
        return true;
    }

    private static void apply(Event.MembersChanged next, ClusterState cluster, EventIntake intake) {
        if (next.generation() <= cluster.electorate().generation()) {
            return;
        }
        for (RemoteNode node : cluster.remotes()) {
            boolean remains = next.members().stream().anyMatch(one -> one.id().equals(node.id()));
            if (!remains && (node.isActive() || node.isConnectingOrReachable())) {
                intake.lose(node, LostReason.SHUTDOWN);
            }
        }
        cluster.electorate().adopt(next);
        cluster.sender().announce();
    }
}
