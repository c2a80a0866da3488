package org.pgwatchdog.simulator;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.pgwatchdog.core.model.BackendState;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.core.model.NodeId;

/// Knows which processes can know the current primary database, because they were present at its promotion or heard of
/// it from one that was. A leader with such a process in its cluster must not replace a living primary.
///
/// The rule does not apply if all those processes have ended or are cut off. Only the pools' own backend status is left
/// then, which has no date, like the native `pgpool_status`. Without leases the rule also does not apply to a leader
/// that was cut off without resigning while another leader promoted the current primary, and that still leads after the
/// cut: its status is used, as among natives, because only with leases does a status carry a term that shows which one
/// is older.
final class PrimaryWitnesses {
    private final SimCluster cluster;
    private final Set<NodeLife> witnesses = new LinkedHashSet<>();
    private final Map<NodeLife, Long> leadingSince = new LinkedHashMap<>();
    private boolean anyPromotion;
    private long promotedAt;

    /// Whether the primary was detached without a replacement; there is no primary then.
    private boolean abandoned;

    PrimaryWitnesses(SimCluster cluster) {
        this.cluster = cluster;
    }

    /// Whether this leader can know the current primary.
    boolean areWith(NodeLife leader) {
        if (abandoned) {
            return false;
        }
        if (!anyPromotion || witnesses.contains(leader)) {
            return true;
        }
        boolean ledAllAlong = !cluster.plan.leased() && ledAt(leader, promotedAt);
        return !ledAllAlong && following(leader).stream().anyMatch(witnesses::contains);
    }

    /// Records that a process begins or ends to lead.
    void leads(NodeLife life, boolean now) {
        if (now) {
            leadingSince.put(life, cluster.timeline.now());
        } else {
            leadingSince.remove(life);
        }
    }

    /// Whether the process has led without a break since before that moment.
    boolean ledAt(NodeLife life, long moment) {
        return leadingSince.getOrDefault(life, Long.MAX_VALUE) < moment;
    }

    /// Whether two leaders may work on the same event: without leases, if a database was promoted since the command
    /// began.
    boolean areTooLate(long begun) {
        return !cluster.plan.leased() && anyPromotion && promotedAt >= begun;
    }

    /// Records a new primary and the processes that know it.
    void promoted(List<NodeLife> present) {
        anyPromotion = true;
        promotedAt = cluster.timeline.now();
        abandoned = false;
        witnesses.clear();
        witnesses.addAll(present);
    }

    /// Handles a leader's new backend status.
    void wrote(NodeLife life, BackendStatuses book) {
        if (isBacked(life) || !life.config.failover().whenQuorumExists()) {
            int primary = cluster.databases.primary();
            abandoned = book.states().get(primary) == BackendState.DOWN;
        }
    }

    /// Handles a process that copies the cluster's backend status. If that status does not name the current primary,
    /// the knowledge of it is lost. Without leases, only this process loses it, because it may have replaced a newer
    /// status by an older one. With leases, all processes lose it if a majority has a leader and none of that majority
    /// ever heard of the primary, because their status is then the newer one. With leases, the status of a leader
    /// without a quorum is not kept.
    void copied(NodeLife life, BackendStatuses book) {
        boolean names = book.primaryNodeId() == cluster.databases.primary();
        if (!cluster.plan.leased()) {
            var _ = names ? witnesses.add(life) : witnesses.remove(life);
            return;
        }
        Optional<NodeLife> leader = leaderOf(life).filter(PrimaryWitnesses::isBacked);
        if (names && leader.isPresent()) {
            witnesses.add(life);
        } else if (!names && leader.filter(this::leadsTheIgnorant).isPresent()) {
            witnesses.clear();
        }
    }

    private Optional<NodeLife> leaderOf(NodeLife life) {
        return life.snapshot().leader().flatMap(id -> cluster.hosts.get(id.value()).life());
    }

    private static boolean isBacked(NodeLife leader) {
        return leader.snapshot().quorum().permitsEscalation();
    }

    private boolean leadsTheIgnorant(NodeLife leader) {
        return following(leader).stream().noneMatch(witnesses::contains);
    }

    /// The leader and all processes that follow it and can receive its packets.
    List<NodeLife> following(NodeLife leader) {
        NodeId id = NodeId.of(leader.host.id());
        List<NodeLife> lives = new ArrayList<>(List.of(leader));
        for (SimHost host : cluster.hosts) {
            host.life()
                    .filter(life -> life != leader)
                    .filter(life -> life.snapshot().leader().filter(id::equals).isPresent())
                    .filter(_ -> cluster.network.passes(leader.host, host))
                    .ifPresent(lives::add);
        }
        return lives;
    }
}
