package org.pgwatchdog.core.legacy;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.core.common.CoreNode;
import org.pgwatchdog.core.common.RecoveryStage;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.legacy.message.LegacyMessage;
import org.pgwatchdog.core.legacy.message.PacketKind;
import org.pgwatchdog.core.message.RecoveryLimits;
import org.pgwatchdog.core.message.RecoveryPhase;
import org.pgwatchdog.core.model.MonotonicTime;

/// The second stage of online recovery (protocol v3, 8.5). The packets of a peer that begins it do not identify that peer;
/// it is answered by the number of its exchange.
final class Recovery extends RecoveryStage<Long> {
    private final LegacyNode node;
    private final List<Request> requests = new ArrayList<>();
    private boolean active;
    private MonotonicTime drainEnds = MonotonicTime.NEVER;

    /// The request that tells the other nodes of a beginning or an end.
    ///
    /// @param client the operator who waits for their answers; empty if there is none
    private record Request(Optional<Long> client, BroadcastRequest round) {
        boolean begins() {
            return round.kind() == PacketKind.START_RECOVERY;
        }
    }

    Recovery(LegacyNode node) {
        this.node = node;
    }

    @Override
    protected CoreNode node() {
        return node;
    }

    @Override
    public boolean isActive() {
        return active;
    }

    @Override
    protected void forgetInitiator() {
        active = false;
    }

    MonotonicTime deadline() {
        return drainEnds.earlierOf(ends());
    }

    // Requests of a peer.

    /// Begins a recovery for a peer. The answer is sent when the clients have left, or do not leave in time.
    void startRequested(long exchange) {
        if (active) {
            answer(exchange, false);
            return;
        }
        active = true;
        begin("another node has started online recovery");
        drainEnds = node.now().plus(node.config().timing().recoveryTimeout());
        drainFor(exchange);
    }

    @Override
    protected void answerWaiting(Long exchange, boolean ready) {
        drainEnds = MonotonicTime.NEVER;
        answer(exchange, ready);
    }

    /// Ends a recovery that a peer began, but not one that began here.
    void endRequested() {
        if (!own) {
            abort("online recovery has ended");
        }
    }

    // Requests of an operator.

    void requested(Event.RecoveryRequested order) {
        boolean begins = order.phase() == RecoveryPhase.START;
        String peer = begins ? "an unidentified node" : "another node";
        Optional<String> initiator =
                active ? Optional.of(own ? "this node" : peer) : Optional.empty();
        if (!admits(order, initiator, isTelling())) {
            return;
        }
        if (begins) {
            active = true;
            begin("online recovery started here by the operator");
        } else {
            abort("online recovery ended here by the operator");
        }
        own = begins;
        PacketKind kind = begins ? PacketKind.START_RECOVERY : PacketKind.END_RECOVERY;
        tell(kind, node.members().live(), Optional.of(order.client()));
    }

    @Override
    protected Optional<String> whyNoMember() {
        return switch (node.phase()) {
            case ACTIVE -> Optional.empty();
            case STANDBY ->
                    node.members().master().isPresent()
                            ? Optional.empty()
                            : Optional.of(
                                    "no node is active: too few nodes may be present to start"
                                            + " online recovery");
            case INIT, CANDIDATE, DOWN, LEAVING ->
                    Optional.of("this node is " + node.phase() + ", neither active nor a standby");
        };
    }

    private boolean isTelling() {
        return requests.stream().anyMatch(request -> request.client().isPresent());
    }

    private void tell(PacketKind kind, List<Member> targets, Optional<Long> client) {
        BroadcastRequest round = node.asks().round(kind, new LegacyMessage.Plain(kind), targets);
        requests.add(new Request(client, round));
    }

    void tick() {
        if (node.now().hasReached(drainEnds)) {
            drainEnded(false);
        }
        if (node.now().hasReached(ends())) {
            boolean ours = own;
            end("online recovery was never ended; treating it as ended");
            if (ours) {
                tell(PacketKind.END_RECOVERY, node.members().live(), Optional.empty());
            }
        }
        for (Request request : List.copyOf(requests)) {
            if (request.round().isDone()) {
                requests.remove(request);
                conclude(request);
            }
        }
    }

    /// Evaluates the answers. Native nodes begin without the nodes that they cannot connect to. Here that takes proof
    /// that no process runs there.
    private void conclude(Request request) {
        List<BroadcastRequest.Reply> others =
                request.round().replies().stream()
                        .filter(reply -> reply.verdict() != BroadcastRequest.Verdict.AGREED)
                        .filter(reply -> reply.member().isLive())
                        .toList();
        boolean done = others.isEmpty();
        String outcome = done ? consent(request) : dissent(request, others);
        if (!done && request.begins()) {
            end("online recovery did not start: " + outcome);
            tell(PacketKind.END_RECOVERY, possiblyBegun(request.round()), Optional.empty());
        }
        if (request.client().isPresent()) {
            node.out().answerOperator(request.client().get(), done, outcome);
        } else if (!done) {
            node.out().warn(NoticeCode.RECOVERY, outcome);
        }
    }

    private static String consent(Request request) {
        List<Member> agreed = request.round().agreed();
        return agreement(request.begins(), agreed.isEmpty() ? "" : agreed.toString());
    }

    private static String dissent(Request request, List<BroadcastRequest.Reply> others) {
        StringBuilder text = new StringBuilder();
        for (BroadcastRequest.Reply reply : others) {
            text.append(text.isEmpty() ? "" : "; ").append(reply.member());
            text.append(
                    switch (reply.verdict()) {
                        case UNREACHED -> " cannot be reached, and may have clients";
                        case FAILED -> " does not answer";
                        case AGREED, REFUSED ->
                                request.begins()
                                        ? " has refused: " + causeOfRefusal(isAtOnce(reply))
                                        : " has refused; see its log";
                    });
        }
        if (!request.begins()) {
            text.append("; its clients may still be blocked: repeat the command with --force");
        }
        return text.toString();
    }

    /// The nodes that may be holding back clients although not all agreed. A node that refuses at once is busy with
    /// another recovery, which must go on. One that refuses later has begun, and waited for its clients in vain.
    private static List<Member> possiblyBegun(BroadcastRequest round) {
        return round.replies().stream()
                .filter(reply ->
                        switch (reply.verdict()) {
                            case AGREED, FAILED -> true;
                            case REFUSED -> !isAtOnce(reply);
                            case UNREACHED -> false;
                        })
                .map(BroadcastRequest.Reply::member)
                .toList();
    }

    private static boolean isAtOnce(BroadcastRequest.Reply reply) {
        return RecoveryLimits.isAtOnce(reply.took());
    }

    private void answer(long exchange, boolean ready) {
        PacketKind kind = ready ? PacketKind.NODE_READY : PacketKind.NODE_FAILED;
        node.out().add(new LegacyEffect.Answer(exchange, new LegacyMessage.Plain(kind)));
    }
}
