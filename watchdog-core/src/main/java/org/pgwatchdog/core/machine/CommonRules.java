package org.pgwatchdog.core.machine;

import java.util.Optional;
import org.pgwatchdog.core.cluster.ClusterState;
import org.pgwatchdog.core.cluster.RemoteNode;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.message.ClusterServiceCode;
import org.pgwatchdog.core.message.NodeInfo;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.message.PeerMessageType;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.WatchdogState;

/// What every state does with a signal or packet that it has no rule of its own for (protocol v4, 8.5 and 7.2; native
/// `standard_packet_processor`), and methods that several states share.
final class CommonRules {
    private final ClusterState cluster;
    private final Signal.Queue signals;
    private final ServiceRequests orders;
    private final FailoverRequests failovers;
    private final Pauses pauses;
    private final SplitBrainHandler splitBrain;

    CommonRules(
            ClusterState cluster,
            Signal.Queue signals,
            ServiceRequests orders,
            FailoverRequests failovers,
            Pauses pauses) {
        this.cluster = cluster;
        this.signals = signals;
        this.orders = orders;
        this.failovers = failovers;
        this.pauses = pauses;
        this.splitBrain = new SplitBrainHandler(this);
    }

    ClusterState cluster() {
        return cluster;
    }

    Signal.Queue signals() {
        return signals;
    }

    FailoverRequests failovers() {
        return failovers;
    }

    SplitBrainHandler splitBrain() {
        return splitBrain;
    }

    Next startOver() {
        return Next.to(new JoiningState(this));
    }

    /// Handles a signal that a state has no rule of its own for.
    Next standard(Signal signal) {
        return switch (signal) {
            case Signal.PacketReceived(var from, var id, var message) -> packet(from, id, message);
            case Signal.Candidacy(var from, var id) -> candidacy(from, id);
            case Signal.Declaration(var from, var id) -> {
                agreeToDeclaration(from, id);
                yield Next.stay();
            }
            case Signal.LocalNodeLost(var why, var retries) ->
                    pauses.holdsBack(signal)
                            ? Next.stay()
                            : Next.to(new LostState(this, why, retries));
            case Signal.NetworkTrouble(var why) ->
                    pauses.holdsBack(signal)
                            ? Next.stay()
                            : Next.to(new NetworkTroubleState(this, why));
            case Signal.LocalNodeFound _ -> {
                pauses.forget(Signal.LocalNodeLost.class);
                yield Next.stay();
            }
            case Signal.NetworkUsable _ -> {
                pauses.forget(Signal.NetworkTrouble.class);
                yield Next.stay();
            }
            case Signal.Shutdown(var why) -> Next.to(new LeavingState(this, why));
            case Signal.Restart(var why) -> Next.to(new LeavingState(this, why));
            case Signal.CommandFinished _,
                    Signal.Timeout _,
                    Signal.Beat _,
                    Signal.PeerAdmitted _,
                    Signal.RemoteNodeLost _,
                    Signal.RemoteNodeFound _,
                    Signal.QuorumChanged _,
                    Signal.MembersChanged _,
                    Signal.AddressAssigned _,
                    Signal.ReloadRequired _,
                    Signal.RemoteLostUs _,
                    Signal.RemoteFoundUs _,
                    Signal.LeaseChanged _,
                    Signal.VoteStored _,
                    Signal.PromiseOver _,
                    Signal.VipLeft _,
                    Signal.HandOver _,
                    Signal.Resign _ ->
                    Next.stay();
        };
    }

    private Next packet(RemoteNode from, int id, PeerMessage message) {
        return switch (message) {
            case PeerMessage.AddNode _ -> {
                cluster.sender().replyInfo(from.id(), id);
                yield Next.stay();
            }
            case PeerMessage.NodeInformation(var info) -> nodeInformation(from, id, info);
            case PeerMessage.IAmLeader beacon -> beacon(from, id, beacon);
            case PeerMessage.ClusterService(var code) -> service(from, code);
            case PeerMessage.Plain plain -> {
                plain(from, id, plain.type());
                yield Next.stay();
            }
            case PeerMessage.PoolConfigData(var config) -> {
                if (cluster.local().state() == WatchdogState.LEADER) {
                    PoolConfigComparison.report(cluster, from, config);
                    cluster.stretchVoteLifetime(config);
                }
                yield Next.stay();
            }
            case PeerMessage.GetBackendStatus _ -> {
                failovers.statusSync().serve(from, id);
                yield Next.stay();
            }
            case PeerMessage.ExecuteCommand(var command) -> {
                orders.execute(from, command);
                yield Next.stay();
            }
            case PeerMessage.Malformed malformed -> {
                malformed(from, id, malformed);
                yield Next.stay();
            }
            case PeerMessage.BackendStatusData _,
                    PeerMessage.Candidacy _,
                    PeerMessage.FailoverCommand _,
                    PeerMessage.FailoverStart _,
                    PeerMessage.FailoverReply _,
                    PeerMessage.OnlineRecovery _,
                    PeerMessage.InterlockedFailover _,
                    PeerMessage.Obsolete _,
                    PeerMessage.Unknown _ ->
                    Next.stay();
        };
    }

    private void plain(RemoteNode from, int id, PeerMessageType type) {
        switch (type) {
            case REQUEST_INFO -> cluster.sender().replyInfo(from.id(), id);
            case JOIN_COORDINATOR ->
                    cluster.sender().acceptIf(cluster.leadsLocally(), from.id(), id);
            case ASK_FOR_POOL_CONFIG -> {
                // An empty list of backends crashes a native leader (protocol v4, 17.4): do not
                // answer then.
                if (!cluster.config().poolConfig().backends().isEmpty()) {
                    cluster.sender()
                            .reply(
                                    from.id(),
                                    id,
                                    new PeerMessage.PoolConfigData(cluster.config().poolConfig()));
                }
            }
            case FAILOVER_WAITING_FOR_CONSENSUS ->
                    cluster.out().add(new Effect.ResubmitQuarantined());
            default -> {
                // Everything else concerns one state only, or is ignored by native nodes, too.
            }
        }
    }

    private void malformed(RemoteNode from, int id, PeerMessage.Malformed message) {
        cluster.out()
                .warn(
                        NoticeCode.MALFORMED_MESSAGE,
                        "ignoring an invalid "
                                + message.type().label()
                                + " from "
                                + from.quotedName()
                                + ": "
                                + message.reason());
        if (message.type() == PeerMessageType.GET_LEADER_DATA) {
            cluster.sender().error(from.id(), id);
        }
    }

    // Node info.

    /// Stores a node's info and reacts to a change of its state (protocol v4, 7.2).
    private Next nodeInformation(RemoteNode from, int id, NodeInfo info) {
        WatchdogState before = from.state();
        boolean lostByLifecheck = from.isLostByLifecheck();
        from.hear(info, cluster.now());
        if (lostByLifecheck) {
            from.stayLost(cluster.now());
            return Next.stay();
        }
        if (before == WatchdogState.LOST) {
            cluster.liveness().find(from);
            from.hear(info, cluster.now());
            signals.add(new Signal.RemoteNodeFound(from));
        }
        if (before == WatchdogState.STANDBY && from.state() != WatchdogState.STANDBY) {
            cluster.standbyLeft(from.id());
        }
        return from.state() == WatchdogState.LEADER
                ? splitBrain.heardLeader(from, Optional.of(id))
                : heardFollower(from);
    }

    /// Reacts to a node that reports that it does not lead. If it was the leader, this node starts over.
    Next heardFollower(RemoteNode from) {
        if (cluster.isLeader(from.id())) {
            cluster.out()
                    .warn(
                            NoticeCode.LEADER_CHANGED,
                            from.quotedName()
                                    + " is no longer the leader: it is "
                                    + from.state().label());
            cluster.forgetLeader();
            return startOver();
        }
        return Next.stay();
    }

    private Next beacon(RemoteNode from, int id, PeerMessage.IAmLeader beacon) {
        if (cluster.isLeader(from.id())) {
            from.hearBeacon(beacon, cluster.now());
            cluster.guard().heardBeacon(id, beacon.extension());
            cluster.voter().beacon(from, id);
        } else if (cluster.leader().isPresent()) {
            cluster.sender().broadcastService(ClusterServiceCode.SPLIT_BRAIN, Optional.of(id));
        }
        return Next.stay();
    }

    // Service messages, table 7.5.

    private Next service(RemoteNode from, ClusterServiceCode code) {
        return switch (code) {
            case I_AM_TRUE_LEADER -> splitBrain.trueLeader(from);
            case I_AM_NOT_TRUE_LEADER, RESIGNING -> {
                if (!cluster.isLeader(from.id())) {
                    yield Next.stay();
                }
                cluster.out()
                        .info(
                                NoticeCode.RESIGNED,
                                "the leader " + from.quotedName() + " steps down");
                yield startOver();
            }
            case SPLIT_BRAIN -> {
                connectAll();
                splitBrain.assertLeadership();
                yield Next.stay();
            }
            case NEEDS_ELECTION -> {
                cluster.out()
                        .info(NoticeCode.RESIGNED, from.quotedName() + " asks for an election");
                yield startOver();
            }
            case INVALID_VERSION -> {
                cluster.out()
                        .warn(
                                NoticeCode.PEER_REFUSED_US,
                                from.quotedName()
                                        + " reports that this node's version is invalid; the"
                                        + " built-in watchdog would exit, but this node continues");
                yield Next.stay();
            }
            case REQUIRE_RELOAD -> {
                signals.add(new Signal.ReloadRequired(from));
                yield Next.stay();
            }
            case NODE_APPEARING_LOST -> {
                from.lostUs(true);
                cluster.out()
                        .warn(
                                NoticeCode.PEER_LOST_US,
                                from.quotedName() + " reports that it has lost this node");
                signals.add(new Signal.RemoteLostUs(from));
                yield Next.stay();
            }
            case NODE_APPEARING_FOUND -> {
                from.lostUs(false);
                cluster.out()
                        .info(
                                NoticeCode.PEER_FOUND_US,
                                from.quotedName() + " reports that it can reach this node again");
                signals.add(new Signal.RemoteFoundUs(from));
                yield Next.stay();
            }
            case QUORUM_LOST, QUORUM_FOUND -> Next.stay();
        };
    }

    // Methods that several states share.

    /// Connects to every unconnected node, except those that have announced their shutdown.
    void connectAll() {
        for (RemoteNode node : cluster.remotes()) {
            if (!node.isConnectingOrReachable() && node.state() != WatchdogState.SHUTDOWN) {
                cluster.liveness().connect(node);
            }
        }
    }

    /// Ends the command of this type at once if nobody is left to answer it (deviation 3).
    void concludeIfLeftAlone(PeerMessageType type) {
        if (cluster.liveness().isLeftAlone()) {
            cluster.commands()
                    .conclude(type)
                    .ifPresent(finished -> signals.add(new Signal.CommandFinished(finished)));
        }
    }

    /// Answers a candidate while this node has no leader: supports it, or stands against it.
    private Next candidacy(RemoteNode from, int id) {
        if (outranks(from)) {
            return standAgainst(from, id);
        }
        if (isBarredByPause(from)) {
            return Next.stay();
        }
        support(from, id);
        return Next.to(new ParticipateInElectionState(this));
    }

    Next standAgainst(RemoteNode from, int id) {
        cluster.sender().reject(from.id(), id);
        return Next.to(new StandForLeaderState(this));
    }

    /// Whether a pause of the cluster forbids supporting this candidate. Of the pgwatchdog nodes only the designated
    /// successor of the last leader may be elected then.
    private boolean isBarredByPause(RemoteNode from) {
        return cluster.pause().paused()
                && from.lease().isPresent()
                && !cluster.isDesignated(from.id());
    }

    /// Gives a candidate this node's vote, now or once an older promise is over; or tells it why not.
    void support(RemoteNode from, int id) {
        switch (cluster.voter().vote(from, id)) {
            case GIVEN, LATER -> {}
            case STALE -> cluster.sender().sendInfo(from.id());
            case SPENT -> {
                if (isVoteInUse()) {
                    cluster.sender().reject(from.id(), id);
                } else {
                    cluster.sender().sendInfo(from.id());
                }
            }
        }
    }

    /// Whether the node that got this node's vote still stands or leads. If not, another candidate of the same term
    /// is told the term, and stands again in the next.
    private boolean isVoteInUse() {
        return cluster.voter()
                .record()
                .votedFor()
                .filter(node -> !node.equals(cluster.localId()))
                .map(cluster::remote)
                .filter(RemoteNode::standsOrLeads)
                .isPresent();
    }

    /// Whether this node should stand against `other`: it may lead, and has the higher priority or was designated by
    /// the last leader. Never while a promise to the last leader forbids it to stand.
    boolean outranks(RemoteNode other) {
        if (cluster.voter().isBoundAgainst(cluster.localId())) {
            return false;
        }
        Optional<NodeId> designated = cluster.designatedLeader();
        if (designated.isPresent() && cluster.mayLead()) {
            boolean isUs = designated.get().equals(cluster.localId());
            if (isUs || designated.get().equals(other.id())) {
                return isUs;
            }
        }
        return cluster.mayLead() && cluster.priority() > other.priority();
    }

    /// Accepts the declaration of a new leader, unless this node has another one. Native nodes keep silent in some
    /// states, which costs the new leader four seconds (deviation 3).
    void agreeToDeclaration(RemoteNode from, int id) {
        if (cluster.leader().isEmpty() || cluster.isLeader(from.id())) {
            cluster.sender().accept(from.id(), id);
        }
    }
}
