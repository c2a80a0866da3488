package org.pgwatchdog.lifecheck.detect;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.pgwatchdog.core.model.Durations;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;

/// Decides by life points which nodes are dead (protocol v4, 15.4; native `check_pgpool_status_by_query`). Not
/// thread-safe. Only the order of the answers counts; time matters only for [#loginTimedOut], and for peers without a first answer
/// ([UnheardPeers]), whose limit is the time in which all points can be lost.
///
/// A failure costs one point, and an answer restores all. A node without points is dead and reported once. Two rules
/// differ from the native ones: a node is judged from its first answer on, instead of when all nodes have answered; and
/// a dead node that answers again is reported alive, which natives never do.
public final class QueryDetector implements UnheardPeers {
    private final int lifePoints;
    private final Duration deadtime;
    private final Map<NodeId, Life> lives = new TreeMap<>();

    /// @param lifePoints `wd_life_point`, 1 or more
    /// @param interval the interval between two queries
    public QueryDetector(int lifePoints, Duration interval, List<NodeId> nodes) {
        this.lifePoints = lifePoints;
        this.deadtime = Durations.times(interval, lifePoints);
        nodes.forEach(this::add);
    }

    /// Adds a node.
    public void add(NodeId node) {
        lives.putIfAbsent(node, new Life());
    }

    /// Discards the state of a node. It is judged again from its next answer on.
    public void forget(NodeId node) {
        lives.replace(node, new Life());
    }

    /// Handles the result of one probe and returns the change that it causes.
    public Optional<LifecheckVerdict> observe(NodeId node, boolean answered) {
        Life life = lives.get(node);
        if (life == null) {
            return Optional.empty();
        }
        if (answered) {
            boolean wasDead = life.dead;
            life.dead = false;
            life.points = lifePoints;
            life.lastTimeout = MonotonicTime.NEVER;
            return wasDead
                    ? Optional.of(new LifecheckVerdict.Alive(node, "node answers queries again"))
                    : Optional.empty();
        }
        if (!life.answers()) {
            return Optional.empty();
        }
        life.points--;
        return life.answers() ? Optional.empty() : Optional.of(life.die(node));
    }

    /// Handles a login at a peer's pgpool that has timed out. From here, a full pgpool looks like one that hangs. The peer can tell them
    /// apart, and leaves the cluster in the second case. It therefore keeps its points for as long as its watchdog sends packets.
    ///
    /// @param began when the query began
    public Optional<LifecheckVerdict> loginTimedOut(NodeId peer, MonotonicTime began) {
        Life life = lives.get(peer);
        if (life == null) {
            return Optional.empty();
        }
        boolean speaks = life.spokeAt.hasReached(life.lastTimeout.earlierOf(began));
        life.lastTimeout = began;
        if (speaks) {
            full(peer);
            return Optional.empty();
        }
        return observe(peer, false);
    }

    /// Handles a pgpool that has no free process. It gets its points back, unless it is dead or has never answered.
    public void full(NodeId node) {
        Life life = lives.get(node);
        if (life != null && life.answers()) {
            life.points = lifePoints;
        }
    }

    /// Handles a pgpool that listens while no pgpool can answer a query. A dead node is alive again: a fenced primary answers
    /// only after a majority of the nodes has returned.
    public Optional<LifecheckVerdict> listens(NodeId node) {
        Life life = lives.get(node);
        return life == null || !life.dead
                ? Optional.empty()
                : observe(node, true)
                        .map(_ ->
                                new LifecheckVerdict.Alive(node, "node accepts connections again"));
    }

    @Override
    public void spoke(MonotonicTime at, NodeId peer) {
        Life life = lives.get(peer);
        if (life != null && life.answers()) {
            life.spokeAt = at;
        } else if (life != null) {
            life.expectation.speak(at);
        }
    }

    @Override
    public List<NodeId> unheard(MonotonicTime now) {
        List<NodeId> silent = new ArrayList<>();
        lives.forEach((peer, life) -> {
            if (!life.answers() && life.expectation.isSilent(now, deadtime)) {
                silent.add(peer);
            }
        });
        return List.copyOf(silent);
    }

    @Override
    public Optional<LifecheckVerdict> unanswered(MonotonicTime began, NodeId peer) {
        Life life = lives.get(peer);
        return life == null || life.answers() || !life.expectation.fail(began)
                ? Optional.empty()
                : Optional.of(life.die(peer));
    }

    /// The points of one node. It has none before its first answer and after its death.
    private static final class Life {
        private final Expectation expectation = new Expectation();
        private int points;
        private boolean dead;
        private MonotonicTime spokeAt = MonotonicTime.ZERO;

        /// When the last query began whose login timed out; never if a query has been answered since.
        private MonotonicTime lastTimeout = MonotonicTime.NEVER;

        boolean answers() {
            return points > 0;
        }

        LifecheckVerdict die(NodeId node) {
            dead = true;
            expectation.end();
            return new LifecheckVerdict.Dead(node, "unable to connect to node");
        }
    }
}
