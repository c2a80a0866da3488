package org.pgwatchdog.core.rules;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import org.pgwatchdog.core.message.BookMark;
import org.pgwatchdog.core.message.LeaseStanding;
import org.pgwatchdog.core.model.Durations;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.QuorumStatus;
import org.pgwatchdog.core.model.VoteRecord;

/// The decisions on which safety rests: leases, promises, votes and terms (docs/development/leases-and-permits.md). Pure. Nodes in
/// service always use [#STANDARD]. The only other implementations are the simulator's mutants: each has one
/// rule wrong, and the simulator's checkers must notice.
public interface SafetyRules {
    /// One part in this many is the largest clock error that the rules allow for: each host's clock is at most
    /// 1 % faster or slower than real time, a hundred times the error of a quartz clock. Two hosts' clocks run
    /// apart by at most twice that.
    int CLOCK_RATE_DIVISOR = 100;

    /// The correct rules: every method as it is here.
    SafetyRules STANDARD = new SafetyRules() {};

    /// The quorum status of a leader with `standbys` joined standbys (protocol v4, 10.4).
    default QuorumStatus quorum(int members, int standbys, boolean halfVotes) {
        return QuorumPolicy.status(members, standbys, halfVotes);
    }

    /// Whether `supporters` nodes, the local one included, are a majority of `members`. Same arithmetic as the
    /// quorum's.
    default boolean isMajority(int members, int supporters, boolean halfVotes) {
        return supporters > 0
                && QuorumPolicy.status(members, supporters - 1, halfVotes).permitsEscalation();
    }

    /// How long a leader relies on a promise. Shorter than the promise, because the clocks of two hosts may run
    /// apart meanwhile: `(1 - 2/100) / (1 - 1/100) < 1 / (1 + 1/100)`.
    default Duration held(Duration promised) {
        // In nanoseconds, because `Duration` multiplies and divides through `BigDecimal`.
        long nanos = promised.toNanos();
        return Duration.ofNanos(nanos - nanos * 2 / CLOCK_RATE_DIVISOR);
    }

    /// The start of the lease that a promise gives: when the leader asked for it. The promise itself starts
    /// later, on receipt of the question, so it outlasts the lease.
    default MonotonicTime leaseStart(MonotonicTime asked, MonotonicTime answered) {
        return asked;
    }

    /// Until when a promise binds the node that gives it, counted from the receipt of the question.
    default MonotonicTime boundUntil(MonotonicTime received, Duration promised) {
        return received.plus(promised);
    }

    /// Whether a leader whose lease ends at `ends` may still hold the virtual IP.
    default boolean isHeld(MonotonicTime now, MonotonicTime ends) {
        return now.isBefore(ends);
    }

    /// Whether a promise to one node still forbids supporting another.
    default boolean binds(MonotonicTime now, MonotonicTime boundUntil) {
        return now.isBefore(boundUntil);
    }

    /// Whether a leader may start to raise the virtual IP.
    default boolean mayRaise(QuorumStatus quorum, boolean leaseHeld) {
        return quorum.permitsEscalation() && leaseHeld;
    }

    /// Whether a leader that hands over may keep the virtual IP until its successor has it. Only if its own
    /// host and the hosts of all others report that the address may be on two hosts at once.
    default boolean mayOverlap(boolean local, boolean others) {
        return local && others;
    }

    /// Whether a leader has given up its lease to the successor that it names: it has voted for that node.
    default boolean handsOver(LeaseStanding said) {
        return said.grants() > 0;
    }

    /// Until when a leader that hands over may keep the virtual IP for its successor to take it first. Half of
    /// the rest of its lease, so that the address is gone before the lease would have ended.
    default MonotonicTime keptUntil(MonotonicTime now, MonotonicTime leaseEnds) {
        return now.plus(Durations.half(leaseEnds.since(now)));
    }

    /// Whether `candidate` may be supported despite a promise to a leader that hands over to `successor` and
    /// still has the virtual IP. Only the successor may.
    default boolean mayInherit(NodeId candidate, NodeId successor) {
        return candidate.equals(successor);
    }

    /// Whether a node with this vote record may vote for `candidate` in `term`. One vote a term.
    default boolean mayVote(VoteRecord record, long term, NodeId candidate) {
        return term > record.term()
                || (term == record.term()
                        && record.votedFor().filter(candidate::equals).isPresent());
    }

    /// Whether a node with this vote record may give a promise to a leader of `term`. A promise to a leader
    /// that a majority has elected takes no vote; to any other leader the promise is the vote.
    default boolean mayPromise(VoteRecord record, long term, NodeId leader, boolean elected) {
        return elected ? term >= record.term() : mayVote(record, term, leader);
    }

    /// Whether a node that was asked for a promise in `term` has given it to `self`.
    ///
    /// @param said the vote record in its reply
    default boolean isPromise(VoteRecord said, NodeId self, long term) {
        return said.term() == term && said.promisedTo().filter(self::equals).isPresent();
    }

    /// The term of a new candidacy.
    ///
    /// @param known the highest term this node has heard of
    /// @param voted the term of its last vote
    default long nextTerm(long known, long voted) {
        return Math.max(known, voted) + 1;
    }

    /// Whether a promise given in `term` is void because its holder has released all terms up to `released`.
    default boolean isReleased(long released, long term) {
        return released >= term;
    }

    /// Whether `node` may hold the virtual IP on a promise, by what it reports about itself: it claims a term,
    /// has the address, or has not released the last term in which it voted for itself. The state it reports
    /// does not count: a leader that steps down still reports LEADER when it holds nothing any more.
    default boolean mayHold(LeaseStanding said, NodeId node) {
        VoteRecord record = said.record();
        boolean own = record.votedFor().filter(node::equals).isPresent();
        return said.claim() > 0
                || said.hasAddress()
                || (own && !isReleased(said.released(), record.term()));
    }

    /// Whether a refused connection proves that the peer's process is dead. Only if no other connection to it
    /// is up.
    default boolean provesDeath(boolean reachable, boolean refused) {
        return refused && !reachable;
    }

    /// Whether the death of a process voids the promises to it at once. Not if the virtual IP may stay on its
    /// host when the process is killed.
    default boolean deathFrees(boolean lingers) {
        return !lingers;
    }

    /// Whether the leader's process may end and leave the virtual IP on its host for its next process.
    ///
    /// @param promised whether all standbys, who are a majority with the leader, support nobody else meanwhile
    default boolean mayLeave(boolean promised) {
        return promised;
    }

    /// How long a node does not vote after it has started without its stored votes.
    default Duration abstention(Duration lease, Duration deadtime) {
        return lease.plus(deadtime);
    }

    /// Whether a node that has started without its stored votes may be bound by a promise to a node other than
    /// `candidate`.
    ///
    /// @param suspects the nodes that may still hold a promise from an earlier run
    default boolean mayOweAnother(SortedSet<NodeId> suspects, NodeId candidate) {
        return suspects.size() > 1 || !suspects.contains(candidate);
    }

    /// How much of a stored promise binds a node after a restart: all of it, because nobody knows how long the
    /// node was down.
    default Duration remembered(Duration promise) {
        return promise;
    }

    /// From when a permit for a primary counts: from when this node got the beacon whose answer the leader refers to. The
    /// leader got that answer later, and counts from then.
    ///
    /// @param heard when this node got the permit itself
    default MonotonicTime permitStart(MonotonicTime answered, MonotonicTime heard) {
        return answered;
    }

    /// Whether a permit that ends at `until` at the latest is over, so that another primary may be promoted.
    default boolean isPermitOver(MonotonicTime now, MonotonicTime until) {
        return now.hasReached(until);
    }

    /// How long permits of earlier leaders may last after an election.
    ///
    /// @param longest the longest promise that anybody has given them: no lease is longer
    default Duration inheritedPermit(Duration longest) {
        return longest;
    }

    /// How long permits of earlier leaders may last according to one voter.
    ///
    /// @param rest what that voter has reported
    default Duration reportedPermit(Duration rest) {
        return rest;
    }

    /// Until when the promise in a witness store forbids another node to change the record: for its whole length from when
    /// that node first saw this version. The holder counts from when it sent the write, which was earlier.
    default MonotonicTime witnessBoundUntil(MonotonicTime firstSeen, Duration promise) {
        return firstSeen.plus(promise);
    }

    /// Whether the wait for the promise in a witness store begins anew: with every version that differs from the last one.
    default boolean isRenewed(boolean otherVersion) {
        return otherVersion;
    }

    /// Whether a witness store is a member. Only if both nodes have written to it.
    default boolean witnessCounts(List<NodeId> enrolled, NodeId self, NodeId other) {
        return enrolled.contains(self) && enrolled.contains(other);
    }

    /// Whether a leader may write a promise to itself into a witness store. The same rule as for a node.
    default boolean witnessMayPromise(
            VoteRecord record, long term, NodeId leader, boolean elected) {
        return mayPromise(record, term, leader, elected);
    }

    /// Whether a leader that has only a witness store with it may change the backends. Not if the other node is ahead.
    default boolean mayActAlone(Optional<NodeId> ahead, NodeId self) {
        return ahead.filter(node -> !node.equals(self)).isEmpty();
    }

    /// Whether a received backend status replaces the known one.
    default boolean isNews(BookMark received, BookMark known) {
        return received.isAfter(known);
    }

    /// Whether an elected leader of `ownTerm` steps down for a leader of `otherTerm`. The term is 0 for a
    /// leader that no majority elected.
    default boolean givesWay(long ownTerm, long otherTerm) {
        return otherTerm > ownTerm;
    }
}
