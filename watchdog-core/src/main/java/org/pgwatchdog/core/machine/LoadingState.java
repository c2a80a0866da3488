package org.pgwatchdog.core.machine;

import java.time.Duration;
import org.pgwatchdog.core.cluster.CoreLimits;
import org.pgwatchdog.core.cluster.RemoteNode;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.model.WatchdogState;

/// Starts up: gives the other nodes time to connect before this one asks for their state (`WD_LOADING`,
/// `watchdog_state_machine_loading`; protocol v4, 9.2). A REJECT does not end the process here (deviation 1). An
/// answer that shows the leader ends the state at once.
final class LoadingState extends LocalState.Timed {
    /// How long a majority of nodes that has just started waits for hosts on which no watchdog runs yet, before it
    /// elects a leader. Native nodes do not wait at all.
    private static final Duration LATECOMER_PATIENCE = Duration.ofSeconds(1);

    LoadingState(CommonRules rules) {
        super(rules);
    }

    @Override
    WatchdogState name() {
        return WatchdogState.LOADING;
    }

    @Override
    void enter() {
        setTimer(CoreLimits.STATE_TIMER);
        rules.connectAll();
    }

    @Override
    Next on(Signal signal) {
        return switch (signal) {
            case Signal.Timeout _ ->
                    isAloneWithWitness()
                            ? Next.to(new InitializingState(rules))
                            : rules.startOver();
            case Signal.MembersChanged _ ->
                    cluster.electorate().isAlone() ? rules.startOver() : Next.stay();
            case Signal.PeerAdmitted _ -> {
                waitNoLongerThanNeeded();
                yield everybodyIsHere() ? rules.startOver() : Next.stay();
            }
            case Signal.PacketReceived(_, _, PeerMessage.NodeInformation _) -> {
                Next next = rules.standard(signal);
                yield next.isStay() ? heardSomebody() : next;
            }
            default -> rules.standard(signal);
        };
    }

    private Next heardSomebody() {
        return cluster.leader().isPresent()
                ? Next.to(new InitializingState(rules))
                : rules.startOver();
    }

    /// Shortens the wait if a majority is there, all active nodes run pgwatchdog, and the others are missing. These get a
    /// moment to start, too.
    private void waitNoLongerThanNeeded() {
        long here = cluster.activeVoters().size();
        boolean othersAreDown =
                cluster.remoteVoters().stream()
                        .allMatch(
                                node -> node.isActive() ? node.runsPgwatchdog() : isMissing(node));
        if (othersAreDown && here + 1 >= cluster.votesRequired()) {
            deadline = deadline.earlierOf(cluster.now().plus(LATECOMER_PATIENCE));
        }
    }

    /// A silent host could run a built-in watchdog that leads without a lease. A cluster with a record is meant to continue without
    /// such a host after a power failure, and the stored promises protect the lease of its last leader.
    private boolean isMissing(RemoteNode node) {
        return node.isRefused()
                || (cluster.lease().isOn() && cluster.config().failover().promotesByRecord());
    }

    /// The other of two hosts has had its time to connect, so there is nobody to ask. If it leads, the witness store refuses this node.
    private boolean isAloneWithWitness() {
        return cluster.witness().isOn()
                && cluster.config().failover().promotesByRecord()
                && cluster.activeVoters().isEmpty();
    }

    /// Whether every configured node is active, so that there is nothing left to wait for.
    private boolean everybodyIsHere() {
        return cluster.remoteVoters().stream().allMatch(RemoteNode::isActive);
    }
}
