package org.pgwatchdog.core.machine;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.pgwatchdog.core.cluster.ClusterState;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;

/// Records which standbys have answered a leader's packet about the backend status, and decides whether these are
/// enough. A majority is, because any later majority shares a node with it.
final class StatusAcks {
    private final ClusterState cluster;
    private final List<Question> asked = new ArrayList<>();
    private final TreeSet<NodeId> heard = new TreeSet<>();
    private final TreeSet<NodeId> ignorant = new TreeSet<>();

    StatusAcks(ClusterState cluster) {
        this.cluster = cluster;
    }

    /// A packet that waits for the node's answer; at most one for each node.
    private record Question(NodeId to, int id) {}

    /// Forgets all answers, because a new poll begins.
    void clear() {
        asked.clear();
        heard.clear();
        ignorant.clear();
    }

    /// Records that this packet waits for the node's answer. An older one no longer does.
    void asked(NodeId node, int id) {
        asked.removeIf(question -> question.to().equals(node));
        asked.add(new Question(node, id));
        heard.remove(node);
        ignorant.remove(node);
    }

    /// Records an answer.
    ///
    /// @return false if no packet waits for it
    boolean answered(NodeId from, int id) {
        return asked.remove(new Question(from, id)) && heard.add(from);
    }

    /// Records the answer of a node that knows nothing because it has just started.
    ///
    /// @return false if no packet waits for it
    boolean knowsNothing(NodeId from, int id) {
        return answered(from, id) && ignorant.add(from);
    }

    /// The standbys that have not answered yet.
    List<NodeId> silent() {
        return cluster.standbys().stream().filter(standby -> !heard.contains(standby)).toList();
    }

    /// Whether the nodes that have answered are a majority together with this one. After `patience` it is enough if
    /// all that can answer have done so.
    boolean isEnough(MonotonicTime patience) {

        boolean all =
                cluster.now().hasReached(patience)
                        && silent().stream()
                                .map(cluster::remote)
                                .noneMatch(cluster.pendingFailovers()::exchangesVersionsWith);
        return all
                || isMajority(cluster.standbys().stream().filter(heard::contains).toList(), true);
    }

    /// Whether a majority still has a backend status from before.
    ///
    /// @param here whether this node has one
    boolean isRemembered(boolean here) {
        return isMajority(heard.stream().filter(node -> !ignorant.contains(node)).toList(), here);
    }

    /// Whether all active nodes that can answer have done so.
    boolean isComplete() {
        return cluster.activeVoters().stream()
                .filter(cluster.pendingFailovers()::exchangesVersionsWith)
                .allMatch(node -> heard.contains(node.id()));
    }

    private boolean isMajority(List<NodeId> others, boolean withLocal) {
        return cluster.isMajority(others, withLocal, cluster.witness().vouches());
    }
}
