package org.pgwatchdog.core.machine;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.cluster.ClusterState;
import org.pgwatchdog.core.cluster.LocalNode;
import org.pgwatchdog.core.cluster.RemoteNode;
import org.pgwatchdog.core.cluster.TakeoverOrder;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.message.PauseMark;
import org.pgwatchdog.core.model.NodeId;

/// Carries out an operator's orders from the control socket: a switchover, a pause and its end.
final class OperatorRequests {
    private final ClusterState cluster;
    private final Signal.Queue signals;
    private final Pauses pauses;

    OperatorRequests(ClusterState cluster, Signal.Queue signals, Pauses pauses) {
        this.cluster = cluster;
        this.signals = signals;
        this.pauses = pauses;
    }

    /// @param cause why the daemon asks for it; empty if an operator does
    void switchover(long client, Optional<NodeId> to, Optional<String> cause) {
        String refusal = refusal(to);
        if (refusal != null) {
            answer(client, false, refusal);
            return;
        }
        NodeId successor = to.orElseGet(this::bestStandby);
        answer(client, true, "handing leadership over to node " + successor);
        cluster.out()
                .info(
                        NoticeCode.SWITCHOVER,
                        "switchover to node "
                                + successor
                                + cause.map(why -> ": " + why)
                                        .orElse(" requested by the operator"));
        signals.add(new Signal.HandOver(successor, "switchover"));
    }

    private @Nullable String refusal(Optional<NodeId> to) {
        if (!cluster.leadsLocally()) {
            return "this node is not the leader; "
                    + cluster.remoteLeader()
                            .map(OperatorRequests::wayToMove)
                            .orElse("run it on the leader when there is one");
        }
        if (cluster.standbys().isEmpty()) {
            return "there is no standby node to hand over to; see pgwatchdog status";
        }
        if (!cluster.pendingFailovers().isIdle()) {
            return "a backend failover is in progress; try again when it has ended (pgwatchdog events)";
        }
        if (to.isPresent() && !cluster.standbys().contains(to.get())) {
            return "node "
                    + to.get()
                    + " is not a standby of this leader; standbys: "
                    + cluster.standbys();
        }
        NodeId successor = to.orElseGet(this::bestStandby);
        if (cluster.config().failover().leadsWithoutPool()
                && cluster.priority() > LocalNode.PRIORITY_LAST
                && cluster.remote(successor).priority() <= LocalNode.PRIORITY_LAST) {
            return "node "
                    + successor
                    + " could not serve the virtual IP, for example because its Pgpool-II is down;"
                    + " see pgwatchdog status";
        }
        return null;
    }

    private static String wayToMove(RemoteNode leader) {
        return leader.runsPgwatchdog()
                ? "run it on " + leader.title()
                : leader.title()
                        + " is the leader and runs the built-in watchdog, which has no"
                        + " switchover: restart Pgpool-II on that host instead";
    }

    /// The first joined standby in the order of succession; preferably one that supports a hand-over.
    private NodeId bestStandby() {
        return HandOver.bestSuccessor(cluster)
                .orElseGet(() -> TakeoverOrder.standbys(cluster).getFirst());
    }

    void pause(long client, boolean pause) {
        if (!cluster.lease().isOn()) {
            answer(
                    client,
                    false,
                    "pause requires leases, but vip_lease is 0: set it on every node and"
                            + " restart the daemons");
            return;
        }
        PauseMark old = cluster.pause();
        if (old.paused() == pause) {
            answer(client, true, pause ? "already paused" : "not paused");
            return;
        }
        pauses.set(old.next(pause), "the operator");
        answer(
                client,
                true,
                pause
                        ? "paused: no elections and no automatic moves of the virtual IP"
                                + " until you run pgwatchdog resume; built-in watchdogs do not take"
                                + " part in a pause"
                        : "resumed");
    }

    private void answer(long client, boolean done, String text) {
        cluster.out().add(new Effect.ControlReply(client, done, text));
    }
}
