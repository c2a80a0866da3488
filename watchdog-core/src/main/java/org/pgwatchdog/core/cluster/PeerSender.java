package org.pgwatchdog.core.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.message.ClusterServiceCode;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.message.PeerMessageType;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.WatchdogState;

/// Sends packets to the other nodes and numbers them (protocol v4, chapter 6.1).
public final class PeerSender {
    /// A broadcast of the same service message within this time is suppressed.
    private static final Duration SERVICE_FLOOD_WINDOW = Duration.ofSeconds(5);

    private final ClusterState cluster;
    private int lastId;
    private @Nullable ClusterServiceCode lastBroadcast;
    private MonotonicTime lastBroadcastAt = MonotonicTime.ZERO;

    PeerSender(ClusterState cluster, int firstId) {
        this.cluster = cluster;
        this.lastId = firstId;
    }

    private static PeerMessage plain(PeerMessageType type) {
        return new PeerMessage.Plain(type);
    }

    /// A command id not used before.
    public int freshId() {
        return ++lastId;
    }

    /// Sends with a fresh id and returns it.
    public int send(NodeId to, PeerMessage message) {
        int id = freshId();
        reply(to, id, message);
        return id;
    }

    /// Sends with a given id: a reply, or one copy of a broadcast.
    public void reply(NodeId to, int id, PeerMessage message) {
        if (message instanceof PeerMessage.NodeInformation(var info)) {
            cluster.remote(to).told(info.state());
        }
        cluster.out().add(new Effect.Send(to, id, message));
    }

    public void accept(NodeId to, int id) {
        reply(to, id, plain(PeerMessageType.ACCEPT));
    }

    public void reject(NodeId to, int id) {
        reply(to, id, plain(PeerMessageType.REJECT));
    }

    public void error(NodeId to, int id) {
        reply(to, id, plain(PeerMessageType.ERROR));
    }

    /// Answers with ACCEPT or REJECT.
    public void acceptIf(boolean agreed, NodeId to, int id) {
        reply(to, id, plain(agreed ? PeerMessageType.ACCEPT : PeerMessageType.REJECT));
    }

    /// Answers with this node's info.
    public void replyInfo(NodeId to, int id) {
        reply(to, id, info());
    }

    /// Sends this node's info unasked.
    public void sendInfo(NodeId to) {
        send(to, info());
    }

    private PeerMessage info() {
        return new PeerMessage.NodeInformation(cluster.localInfo().info());
    }

    public void requestInfo(NodeId from) {
        send(from, plain(PeerMessageType.REQUEST_INFO));
    }

    /// Sends a message to every reachable node that is not lost, under one fresh id. A frozen host reads what has
    /// queued up when it wakes, and an old claim to lead would mislead it (deviation 15).
    public void broadcast(PeerMessage message) {
        broadcast(freshId(), _ -> message);
    }

    /// Broadcasts a message that differs from node to node.
    public void broadcast(Function<RemoteNode, PeerMessage> messageFor) {
        broadcast(freshId(), messageFor);
    }

    private void broadcast(int id, Function<RemoteNode, PeerMessage> messageFor) {
        for (RemoteNode node : cluster.remotes()) {
            if (node.isReachable() && node.state() != WatchdogState.LOST) {
                reply(node.id(), id, messageFor.apply(node));
            }
        }
    }

    /// Sends this node's info to every reachable node that is not lost.
    public void announce() {
        broadcast(info());
    }

    /// Tells every reachable node INFORM I AM GOING DOWN (`X`), so that they need not wait for a time-out.
    public void announceShutdown() {
        broadcast(plain(PeerMessageType.GOING_DOWN));
    }

    /// Sends a service message with a fresh id.
    public void service(NodeId to, ClusterServiceCode code) {
        send(to, new PeerMessage.ClusterService(code));
    }

    /// Broadcasts a service message, unless the last one was the same and is younger than five
    /// seconds (protocol v4, 7.5).
    public void broadcastService(ClusterServiceCode code, Optional<Integer> id) {
        MonotonicTime now = cluster.now();
        boolean flood =
                lastBroadcast == code
                        && now.since(lastBroadcastAt).compareTo(SERVICE_FLOOD_WINDOW) < 0;
        if (flood) {
            return;
        }
        lastBroadcast = code;
        lastBroadcastAt = now;
        PeerMessage message = new PeerMessage.ClusterService(code);
        broadcast(id.orElseGet(this::freshId), _ -> message);
    }

    /// Asks a node to join again: REQUIRE TO RELOAD, or NEEDS ELECTION for releases that do not know
    /// that (protocol v4, 2.4).
    public void requireReload(RemoteNode node) {
        service(
                node.id(),
                node.understandsReload()
                        ? ClusterServiceCode.REQUIRE_RELOAD
                        : ClusterServiceCode.NEEDS_ELECTION);
    }

    /// Sends this node's info to all active nodes that understand votes and promises.
    public void announceToVoters() {
        PeerMessage news = info();
        int id = freshId();
        for (RemoteNode node : cluster.remotes()) {
            if (node.isReachable() && node.isActive() && node.lease().isPresent()) {
                reply(node.id(), id, news);
            }
        }
    }

    /// Sends a beacon to these nodes without counting missing answers.
    ///
    /// @return the id their answers will carry
    int beaconTo(List<NodeId> targets) {
        int id = freshId();
        PeerMessage beacon = cluster.localInfo().beacon();
        for (NodeId target : targets) {
            reply(target, id, cluster.localInfo().beaconFor(cluster.remote(target), beacon));
        }
        return id;
    }

    /// Issues a cluster command to all active nodes and waits for their replies.
    ///
    /// @return the command's id
    public int commandToActive(PeerMessage message, Duration timeout) {
        return commandToActive(_ -> message, message.type(), timeout);
    }

    /// Issues a cluster command that differs from node to node.
    ///
    /// @return the command's id
    public int commandToActive(
            Function<RemoteNode, PeerMessage> messageFor, PeerMessageType type, Duration timeout) {
        List<NodeId> targets = new ArrayList<>();
        int id = freshId();
        for (RemoteNode node : cluster.remotes()) {
            if (node.isActive() && node.isReachable()) {
                // A beacon also finds out which nodes without a vote are lost.
                if (cluster.electorate().votes(node.id())
                        || type == PeerMessageType.IAM_COORDINATOR) {
                    targets.add(node.id());
                }
                reply(node.id(), id, messageFor.apply(node));
            }
        }
        await(id, type, targets, timeout);
        return id;
    }

    /// Issues a cluster command to some nodes and waits for their replies.
    public void command(PeerMessage message, List<NodeId> targets, Duration timeout) {
        int id = freshId();
        targets.forEach(target -> reply(target, id, message));
        await(id, message.type(), targets, timeout);
    }

    /// Sends the pending command of this type to one more node and waits for its reply, too. The other nodes are not
    /// asked again: if many nodes appeared together, the number of packets would grow with the square of their
    /// number.
    public void commandAlso(PeerMessage message, NodeId to) {
        cluster.commands()
                .ofType(message.type())
                .ifPresent(command -> {
                    int id = freshId();
                    reply(to, id, message);
                    command.sentAlso(to, id);
                });
    }

    private void await(int id, PeerMessageType type, List<NodeId> targets, Duration timeout) {
        cluster.commands()
                .add(new PendingCommands.Command(id, type, targets, cluster.now().plus(timeout)));
    }
}
