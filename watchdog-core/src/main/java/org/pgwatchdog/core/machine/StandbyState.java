package org.pgwatchdog.core.machine;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.core.cluster.CoreLimits;
import org.pgwatchdog.core.cluster.PendingCommands.Ending;
import org.pgwatchdog.core.cluster.RemoteNode;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.message.ClusterServiceCode;
import org.pgwatchdog.core.message.NodeInfo;
import org.pgwatchdog.core.message.PeerExtension;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.message.PeerMessageType;
import org.pgwatchdog.core.model.LostReason;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.WatchdogState;

/// A standby of a leader (`WD_STANDBY`, `watchdog_state_machine_standby`; protocol v4, 9.8).
final class StandbyState extends LocalState.Timed {
    /// A standby asks its leader for a sign of life after this silence.
    private static final Duration LEADER_SILENCE_ASK = Duration.ofSeconds(20);

    /// After this silence a standby treats its leader as lost.
    private static final Duration LEADER_SILENCE_LOST = Duration.ofSeconds(30);

    /// Least time between two REQUEST INFO to a silent leader.
    private static final Duration LEADER_SILENCE_ASK_INTERVAL = Duration.ofSeconds(3);

    private MonotonicTime nextSilenceQuestion = MonotonicTime.ZERO;

    StandbyState(CommonRules rules) {
        super(rules);
    }

    @Override
    WatchdogState name() {
        return WatchdogState.STANDBY;
    }

    @Override
    void enter() {
        cluster.local().settled();
        cluster.escalation().disown();
        setTimer(CoreLimits.IDLE_TIMER);
        join();
    }

    @Override
    void exit() {
        rules.failovers().alone();
    }

    private void join() {
        List<NodeId> target = cluster.remoteLeader().map(RemoteNode::id).stream().toList();
        cluster.sender()
                .command(
                        new PeerMessage.Plain(PeerMessageType.JOIN_COORDINATOR),
                        target,
                        CoreLimits.COMMAND_TIMEOUT);
    }

    @Override
    Next on(Signal signal) {
        return switch (signal) {
            case Signal.CommandFinished(var finished) -> joinEnded(finished.ending());
            case Signal.Timeout _ -> {
                if (cluster.now().hasReached(deadline)) {
                    setTimer(CoreLimits.IDLE_TIMER);
                    rules.failovers().statusSync().ask(false);
                }
                yield checkLeader();
            }
            case Signal.Beat _ -> checkLeader();
            case Signal.ReloadRequired _ -> {
                rules.failovers().alone();
                join();
                yield Next.stay();
            }
            case Signal.RemoteFoundUs(var node) -> {
                cluster.sender().sendInfo(node.id());
                yield Next.stay();
            }
            case Signal.RemoteLostUs(var node) ->
                    cluster.isLeader(node.id()) ? rules.startOver() : Next.stay();
            case Signal.RemoteNodeLost _ ->
                    cluster.leader().isEmpty() ? rules.startOver() : Next.stay();
            case Signal.PacketReceived(var from, _, PeerMessage.AddNode _)
                    when cluster.isLeader(from.id()) ->
                    Next.toAndRedeliver(new JoiningState(rules));
            case Signal.PacketReceived(var from, var id, PeerMessage.IAmLeader _)
                    when !cluster.isLeader(from.id()) -> {
                cluster.sender().broadcastService(ClusterServiceCode.SPLIT_BRAIN, Optional.of(id));
                yield Next.stay();
            }
            case Signal.Candidacy(var from, var id) -> candidacy(from, id);
            case Signal.Declaration(var from, var id) when !cluster.isLeader(from.id()) ->
                    refuse(from, id);
            case Signal.PacketReceived(var from, _, PeerMessage.Plain(var type))
                    when type == PeerMessageType.FAILOVER_END -> {
                rules.failovers().endHeard(from);
                yield Next.stay();
            }
            case Signal.PacketReceived(var from, _, PeerMessage.NodeInformation(var info))
                    when isHandedToUs(from, info) -> {
                from.hear(info, cluster.now());
                tellHandOver(from, "this node");
                cluster.forgetLeader();
                yield Next.to(new StandForLeaderState(rules, Optional.of(from)));
            }
            default -> rules.standard(signal);
        };
    }

    /// Whether the leader steps down and has voted for this node as its successor.
    private boolean isHandedToUs(RemoteNode from, NodeInfo info) {
        boolean ours =
                info.extension()
                        .flatMap(PeerExtension::successor)
                        .filter(cluster.localId()::equals)
                        .isPresent();
        return ours
                && cluster.isLeader(from.id())
                && cluster.voter().isOn()
                && cluster.mayLead()
                && from.grantedTerm() > 0
                && !cluster.voter().isBoundAgainst(cluster.localId());
    }

    private Next candidacy(RemoteNode from, int id) {
        if (isDesignated(from)) {
            // The leader steps down for this candidate, but that message is still on its way.
            cluster.remoteLeader().ifPresent(leader -> tellHandOver(leader, from.quotedName()));
            cluster.forgetLeader();
        }
        if (cluster.leader().isEmpty()) {
            rules.support(from, id);
            return Next.to(new ParticipateInElectionState(rules));
        }
        return refuse(from, id);
    }

    private void tellHandOver(RemoteNode leader, String successor) {
        cluster.out()
                .info(
                        NoticeCode.RESIGNED,
                        "the leader "
                                + leader.quotedName()
                                + " hands leadership over to "
                                + successor);
    }

    private boolean isDesignated(RemoteNode candidate) {
        return cluster.voter().isOn()
                && candidate.lease().isPresent()
                && cluster.isDesignated(candidate.id());
    }

    /// Refuses a candidate because there is a leader, and asks that leader whether it still leads.
    private Next refuse(RemoteNode from, int id) {
        cluster.sender().error(from.id(), id);
        cluster.remoteLeader().ifPresent(leader -> cluster.sender().requestInfo(leader.id()));
        return Next.stay();
    }

    private Next joinEnded(Ending ending) {
        return switch (ending) {
            case Ending.AllReplied _, Ending.TimedOut _ -> {
                cluster.sender().announce();
                cluster.remoteLeader().ifPresent(rules.failovers()::follows);
                yield Next.stay();
            }
            case Ending.Rejected(var by, _) -> {
                RemoteNode leader = cluster.remote(by);
                cluster.out()
                        .warn(
                                NoticeCode.ELECTION_REJECTED,
                                leader.quotedName() + " refuses this node as a standby node");
                // Native nodes try again at once and take seconds for it. This node would ask
                // hundreds of times a second, for as long as the leader's life check does not hear
                // it.
                boolean soon = leader.runsPgwatchdog() || !leader.hasLostUs();
                cluster.forgetLeader();
                yield Next.to(new NetworkIsolationState(rules, soon));
            }
        };
    }

    /// Asks a leader that has been silent for long, and in the end treats it as lost (protocol v4, 10.5).
    private Next checkLeader() {
        Optional<RemoteNode> leader = cluster.remoteLeader();
        if (leader.isEmpty()) {
            return rules.startOver();
        }
        RemoteNode node = leader.get();
        Duration silence = node.silence(cluster.now()).orElse(Duration.ZERO);
        if (silence.compareTo(silenceMax(node)) >= 0) {
            cluster.out()
                    .warn(
                            NoticeCode.LEADER_SILENT,
                            "the leader "
                                    + node.quotedName()
                                    + " has not responded for "
                                    + silence.toMillis()
                                    + " ms; treating it as lost");
            cluster.liveness().lose(node, LostReason.MISSING_BEACON_REPLIES);
            return rules.startOver();
        }
        boolean ask =
                silence.compareTo(LEADER_SILENCE_ASK) >= 0
                        && cluster.now().hasReached(nextSilenceQuestion);
        if (ask) {
            nextSilenceQuestion = cluster.now().plus(LEADER_SILENCE_ASK_INTERVAL);
            cluster.sender().requestInfo(node.id());
        }
        return Next.stay();
    }

    /// How long the leader may be silent. A leader with leases sends several beacons in each, so silence for the
    /// whole deadtime is no accident.
    private Duration silenceMax(RemoteNode leader) {
        return cluster.config()
                .lease()
                .flatMap(times -> leader.lease().map(said -> times.keptBy(said.asks()).deadtime()))
                .filter(deadtime -> deadtime.compareTo(LEADER_SILENCE_LOST) < 0)
                .orElse(LEADER_SILENCE_LOST);
    }

    @Override
    MonotonicTime deadline() {
        Optional<RemoteNode> leader = cluster.remoteLeader();
        MonotonicTime silent =
                leader.flatMap(RemoteNode::lastReceived)
                        .map(heard -> heard.plus(silenceMax(leader.orElseThrow())))
                        .orElse(MonotonicTime.NEVER);
        return deadline.earlierOf(silent);
    }
}
