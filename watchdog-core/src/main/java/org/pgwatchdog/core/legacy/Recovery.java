package org.pgwatchdog.core.legacy;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.pgwatchdog.core.common.RecoveryTexts;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.legacy.message.LegacyMessage;
import org.pgwatchdog.core.legacy.message.PacketKind;
import org.pgwatchdog.core.message.RecoveryLimits;
import org.pgwatchdog.core.message.RecoveryPhase;
import org.pgwatchdog.core.model.MonotonicTime;

/// The second stage of online recovery (protocol v3, 8.5). Meanwhile no pool admits clients, and the life check pauses.
/// It begins on a peer, whose packets do not identify it, or here by an operator's request. It ends by itself if its
/// initiator vanishes.
final class Recovery {
    private final LegacyNode node;
    private final List<Request> requests = new ArrayList<>();
    private Optional<Long> waiting = Optional.empty();
    private boolean active;
    private boolean own;
    private long ticket;
    private MonotonicTime drainEnds = MonotonicTime.NEVER;
    private MonotonicTime ends = MonotonicTime.NEVER;

    /// The request that tells the other nodes of a beginning or an end.
    ///
    /// @param client the operator who waits for their answers; empty if there is none
    private record Request(OptionalLong client, BroadcastRequest round) {
        boolean begins() {
            return round.kind() == PacketKind.START_RECOVERY;
        }
    }

    Recovery(LegacyNode node) {
        this.node = node;
    }

    boolean isActive() {
        return active;
    }

    MonotonicTime deadline() {
        return drainEnds.earlierOf(ends);
    }

    // Requests of a peer.

    /// Begins a recovery for a peer. The answer is sent when the clients have left, or do not leave in time.
    void startRequested(long exchange) {
        if (active) {
            answer(exchange, false);
            return;
        }
        begin("a peer begins online recovery");
        waiting = Optional.of(exchange);
        ticket++;
        drainEnds = node.now().plus(node.config().timing().recoveryTimeout());
        node.out().add(new Effect.DrainClients(ticket));
    }

    /// Answers the peer that began the recovery. If the clients have not left, the recovery is refused and ends here at
    /// once, because not every peer sends the end to a node that refused. (Native nodes do, and wait for it.)
    void drained(long drainTicket, boolean inTime) {
        if (drainTicket != ticket) {
            return;
        }
        boolean refused = waiting.isPresent() && !inTime;
        settle(inTime);
        if (refused) {
            end("a peer's online recovery is refused");
        }
    }

    /// Ends a recovery that a peer began, but not one that began here.
    void endRequested() {
        if (!own) {
            settle(false);
            end("online recovery has ended");
        }
    }

    // Requests of an operator.

    void requested(Event.RecoveryRequested order) {
        boolean begins = order.phase() == RecoveryPhase.START;
        Optional<String> refusal = begins ? whyNotBegin() : whyNotEnd(order.force());
        if (refusal.isPresent()) {
            node.out().add(new Effect.ControlReply(order.client(), false, refusal.get()));
            return;
        }
        if (begins) {
            begin("online recovery started here by the operator");
        } else {
            settle(false);
            end("online recovery ended here by the operator");
        }
        own = begins;
        PacketKind kind = begins ? PacketKind.START_RECOVERY : PacketKind.END_RECOVERY;
        tell(kind, node.members().live(), OptionalLong.of(order.client()));
    }

    private Optional<String> whyNotBegin() {
        String initiator = own ? "this node" : "a peer that does not say who it is";
        return RecoveryTexts.whyNotBegin(ifActive(initiator), isTelling()).or(this::whyNoMember);
    }

    private Optional<String> whyNoMember() {
        return switch (node.phase()) {
            case ACTIVE -> Optional.empty();
            case STANDBY ->
                    node.members().master().isPresent()
                            ? Optional.empty()
                            : Optional.of("no node is active: too few nodes may be there to ask");
            case INIT, CANDIDATE, DOWN, LEAVING ->
                    Optional.of("this node is " + node.phase() + ", neither active nor a standby");
        };
    }

    private Optional<String> whyNotEnd(boolean force) {
        return RecoveryTexts.whyNotEnd(ifActive("another node"), isTelling(), own || force);
    }

    private Optional<String> ifActive(String initiator) {
        return active ? Optional.of(initiator) : Optional.empty();
    }

    private boolean isTelling() {
        return requests.stream().anyMatch(request -> request.client().isPresent());
    }

    private void tell(PacketKind kind, List<Member> targets, OptionalLong client) {
        BroadcastRequest round = node.asks().round(kind, new LegacyMessage.Plain(kind), targets);
        requests.add(new Request(client, round));
    }

    void tick() {
        if (node.now().hasReached(drainEnds)) {
            drained(ticket, false);
        }
        if (node.now().hasReached(ends)) {
            boolean ours = own;
            end("online recovery was never ended; treating it as ended");
            if (ours) {
                tell(PacketKind.END_RECOVERY, node.members().live(), OptionalLong.empty());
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
        String outcome = done ? agreement(request) : dissent(request, others);
        if (!done && request.begins()) {
            end("online recovery did not start: " + outcome);
            tell(PacketKind.END_RECOVERY, possiblyBegun(request.round()), OptionalLong.empty());
        }
        if (request.client().isPresent()) {
            node.out().add(new Effect.ControlReply(request.client().getAsLong(), done, outcome));
        } else if (!done) {
            node.out().warn(NoticeCode.RECOVERY, outcome);
        }
    }

    private static String agreement(Request request) {
        List<Member> agreed = request.round().agreed();
        return RecoveryTexts.agreement(request.begins(), agreed.isEmpty() ? "" : agreed.toString());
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
                                        ? " refuses: "
                                                + RecoveryTexts.causeOfRefusal(isAtOnce(reply))
                                        : " refuses; see its log";
                    });
        }
        if (!request.begins()) {
            text.append("; its clients may still be held back: repeat with --force");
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

    // The state.

    private void settle(boolean ready) {
        waiting.ifPresent(exchange -> answer(exchange, ready));
        waiting = Optional.empty();
        drainEnds = MonotonicTime.NEVER;
    }

    private void begin(String text) {
        active = true;
        ends = node.now().plus(RecoveryLimits.LENGTH_MAX);
        node.out().info(NoticeCode.RECOVERY, text);
        node.out().add(new Effect.RecoveryMode(true));
    }

    /// Ends the recovery. The drivers are told even if none is in progress, because this node may have forgotten a
    /// beginning.
    private void end(String text) {
        own = false;
        ends = MonotonicTime.NEVER;
        if (active) {
            active = false;
            node.out().info(NoticeCode.RECOVERY, text);
        }
        node.out().add(new Effect.RecoveryMode(false));
    }

    private void answer(long exchange, boolean ready) {
        PacketKind kind = ready ? PacketKind.NODE_READY : PacketKind.NODE_FAILED;
        node.out().add(new LegacyEffect.Answer(exchange, new LegacyMessage.Plain(kind)));
    }
}
