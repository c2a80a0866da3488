package org.pgwatchdog.core.machine;

import java.util.ArrayDeque;
import java.util.Optional;
import org.pgwatchdog.core.cluster.PendingCommands;
import org.pgwatchdog.core.cluster.RemoteNode;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.model.NodeId;

/// What the machine tells the local state (native `WD_EVENTS`; protocol v4, 8.3).
sealed interface Signal {
    /// A packet that has no signal of its own, after [EventIntake] has done what is the same in every state.
    record PacketReceived(RemoteNode from, int id, PeerMessage message) implements Signal {}

    /// STAND FOR COORDINATOR: a node asks for the vote. What it asks for is already recorded.
    record Candidacy(RemoteNode from, int id) implements Signal {}

    /// DECLARE COORDINATOR: a node declares itself the leader.
    record Declaration(RemoteNode from, int id) implements Signal {}

    /// A cluster command of this node ended.
    record CommandFinished(PendingCommands.Finished finished) implements Signal {}

    /// The state's own deadline has come.
    record Timeout() implements Signal {}

    /// About once a second, and after every event.
    record Beat() implements Signal {}

    /// A peer identified itself on a new inbound connection.
    record PeerAdmitted(RemoteNode node) implements Signal {}

    /// A remote node was lost or has announced its shutdown; its connections are closed.
    record RemoteNodeLost(RemoteNode node) implements Signal {}

    /// A lost node is back.
    record RemoteNodeFound(RemoteNode node) implements Signal {}

    /// The local leader's quorum changed.
    record QuorumChanged() implements Signal {}

    /// The node has adopted stored members, as it does right after its start.
    record MembersChanged() implements Signal {}

    /// An address was assigned to the host.
    record AddressAssigned() implements Signal {}

    /// `#I`: a leader wants this node to join again.
    record ReloadRequired(RemoteNode from) implements Signal {}

    /// `#Y`: a node does not hear this one.
    record RemoteLostUs(RemoteNode node) implements Signal {}

    /// `#Z`: a node hears this one again.
    record RemoteFoundUs(RemoteNode node) implements Signal {}

    /// The life check declares the local node dead.
    ///
    /// @param retries whether the node rejoins by itself after a while, because the verdict came from outside
    record LocalNodeLost(String why, boolean retries) implements Signal {}

    /// The life check declares the local node alive.
    record LocalNodeFound() implements Signal {}

    /// The host has no usable network.
    record NetworkTrouble(String why) implements Signal {}

    /// The host's network is usable.
    record NetworkUsable() implements Signal {}

    /// The local leader has gained a lease.
    record LeaseChanged() implements Signal {}

    /// The driver has stored a vote, or has failed to.
    record VoteStored() implements Signal {}

    /// A promise of this node has ended: it may stand and vote again.
    record PromiseOver() implements Signal {}

    /// Leadership is to be handed over to `successor`, as the operator or the daemon asks.
    record HandOver(NodeId successor, String why) implements Signal {}

    /// Leadership should go to another node.
    record Resign(String why) implements Signal {}

    /// The process is asked to end.
    record Shutdown(String why) implements Signal {}

    /// The leader's process is asked to end, and will be started again at once.
    record Restart(String why) implements Signal {}

    /// The driver has left the VIP on this host for the next process, or has failed to.
    record VipLeft(boolean left, String detail) implements Signal {}

    /// The signals of the current step, first in, first out.
    final class Queue {
        /// Signals handled within one step; more than that is a bug.
        private static final int SIGNALS_PER_STEP_MAX = 1_000;

        private final ArrayDeque<Signal> queue = new ArrayDeque<>();
        private int taken;

        void add(Signal signal) {
            queue.addLast(signal);
        }

        void addFirst(Signal signal) {
            queue.addFirst(signal);
        }

        /// Begins a step.
        void reset() {
            taken = 0;
        }

        Optional<Signal> next() {
            if (queue.isEmpty()) {
                return Optional.empty();
            }
            if (++taken > SIGNALS_PER_STEP_MAX) {
                throw new IllegalStateException(
                        "more than "
                                + SIGNALS_PER_STEP_MAX
                                + " signals in one step; next is "
                                + queue.peekFirst());
            }
            return Optional.of(queue.removeFirst());
        }
    }
}
