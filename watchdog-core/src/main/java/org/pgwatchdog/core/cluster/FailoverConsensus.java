package org.pgwatchdog.core.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.message.FailoverKind;
import org.pgwatchdog.core.message.FailoverRequest;
import org.pgwatchdog.core.message.FailoverResult;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.WatchdogConfig;

/// Decides failover requests on the leader by quorum and votes (protocol v4, 12.3 and 12.5; native
/// `compute_failover_consensus`, `add_failover`, `service_expired_failovers`).
public final class FailoverConsensus {
    /// Failovers that are voted on at the same time; with one more, the oldest ballot is dropped.
    private static final int BALLOTS_MAX = 256;

    /// How long the leader waits for its review of a vote. Then the vote applies without it.
    private static final Duration REVIEW_MAX = Duration.ofSeconds(8);

    private final ClusterState cluster;
    private final List<Ballot> ballots = new ArrayList<>();

    FailoverConsensus(ClusterState cluster) {
        this.cluster = cluster;
    }

    /// The decision on a request.
    ///
    /// @param result the code for the requester
    /// @param request what to carry out if the result is PROCEED: with the flags of the first vote
    /// @param why the rule that decided, and the voters, for the history
    public record Decision(FailoverResult result, FailoverRequest request, String why) {}

    /// Votes for one failover.
    private static final class Ballot {
        private final FailoverRequest first;
        private final MonotonicTime since;
        private final TreeSet<NodeId> voters = new TreeSet<>();

        /// More than the voters only if a node may vote several times (`allow_multiple_failover_requests_from_node`).
        private int count;

        /// When the review of this vote ends at the latest; zero while it is not being reviewed.
        private MonotonicTime reviewUntil = MonotonicTime.ZERO;

        Ballot(FailoverRequest first, MonotonicTime since) {
            this.first = first;
            this.since = since;
        }

        boolean isInReview() {
            return !reviewUntil.equals(MonotonicTime.ZERO);
        }

        boolean isFromIsolatedLeader(ClusterState cluster) {
            return first.kind() == FailoverKind.DEGENERATE
                    && voters.contains(cluster.localId())
                    && cluster.hasQuarantinedPrimary()
                    && cluster.backends().stream()
                            .anyMatch(known -> first.backendIds().contains(known.primaryNodeId()));
        }

        boolean isFor(FailoverRequest request) {
            return first.kind() == request.kind()
                    && new TreeSet<>(first.backendIds())
                            .equals(new TreeSet<>(request.backendIds()));
        }
    }

    /// Decides the request of `voter`. The first rule that applies decides, in the native order.
    public Decision decide(FailoverRequest request, NodeId voter) {
        WatchdogConfig.Failover rules = cluster.config().failover();
        if (!rules.whenQuorumExists()) {
            return proceed(request, "failover_when_quorum_exists is off");
        }
        if (request.has(FailoverRequest.CONFIRMED)) {
            return proceed(request, "a confirmed request needs no vote");
        }
        if (!cluster.computeQuorum().permitsEscalation()) {
            return new Decision(FailoverResult.NO_QUORUM, request, "there is no quorum");
        }
        if (!cluster.electorate().votes(voter)) {
            return new Decision(
                    FailoverResult.BUILDING_CONSENSUS, request, "node " + voter + " has no vote");
        }
        if (!rules.requireConsensus()) {
            return proceed(request, "failover_require_consensus is off");
        }
        return vote(request, voter, rules.allowMultipleRequests());
    }

    private static Decision proceed(FailoverRequest request, String why) {
        return new Decision(FailoverResult.PROCEED, request, why);
    }

    private Decision vote(FailoverRequest request, NodeId voter, boolean allowMultiple) {
        Ballot ballot =
                ballots.stream()
                        .filter(open -> open.isFor(request))
                        .findFirst()
                        .orElseGet(() -> open(request));
        boolean duplicate = !ballot.voters.add(voter);
        if (!duplicate || allowMultiple) {
            ballot.count++;
        }
        String votes = votesOf(ballot);
        if (ballot.count >= required() && needsReview(ballot)) {
            if (!ballot.isInReview()) {
                ballot.reviewUntil = cluster.now().plus(REVIEW_MAX);
                cluster.out().add(new Effect.ReviewFailover(cluster.primary()));
            }
            return new Decision(
                    FailoverResult.BUILDING_CONSENSUS,
                    request,
                    votes + "; the primary is still running, so the leader checks it again");
        }
        if (ballot.count >= required()) {
            ballots.remove(ballot);
            return proceed(ballot.first, votes);
        }
        FailoverResult result =
                duplicate && !allowMultiple
                        ? FailoverResult.CONSENSUS_MAY_FAIL
                        : FailoverResult.BUILDING_CONSENSUS;
        return new Decision(result, request, votes);
    }

    /// A witness store sees no backend. While it stands in for a node, it agrees.
    private int required() {
        return cluster.votesRequired() - (cluster.witness().vouches() ? 1 : 0);
    }

    private String votesOf(Ballot ballot) {
        return ballot.count + " of " + required() + " votes, from nodes " + ballot.voters;
    }

    private boolean needsReview(Ballot ballot) {
        return cluster.config().failover().reviewsVotes()
                && cluster.permits().endsRunningPrimary(ballot.first);
    }

    /// Removes the vote of a node whose check has succeeded again.
    public void withdraw(FailoverRequest request, NodeId voter) {
        for (Ballot ballot : List.copyOf(ballots)) {
            if (ballot.isFor(request) && ballot.voters.remove(voter)) {
                ballot.count = ballot.voters.size();
                cluster.out()
                        .info(
                                NoticeCode.FAILOVER_DECIDED,
                                "node "
                                        + voter
                                        + " has withdrawn its vote to "
                                        + request.inWords());
                if (ballot.voters.isEmpty()) {
                    ballots.remove(ballot);
                }
            }
        }
    }

    /// Takes the result of a review. After an objection the votes remain, and the next vote begins another review.
    public void reviewed(int primary, String objection) {
        for (Ballot ballot : ballots) {
            if (ballot.isInReview() && ballot.first.backendIds().contains(primary)) {
                ballot.reviewUntil = objection.isEmpty() ? cluster.now() : MonotonicTime.ZERO;
                if (!objection.isEmpty()) {
                    cluster.out()
                            .warn(
                                    NoticeCode.FAILOVER_DECIDED,
                                    "backend " + primary + " is not replaced: " + objection);
                }
            }
        }
    }

    /// Returns a failover whose review has ended without an objection, or has become unnecessary because the primary or its
    /// host has failed meanwhile.
    public Optional<Decision> takeReviewed() {
        for (Ballot ballot : ballots) {
            if (ballot.isInReview()
                    && (cluster.now().hasReached(ballot.reviewUntil) || !needsReview(ballot))) {
                ballot.reviewUntil = MonotonicTime.ZERO;
                if (ballot.count >= required()) {
                    ballots.remove(ballot);
                    return Optional.of(proceed(ballot.first, votesOf(ballot)));
                }
            }
        }
        return Optional.empty();
    }

    private Ballot open(FailoverRequest request) {
        if (ballots.size() >= BALLOTS_MAX) {
            ballots.removeFirst();
        }
        Ballot ballot = new Ballot(request, cluster.now());
        ballots.add(ballot);
        return ballot;
    }

    /// Drops votes that are too old.
    ///
    /// @return true if this node has voted in vain that the primary is down: the others reach it, so one of them
    ///     should lead (protocol v4, 12.8)
    public boolean expire() {
        if (ballots.isEmpty()) {
            return false;
        }
        boolean alone = false;
        for (Ballot ballot : List.copyOf(ballots)) {
            boolean old = cluster.now().since(ballot.since).compareTo(cluster.voteLifetime()) >= 0;
            if (old && !ballot.isInReview()) {
                ballots.remove(ballot);
                alone |= ballot.isFromIsolatedLeader(cluster);
                cluster.out()
                        .info(
                                NoticeCode.FAILOVER_EXPIRED,
                                "failover request to "
                                        + ballot.first.inWords()
                                        + " expired with "
                                        + ballot.count
                                        + " of "
                                        + cluster.votesRequired()
                                        + " votes from nodes "
                                        + ballot.voters);
            }
        }
        return alone;
    }

    public void clear() {
        ballots.clear();
    }
}
