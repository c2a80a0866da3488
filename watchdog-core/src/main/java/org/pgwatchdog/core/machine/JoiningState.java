package org.pgwatchdog.core.machine;

import org.pgwatchdog.core.cluster.CoreLimits;
import org.pgwatchdog.core.cluster.RemoteNode;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.message.PeerMessageType;
import org.pgwatchdog.core.model.WatchdogState;

/// Asks all nodes for their state (`WD_JOINING`, `watchdog_state_machine_joining`; protocol v4, 9.3).
final class JoiningState extends LocalState.Timed {
    private static final PeerMessage QUESTION = new PeerMessage.Plain(PeerMessageType.REQUEST_INFO);

    JoiningState(CommonRules rules) {
        super(rules);
    }

    @Override
    WatchdogState name() {
        return WatchdogState.JOINING;
    }

    @Override
    void enter() {
        cluster.forgetLeader();
        setTimer(CoreLimits.STATE_TIMER);
        rules.connectAll();
        cluster.sender().commandToActive(QUESTION, CoreLimits.ELECTION_COMMAND_TIMEOUT);
        askLostNodes();
        rules.concludeIfLeftAlone(PeerMessageType.REQUEST_INFO);
    }

    /// Asks connected nodes that still count as lost. Such a node reported its return while this one was in a state
    /// that ignores it. Only an answer brings it back, and nothing else would ask for one.
    private void askLostNodes() {
        for (RemoteNode node : cluster.remotes()) {
            if (node.state() == WatchdogState.LOST && node.isReachable()) {
                cluster.sender().requestInfo(node.id());
            }
        }
    }

    @Override
    Next on(Signal signal) {
        return switch (signal) {
            case Signal.CommandFinished _, Signal.Timeout _ ->
                    Next.to(new InitializingState(rules));
            case Signal.RemoteNodeFound(var node) -> {
                // If no node was there before, nobody got the question, and it would wait in vain.
                cluster.sender().commandAlso(QUESTION, node.id());
                yield Next.stay();
            }
            case Signal.PeerAdmitted(var node) -> {
                // The node appeared after the question was sent, perhaps to nobody.
                if (node.runsPgwatchdog()) {
                    cluster.sender().commandAlso(QUESTION, node.id());
                }
                yield Next.stay();
            }
            case Signal.PacketReceived(_, _, PeerMessage.NodeInformation _) -> {
                // Once a leader is known, there is nothing left to ask.
                Next next = rules.standard(signal);
                yield next.isStay() && cluster.leader().isPresent()
                        ? Next.to(new InitializingState(rules))
                        : next;
            }
            default -> rules.standard(signal);
        };
    }
}
