package org.pgwatchdog.core.machine;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.cluster.Cluster;
import org.pgwatchdog.core.cluster.ForwardedRequests;
import org.pgwatchdog.core.cluster.RemoteNode;
import org.pgwatchdog.core.common.RecoveryTexts;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.message.PeerMessageType;
import org.pgwatchdog.core.message.RecoveryLimits;
import org.pgwatchdog.core.message.RecoveryPhase;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.WatchdogState;

/// The second stage of online recovery (protocol v4, 13.1). The node that begins it asks all others to keep clients
/// out of their pgpools until it ends. It begins here by an operator's order, or on another node. The life check
/// pauses meanwhile. A recovery that nobody ends is ended after [RecoveryLimits#LENGTH_MAX].
final class OnlineRecovery {
    private static final String NO_QUORUM =
            "the cluster has no quorum: nodes that cannot be reached would keep accepting clients";

    private final Cluster cluster;
    private Optional<String> initiator = Optional.empty();
    private boolean own;
    private MonotonicTime ends = MonotonicTime.NEVER;
    private Optional<Waiting> waiting = Optional.empty();
    private long ticket;
    private @Nullable Question question;

    /// The nodes that were asked to hold back their clients, until they have been told the end. One that was gone then
    /// is told when it is back: its clients may still be kept out.
    private final TreeSet<NodeId> asked = new TreeSet<>();

    /// A peer that waits until the clients of the local pgpool are gone.
    ///
    /// @param id of its packet
    private record Waiting(NodeId peer, int id) {}

    OnlineRecovery(Cluster cluster) {
        this.cluster = cluster;
    }

    // Another node begins or ends one.

    /// Handles the start or end of another node's recovery. If pgpool itself replicates to the backends, the start is
    /// answered once the clients of the local pgpool are gone, or will not go. The end does not affect a recovery
    /// that began here.
    void heard(RemoteNode from, int id, RecoveryPhase phase) {
        if (phase == RecoveryPhase.END) {
            cluster.sender().accept(from.id(), id);
            if (!own) {
                settle(false);
                end("online recovery ended by \"" + from.name() + "\"");
            }
        } else if (isUnderWay()) {
            cluster.sender().reject(from.id(), id);
        } else if (cluster.config().failover().pgpoolReplicates()) {
            begin("\"" + from.name() + "\"");
            ticket++;
            waiting = Optional.of(new Waiting(from.id(), id));
            cluster.out().add(new Effect.DrainClients(ticket));
        } else {
            cluster.sender().accept(from.id(), id);
            begin("\"" + from.name() + "\"");
        }
    }

    /// Answers the peer that waits for the clients to be gone. If they are not, this node refuses and takes no part
    /// in the recovery.
    void drained(long drainTicket, boolean drained) {
        if (drainTicket == ticket && waiting.isPresent()) {
            settle(drained);
            if (!drained) {
                end("a peer's online recovery is refused");
            }
        }
    }

    private void settle(boolean ready) {
        waiting.ifPresent(asked -> {
            if (ready) {
                cluster.sender().accept(asked.peer(), asked.id());
            } else {
                cluster.sender().reject(asked.peer(), asked.id());
            }
        });
        waiting = Optional.empty();
    }

    // An operator begins or ends one here.

    void requested(Event.RecoveryRequested order) {
        boolean begins = order.phase() == RecoveryPhase.START;
        Optional<String> refusal =
                begins
                        ? RecoveryTexts.whyNotBegin(initiator, question != null)
                                .or(this::whyNoMember)
                        : RecoveryTexts.whyNotEnd(
                                initiator, question != null, own || order.force());
        if (refusal.isPresent()) {
            answer(order.client(), false, refusal.get());
            return;
        }
        List<RemoteNode> others = cluster.activeRemotes();
        if (begins) {
            begin("this node");
        } else {
            settle(false);
            end("online recovery ended by the operator");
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

    private Optional<String> whyNoMember() {
        WatchdogState state = cluster.local().state();
        boolean member = state == WatchdogState.LEADER || state == WatchdogState.STANDBY;
        if (!member || cluster.leader().isEmpty()) {
            return Optional.of(
                    "this node is " + state.label() + ", no member of a cluster with a leader");
        }
        return hasQuorum() ? Optional.empty() : Optional.of(NO_QUORUM);
    }

    private boolean hasQuorum() {
        return cluster.snapshot(cluster.now()).quorum().permitsEscalation();
    }

    /// Handles a packet that answers the operator's question.
    ///
    /// @return false if it answers none
    boolean answered(RemoteNode from, int id, PeerMessage message) {
        Question open = question;
        if (open == null
                || !(message instanceof PeerMessage.Plain plain)
                || !open.isOwedBy(from, id)) {
            return false;
        }
        boolean known =
                plain.type() == PeerMessageType.ACCEPT
                        || plain.type() == PeerMessageType.REJECT
                        || plain.type() == PeerMessageType.ERROR;
        if (known) {
            open.answered(from, plain.type() == PeerMessageType.ACCEPT, cluster.now());
            conclude();
        }
        return known;
    }

    /// Ends a recovery that nobody else has ended in time, and stops waiting for lost nodes.
    void tick() {
        Question open = question;
        if (open != null) {
            open.dropLost();
            conclude();
        }
        if (!asked.isEmpty() && !isUnderWay() && question == null) {
            tellEnd(
                    cluster.activeRemotes().stream()
                            .filter(node -> asked.contains(node.id()) && node.isReachable())
                            .toList());
        }
        if (cluster.now().hasReached(ends)) {
            boolean ours = own;
            settle(false);
            end(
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
        boolean alone = open.begins() && !hasQuorum();
        boolean done = open.isAgreed() && !alone;
        String outcome = alone ? NO_QUORUM : open.outcome();
        if (!done && open.begins()) {
            end("online recovery did not start: " + outcome);
            open.refused.forEach(node -> asked.remove(node.id()));
            tellEnd(open.possiblyBegun());
        }
        answer(open.client(), done, outcome);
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

    // The state.

    private boolean isUnderWay() {
        return initiator.isPresent();
    }

    private void begin(String name) {
        initiator = Optional.of(name);
        ends = cluster.now().plus(RecoveryLimits.LENGTH_MAX);
        cluster.out().info(NoticeCode.RECOVERY, "online recovery started by " + name);
        cluster.out().add(new Effect.RecoveryMode(true));
    }

    /// Ends a recovery. Tells the drivers even if none is in progress, because this node may have forgotten the
    /// start.
    private void end(String text) {
        own = false;
        ends = MonotonicTime.NEVER;
        if (isUnderWay()) {
            initiator = Optional.empty();
            cluster.out().info(NoticeCode.RECOVERY, text);
        }
        cluster.out().add(new Effect.RecoveryMode(false));
    }

    private void answer(long client, boolean done, String text) {
        cluster.out().add(new Effect.ControlReply(client, done, text));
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
                text.append(RecoveryTexts.agreement(begins(), names(agreed)));
            } else if (!refused.isEmpty()) {
                text.append("refused by ").append(names(refused));
                text.append(begins() ? ": " + RecoveryTexts.causeOfRefusal(refusedAtOnce) : "");
            } else {
                text.append("no answer of ").append(names(awaited));
            }
            if (!lost.isEmpty()) {
                text.append("; lost meanwhile: ").append(names(lost));
            }
            return text.toString();
        }

        private static String names(List<RemoteNode> nodes) {
            List<String> names =
                    nodes.stream()
                            .map(node -> "node " + node.id() + " \"" + node.name() + "\"")
                            .toList();
            return String.join(", ", names);
        }
    }
}
