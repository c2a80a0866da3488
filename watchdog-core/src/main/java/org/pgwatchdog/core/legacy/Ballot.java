package org.pgwatchdog.core.legacy;

import java.util.Optional;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.legacy.message.LegacyStatus;
import org.pgwatchdog.core.legacy.message.MemberIdentity;
import org.pgwatchdog.core.legacy.message.WallTime;
import org.pgwatchdog.core.model.MonotonicTime;

/// This node's vote (protocol v3, 10.3). Native nodes vote for every candidate. Here a vote binds for a while, so that
/// two candidates cannot both win.
final class Ballot {
    private final LegacyNode node;
    private Optional<MemberIdentity> votedFor = Optional.empty();
    private MonotonicTime until = MonotonicTime.ZERO;

    Ballot(LegacyNode node) {
        this.node = node;
    }

    /// True while a candidate has this node's vote and may still declare itself active.
    boolean isGiven() {
        return votedFor.isPresent() && node.now().isBefore(until);
    }

    MonotonicTime until() {
        return isGiven() ? until : MonotonicTime.NEVER;
    }

    boolean isFree(Member candidate) {
        return !isGiven() || votedFor.filter(candidate.identity()::equals).isPresent();
    }

    /// Votes for a candidate. A voter that is not younger makes itself a second younger than the candidate, as native
    /// nodes expect of each other.
    void give(Member candidate) {
        if (!isGiven()) {
            node.out().info(NoticeCode.VOTE_CAST, "voting for " + candidate);
        }
        reserve(candidate);
        Member self = node.members().self();
        WallTime theirs = candidate.start();
        if (self.start().seconds() <= theirs.seconds() && self.status() == LegacyStatus.NORMAL) {
            self.startAt(theirs.oneSecondLater());
        }
    }

    /// Withholds the vote from all other nodes for a while, because this one may become active or still be active.
    void reserve(Member member) {
        votedFor = Optional.of(member.identity());
        until = node.now().plus(node.rules().voteHold());
    }

    /// Forgets the vote, because a node is active now.
    void clear() {
        votedFor = Optional.empty();
    }
}
