package org.pgwatchdog.core.placement;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.ClusterSnapshot.VipPhase;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.core.model.WatchdogState;

/// Decides when the local leader hands over to the node beside PostgreSQL's primary. All nodes look at the
/// primary, so a new leader knows whether it has changed often. Times count from any fixed moment. Not thread-safe.
///
/// With `leader_follows_primary = on`, [#successor] moves the leader whenever the roles are apart. With `'at_promotion'`, the
/// other methods move it only at moments when its Pgpool-II has no sessions, or is about to lose them.
public final class PrimaryPlacement {
    /// A primary that has stayed for this long is followed: a failover ends with several changes.
    static final Duration SETTLED = Duration.ofSeconds(10);

    /// The same for a primary that has changed twice within [#FLAPPING_WINDOW].
    static final Duration SETTLED_AFTER_FLAPPING = Duration.ofMinutes(5);

    static final Duration FLAPPING_WINDOW = Duration.ofMinutes(10);

    /// Time until the next try to follow the same primary, if the hand-over did not happen.
    static final Duration RETRY = Duration.ofMinutes(1);

    /// How long after its start a leader waits for the primary's node.
    static final Duration START_MAX = Duration.ofMinutes(5);

    /// How often it must have seen clients before it stops waiting. A single connection can be a health check.
    private static final int CLIENT_SIGHTINGS = 3;

    private static final int NONE = -1;

    private final Deque<Duration> changes = new ArrayDeque<>();
    private int primary = NONE;
    private Duration since = Duration.ZERO;
    private Duration retryFrom = Duration.ZERO;

    /// The backend to which [#retryFrom] applies.
    private int attempted = NONE;

    private @Nullable Duration startedAt;
    private boolean starting = true;
    private int clientSightings;

    /// What a node knows about the hosts. The methods are called only on a leader that could hand over.
    public interface Hosts {
        /// The nodes on the host of a backend.
        Set<NodeId> nodesBeside(int backend);

        /// Whether this node would be at least as suitable a leader as the local one while this backend is the primary.
        boolean isSuitable(NodeId node, int backend);

        /// Whether this backend runs as a primary.
        boolean runsAsPrimary(int backend);

        /// Whether the local Pgpool-II has a client.
        boolean hasClients();
    }

    /// The node that is to lead instead of this one, if any.
    ///
    /// @param now a time that only grows
    /// @param nodesBeside the nodes on the host of a backend
    public Optional<NodeId> successor(
            Duration now, ClusterSnapshot cluster, IntFunction<Set<NodeId>> nodesBeside) {
        look(now, cluster);
        if (!isSettled(now)
                || cluster.vip() != VipPhase.ESCALATED
                || !mayMove(now, cluster, primary)) {
            return Optional.empty();
        }
        return attempt(
                now,
                primary,
                candidates(cluster, nodesBeside.apply(primary)).map(NodeSnapshot::id).findFirst());
    }

    /// The node that is to lead a switchover to this backend, which has passed all checks.
    public Optional<NodeId> beforeSwitchover(
            Duration now, ClusterSnapshot cluster, int backend, Hosts hosts) {
        look(now, cluster);
        return attempt(now, backend, fitTarget(now, cluster, backend, hosts));
    }

    /// The node that is to lead before the local Pgpool-II makes this backend its only one. No session survives that change.
    /// Call it on every node.
    public Optional<NodeId> beforeAttachment(
            Duration now, ClusterSnapshot cluster, int backend, Hosts hosts) {
        look(now, cluster);
        return backend == primary
                ? attempt(now, backend, fitTarget(now, cluster, backend, hosts))
                : Optional.empty();
    }

    /// The node that is to replace the first leader, which was elected before the primary's node had started. Call it from the
    /// start of the process, as long as [#isStarting].
    public Optional<NodeId> atStart(Duration now, ClusterSnapshot cluster, Hosts hosts) {
        look(now, cluster);
        if (startedAt == null) {
            startedAt = now;
            // A restarted leader has kept the address, and perhaps an operator had put it there.
            starting = cluster.vip() == VipPhase.IDLE;
        }
        boolean follows =
                cluster.leader().isPresent()
                        && !leads(cluster)
                        && cluster.quorum().permitsEscalation();
        starting =
                starting
                        && !follows
                        && now.minus(startedAt).compareTo(START_MAX) < 0
                        && !(mayMove(now, cluster, primary)
                                && hosts.nodesBeside(primary).contains(cluster.local()));
        Optional<NodeId> next =
                starting
                        ? fitTarget(now, cluster, primary, hosts)
                                .filter(_ -> hosts.runsAsPrimary(primary))
                        : Optional.empty();
        if (next.isPresent() && hosts.hasClients()) {
            starting = ++clientSightings < CLIENT_SIGHTINGS;
            return Optional.empty();
        }
        return attempt(now, primary, next);
    }

    /// Whether [#atStart] may still name a node.
    public boolean isStarting() {
        return starting;
    }

    /// The backend that is the primary now.
    public int primary() {
        return primary;
    }

    /// The node on the primary's host, if the leader is on another host.
    public static Optional<NodeId> separatedNode(
            ClusterSnapshot cluster, IntFunction<Set<NodeId>> nodesBeside) {
        int backend = primaryOf(cluster);
        if (backend == NONE
                || cluster.leader().isEmpty()
                || !cluster.quorum().permitsEscalation()) {
            return Optional.empty();
        }
        Set<NodeId> beside = nodesBeside.apply(backend);
        return beside.contains(cluster.leader().get())
                ? Optional.empty()
                : beside.stream().min(NodeId::compareTo);
    }

    /// A node announces the priority 0 if it is unfit, or has just failed to assign the virtual IP.
    private Optional<NodeId> fitTarget(
            Duration now, ClusterSnapshot cluster, int backend, Hosts hosts) {
        if (!mayMove(now, cluster, backend)) {
            return Optional.empty();
        }
        return candidates(cluster, hosts.nodesBeside(backend))
                .filter(node -> node.priority() > 0 && node.kind() == NodeSnapshot.Kind.PGWATCHDOG)
                .map(NodeSnapshot::id)
                .filter(id -> hosts.isSuitable(id, backend))
                .findFirst();
    }

    private static Stream<NodeSnapshot> candidates(ClusterSnapshot cluster, Set<NodeId> beside) {
        return beside.contains(cluster.local())
                ? Stream.empty()
                : cluster.nodes().stream()
                        .filter(node -> beside.contains(node.id()) && canLead(node));
    }

    private Optional<NodeId> attempt(Duration now, int backend, Optional<NodeId> next) {
        if (next.isPresent()) {
            attempted = backend;
            retryFrom = now.plus(RETRY);
        }
        return next;
    }

    private void look(Duration now, ClusterSnapshot cluster) {
        int current = primaryOf(cluster);
        // While there is none, the last one may come back.
        if (current != NONE && current != primary) {
            if (primary != NONE) {
                changes.addLast(now);
            }
            primary = current;
            since = now;
            attempted = attempted == current ? current : NONE;
        }
        while (!changes.isEmpty() && now.minus(changes.getFirst()).compareTo(FLAPPING_WINDOW) > 0) {
            changes.removeFirst();
        }
    }

    private static int primaryOf(ClusterSnapshot cluster) {
        return cluster.backends().map(PrimaryPlacement::primaryOf).orElse(NONE);
    }

    private static int primaryOf(BackendStatuses backends) {
        int id = backends.primaryNodeId();
        boolean serves =
                id >= 0 && id < backends.states().size() && backends.states().get(id).isAttached();
        return serves ? id : NONE;
    }

    private boolean isSettled(Duration now) {
        Duration wanted = changes.size() > 1 ? SETTLED_AFTER_FLAPPING : SETTLED;
        return primary != NONE && now.minus(since).compareTo(wanted) >= 0;
    }

    private boolean mayMove(Duration now, ClusterSnapshot cluster, int backend) {
        return leads(cluster)
                && cluster.quorum().permitsEscalation()
                && !cluster.paused()
                && primaryOf(cluster) != NONE
                && (backend != attempted || now.compareTo(retryFrom) >= 0);
    }

    private static boolean leads(ClusterSnapshot cluster) {
        return cluster.leader().filter(cluster.local()::equals).isPresent();
    }

    private static boolean canLead(NodeSnapshot node) {
        return node.joined() && node.reachable() && node.state() == WatchdogState.STANDBY;
    }
}
