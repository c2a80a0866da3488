package org.pgwatchdog.core.legacy;

import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.pgwatchdog.core.model.MonotonicTime;

/// Decides how many nodes are enough for one of them to be active. Native nodes have no such rule. Here it takes more
/// than half of the cluster; of an even number, also the half that contains the first node by identity.
///
/// A configured node counts unless it is known not to run: its host has refused a connection, or it has answered that
/// it is down, to a request that is not older than the lease. Such a proof must be renewed like the support of running
/// nodes, and a node that starts neither votes nor stands for as long as another may rely on the proof. So any two sets
/// of nodes that are enough at the same time have a node in common, even if they disagree about which nodes are away. A
/// node that has died during the last lease still counts in an election, unless all others are accounted for: another
/// node may be active by the dead node's last answer. A node that joined without being configured counts until it
/// leaves.
///
/// In a cluster of two, one node is enough, as with native nodes. Otherwise a pair could not survive the loss of a
/// host.
final class Quorum {
    private static final int PAIR = 2;

    private final LegacyNode node;

    Quorum(LegacyNode node) {
        this.node = node;
    }

    /// Whether one node is enough whatever happens to the others, so that no absence must be proved.
    boolean needsNobody() {
        int belonging = 1 + node.config().peers().size();
        for (Member member : node.members().all().subList(belonging, node.members().all().size())) {
            belonging += member.isAway() ? 0 : 1;
        }
        return node.config().minorityMayLead() || belonging <= PAIR;
    }

    /// Whether the absence of this node must be proved again and again.
    boolean needsProofOf(Member member) {
        return member.isAway() && member.configured() && !needsNobody();
    }

    /// How many nodes count if the local one is to become active with these supporters.
    int countedWith(List<Member> supporters) {
        return total(isLeftOut(supporters));
    }

    /// Whether these supporters are enough for the local node to become active.
    boolean areEnough(List<Member> supporters) {
        return areEnough(supporters, isLeftOut(supporters));
    }

    /// The nodes that do not count, because their absence is proved. If another node may be active besides these
    /// supporters, only those whose answers no node can rely on any more.
    private Predicate<Member> isLeftOut(List<Member> supporters) {
        MonotonicTime now = node.now();
        boolean anotherMayLead =
                !needsNobody()
                        && node.members().others().stream()
                                .anyMatch(member ->
                                        !supporters.contains(member) && !isKnownAway(member, now));
        Duration settled = node.rules().absenceSettles(node.config().timing());
        return member ->
                isKnownAway(member, now)
                        && (!anotherMayLead
                                || !member.configured()
                                || member.isGoneFor(settled, now));
    }

    /// Whether these supporters would be enough if all nodes that were reported away still are. Then a candidacy is
    /// worthwhile.
    boolean couldBeEnough(List<Member> supporters) {
        return areEnough(supporters, Member::isAway);
    }

    /// Whether the local node and these others are more than half, so that no other node can be active, too.
    boolean areMajority(List<Member> supporters) {
        return 2 * (1 + supporters.size()) > countedWith(supporters);
    }

    /// Whether the local node and these others are more than half of the nodes that may be alive now.
    boolean areMostOfTheLiving(List<Member> supporters) {
        return 2 * (1 + supporters.size()) > total(member -> isKnownAway(member, node.now()));
    }

    /// Until when the local node may be active if each answer counts for the length of the lease: the earliest moment
    /// at which the answers that still count are not enough. Zero: they are not enough now. Never: it needs no answers.
    MonotonicTime heldUntil() {
        if (!holdsAt(node.now())) {
            return MonotonicTime.ZERO;
        }
        TreeSet<MonotonicTime> ends = new TreeSet<>();
        for (Member member : node.members().others()) {
            member.vouched().map(asked -> asked.plus(lease())).ifPresent(ends::add);
            member.gone().map(this::proofEnds).ifPresent(ends::add);
        }
        for (MonotonicTime end : ends.tailSet(node.now(), false)) {
            if (!holdsAt(end)) {
                return end;
            }
        }
        return MonotonicTime.NEVER;
    }

    private boolean holdsAt(MonotonicTime time) {
        List<Member> supporters =
                node.members().others().stream()
                        .filter(member -> !member.isAway() && !member.isOpening(node.now()))
                        .filter(member ->
                                member.vouched()
                                        .filter(asked -> time.isBefore(asked.plus(lease())))
                                        .isPresent())
                        .toList();
        return areEnough(supporters, member -> isKnownAway(member, time));
    }

    private boolean isKnownAway(Member member, MonotonicTime time) {
        return (member.isAway() || member.isOpening(node.now()))
                && (!member.configured()
                        || needsNobody()
                        || member.gone()
                                .filter(asked -> time.isBefore(proofEnds(asked)))
                                .isPresent());
    }

    private MonotonicTime proofEnds(MonotonicTime asked) {
        return asked.plus(node.rules().absenceHolds(lease()));
    }

    private int total(Predicate<Member> away) {
        return 1 + (int) node.members().others().stream().filter(away.negate()).count();
    }

    private boolean areEnough(List<Member> supporters, Predicate<Member> away) {
        List<Member> counting = supporters.stream().filter(away.negate()).toList();
        return needsNobody()
                || node.rules()
                        .areEnough(1 + counting.size(), total(away), haveFirst(counting, away));
    }

    private boolean haveFirst(List<Member> supporters, Predicate<Member> away) {
        Member self = node.members().self();
        Member first = self;
        for (Member member : node.members().others()) {
            if (!away.test(member) && member.identity().compareTo(first.identity()) < 0) {
                first = member;
            }
        }
        return first == self || supporters.contains(first);
    }

    private Duration lease() {
        return node.config().timing().lease();
    }
}
