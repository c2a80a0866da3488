package org.pgwatchdog.core.machine;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.cluster.ClusterState;
import org.pgwatchdog.core.cluster.RemoteNode;
import org.pgwatchdog.core.message.FailoverKind;
import org.pgwatchdog.core.message.FailoverRequest;
import org.pgwatchdog.core.message.FailoverResult;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.message.PeerMessageType;
import org.pgwatchdog.core.model.BackendState;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.core.model.NodeId;

/// Failovers among native nodes of 3.5 and 3.6 (protocol v4, appendix B). Each pool there changes its own backend
/// status when the leader orders it (`V`), and a lock (`s`) leaves the failover commands to one of them. These nodes
/// are not told to read the leader's backend status, but a leader sends it to a node that asks.
final class InterlockedNatives {
    /// These nodes number the results differently in the same packet. Each constant is the result that has their
    /// number here.
    private static final FailoverResult THEIR_UNLOCKED = FailoverResult.NO_QUORUM;

    private static final FailoverResult THEIR_WILL_BE_DONE = FailoverResult.CONSENSUS_MAY_FAIL;
    private static final FailoverResult THEIR_NOT_ALLOWED = FailoverResult.TIMEOUT;

    private final ClusterState cluster;
    private @Nullable BackendStatuses told;

    InterlockedNatives(ClusterState cluster) {
        this.cluster = cluster;
    }

    /// Orders the pools of these nodes to change their backends like this leader, whose failover commands have
    /// already run.
    void order(BackendStatuses statuses) {
        List<FailoverRequest> orders = changes(told, statuses);
        told = statuses;
        for (NodeId standby : cluster.standbys()) {
            if (cluster.remote(standby).isInterlocked()) {
                orders.forEach(request ->
                        cluster.sender()
                                .send(standby, new PeerMessage.InterlockedFailover(request)));
            }
        }
    }

    /// Forgets what was ordered, because this node has stopped leading.
    void forget() {
        told = null;
    }

    private static List<FailoverRequest> changes(
            @Nullable BackendStatuses before, BackendStatuses now) {
        List<Integer> down = new ArrayList<>();
        List<FailoverRequest> orders = new ArrayList<>();
        for (int id = 0; id < now.states().size(); id++) {
            boolean was = isDown(before, id);
            boolean is = isDown(now, id);
            if (is && !was) {
                down.add(id);
            } else if (was && !is) {
                orders.add(new FailoverRequest(FailoverKind.FAILBACK, 0, List.of(id)));
            }
        }
        if (!down.isEmpty()) {
            orders.addFirst(new FailoverRequest(FailoverKind.DEGENERATE, 0, down));
        }
        return orders;
    }

    private static boolean isDown(@Nullable BackendStatuses statuses, int id) {
        return statuses != null
                && id < statuses.states().size()
                && statuses.states().get(id) == BackendState.DOWN;
    }

    /// Marks a request of such a node as confirmed, because it needs neither quorum nor votes.
    static FailoverRequest confirmed(FailoverRequest asked) {
        return new FailoverRequest(asked.kind(), FailoverRequest.CONFIRMED, asked.backendIds());
    }

    /// Translates the answer to such a request. If the failover will be done, the pool that asked waits for the
    /// order, as the others do.
    static FailoverResult answer(FailoverResult ours) {
        return switch (ours) {
            case WILL_BE_DONE -> THEIR_WILL_BE_DONE;
            case TRANSITION -> ours;
            default -> THEIR_NOT_ALLOWED;
        };
    }

    /// Answers a lock request (`s`) or an order (`V`).
    ///
    /// @return true if the leader begins a failover; it will not report the end
    boolean heard(RemoteNode from, int id, PeerMessageType type) {
        if (type == PeerMessageType.FAILOVER_LOCKING && cluster.leadsLocally()) {
            cluster.sender().reply(from.id(), id, new PeerMessage.FailoverReply(THEIR_UNLOCKED));
            return false;
        }
        boolean ordered =
                type == PeerMessageType.REMOTE_FAILOVER_REQUEST && cluster.isLeader(from.id());
        if (ordered) {
            cluster.sender().accept(from.id(), id);
        } else {
            cluster.sender().error(from.id(), id);
        }
        return ordered;
    }
}
