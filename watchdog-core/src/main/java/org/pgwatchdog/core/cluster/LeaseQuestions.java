package org.pgwatchdog.core.cluster;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;

/// The latest requests of a leader or candidate for promises and votes, oldest first. Part of [Lease].
final class LeaseQuestions implements Iterable<LeaseQuestions.Question> {
    /// Requests for votes or promises whose replies a leader still counts; with one more, the oldest is forgotten.
    private static final int LEASE_QUESTIONS_MAX = 16;

    private final Deque<Question> asked = new ArrayDeque<>();

    /// The last one that was sent as a beacon to all standbys by the lease itself.
    private Optional<Question> beacon = Optional.empty();

    void add(Question question) {
        asked.addLast(question);
        if (asked.size() > LEASE_QUESTIONS_MAX) {
            asked.removeFirst();
        }
    }

    /// Marks the last question as a beacon to all standbys.
    void lastWasBeacon() {
        beacon = Optional.ofNullable(asked.peekLast());
    }

    /// The last question if it was a beacon with this term and length, so that one more follower may be asked the
    /// same.
    Optional<Question> openBeacon(long term, Duration length) {
        return beacon.filter(question -> question == asked.peekLast())
                .filter(question -> question.term == term && question.length.equals(length))
                .filter(question -> question.ids.size() <= NodeId.MAX);
    }

    /// When the last question was sent.
    Optional<MonotonicTime> lastAsked() {
        return Optional.ofNullable(asked.peekLast()).map(question -> question.asked);
    }

    /// Whether any question has asked for a longer lease than this.
    boolean anyLongerThan(Duration length) {
        return asked.stream().anyMatch(question -> question.length.compareTo(length) > 0);
    }

    void clear() {
        asked.clear();
        beacon = Optional.empty();
    }

    /// The question that was sent with this id.
    Optional<Question> find(int id) {
        return asked.stream().filter(question -> question.ids.contains(id)).findFirst();
    }

    /// The nodes that gave a promise or vote to any of them.
    SortedSet<NodeId> recentSupporters() {
        TreeSet<NodeId> nodes = new TreeSet<>();
        asked.forEach(question -> nodes.addAll(question.supporters));
        return nodes;
    }

    @Override
    public Iterator<Question> iterator() {
        return asked.iterator();
    }

    /// One request for promises or votes, that is a beacon or a candidacy, and the replies to it so far. [Lease] alone
    /// decides which replies count.
    static final class Question {
        /// Ids of the packets that carried it: one, and one more for each node that joined later.
        final TreeSet<Integer> ids = new TreeSet<>();

        final MonotonicTime asked;
        final long term;
        final Duration length;

        /// The nodes that gave the promise or vote.
        final TreeSet<NodeId> supporters = new TreeSet<>();

        /// The nodes that replied, with a promise or without.
        final TreeSet<NodeId> repliers = new TreeSet<>();

        Question(int id, MonotonicTime asked, long term, Duration length) {
            ids.add(id);
            this.asked = asked;
            this.term = term;
            this.length = length;
        }
    }
}
