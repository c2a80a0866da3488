package org.pgwatchdog.core.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;

/// The order in which nodes take over (protocol v4, 10.1): higher priority first, then earlier start, then lower id.
/// Nodes that started within a second after the first of them count as started at the same time. Pure.
///
/// Start times are compared in groups, not in pairs: of three nodes that started 0.9 s apart, each could otherwise
/// come before the next. So all nodes that know the same compute the same order.
public final class TakeoverOrder {
    /// Nodes that started within this time after the first of them count as started at the same time. Native nodes
    /// compare whole seconds, too.
    private static final Duration SAME_START = Duration.ofSeconds(1);

    private TakeoverOrder() {}

    /// A node that may take over.
    ///
    /// @param startedAt on the clock of the node that compares
    public record Candidate(NodeId id, int priority, MonotonicTime startedAt) {
        static Candidate of(RemoteNode node) {
            return new Candidate(node.id(), node.priority(), node.startedAt());
        }
    }

    /// The candidates in the order in which they take over.
    public static List<NodeId> order(List<Candidate> candidates) {
        List<Candidate> byStart = new ArrayList<>(candidates);
        byStart.sort(
                Comparator.comparingInt((Candidate one) -> -one.priority())
                        .thenComparing(Candidate::startedAt));
        List<NodeId> order = new ArrayList<>();
        for (int from = 0; from < byStart.size(); ) {
            int to = from + 1;
            while (to < byStart.size() && isTie(byStart.get(from), byStart.get(to))) {
                to++;
            }
            byStart.subList(from, to).stream().map(Candidate::id).sorted().forEach(order::add);
            from = to;
        }
        return order;
    }

    private static boolean isTie(Candidate first, Candidate other) {
        return first.priority() == other.priority()
                && other.startedAt().isBefore(first.startedAt().plus(SAME_START));
    }

    /// The joined standbys in the order in which they take over.
    public static List<NodeId> standbys(ClusterState cluster) {
        return primaryHostFirst(
                cluster,
                cluster.standbys().stream().map(id -> Candidate.of(cluster.remote(id))).toList());
    }

    /// How many active pgwatchdog nodes come before the local one.
    public static int placeOfLocal(ClusterState cluster) {
        boolean known = areStartsKnown(cluster);
        List<Candidate> all = new ArrayList<>();
        all.add(
                new Candidate(
                        cluster.localId(),
                        cluster.priority(),
                        known ? cluster.local().startedAt() : MonotonicTime.ZERO));
        for (RemoteNode node : cluster.activeRemotes()) {
            if (node.runsPgwatchdog()) {
                all.add(
                        new Candidate(
                                node.id(),
                                node.priority(),
                                known ? node.startedAt() : MonotonicTime.ZERO));
            }
        }
        return primaryHostFirst(cluster, all).indexOf(cluster.localId());
    }

    /// The same order, but a preferred node comes before the others of its priority (`leader_follows_primary`). This is only a
    /// head start, so nodes that disagree about the primary still elect a leader.
    private static List<NodeId> primaryHostFirst(ClusterState cluster, List<Candidate> candidates) {
        List<NodeId> order = order(candidates);
        for (Candidate one : candidates) {
            if (one.priority() > LocalNode.PRIORITY_LAST && isPreferred(cluster, one.id())) {
                order.remove(one.id());
                order.add(
                        (int)
                                candidates.stream()
                                        .filter(other -> other.priority() > one.priority())
                                        .count(),
                        one.id());
            }
        }
        return order;
    }

    private static boolean isPreferred(ClusterState cluster, NodeId id) {
        int backend = cluster.local().preferredBackend(cluster.backends());
        return backend >= 0
                && (id.equals(cluster.localId())
                                ? cluster.guard().report()
                                : cluster.remote(id).databases())
                        .filter(said -> said.guarded().contains(backend))
                        .isPresent();
    }

    /// Whether all active pgwatchdog nodes report their start to the millisecond. Earlier releases do not, and order
    /// nodes of equal priority by id. While one of these is active, all nodes do the same: nodes that follow
    /// different rules would stand against each other.
    public static boolean areStartsKnown(ClusterState cluster) {
        return cluster.activeRemotes().stream()
                .filter(RemoteNode::runsPgwatchdog)
                .allMatch(RemoteNode::saysItsAge);
    }
}
