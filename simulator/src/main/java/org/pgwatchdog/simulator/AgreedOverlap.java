package org.pgwatchdog.simulator;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.message.LeaseStanding;
import org.pgwatchdog.core.message.PeerExtension;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.NodeId;

/// Knows which two hosts may hold the address at the same time: a leader that has handed over, and the successor it has
/// voted for. Both hosts must support such an overlap, and it may last no longer than the leader's last lease. The
/// class judges by events and effects, not by the nodes' own state.
final class AgreedOverlap {
    private static final int NOBODY = -1;

    private final SimCluster cluster;
    private final int[] successors;
    private final long[] leaseEnds;
    private final boolean[] dropping;

    AgreedOverlap(SimCluster cluster) {
        int nodes = cluster.plan.nodes();
        this.cluster = cluster;
        this.successors = new int[nodes];
        this.leaseEnds = new long[nodes];
        this.dropping = new boolean[nodes];
        Arrays.fill(successors, NOBODY);
    }

    /// Whether these hosts may hold the address together now.
    boolean permits(List<SimHost> holders) {
        return holders.size() == 2
                && (hasHandedOver(holders.getFirst(), holders.getLast())
                        || hasHandedOver(holders.getLast(), holders.getFirst()));
    }

    private boolean hasHandedOver(SimHost from, SimHost to) {
        return successors[from.id()] == to.id()
                && !isOver(from.id())
                && cluster.mayOverlap(from)
                && cluster.mayOverlap(to);
    }

    /// Whether this host keeps the address only until its successor has raised it.
    boolean isHandingOver(SimHost host) {
        return successors[host.id()] != NOBODY && !isOver(host.id());
    }

    private boolean isOver(int id) {
        return cluster.timeline.now() >= leaseEnds[id];
    }

    /// Handles one step of a node.
    void stepped(NodeLife life, Event event, ClusterSnapshot after, List<Effect> effects) {
        int id = life.host.id();
        boolean isNew = event instanceof Event.Started || event instanceof Event.Resumed;
        if (after.leaseRemaining().isPresent() || isNew) {
            successors[id] = NOBODY;
            dropping[id] = false;
            leaseEnds[id] = life.leaseEnds();
        }
        for (Effect effect : effects) {
            switch (effect) {
                case Effect.Deescalate _, Effect.Escalate _ -> dropping[id] = true;
                case Effect.Send(_, _, PeerMessage.NodeInformation(var info)) ->
                        info.extension()
                                .flatMap(AgreedOverlap::successor)
                                .ifPresent(next -> successors[id] = next.value());
                default -> {
                    // Other effects do not concern the address.
                }
            }
        }
        if (successors[id] != NOBODY && !dropping[id] && isOver(id)) {
            throw Violation.safety(
                    "the address: n%d has handed over and keeps it for longer than its lease"
                            .formatted(id));
        }
    }

    /// The node that the sender has voted for, if the sender still holds the address.
    private static Optional<NodeId> successor(PeerExtension said) {
        return said.lease()
                .filter(LeaseStanding::hasAddress)
                .filter(lease -> lease.grants() > 0)
                .flatMap(_ -> said.successor());
    }
}
