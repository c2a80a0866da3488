package org.pgwatchdog.core.legacy;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.legacy.message.LegacyMessage;
import org.pgwatchdog.core.legacy.message.LegacyStatus;
import org.pgwatchdog.core.legacy.message.PacketKind;
import org.pgwatchdog.core.model.MonotonicTime;

/// This node stands for election, because no node is active (protocol v3, 10.3). A native candidate becomes active
/// unless a node answers MASTER_EXIST. Here it needs the votes of more than half of the nodes that may be alive. Nodes
/// that are known to be down are asked whether they still are.
final class CandidateState implements LegacyState {
    /// Time after which a refused candidate stands again.
    private static final Duration STAND_RETRY = Duration.ofSeconds(1);

    private final LegacyNode node;
    private @Nullable BroadcastRequest round;
    private @Nullable BroadcastRequest census;

    CandidateState(LegacyNode node) {
        this.node = node;
    }

    @Override
    public LegacyPhase phase() {
        return LegacyPhase.CANDIDATE;
    }

    @Override
    public String why() {
        return "this node is a candidate to become the active node";
    }

    @Override
    public void enter() {
        node.show(LegacyStatus.NORMAL);
        for (Member member : node.members().others()) {
            member.forgetVouching();
        }
        round = node.asks().round(PacketKind.STAND_FOR_MASTER);
        census =
                node.asks()
                        .round(
                                PacketKind.INFO_REQ,
                                node.members().others().stream()
                                        .filter(node.quorum()::needsProofOf)
                                        .toList());
    }

    @Override
    public Optional<LegacyState> next() {
        Optional<String> unfit = node.eligibility().unfit();
        if (unfit.isPresent()) {
            return Optional.of(new DownState(node, unfit.get()));
        }
        if (node.members().master().isPresent() || node.ballot().isGiven()) {
            return Optional.of(new StandbyState(node));
        }
        BroadcastRequest asked = round;
        BroadcastRequest counted = census;
        if (asked == null || counted == null) {
            return Optional.empty();
        }
        if (asked.isRefused()) {
            return asked.isDone() ? Optional.of(refused(asked)) : Optional.empty();
        }
        boolean done = asked.isDone() && counted.isDone();
        if (!node.isHeldBack() && isElected(asked, done)) {
            node.out()
                    .info(
                            NoticeCode.VOTE_CAST,
                            asked.agreed().isEmpty()
                                    ? "no other node is present to vote"
                                    : "elected by " + asked.agreed() + " and this node itself");
            return Optional.of(
                    new ActiveState(node, "elected with " + asked.agreed().size() + " votes"));
        }
        return done ? Optional.of(tooFew(asked)) : Optional.empty();
    }

    /// More than half of the votes decide at once. Fewer may be enough, as in a cluster of two, but count only when all
    /// requests are answered or have timed out.
    private boolean isElected(BroadcastRequest asked, boolean done) {
        return done
                ? node.quorum().areEnough(asked.agreed())
                : node.quorum().areMajority(asked.agreed());
    }

    private LegacyState refused(BroadcastRequest asked) {
        for (BroadcastRequest.Reply refusal : asked.refusals()) {
            if (refusal.answer() instanceof LegacyMessage.Described(_, var record)
                    && !record.identity().equals(refusal.member().identity())
                    && record.status() == LegacyStatus.MASTER) {
                node.members()
                        .find(record.identity())
                        .filter(member -> member.status() == LegacyStatus.INIT)
                        .ifPresent(member -> member.askAt(node.now()));
            }
        }
        Member first = asked.refusals().getFirst().member();
        node.out()
                .complain(
                        NoticeCode.ELECTION_REJECTED,
                        LegacyNode.ELECTION,
                        "not elected: "
                                + first
                                + " has refused, because it knows of an active node or of a better"
                                + " candidate, or does not trust this node; trying again");
        return again();
    }

    private LegacyState tooFew(BroadcastRequest asked) {
        if (node.claimant().isEmpty()) {
            node.complainOfMinority(asked.agreed());
        }
        return again();
    }

    /// Stands again later. A native candidate may never do so.
    private LegacyState again() {
        node.electionGoesOn();
        return new StandbyState(node, node.now().plus(STAND_RETRY));
    }

    @Override
    public MonotonicTime deadline() {
        return MonotonicTime.NEVER;
    }
}
