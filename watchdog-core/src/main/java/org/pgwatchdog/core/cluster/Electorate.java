package org.pgwatchdog.core.cluster;

import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;

/// Which nodes belong to a cluster that stores its members, and which of them vote (docs/development/adr/0015-stored-members.md). Until
/// the driver reports stored members, all configured nodes vote.
///
/// Each generation of the members has its own range of terms, and a node claims a term only in the range of the generation that it
/// knows. A node never supports a lower term than before. Therefore, once a leader has been elected in one generation, the voters of an
/// earlier one can no longer form a majority, even if some of them never learn of the change.
public final class Electorate {
    private final ClusterState cluster;

    private Event.@Nullable MembersChanged stored;

    private MonotonicTime changedAt = MonotonicTime.ZERO;

    Electorate(ClusterState cluster) {
        this.cluster = cluster;
    }

    /// Whether the stored members apply instead of the configured nodes.
    boolean isStored() {
        return stored != null;
    }

    public long generation() {
        return stored == null ? 0 : stored.generation();
    }

    /// When this process learned of the current generation; zero if there is none.
    MonotonicTime changedAt() {
        return changedAt;
    }

    public void adopt(Event.MembersChanged next) {
        stored = next;
        changedAt = cluster.now();
        cluster.setRemotes(next.members());
        cluster.permits().inherited().forgetReports();
        cluster.remotes().forEach(node -> node.permitExpiry().forget());
        cluster.consensus().clear();
    }

    /// Whether this node counts toward a majority.
    public boolean votes(NodeId node) {
        return mayLead(node) || (stored != null && stored.formerVoters().contains(node));
    }

    /// A node that is losing its vote hands the leadership over while it still has one.
    boolean mayLead(NodeId node) {
        return stored == null || stored.voters().contains(node);
    }

    /// Whether the stored members give no other node a vote.
    public boolean isAlone() {
        return isStored() && cluster.remoteVoters().isEmpty();
    }

    /// Whether two sets of voters must agree.
    boolean isJoint() {
        return stored != null && !stored.voters().equals(stored.formerVoters());
    }

    /// Whether these nodes include a majority of the voters, and one of the former voters. Only for stored members.
    boolean isMajority(Predicate<NodeId> supports) {
        Event.MembersChanged members = Objects.requireNonNull(stored);
        return isMajorityOf(members.voters(), supports)
                && isMajorityOf(members.formerVoters(), supports);
    }

    private boolean isMajorityOf(List<NodeId> voters, Predicate<NodeId> supports) {
        return cluster.rules()
                .isMajority(voters.size(), (int) voters.stream().filter(supports).count(), false);
    }

    /// The term after which those of this generation begin.
    long baseTerm() {
        return generation() * Event.MembersChanged.TERMS;
    }

    /// Whether the local node may lead in this term. A term of a later generation shows that it has missed a change.
    boolean mayClaim(long term) {
        boolean canHaveGenerations = isStored() || cluster.config().failover().promotesByRecord();
        return !canHaveGenerations
                || (votes(cluster.localId())
                        && Event.MembersChanged.generationOf(term) == generation());
    }
}
