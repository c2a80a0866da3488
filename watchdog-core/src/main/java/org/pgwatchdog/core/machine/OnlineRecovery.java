package org.pgwatchdog.core.machine;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.cluster.ClusterState;
import org.pgwatchdog.core.cluster.ForwardedRequests;
import org.pgwatchdog.core.cluster.RemoteNode;
import org.pgwatchdog.core.common.CoreNode;
import org.pgwatchdog.core.common.RecoveryStage;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.message.PeerMessageType;
import org.pgwatchdog.core.message.RecoveryLimits;
import org.pgwatchdog.core.message.RecoveryPhase;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.WatchdogState;

/// The second stage of online recovery (protocol v4, 13.1). The node that begins it asks all others to keep clients out of
/// their pgpools until it ends.
final class OnlineRecovery extends RecoveryStage<OnlineRecovery.Waiting> {
    private static final String NO_QUORUM =
            "the cluster has no quorum: nodes that cannot be reached would keep accepting clients";

    private final ClusterState cluster;
    private Optional<String> initiator = Optional.empty();
    private @Nullable Question question;

    /// The nodes that were asked to hold back their clients, until they have been told the end. One that was gone then
    /// is told when it is back: its clients may still be kept out.
    private final TreeSet<NodeId> asked = new TreeSet<>();

    /// A peer that waits until the clients of the local pgpool are gone.
    ///
    /// @param id of its packet
    record Waiting(NodeId peer, int id) {}

    OnlineRecovery(ClusterState cluster) {
        this.cluster = cluster;
    }

    @Override
    protected CoreNode node() {
        return cluster;
    }

    @Override
    public boolean isActive() {
        return initiator.isPresent();
    }

    @Override
    protected void forgetInitiator() {
        initiator = Optional.empty();
    }

    private void beginBy(String name) {
        initiator = Optional.of(name);
        begin("online recovery started by " + name);
    }

    // Another node begins or ends one.

    /// Handles the start or end of another node's recovery. If pgpool itself replicates to the backends, the start is
    /// answered once the clients of the local pgpool are gone, or will not go. The end does not affect a recovery
    /// that began here.
    void heard(RemoteNode from, int id, RecoveryPhase phase) {
        if (phase == RecoveryPhase.END) {
            cluster.sender().accept(from.id(), id);
            if (!own) {
                abort("online recovery ended by " + from.quotedName());
            }
        } else if (isActive()) {
            cluster.sender().reject(from.id(), id);
        } else if (cluster.config().failover().pgpoolReplicates()) {
            beginBy(from.quotedName());
            drainFor(new Waiting(from.id(), id));
        } else {
            cluster.sender().accept(from.id(), id);
            beginBy(from.quotedName());
        }
    }

    @Override
    protected void answerWaiting(Waiting waiting, boolean ready) {
        cluster.sender().acceptIf(ready, waiting.peer(), waiting.id());
    }

    // An operator begins or ends one here.

    void requested(Event.RecoveryRequested order) {
        if (!admits(order, initiator, question != null)) {
            return;
        }
        boolean begins = order.phase() == RecoveryPhase.START;
        List<RemoteNode> others = cluster.activeRemotes();
        if (begins) {
            beginBy("this node");
        } else {
            abort("online recovery ended by the operator");
        }
        own = begins;
        others.forEach(begins ? node -> asked.add(node.id()) : this::told);
        int id = cluster.sender().freshId();
        question = new Question(order, others, id, cluster.now());
        for (RemoteNode other : others) {
            cluster.sender().reply(other.id(), id, new PeerMessage.OnlineRecovery(order.phase()));
        }
        conclude();
    }

    @Override
    protected Optional<String> whyNoMember() {
        WatchdogState state = cluster.local().state();
        boolean member = state == WatchdogState.LEADER || state == WatchdogState.STANDBY;
        if (!member || cluster.leader().isEmpty()) {
            return Optional.of(
                    "this node is "
                            + state.label()
                            + ", and is not a member of a cluster with a leader");
        }
        return leaderHasQuorum() ? Optional.empty() : Optional.of(NO_QUORUM);
    }

    private boolean leaderHasQuorum() {
        return cluster.snapshot(cluster.now()).quorum().permitsEscalation();
    }

    /// Handles a packet that answers the operator's question.
    ///
    /// @return false if it answers none
    boolean answered(RemoteNode from, int id, PeerMessage message) {
        if (question == null
                || !(message instanceof PeerMessage.Plain plain)
                || !question.isOwedBy(from, id)) {
            return false;
        }
        boolean known =
                plain.type() == PeerMessageType.ACCEPT
                        || plain.type() == PeerMessageType.REJECT
                        || plain.type() == PeerMessageType.ERROR;
        if (known) {
            question.answered(from, plain.type() == PeerMessageType.ACCEPT, cluster.now());
            conclude();
        }
        return known;
    }

    /// Ends a recovery that nobody else has ended in time, and stops waiting for lost nodes.
    void tick() {
        if (question != null) {
            question.dropLost();
            conclude();
        }
        if (!asked.isEmpty() && !isActive() && question == null) {
            tellEnd(
                    cluster.activeRemotes().stream()
                            .filter(node -> asked.contains(node.id()) && node.isReachable())
                            .toList());
        }
        if (cluster.now().hasReached(ends())) {
            boolean ours = own;
            abort(
                    "online recovery did not end in "
                            + RecoveryLimits.LENGTH_MAX.toMinutes()
                            + " minutes; treating it as ended");
            if (ours) {
                tellEnd(cluster.activeRemotes());
            }
        }
    }

    private void conclude() {
        Question open = question;
        if (open == null || !open.isSettled(cluster.now())) {
            return;
        }
        question = null;
        boolean alone = open.begins() && !leaderHasQuorum();
        boolean done = open.isAgreed() && !alone;
        String outcome = alone ? NO_QUORUM : open.outcome();
        if (!done && open.begins()) {
            end("online recovery did not start: " + outcome);
            open.refused.forEach(node -> asked.remove(node.id()));
            tellEnd(open.possiblyBegun());
        }
        cluster.out().answerOperator(open.client(), done, outcome);
    }

    private void tellEnd(List<RemoteNode> nodes) {
        for (RemoteNode node : nodes) {
            told(node);
            cluster.sender().send(node.id(), new PeerMessage.OnlineRecovery(RecoveryPhase.END));
        }
    }

    private void told(RemoteNode node) {
        if (node.isReachable()) {
            asked.remove(node.id());
        }
    }

    /// An operator's order to begin or end online recovery, as sent to all other nodes, and their answers. One refusal
    /// to begin settles it.
    private static final class Question {
        private final Event.RecoveryRequested order;
        private final int id;
        private final MonotonicTime asked;
        private final MonotonicTime deadline;
        private final List<RemoteNode> awaited;
        private final List<RemoteNode> agreed = new ArrayList<>();
        private final List<RemoteNode> refused = new ArrayList<>();
        private final List<RemoteNode> lost = new ArrayList<>();
        private boolean refusedAtOnce;

        Question(
                Event.RecoveryRequested order, List<RemoteNode> others, int id, MonotonicTime now) {
            this.order = order;
            this.awaited = new ArrayList<>(others);
            this.id = id;
            this.asked = now;
            this.deadline =
                    order.phase() == RecoveryPhase.START
                            ? now.plus(order.patience()).plus(ForwardedRequests.FORWARD_TIMEOUT)
                            : now.plus(ForwardedRequests.FORWARD_TIMEOUT);
        }

        long client() {
            return order.client();
        }

        boolean begins() {
            return order.phase() == RecoveryPhase.START;
        }

        boolean isOwedBy(RemoteNode node, int answered) {
            return answered == id && awaited.contains(node);
        }

        void answered(RemoteNode from, boolean accepted, MonotonicTime now) {
            awaited.remove(from);
            (accepted ? agreed : refused).add(from);
            refusedAtOnce |= !accepted && RecoveryLimits.isAtOnce(now.since(asked));
        }

        /// Stops waiting for lost nodes, as native nodes do.
        void dropLost() {
            for (RemoteNode node : List.copyOf(awaited)) {
                if (!node.isActive()) {
                    awaited.remove(node);
                    lost.add(node);
                }
            }
        }

        boolean isSettled(MonotonicTime now) {
            return awaited.isEmpty()
                    || (begins() && !refused.isEmpty())
                    || now.hasReached(deadline);
        }

        boolean isAgreed() {
            return awaited.isEmpty() && refused.isEmpty();
        }

        /// The nodes that may be keeping clients out although the start has failed. A node that refuses at once is busy
        /// with another recovery, which must go on. One that refuses later had begun, but its clients did not leave in
        /// time.
        List<RemoteNode> possiblyBegun() {
            List<RemoteNode> all = new ArrayList<>(agreed);
            all.addAll(awaited);
            if (!refusedAtOnce) {
                all.addAll(refused);
            }
            return all;
        }

        /// The result in words, for the operator.
        String outcome() {
            StringBuilder text = new StringBuilder();
            if (isAgreed()) {
                text.append(agreement(begins(), names(agreed)));
            } else if (!refused.isEmpty()) {
                text.append("refused by ").append(names(refused));
                text.append(begins() ? ": " + causeOfRefusal(refusedAtOnce) : "");
            } else {
                text.append("no answer from ").append(names(awaited));
            }
            if (!lost.isEmpty()) {
                text.append("; nodes lost in the meantime: ").append(names(lost));
            }
            return text.toString();
        }

        private static String names(List<RemoteNode> nodes) {
            return String.join(", ", nodes.stream().map(RemoteNode::title).toList());
        }
    }
}
