package org.pgwatchdog.core.machine;

import org.pgwatchdog.core.cluster.ClusterState;
import org.pgwatchdog.core.cluster.PendingCommands;
import org.pgwatchdog.core.cluster.RemoteNode;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.event.NetworkCondition;
import org.pgwatchdog.core.message.NodeInfo;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.message.PeerMessageType;
import org.pgwatchdog.core.model.LifecheckStatus;
import org.pgwatchdog.core.model.LostReason;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.WatchdogConfig;
import org.pgwatchdog.core.model.WatchdogState;

/// Does the part of the work on an event that is the same in every state and comes first: records facts in [ClusterState],
/// and makes signals for the state (protocol v4, 8.4; native `wd_cluster_state_machine` preamble, `read_sockets`).
final class EventIntake {
    private final ClusterState cluster;
    private final Signal.Queue signals;
    private final ServiceRequests orders;
    private final FailoverRequests failovers;
    private final LocalClients clients;
    private final LeaseIntake leases;
    private final OperatorRequests operator;

    EventIntake(
            ClusterState cluster,
            Signal.Queue signals,
            ServiceRequests orders,
            FailoverRequests failovers,
            Pauses pauses) {
        this.cluster = cluster;
        this.signals = signals;
        this.orders = orders;
        this.failovers = failovers;
        this.clients = new LocalClients(cluster, orders, failovers, this);
        this.leases = new LeaseIntake(cluster, signals, pauses);
        this.operator = new OperatorRequests(cluster, signals, pauses);
    }

    /// Handles one event, except the first one and [Event.DeadlineReached], which [Machine] handles.
    void accept(Event event) {
        switch (event) {
            case Event.Started _, Event.Resumed _, Event.DeadlineReached _ -> {}
            case Event.MembersChanged _ -> signals.add(new Signal.MembersChanged());
            case Event.LinkOpened(var peer) -> linkOpened(cluster.remote(peer));
            case Event.PeerAccepted(var peer, var id, var info) ->
                    peerAccepted(cluster.remote(peer), id, info);
            case Event.LinkClosed(var peer, var side, _) -> cluster.remote(peer).linkClosed(side);
            case Event.ConnectFailed(var peer, var refused, _) ->
                    connectFailed(cluster.remote(peer), refused);
            case Event.MessageReceived(var from, var id, var message) ->
                    messageReceived(cluster.remote(from), id, message);
            case Event.SendFailed(var to, var id) -> cluster.liveness().sendFailed(to, id);
            case Event.IpcRequested(var client, var request) -> clients.serve(client, request);
            case Event.IpcClientGone(var client) -> cluster.forwards().clientGone(client);
            case Event.LifecheckReported(var node, var status, var message) ->
                    lifecheck(node, status, message, false);
            case Event.NetworkReported report -> network(report);
            case Event.LocalPgpoolReported(var alive, var detail) -> localPgpool(alive, detail);
            case Event.OutsideReported(var reached, var detail) -> outside(reached, detail);
            case Event.AddressMayLinger(var lingers) -> {
                cluster.local().addressMayLinger(lingers);
                cluster.lease().askSoon();
            }
            case Event.AddressMayOverlap(var overlaps) ->
                    cluster.local().addressMayOverlap(overlaps);
            case Event.VipReadinessReported(var ready) -> vipReadiness(ready);
            case Event.PrimaryHostPreferred preference -> cluster.local().prefer(preference);
            case Event.PrimaryRecorded news -> cluster.permits().recorded().learned(news);
            case Event.CommitsAreLocal(long term) -> cluster.witness().commitsAreLocal(term);
            case Event.EscalationEnded end -> escalationEnded(end);
            case Event.DeescalationEnded(var ticket, var succeeded, var detail) ->
                    cluster.escalation().downEnded(ticket, succeeded, detail);
            case Event.VipPrepared(var ticket, var ready, var detail) ->
                    leases.prepared(ticket, ready, detail);
            case Event.VotePersisted(var record, var stored, var detail) ->
                    leases.persisted(record, stored, detail);
            case Event.WitnessAnswered answer -> cluster.witness().answered(answer);
            case Event.WitnessFailed(var ticket, var why) -> cluster.witness().failed(ticket, why);
            case Event.BackendsReported(var statuses, var quarantined) ->
                    failovers.statusSync().reported(statuses, quarantined);
            case Event.DatabasesGuarded(var guarded, var primaries, var held) ->
                    cluster.guard().reported(guarded, primaries, held);
            case Event.PrimaryEnded(var backend, var ended, var detail) ->
                    cluster.guard().ended(backend, ended, detail);
            case Event.ShutdownProgressed(var id) -> cluster.permits().shutdownProgressed(id);
            case Event.FailoverWanted(var ticket, var request, var reason) ->
                    failovers.requestOfBridge(ticket, request, reason);
            case Event.FailoverReviewed(var primary, var objection) ->
                    cluster.consensus().reviewed(primary, objection);
            case Event.FailoverStarted(var id) -> failovers.started(id);
            case Event.FailoverEnded(var id, var result, var detail) ->
                    failovers.ended(id, result, detail);
            case Event.ConfigReloaded(var config) -> reloaded(config);
            case Event.SwitchoverRequested(var client, var to, var cause) ->
                    operator.switchover(client, to, cause);
            case Event.PauseRequested(var client, var pause) -> operator.pause(client, pause);
            case Event.RecoveryRequested order -> orders.recovery().requested(order);
            case Event.ClientsDrained(var ticket, var drained) ->
                    orders.recovery().drained(ticket, drained);
            case Event.ShutdownRequested(var why) -> signals.add(new Signal.Shutdown(why));
            case Event.RestartRequested(var why) ->
                    signals.add(
                            cluster.local().state() == WatchdogState.LEADER
                                    ? new Signal.Restart(why)
                                    : new Signal.Shutdown(why));
            case Event.VipLeft(var left, var detail) ->
                    signals.add(new Signal.VipLeft(left, detail));
        }
    }

    private void reloaded(WatchdogConfig config) {
        cluster.config(config);
        cluster.out().info(NoticeCode.RELOADED, "configuration reloaded");
    }

    private void escalationEnded(Event.EscalationEnded end) {
        if (cluster.escalation().upEnded(end.ticket(), end.succeeded(), end.detail())) {
            vipIsImpossible();
        }
        if (cluster.voter().isAwaitedSuccessor() && cluster.escalation().hasAddress()) {
            cluster.sender().announceToVoters();
        }
    }

    // Connections.

    private void linkOpened(RemoteNode node) {
        node.outboundOpened(cluster.now());
        int id = cluster.sender().freshId();
        node.addSent(id);
        node.told(cluster.local().state());
        cluster.out()
                .add(
                        new Effect.SendOutbound(
                                node.id(),
                                id,
                                new PeerMessage.AddNode(cluster.localInfo().info())));
    }

    private void connectFailed(RemoteNode node, boolean refused) {
        node.connectFailed(cluster.now());
        node.refused(refused);
        leases.notReached(node, refused);
    }

    private void peerAccepted(RemoteNode node, int id, NodeInfo info) {
        WatchdogState before = node.state();
        node.inboundOpened();
        node.received(cluster.now());
        if (info.state() == WatchdogState.LOADING) {
            // A new process does not know whom its predecessor had lost.
            node.lostUs(false);
        }
        node.hear(info, cluster.now());
        leases.heard(node, info);
        cluster.restoreMembership(node);
        if (before == WatchdogState.STANDBY && info.state() != WatchdogState.STANDBY) {
            cluster.standbyLeft(node.id());
        }
        switch (before) {
            case SHUTDOWN ->
                    signals.add(new Signal.PacketReceived(node, id, new PeerMessage.AddNode(info)));
            case LOST -> {
                signals.add(new Signal.PacketReceived(node, id, new PeerMessage.AddNode(info)));
                cluster.liveness().find(node);
                node.hear(info, cluster.now());
                signals.add(new Signal.RemoteNodeFound(node));
            }
            default -> greet(node, id);
        }
        if (contradicts(node)) {
            signals.add(new Signal.PacketReceived(node, id, new PeerMessage.NodeInformation(info)));
        }
        signals.add(new Signal.PeerAdmitted(node));
        cluster.liveness().connect(node);
    }

    /// Whether the ADD NODE of a new connection changes who leads: this node's leader no longer does, or a leader
    /// appears while this node has none. It is then handled like a NODE INFO, too.
    private boolean contradicts(RemoteNode node) {
        boolean leads = node.state() == WatchdogState.LEADER;
        return leads ? cluster.leader().isEmpty() : cluster.isLeader(node.id());
    }

    /// Answers the first ADD NODE of a node, if that helps it; native nodes never do. A leader's answer saves the new
    /// node five seconds and harms nobody. Other answers would mislead a native node (deviation 3).
    private void greet(RemoteNode node, int id) {
        boolean newcomerUnderstands = node.runsPgwatchdog() && cluster.leader().isPresent();
        if (cluster.leadsLocally() || newcomerUnderstands) {
            cluster.sender().replyInfo(node.id(), id);
        }
    }

    // Packets.

    private void messageReceived(RemoteNode from, int id, PeerMessage message) {
        from.received(cluster.now());
        if (message instanceof PeerMessage.Plain plain
                && plain.type() == PeerMessageType.GOING_DOWN) {
            lose(from, LostReason.SHUTDOWN);
            return;
        }
        if (message instanceof PeerMessage.Unknown
                || refusesUs(from, id, message)
                || answersQuestion(from, id, message)) {
            return;
        }
        leases.heard(from, id, message);
        boolean reply = cluster.commands().expects(from.id(), id, message);
        boolean info = message.type() == PeerMessageType.NODE_INFO;
        if (!reply || info) {
            deliver(from, id, message);
        }
        if (reply) {
            cluster.commands()
                    .reply(from.id(), id, message, cluster.quota())
                    .ifPresent(this::finished);
        }
    }

    /// Hands an answer to the part that has asked. Each knows its answers by the id of its packets; such an answer
    /// concerns nobody else.
    private boolean answersQuestion(RemoteNode from, int id, PeerMessage message) {
        return cluster.forwards().reply(from.id(), id, message)
                || orders.recovery().answered(from, id, message)
                || failovers.statusSync().answered(from, id, message.type());
    }

    private void deliver(RemoteNode from, int id, PeerMessage message) {
        switch (message) {
            case PeerMessage.FailoverCommand(var request) -> failovers.request(from, id, request);
            case PeerMessage.OnlineRecovery(var phase) -> orders.recovery().heard(from, id, phase);
            case PeerMessage.Malformed malformed
                    when malformed.type() == PeerMessageType.FAILOVER_COMMAND ->
                    failovers.malformedRequest(from, id);
            case PeerMessage.Malformed malformed
                    when malformed.type() == PeerMessageType.ONLINE_RECOVERY ->
                    cluster.sender().error(from.id(), id);
            case PeerMessage.BackendStatusData status ->
                    failovers.statusSync().heard(from, id, status);
            case PeerMessage.FailoverStart(var operation) -> failovers.startHeard(from, operation);
            case PeerMessage.Obsolete(var type) ->
                    failovers.statusSync().heardInterlocked(from, id, type);
            case PeerMessage.AddNode(var news) -> {
                from.hear(news, cluster.now());
                cluster.restoreMembership(from);
                signals.add(new Signal.PacketReceived(from, id, message));
            }
            case PeerMessage.Candidacy _ -> signals.add(new Signal.Candidacy(from, id));
            case PeerMessage.Plain(var type) when type == PeerMessageType.STAND_FOR_COORDINATOR ->
                    signals.add(new Signal.Candidacy(from, id));
            case PeerMessage.Plain(var type) when type == PeerMessageType.DECLARE_COORDINATOR ->
                    signals.add(new Signal.Declaration(from, id));
            default -> signals.add(new Signal.PacketReceived(from, id, message));
        }
    }

    /// Whether this is a REJECT of this node's ADD NODE. Native nodes exit if they get it while loading; this node
    /// logs it and tries again (deviation 1).
    private boolean refusesUs(RemoteNode from, int id, PeerMessage message) {
        boolean refused = message.type() == PeerMessageType.REJECT && from.wasAddSentAs(id);
        if (refused) {
            cluster.out()
                    .error(
                            NoticeCode.PEER_REFUSED_US,
                            from.title()
                                    + " refuses this node's ADD NODE: compare wd_authkey,"
                                    + " hostname"
                                    + cluster.localId()
                                    + ", wd_port"
                                    + cluster.localId()
                                    + ", pgpool_port"
                                    + cluster.localId()
                                    + " and pgpool_node_id on both; trying again");
        }
        return refused;
    }

    void finished(PendingCommands.Finished finished) {
        signals.add(new Signal.CommandFinished(finished));
    }

    // Loss.

    void lose(RemoteNode node, LostReason reason) {
        cluster.liveness().lose(node, reason);
        cluster.escalation().nodeLost(node.id());
        cluster.standbyLeft(node.id());
        signals.add(new Signal.RemoteNodeLost(node));
        cluster.commands().nodeLost(node.id()).forEach(this::finished);
    }

    /// Handles a verdict on a node, from this node's life check or from outside.
    void lifecheck(NodeId id, LifecheckStatus status, String message, boolean fromOutside) {
        if (id.equals(cluster.localId())) {
            switch (status) {
                case DEAD -> signals.add(new Signal.LocalNodeLost(message, fromOutside));
                case ALIVE -> signals.add(new Signal.LocalNodeFound());
                case STARTED -> cluster.local().lifecheckStarted(true);
            }
            return;
        }
        RemoteNode node = cluster.remote(id);
        switch (status) {
            case DEAD -> remoteDead(node);
            case ALIVE -> remoteAlive(node);
            case STARTED -> {}
        }
    }

    private void remoteDead(RemoteNode node) {
        if (node.isActive()) {
            lose(node, LostReason.LIFECHECK);
        } else if (node.state() == WatchdogState.LOST) {
            cluster.liveness().lostByLifecheckToo(node);
        }
    }

    private void remoteAlive(RemoteNode node) {
        if (node.state() != WatchdogState.LOST) {
            return;
        }
        if (node.isReachable()) {
            cluster.liveness().find(node);
            signals.add(new Signal.RemoteNodeFound(node));
        } else {
            cluster.liveness().lifecheckFound(node);
            cluster.liveness().connect(node);
        }
    }

    // The host and the operator.

    private void network(Event.NetworkReported report) {
        if (report.condition() == NetworkCondition.USABLE) {
            signals.add(new Signal.NetworkUsable());
            if (report.addressAdded()) {
                signals.add(new Signal.AddressAssigned());
            }
            if (!report.vipPresent() && cluster.local().state() == WatchdogState.LEADER) {
                cluster.escalation().reassert();
            }
            return;
        }
        signals.add(
                new Signal.NetworkTrouble(
                        report.condition() == NetworkCondition.NO_ADDRESS
                                ? "the host has only loopback addresses"
                                : "none of the monitored interfaces is up"));
    }

    private void localPgpool(boolean alive, String detail) {
        if (cluster.local().isPoolAlive() == alive) {
            return;
        }
        cluster.local().poolAlive(alive);
        if (alive) {
            cluster.out()
                    .info(
                            NoticeCode.LOCAL_PGPOOL_UP,
                            "the local Pgpool-II answers again: " + detail);
        } else {
            cluster.out()
                    .error(
                            NoticeCode.LOCAL_PGPOOL_DOWN,
                            "the local Pgpool-II is down: "
                                    + detail
                                    + (cluster.waitsForPool()
                                            ? "; this node does not assign the virtual IP, and leads only if no other node can"
                                            : "; this node cannot be the leader"));
            if (cluster.escalation().isKept()) {
                cluster.escalation().down();
            }
        }
        cluster.sender().announce();
    }

    private void outside(boolean reached, String detail) {
        if (cluster.local().isOutsideReached() == reached) {
            return;
        }
        cluster.local().outsideReached(reached);
        if (reached) {
            cluster.out()
                    .info(
                            NoticeCode.OUTSIDE_REACHED,
                            detail + "; this node can be the leader again");
        } else {
            cluster.out()
                    .error(NoticeCode.OUTSIDE_LOST, detail + "; this node cannot be the leader");
        }
        cluster.sender().announce();
    }

    private void vipReadiness(boolean ready) {
        int before = cluster.priority();
        cluster.local().vipReady(ready);
        if (cluster.priority() != before) {
            cluster.sender().announce();
        }
        if (!ready && cluster.escalation().cannotRaise()) {
            vipIsImpossible();
        }
    }

    void vipIsImpossible() {
        boolean somebodyElse = !cluster.standbys().isEmpty();
        if (somebodyElse) {
            signals.add(new Signal.Resign("it cannot raise the virtual IP"));
        }
    }
}
