package org.pgwatchdog.core.legacy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.pgwatchdog.core.legacy.message.LegacyMessage;
import org.pgwatchdog.core.legacy.message.PacketKind;

/// One request to several nodes, with their replies (protocol v3, 8.2). Where the refusal of the active node counts, it
/// is asked first; if it does not agree, the other nodes are not asked.
final class BroadcastRequest {
    /// The result of the request at one node.
    enum Verdict {
        AGREED,
        REFUSED,
        /// Connected, but no usable answer.
        FAILED,
        /// No connection: the node is left out, as native nodes do.
        UNREACHED
    }

    /// The reply of one node.
    ///
    /// @param took time from the request to the reply
    record Reply(Member member, Verdict verdict, LegacyMessage answer, Duration took) {}

    private final LegacyMessage request;
    private final PacketKind kind;
    private final boolean allMustAgree;
    private final List<Member> second;
    private final List<Reply> replies = new ArrayList<>();
    private int open;
    private boolean firstStage;

    BroadcastRequest(
            PacketKind kind, LegacyMessage request, List<Member> first, List<Member> second) {
        this.kind = kind;
        this.request = request;
        this.second = List.copyOf(second);
        this.open = first.size();
        this.firstStage = true;
        this.allMustAgree =
                switch (kind) {
                    case STAND_FOR_MASTER,
                            STAND_FOR_LOCK_HOLDER,
                            DECLARE_LOCK_HOLDER,
                            START_RECOVERY ->
                            true;
                    default -> false;
                };
    }

    PacketKind kind() {
        return kind;
    }

    LegacyMessage request() {
        return request;
    }

    List<Reply> replies() {
        return replies;
    }

    /// Records a reply. Returns the nodes to ask next.
    List<Member> note(Reply reply) {
        replies.add(reply);
        open--;
        return advance();
    }

    /// Returns the nodes to ask next: those of the second stage, once all of the first have replied and agreed.
    List<Member> advance() {
        if (open > 0 || !firstStage) {
            return List.of();
        }
        firstStage = false;
        if (!isAgreed()) {
            return List.of();
        }
        open = second.size();
        return second;
    }

    boolean isDone() {
        return open == 0 && !firstStage;
    }

    /// Whether the request was agreed to. True if no node could be reached.
    boolean isAgreed() {
        boolean dissent = has(Verdict.REFUSED) || has(Verdict.FAILED);
        return !dissent || (!allMustAgree && has(Verdict.AGREED));
    }

    private boolean has(Verdict verdict) {
        return replies.stream().anyMatch(reply -> reply.verdict() == verdict);
    }

    /// The nodes that agreed.
    List<Member> agreed() {
        return replies.stream()
                .filter(reply -> reply.verdict() == Verdict.AGREED)
                .map(Reply::member)
                .toList();
    }

    /// Whether every node that was asked and still takes part could be reached.
    boolean hasReachedTheLiving() {
        return noneOfTheLiving(Verdict.UNREACHED);
    }

    /// Whether every node that was asked and still takes part has answered.
    boolean isAnsweredByTheLiving() {
        return hasReachedTheLiving() && noneOfTheLiving(Verdict.FAILED);
    }

    private boolean noneOfTheLiving(Verdict verdict) {
        return replies.stream()
                .noneMatch(reply -> reply.verdict() == verdict && reply.member().isLive());
    }

    /// Whether a node answered with a refusal.
    boolean isRefused() {
        return has(Verdict.REFUSED);
    }

    /// The replies of the nodes that refused.
    List<Reply> refusals() {
        return replies.stream().filter(reply -> reply.verdict() == Verdict.REFUSED).toList();
    }
}
