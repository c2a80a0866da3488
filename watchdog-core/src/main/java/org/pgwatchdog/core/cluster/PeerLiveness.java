package org.pgwatchdog.core.cluster;

import java.time.Duration;
import java.util.Optional;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.event.LinkSide;
import org.pgwatchdog.core.message.ClusterServiceCode;
import org.pgwatchdog.core.model.LostReason;
import org.pgwatchdog.core.model.MembershipStatus;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.WatchdogState;

/// Connects to the other nodes, and records when one is lost or found again (protocol v4, 3.7, 8.4 and 10.5).
public final class PeerLiveness {
    /// Beacons in a row that a standby may leave unanswered.
    private static final int MISSED_BEACONS_MAX = 3;

    /// Consecutive send failures tolerated.
    private static final int SEND_FAILURES_MAX = 3;

    /// Time between attempts to connect to a node that is not connected. Native nodes wait 10 s; a shorter time heals
    /// partitions sooner and costs one SYN (deviation 4).
    public static final Duration RECONNECT_INTERVAL = Duration.ofSeconds(3);

    /// The same for a node that has announced its shutdown: it connects by itself when it is back. It may be back
    /// already if the announcement arrived late.
    private static final Duration GOODBYE_RECONNECT_INTERVAL = Duration.ofSeconds(30);

    /// The same while an election waits only for the proof that a node is dead: a process that ends may still accept
    /// the first connection and drop it a moment later.
    private static final Duration PROOF_INTERVAL = Duration.ofMillis(50);

    private final ClusterState cluster;

    PeerLiveness(ClusterState cluster) {
        this.cluster = cluster;
    }

    /// Records the loss of a node and closes its connections.
    public void lose(RemoteNode node, LostReason reason) {
        boolean saidGoodBye = reason == LostReason.SHUTDOWN;
        if (!saidGoodBye && node.isReachable()) {
            cluster.sender().service(node.id(), ClusterServiceCode.NODE_APPEARING_LOST);
        }
        if (node.isConnectingOrReachable()) {
            cluster.out().add(new Effect.Disconnect(node.id()));
        }
        node.leftLeadership(saidGoodBye || cluster.isLeader(node.id()));
        node.lost(saidGoodBye ? WatchdogState.SHUTDOWN : WatchdogState.LOST, reason, cluster.now());
        cluster.out()
                .warn(
                        saidGoodBye ? NoticeCode.PEER_SHUTDOWN : NoticeCode.PEER_LOST,
                        saidGoodBye
                                ? "remote node " + node.quotedName() + " is shutting down"
                                : "remote node "
                                        + node.quotedName()
                                        + " is lost: "
                                        + reason.label());
        if (cluster.isLeader(node.id())) {
            cluster.forgetLeader();
        }
        if (saidGoodBye && cluster.config().membership().removeShutdownNodes()) {
            cluster.revoke(node, MembershipStatus.REVOKED_SHUTDOWN);
        }
        cluster.forwards().nodeLost(node.id());
        boolean silentEnd = reason == LostReason.NOT_REACHABLE;
        if (silentEnd && cluster.voter().isBoundTo(node.id())) {
            // If its process is dead, another node may lead sooner. A refused connection would
            // prove that.
            connect(node);
        }
    }

    /// Records the return of a lost node, and sends it this node's info if the state has changed: a lost node hears
    /// of no change here, except by the ADD NODE of a new connection.
    public void find(RemoteNode node) {
        cluster.out()
                .info(
                        NoticeCode.PEER_FOUND,
                        "remote node " + node.quotedName() + " is reachable again");
        cluster.restoreMembership(node);
        node.found(cluster.now());
        cluster.sender().service(node.id(), ClusterServiceCode.NODE_APPEARING_FOUND);
        if (!node.knows(cluster.local().state())) {
            cluster.sender().sendInfo(node.id());
        }
    }

    /// A packet to `id` found no working connection. If it was the ADD NODE of the outbound connection, that
    /// connection does not exist: this node had closed it before it learned that it was open, and no event will
    /// report its end.
    public void sendFailed(NodeId id, int commandId) {
        RemoteNode node = cluster.remote(id);
        node.sendFailed();
        if (node.wasAddSentAs(commandId)) {
            node.linkClosed(LinkSide.OUTBOUND);
        }
    }

    /// The life check confirms the loss of a node. From now on only the life check or a new ADD NODE brings it back.
    public void lostByLifecheckToo(RemoteNode node) {
        node.lostFor(LostReason.LIFECHECK);
    }

    /// The life check finds a lost node alive that is not connected: it may return.
    public void lifecheckFound(RemoteNode node) {
        node.lostFor(LostReason.NOT_REACHABLE);
    }

    /// Announces that this node leaves, and closes all connections. Does not tell the other nodes that *they* are lost.
    public void partWithAll() {
        cluster.sender().announceShutdown();
        cluster.forgetLeader();
        for (RemoteNode node : cluster.remotes()) {
            node.leftLeadership(false);
            if (node.isConnectingOrReachable()) {
                cluster.out().add(new Effect.Disconnect(node.id()));
                node.disconnected();
            }
            if (node.isActive()) {
                node.lost(WatchdogState.LOST, LostReason.NOT_REACHABLE, cluster.now());
                cluster.forwards().nodeLost(node.id());
            }
        }
    }

    /// Whether this node is one of two pgwatchdogs, may lead without the other, and has seen the other go as its leader or
    /// with a good-bye. Then nobody is left to answer, and an election need not wait. A node that was away itself, or has
    /// just started, does wait: the other may lead.
    public boolean isLeftAlone() {
        if (cluster.electorate().isStored()) {
            return cluster.remoteVoters().isEmpty() && cluster.mayLead();
        }
        if (cluster.remotes().size() != 1 || !cluster.lease().isOn() || !cluster.mayLead()) {
            return false;
        }
        RemoteNode other = cluster.remotes().getFirst();
        return (cluster.config().halfVotes() || cluster.witness().isOn())
                && other.lease().isPresent()
                && !other.isActive()
                && other.hasLeftLeadership();
    }

    /// Starts a connection, unless one is up or under way.
    public void connect(RemoteNode node) {
        if (!node.hasOutbound()) {
            node.connecting(cluster.now());
            cluster.out().add(new Effect.Connect(node.id()));
        }
    }

    /// Connects to an unconnected node when the next attempt is due. Nodes that have announced their shutdown are
    /// tried only rarely (protocol v4, 3.7). Not never: after trouble with the network, two nodes may each receive
    /// the other's announcement after both are back.
    public void reconnectIfDue(RemoteNode node) {
        if (node.attemptOverdue(cluster.now())) {
            node.connectFailed(cluster.now());
        }
        if (!node.hasOutbound() && cluster.now().hasReached(nextAttempt(node))) {
            connect(node);
        }
    }

    /// When to connect next to a lost node to prove that it is dead; never if no proof is needed.
    public MonotonicTime deadline() {
        MonotonicTime next = MonotonicTime.NEVER;
        for (RemoteNode node : cluster.remotes()) {
            if (needsProof(node) && !node.hasOutbound()) {
                next = next.earlierOf(nextAttempt(node));
            }
        }
        return next;
    }

    private MonotonicTime nextAttempt(RemoteNode node) {
        if (node.state() == WatchdogState.SHUTDOWN) {
            Duration interval = GOODBYE_RECONNECT_INTERVAL;
            return node.lostAt().plus(interval).laterOf(node.nextAttempt(interval));
        }
        return node.nextAttempt(needsProof(node) ? PROOF_INTERVAL : RECONNECT_INTERVAL);
    }

    /// Whether a promise to this lost node binds the local one, and the proof of its death would end that. Its
    /// connections have ended; only its host can tell.
    private boolean needsProof(RemoteNode node) {
        return node.state() == WatchdogState.LOST
                && node.lostReason().filter(LostReason.NOT_REACHABLE::equals).isPresent()
                && cluster.voter().isBoundTo(node.id())
                && !cluster.voter().promiseOutlivesHolder();
    }

    /// Why an active node has to be treated as lost now; empty if there is no reason (protocol v4, 10.5).
    public Optional<LostReason> reasonToLose(RemoteNode node) {
        if (!node.isActive()) {
            return Optional.empty();
        }
        if (!node.isConnectingOrReachable()) {
            return Optional.of(LostReason.NOT_REACHABLE);
        }
        if (node.owesReply(cluster.now())) {
            return Optional.of(LostReason.RECEIVE_TIMEOUT);
        }
        if (node.sendFailures() > SEND_FAILURES_MAX) {
            return Optional.of(LostReason.SEND_FAILURES);
        }
        return node.missedBeacons() > MISSED_BEACONS_MAX
                ? Optional.of(LostReason.MISSING_BEACON_REPLIES)
                : Optional.empty();
    }

    /// Whether a node has been in `state` longer than membership allows; a zero limit means never.
    /// A DEAD node's time counts from the local start, a LOST one's from its loss.
    public boolean isOverdue(RemoteNode node, WatchdogState state, Duration limit) {
        if (limit.isZero() || node.state() != state) {
            return false;
        }
        MonotonicTime since =
                state == WatchdogState.LOST ? node.lostAt() : cluster.local().startedAt();
        return cluster.now().since(since).compareTo(limit) >= 0;
    }
}
