package org.pgwatchdog.core.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.message.FailoverResult;
import org.pgwatchdog.core.message.IpcReply;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.message.PeerMessageType;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;

/// Requests of local clients that other nodes must answer: `f`, `d` and `r` (protocol v4, 6.2, 12.2, 13.1, 16.7;
/// native `ipc_commands`). Each gets exactly one reply: when the answer has come, when the node that owes it is lost,
/// or after the time-out.
public final class ForwardedRequests {
    /// After this time a request that was forwarded for a local client fails; native clients wait 8 s.
    public static final Duration FORWARD_TIMEOUT = Duration.ofSeconds(8);

    /// Forwarded requests of local clients that wait for other nodes; more are refused.
    public static final int FORWARDS_MAX = 256;

    private final ClusterState cluster;
    private final List<Forward> forwards = new ArrayList<>();

    ForwardedRequests(ClusterState cluster) {
        this.cluster = cluster;
    }

    private record Forward(
            int id,
            Requester requester,
            PeerMessageType type,
            TreeSet<NodeId> awaited,
            MonotonicTime deadline) {}

    /// Sends `message` to `targets` and remembers the requester.
    public void forward(Requester requester, PeerMessage message, List<NodeId> targets) {
        if (forwards.size() >= FORWARDS_MAX) {
            answer(requester, new IpcReply.InTransition());
            return;
        }
        int id = cluster.sender().freshId();
        for (NodeId target : targets) {
            cluster.sender().reply(target, id, message);
            if (message.type() == PeerMessageType.FAILOVER_COMMAND) {
                cluster.remote(target).awaitReply(cluster.now());
            }
        }
        MonotonicTime deadline = cluster.now().plus(FORWARD_TIMEOUT);
        forwards.add(new Forward(id, requester, message.type(), new TreeSet<>(targets), deadline));
    }

    /// Sends `message` to the leader, which must be another node.
    public void toLeader(Requester requester, PeerMessage message) {
        forward(requester, message, List.of(cluster.remoteLeader().orElseThrow().id()));
    }

    /// Handles a packet that answers a forwarded request.
    ///
    /// @return false if it answers none
    public boolean reply(NodeId from, int id, PeerMessage message) {
        if (forwards.isEmpty()) {
            return false;
        }
        Optional<Forward> found =
                forwards.stream()
                        .filter(open -> open.id() == id && open.awaited().contains(from))
                        .findFirst();
        if (found.isEmpty() || !isReply(message)) {
            return false;
        }
        Forward forward = found.get();
        if (forward.type() == PeerMessageType.ONLINE_RECOVERY
                && message.type() == PeerMessageType.ACCEPT) {
            forward.awaited().remove(from);
            if (!forward.awaited().isEmpty()) {
                return true;
            }
        }
        forwards.remove(forward);
        answer(forward.requester(), translate(forward.type(), from, message));
        return true;
    }

    private static boolean isReply(PeerMessage message) {
        return switch (message) {
            case PeerMessage.Plain plain ->
                    plain.type() == PeerMessageType.ACCEPT
                            || plain.type() == PeerMessageType.REJECT
                            || plain.type() == PeerMessageType.ERROR;
            case PeerMessage.FailoverReply _, PeerMessage.BackendStatusData _ -> true;
            case PeerMessage.Malformed malformed ->
                    malformed.type() == PeerMessageType.COMMAND_REPLY_IN_DATA
                            || malformed.type() == PeerMessageType.DATA;
            case PeerMessage.AddNode _,
                    PeerMessage.NodeInformation _,
                    PeerMessage.IAmLeader _,
                    PeerMessage.ClusterService _,
                    PeerMessage.PoolConfigData _,
                    PeerMessage.GetBackendStatus _,
                    PeerMessage.FailoverCommand _,
                    PeerMessage.Candidacy _,
                    PeerMessage.FailoverStart _,
                    PeerMessage.OnlineRecovery _,
                    PeerMessage.ExecuteCommand _,
                    PeerMessage.InterlockedFailover _,
                    PeerMessage.Obsolete _,
                    PeerMessage.Unknown _ ->
                    false;
        };
    }

    private IpcReply translate(PeerMessageType request, NodeId from, PeerMessage message) {
        return switch (message) {
            case PeerMessage.FailoverReply reply -> new IpcReply.Failover(reply.result());
            case PeerMessage.BackendStatusData data ->
                    new IpcReply.LeaderData(data.statuses(), data.nodeName(), from);
            case PeerMessage.Plain plain when request == PeerMessageType.FAILOVER_COMMAND ->
                    new IpcReply.Failover(
                            plain.type() == PeerMessageType.ACCEPT
                                    ? acceptedBy(from)
                                    : FailoverResult.LEADER_REJECTED);
            case PeerMessage.Plain plain when plain.type() == PeerMessageType.ACCEPT ->
                    new IpcReply.Success();
            default -> new IpcReply.Failure(Optional.empty());
        };
    }

    /// What an ACCEPT of the leader means. A leader of 3.5 or 3.6 carries the failover out itself and sends nothing
    /// more.
    private FailoverResult acceptedBy(NodeId leader) {
        return cluster.remote(leader).isInterlocked()
                ? FailoverResult.WILL_BE_DONE
                : FailoverResult.PROCEED;
    }

    /// A node is lost. Requests that wait for it fail, except online recovery, which goes on without it.
    public void nodeLost(NodeId node) {
        for (Forward forward : List.copyOf(forwards)) {
            if (!forward.awaited().remove(node)) {
                continue;
            }
            boolean recovery = forward.type() == PeerMessageType.ONLINE_RECOVERY;
            if (!recovery || forward.awaited().isEmpty()) {
                forwards.remove(forward);
                answer(
                        forward.requester(),
                        recovery ? new IpcReply.Success() : new IpcReply.Failure(Optional.empty()));
            }
        }
    }

    public void expire() {
        if (forwards.isEmpty()) {
            return;
        }
        for (Forward forward : List.copyOf(forwards)) {
            if (cluster.now().hasReached(forward.deadline())) {
                forwards.remove(forward);
                answer(forward.requester(), new IpcReply.Failure(Optional.empty()));
            }
        }
    }

    /// Fails all requests, because this node leaves the cluster.
    public void failAll() {
        for (Forward forward : forwards) {
            answer(forward.requester(), new IpcReply.Failure(Optional.empty()));
        }
        forwards.clear();
    }

    public void clientGone(long client) {
        forwards.removeIf(forward -> forward.requester().equals(new Requester.IpcClient(client)));
    }

    private void answer(Requester requester, IpcReply reply) {
        cluster.out()
                .add(
                        switch (requester) {
                            case Requester.IpcClient(long client) ->
                                    new Effect.Reply(client, reply);
                            case Requester.Bridge(long ticket) ->
                                    new Effect.FailoverAnswered(ticket, resultOf(reply));
                        });
    }

    /// Translates a reply for the bridge. PROCEED would mean that the bridge acts by itself. Only the leader's own
    /// bridge may do that, and no leader answers so to another node.
    private static FailoverResult resultOf(IpcReply reply) {
        return switch (reply) {
            case IpcReply.Failover(var result) ->
                    result == FailoverResult.PROCEED ? FailoverResult.ERROR : result;
            case IpcReply.InTransition _ -> FailoverResult.TRANSITION;
            default -> FailoverResult.ERROR;
        };
    }

    /// A program on this host that waits for an answer from the cluster.
    public sealed interface Requester {
        /// A client of the IPC socket.
        record IpcClient(long client) implements Requester {}

        /// The bridge to the local pgpool.
        record Bridge(long ticket) implements Requester {}
    }
}
