package org.pgwatchdog.core.machine;

import org.pgwatchdog.core.cluster.CoreLimits;
import org.pgwatchdog.core.cluster.RemoteNode;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.model.LostReason;
import org.pgwatchdog.core.model.WatchdogState;

/// A voter that waits for the winner (`WD_PARTICIPATE_IN_ELECTION`, `watchdog_state_machine_voting`; protocol v4,
/// 9.6).
final class ParticipateInElectionState extends LocalState.Timed {

    ParticipateInElectionState(CommonRules rules) {
        super(rules);
    }

    @Override
    WatchdogState name() {
        return WatchdogState.PARTICIPATING_IN_ELECTION;
    }

    @Override
    void enter() {
        setTimer(CoreLimits.STATE_TIMER);
    }

    @Override
    Next on(Signal signal) {
        return switch (signal) {
            case Signal.Timeout _ -> {
                cluster.activeVoters().stream()
                        .filter(this::isSilentCandidate)
                        .forEach(node -> cluster.liveness().lose(node, LostReason.RECEIVE_TIMEOUT));
                yield rules.startOver();
            }
            case Signal.RemoteNodeLost _ -> nobodyStands() ? rules.startOver() : Next.stay();
            case Signal.Candidacy(var from, var id) -> vote(from, id);
            case Signal.Declaration(var from, var id) -> declared(from, id);
            case Signal.PacketReceived(_, _, PeerMessage.IAmLeader _) -> rules.startOver();
            case Signal.PacketReceived _ -> {
                Next next = rules.standard(signal);
                if (!next.isStay()) {
                    yield next;
                }
                if (cluster.leader().isPresent()) {
                    yield Next.to(new InitializingState(rules));
                }
                yield isInVain() ? rules.startOver() : Next.stay();
            }
            default -> rules.standard(signal);
        };
    }

    /// A candidate whose host has failed would block every election until the life check reports it. With leases, a wrong suspicion is harmless.
    private boolean isSilentCandidate(RemoteNode node) {
        return cluster.voter().isOn()
                && node.lease().isPresent()
                && node.state() == WatchdogState.STANDING_FOR_LEADER
                && node.silence(cluster.now())
                        .filter(silence -> silence.compareTo(CoreLimits.STATE_TIMER) >= 0)
                        .isPresent();
    }

    private Next vote(RemoteNode from, int id) {
        if (rules.outranks(from)) {
            return rules.standAgainst(from, id);
        }
        rules.support(from, id);
        return Next.stay();
    }

    private Next declared(RemoteNode from, int id) {
        if (rules.outranks(from)) {
            return rules.standAgainst(from, id);
        }
        cluster.sender().accept(from.id(), id);
        return Next.to(new InitializingState(rules));
    }

    /// Whether this node waits in vain because nobody stands. Among nodes that vote by terms, two candidates may have
    /// given way to each other.
    private boolean isInVain() {
        boolean allVote =
                cluster.voter().isOn()
                        && cluster.activeVoters().stream()
                                .allMatch(node -> node.lease().isPresent());
        return allVote && cluster.mayLead() && nobodyStands();
    }

    private boolean nobodyStands() {
        return cluster.leader().isEmpty()
                && cluster.activeVoters().stream().noneMatch(RemoteNode::standsOrLeads);
    }
}
