package org.pgwatchdog.core.machine;

import java.util.Optional;
import org.pgwatchdog.core.cluster.CoreLimits;
import org.pgwatchdog.core.cluster.LocalNode;
import org.pgwatchdog.core.cluster.PendingCommands;
import org.pgwatchdog.core.cluster.PendingCommands.Ending;
import org.pgwatchdog.core.cluster.RemoteNode;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.message.PeerMessageType;
import org.pgwatchdog.core.model.ClusterSnapshot.VipPhase;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.WatchdogState;

/// The leader (`WD_COORDINATOR`, `watchdog_state_machine_coordinator`; protocol v4, 9.7). It declares itself, sends
/// beacons, counts its standbys, and holds the VIP as long as quorum and lease permit it.
final class LeaderState extends LocalState {
    private final HandOver handOver;
    private final Restart restart;
    private MonotonicTime beaconDue = MonotonicTime.NEVER;

    /// Whether this leader has to raise the VIP when its Pgpool-II is back.
    private boolean lackedPool;

    LeaderState(CommonRules rules) {
        super(rules);
        this.handOver = new HandOver(rules);
        this.restart = new Restart(cluster);
    }

    @Override
    WatchdogState name() {
        return WatchdogState.LEADER;
    }

    @Override
    void enter() {
        cluster.local().settled();
        cluster.forgetLeader();
        cluster.forgetStandbys();
        cluster.resetVoteLifetime();
        cluster.remotes().forEach(RemoteNode::beaconAnswered);
        cluster.computeQuorum();
        cluster.lease().begin();
        cluster.permits().begin();
        beaconDue = cluster.now().plus(CoreLimits.FIRST_BEACON_TIMER);
        cluster.sender()
                .commandToActive(
                        new PeerMessage.Plain(PeerMessageType.DECLARE_COORDINATOR),
                        CoreLimits.ELECTION_COMMAND_TIMEOUT);
        rules.concludeIfLeftAlone(PeerMessageType.DECLARE_COORDINATOR);
    }

    @Override
    void exit() {
        restart.cancel().ifPresent(why -> rules.signals().add(new Signal.Shutdown(why)));
        handOver.cutShort();
        if (!handOver.isAgreed()) {
            cluster.escalation().down();
        }
        cluster.lease().relinquish();
        cluster.lease().releaseTerms();
        cluster.forgetStandbys();
        cluster.forgetLeader();
        rules.failovers().alone();
    }

    @Override
    Next on(Signal signal) {
        return switch (signal) {
            case Signal.CommandFinished(var finished) -> commandFinished(finished);
            case Signal.Timeout _ -> {
                beaconIfDue();
                yield handOver.proceed();
            }
            case Signal.QuorumChanged _ -> {
                quorumChanged();
                yield Next.stay();
            }
            case Signal.LeaseChanged _ -> {
                concludeIfElectedAlone();
                reviewVip();
                yield Next.stay();
            }
            case Signal.VoteStored _ -> handOver.proceed();
            case Signal.RemoteNodeLost(var node) -> {
                handOver.lost(node);
                yield leave(node);
            }
            case Signal.RemoteLostUs(var node) -> leave(node);
            case Signal.RemoteFoundUs(var node) -> {
                cluster.sender().requireReload(node);
                yield Next.stay();
            }
            case Signal.RemoteNodeFound(var node) -> {
                cluster.sender().requestInfo(node.id());
                cluster.sender().requireReload(node);
                yield Next.stay();
            }
            case Signal.HandOver(var successor, var why) -> handOver(successor, why);
            case Signal.Shutdown(var why) -> shutdown(why);
            case Signal.Restart(var why) -> restart(why);
            case Signal.VipLeft(var left, var detail) ->
                    restart.left(left, detail) ? Next.stay() : handOverInstead();
            case Signal.Resign(var why) -> resign(why);
            case Signal.Beat _ -> beat();
            case Signal.Candidacy(var from, var id) -> {
                cluster.sender().reject(from.id(), id);
                yield Next.stay();
            }
            case Signal.Declaration(var from, var id) -> {
                cluster.sender().error(from.id(), id);
                yield Next.stay();
            }
            case Signal.PacketReceived(var from, var id, var message) ->
                    packet(signal, from, id, message);
            default -> rules.standard(signal);
        };
    }

    private Next packet(Signal signal, RemoteNode from, int id, PeerMessage message) {
        return switch (message) {
            case PeerMessage.AddNode _ -> {
                cluster.standbyLeft(from.id());
                yield rules.standard(signal);
            }
            case PeerMessage.IAmLeader beacon -> {
                from.hearBeacon(beacon, cluster.now());
                yield rules.splitBrain().compare(from);
            }
            case PeerMessage.Malformed malformed
                    when malformed.type() == PeerMessageType.IAM_COORDINATOR -> {
                // Native nodes step down here. A broken beacon must not cost the VIP (deviation 2).
                cluster.sender().requestInfo(from.id());
                yield rules.standard(signal);
            }
            case PeerMessage.Plain(var type) when type == PeerMessageType.JOIN_COORDINATOR -> {
                join(from, id);
                yield Next.stay();
            }
            default -> rules.standard(signal);
        };
    }

    private void join(RemoteNode from, int id) {
        if (from.isLostByLifecheck()) {
            cluster.sender().reject(from.id(), id);
            return;
        }
        cluster.sender().accept(from.id(), id);
        cluster.sender()
                .send(from.id(), new PeerMessage.Plain(PeerMessageType.ASK_FOR_POOL_CONFIG));
        cluster.standbyJoined(from.id());
        cluster.lease().askAlso(from.id());
        rules.failovers().welcome(from);
        // A node that joins accepts this leader, even if it has not answered the declaration or
        // never got it. If nobody got the declaration, the first join ends it.
        PendingCommands.Quota quota = cluster.quota();
        boolean enough =
                cluster.standbys().size() >= quota.declaration()
                        || cluster.commands().wentToNobody(PeerMessageType.DECLARE_COORDINATOR);
        Optional<PendingCommands.Finished> ended =
                enough
                        ? cluster.commands().conclude(PeerMessageType.DECLARE_COORDINATOR)
                        : cluster.commands()
                                .agreed(from.id(), PeerMessageType.DECLARE_COORDINATOR, quota);
        ended.ifPresent(finished -> rules.signals().add(new Signal.CommandFinished(finished)));
    }

    /// Nobody can answer a declaration that went to nobody, and a lease from the witness store proves that no other node leads.
    private void concludeIfElectedAlone() {
        PeerMessageType declaration = PeerMessageType.DECLARE_COORDINATOR;
        if (cluster.config().failover().promotesByRecord()
                && cluster.witness().isOn()
                && cluster.commands().wentToNobody(declaration)) {
            cluster.commands()
                    .conclude(declaration)
                    .ifPresent(ended -> rules.signals().add(new Signal.CommandFinished(ended)));
        }
    }

    private Next leave(RemoteNode node) {
        cluster.standbyLeft(node.id());
        return Next.stay();
    }

    private Next commandFinished(PendingCommands.Finished finished) {
        return finished.command().type() == PeerMessageType.DECLARE_COORDINATOR
                ? declarationEnded(finished.ending())
                : beaconEnded(finished);
    }

    private Next declarationEnded(Ending ending) {
        return switch (ending) {
            case Ending.AllReplied _, Ending.TimedOut _ -> declared();
            case Ending.Rejected(var by, var error) -> {
                if (error && isBehind(cluster.remote(by))) {
                    yield declared();
                }
                cluster.out()
                        .warn(
                                NoticeCode.ELECTION_REJECTED,
                                cluster.remote(by).quotedName() + " rejects this node as leader");
                yield rules.startOver();
            }
        };
    }

    private Next declared() {
        cluster.leader(cluster.localId());
        cluster.computeQuorum();
        reviewVip();
        rules.failovers().leads();
        return Next.stay();
    }

    /// Whether a node that refuses the declaration still follows the leader of an older term, while a majority has
    /// elected this one. It will hear of that.
    private boolean isBehind(RemoteNode node) {
        return cluster.lease().isElected()
                && node.lease()
                        .filter(said -> said.record().term() < cluster.lease().electedTerm())
                        .isPresent();
    }

    private Next beaconEnded(PendingCommands.Finished finished) {
        if (finished.ending() instanceof Ending.Rejected(NodeId by, _)) {
            cluster.standbyLeft(by);
            return Next.stay();
        }
        for (NodeId answered : finished.command().accepted()) {
            RemoteNode node = cluster.remote(answered);
            node.beaconAnswered();
            askToJoinAgain(node);
        }
        for (NodeId silent : finished.command().silent()) {
            RemoteNode node = cluster.remote(silent);
            node.beaconMissed();
            if (node.missedBeacons() > 0) {
                cluster.out()
                        .warn(
                                NoticeCode.BEACON_MISSED,
                                node.quotedName()
                                        + " did not answer the beacon ("
                                        + node.missedBeacons()
                                        + " in a row)");
            }
        }
        return Next.stay();
    }

    /// Asks a node to join again that reports STANDBY but is not on the list of standbys. An older NODE INFO from its
    /// other connection arrived after its JOIN and removed it, which nobody would notice otherwise.
    private void askToJoinAgain(RemoteNode node) {
        if (node.state() == WatchdogState.STANDBY && !cluster.standbys().contains(node.id())) {
            cluster.sender().requireReload(node);
        }
    }

    private void quorumChanged() {
        if (!cluster.leadsLocally()) {
            return;
        }
        reviewVip();
        rules.failovers().quorumIs(cluster.hasQuorum());
        cluster.sender().announce();
    }

    /// Raises the VIP if quorum and lease permit it. Drops it if they do not and it may not be kept.
    private void reviewVip() {
        if (!cluster.leadsLocally() || handOver.isUnderWay()) {
            return;
        }
        if (cluster.escalation().mayRaise()) {
            cluster.escalation().up();
        } else if (!mayKeepVip() && !cluster.escalation().isUnguarded()) {
            cluster.escalation().down();
        }
    }

    /// Whether the VIP may stay although the quorum is lost. The lease must still hold, and the cluster must be
    /// paused or consist of pgwatchdog nodes, none of which elects another leader before the lease has ended. Nodes
    /// that miss some heartbeats at the same moment are back long before that.
    private boolean mayKeepVip() {
        if (!cluster.lease().permits()) {
            return false;
        }
        return cluster.pause().paused()
                || (cluster.lease().isOn()
                        && cluster.escalation().phase() == VipPhase.ESCALATED
                        && cluster.remoteVoters().stream().allMatch(RemoteNode::runsPgwatchdog));
    }

    private void beaconIfDue() {
        if (!cluster.now().hasReached(beaconDue)) {
            return;
        }
        int id =
                cluster.sender()
                        .commandToActive(cluster.localInfo().beacon(), CoreLimits.COMMAND_TIMEOUT);
        cluster.lease().ask(id);
        beaconDue = cluster.now().plus(CoreLimits.BEACON_TIMER);
    }

    private Next beat() {
        if (restart.isUnderWay()) {
            return restart.proceed() ? Next.stay() : handOverInstead();
        }
        if (handOver.isUnderWay()) {
            return handOver.proceed();
        }
        if (cluster.waitsForPool() && cluster.mayLead()) {
            return leadWithoutPool();
        }
        if (lackedPool && cluster.local().isPoolAlive()) {
            lackedPool = false;
            reviewVip();
        }
        return cluster.mayLead() || cluster.pause().paused() ? Next.stay() : resign(whyNotLead());
    }

    /// Leads without the VIP until the local Pgpool-II is back, or until a standby has one. A failover is finished first.
    private Next leadWithoutPool() {
        lackedPool = true;
        if (cluster.pause().paused()) {
            return Next.stay();
        }
        boolean relieved =
                cluster.lease().permits()
                        && cluster.pendingFailovers().isIdle()
                        && HandOver.bestSuccessor(cluster)
                                .filter(id ->
                                        cluster.remote(id).priority() > LocalNode.PRIORITY_LAST)
                                .isPresent();
        if (relieved) {
            return resign(whyNotLead());
        }
        cluster.escalation().down();
        return Next.stay();
    }

    // The end of leadership.

    private Next handOver(NodeId successor, String why) {
        if (handOver.isUnderWay() || restart.isUnderWay()) {
            return Next.stay();
        }
        if (HandOver.canSucceed(cluster, successor)) {
            handOver.prepare(successor, why);
            return handOver.proceed();
        }
        cluster.local().handTo(successor);
        cluster.local().standBackUntil(cluster.now().plus(CoreLimits.STAND_BACK));
        return HandOver.resign(rules, why);
    }

    /// Lets the next process of this node lead on, if the other nodes agree.
    private Next restart(String why) {
        if (handOver.isUnderWay() || restart.isUnderWay() || !restart.isPossible()) {
            return shutdown(why);
        }
        restart.begin(why);
        return Next.stay();
    }

    private Next handOverInstead() {
        return restart.cancel().map(this::shutdown).orElse(Next.stay());
    }

    /// Hands over to the best standby before a clean stop. A second request to stop waits for nothing.
    private Next shutdown(String why) {
        var _ = restart.cancel();
        Optional<NodeId> successor = HandOver.bestSuccessor(cluster);
        boolean impatient = handOver.leaves();
        if (impatient || successor.isEmpty() || !cluster.lease().permits()) {
            return rules.standard(new Signal.Shutdown(why));
        }
        cluster.out().info(NoticeCode.SHUTTING_DOWN, "shutdown requested: " + why);
        handOver.thenLeave(why);
        if (!handOver.isUnderWay()) {
            handOver.prepare(successor.get(), "clean stop");
        }
        return handOver.proceed();
    }

    private String whyNotLead() {
        if (!cluster.local().isPoolAlive()) {
            return "its Pgpool-II is down";
        }
        return cluster.local().isOutsideReached()
                ? "its configuration does not allow it to be the leader"
                : "it is isolated from the network";
    }

    /// Gives up leadership because this node cannot serve clients. The VIP goes first.
    private Next resign(String why) {
        if (handOver.isUnderWay() || restart.isUnderWay() || cluster.pause().paused()) {
            return Next.stay();
        }
        Optional<NodeId> successor = HandOver.bestSuccessor(cluster);
        if (successor.isPresent() && cluster.lease().permits()) {
            handOver.release(successor.get(), why);
            return handOver.proceed();
        }
        if (!cluster.isAmongPgwatchdogs() && !cluster.local().isPoolAlive()) {
            handOver.resignSoon(why);
            return Next.stay();
        }
        return HandOver.resign(rules, why);
    }

    @Override
    MonotonicTime deadline() {
        return beaconDue.earlierOf(handOver.deadline()).earlierOf(restart.deadline());
    }
}
