package org.pgwatchdog.core.cluster;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.WatchdogState;

/// Requests for the local vote that wait until a promise to another node is over; at most one for each candidate.
final class DeferredVotes {
    private final ClusterState cluster;
    private final List<Question> questions = new ArrayList<>();

    /// A request for the local vote, sent in the packet `id`.
    static final class Question {
        private final RemoteNode candidate;
        private final int id;

        /// Whether the candidate has announced its state STANDING FOR LEADER yet. Its request arrives before that.
        private boolean announced;

        private Question(RemoteNode candidate, int id) {
            this.candidate = candidate;
            this.id = id;
        }

        RemoteNode candidate() {
            return candidate;
        }

        int id() {
            return id;
        }
    }

    DeferredVotes(ClusterState cluster) {
        this.cluster = cluster;
    }

    void add(RemoteNode candidate, int id) {
        questions.removeIf(other -> other.candidate() == candidate);
        questions.add(new Question(candidate, id));
        Voter voter = cluster.voter();
        cluster.out()
                .info(
                        NoticeCode.VOTE_DEFERRED,
                        candidate.quotedName()
                                + " is a candidate for leader; this node cannot vote yet,"
                                + " because its promise to "
                                + voter.boundTo()
                                        .map((NodeId holder) -> "node " + holder)
                                        .orElse("a possible leader from before its restart")
                                + " lasts for another "
                                + voter.boundUntil(candidate.id()).since(cluster.now()).toMillis()
                                + " ms, or until that node is known to have stopped");
    }

    /// Removes and returns the requests that can be answered now. Forgets those whose candidates no longer stand.
    List<Question> due() {
        if (questions.isEmpty()) {
            return List.of();
        }
        questions.removeIf(question -> !stands(question));
        List<Question> due =
                questions.stream()
                        .filter(question ->
                                !cluster.voter().isBoundAgainst(question.candidate().id()))
                        .toList();
        questions.removeAll(due);
        return due;
    }

    private boolean stands(Question question) {
        boolean standing = question.candidate.state() == WatchdogState.STANDING_FOR_LEADER;
        boolean willSaySo = !question.announced && question.candidate.isActive();
        question.announced |= standing;
        return (standing || willSaySo) && cluster.leader().isEmpty();
    }

    MonotonicTime deadline() {
        MonotonicTime next = MonotonicTime.NEVER;
        for (Question question : questions) {
            MonotonicTime until = cluster.voter().boundUntil(question.candidate().id());
            next = next.earlierOf(until.equals(MonotonicTime.ZERO) ? cluster.now() : until);
        }
        return next;
    }

    /// The last beacon that was answered without a promise, because a promise to another node forbade it. The new leader
    /// cannot raise the VIP without this promise. So the beacon is answered again as soon as the old promise is over,
    /// not only when the next one comes.
    static final class BeaconReply {
        private @Nullable RemoteNode leader;
        private int beacon;

        void owe(RemoteNode to, int id) {
            leader = to;
            beacon = id;
        }

        void forget() {
            leader = null;
        }

        /// Answers the beacon again if no promise forbids it any more and its sender still leads.
        void give(ClusterState cluster) {
            RemoteNode to = leader;
            if (to == null || cluster.voter().isBoundAgainst(to.id())) {
                return;
            }
            leader = null;
            if (cluster.isLeader(to.id())) {
                cluster.voter().beacon(to, beacon);
            }
        }

        /// When the answer is due at the latest; never if none is.
        MonotonicTime due(Voter voter) {
            return leader == null ? MonotonicTime.NEVER : voter.boundUntil(leader.id());
        }
    }
}
