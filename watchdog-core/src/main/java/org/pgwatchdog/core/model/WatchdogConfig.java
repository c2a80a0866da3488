package org.pgwatchdog.core.model;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The configuration of the core, validated. A reload creates a new value.
///
/// @param localId this node
/// @param nodes all nodes of the cluster, ordered by their IDs, which have gaps only if the cluster stores its members
/// @param priority `wd_priority`, 0 or more
/// @param mayLead false for a witness with priority 0: it votes but is never a candidate
/// @param delegateIp the VIP as announced to others, empty if none
/// @param nodeName the name announced to others (`<host>:<pgpool port> <sysname> <nodename>`)
/// @param pgpoolVersion the version announced to others, at most 9 characters
/// @param halfVotes `enable_consensus_with_half_votes`
/// @param membership when absent nodes cease to count
/// @param failover how failover requests are decided
/// @param poolConfig what this node answers to ASK FOR POOL CONFIG, and compares others with
/// @param escalationPatience how long an escalation or de-escalation may run before the opposite one starts anyway, and
///     before one without a result counts as failed; follows from `vip_command_timeout` and `aws_api_timeout`
/// @param lease how long a leader may hold the VIP after a beacon that a majority has answered; empty: as long as it
///     leads
public record WatchdogConfig(
        NodeId localId,
        List<NodeAddress> nodes,
        int priority,
        boolean mayLead,
        String delegateIp,
        String nodeName,
        String pgpoolVersion,
        boolean halfVotes,
        Membership membership,
        Failover failover,
        PoolConfig poolConfig,
        Duration escalationPatience,
        Optional<Lease> lease) {
    public WatchdogConfig {
        nodes = List.copyOf(nodes);
        for (int index = 1; index < nodes.size(); index++) {
            if (nodes.get(index).id().compareTo(nodes.get(index - 1).id()) <= 0) {
                throw new IllegalArgumentException(
                        "node ids must increase, found " + nodes.get(index).id() + " at " + index);
            }
        }
        if (nodes.stream().map(NodeAddress::id).noneMatch(localId::equals)) {
            throw new IllegalArgumentException("local node " + localId + " is not configured");
        }
        if (priority < 0) {
            throw new IllegalArgumentException("wd_priority " + priority + " is negative");
        }
    }

    /// A configuration without leases.
    public WatchdogConfig(
            NodeId localId,
            List<NodeAddress> nodes,
            int priority,
            boolean mayLead,
            String delegateIp,
            String nodeName,
            String pgpoolVersion,
            boolean halfVotes,
            Membership membership,
            Failover failover,
            PoolConfig poolConfig,
            Duration escalationPatience) {
        this(
                localId,
                nodes,
                priority,
                mayLead,
                delegateIp,
                nodeName,
                pgpoolVersion,
                halfVotes,
                membership,
                failover,
                poolConfig,
                escalationPatience,
                Optional.empty());
    }

    /// The same configuration with another lease.
    public WatchdogConfig withLease(Optional<Lease> other) {
        return new WatchdogConfig(
                localId,
                nodes,
                priority,
                mayLead,
                delegateIp,
                nodeName,
                pgpoolVersion,
                halfVotes,
                membership,
                failover,
                poolConfig,
                escalationPatience,
                other);
    }

    public NodeAddress localAddress() {
        for (NodeAddress node : nodes) {
            if (node.id().equals(localId)) {
                return node;
            }
        }
        throw new IllegalStateException("the local node is not configured");
    }

    /// The other nodes, ordered by id.
    public List<NodeAddress> remotes() {
        return nodes.stream().filter(node -> !node.id().equals(localId)).toList();
    }

    /// When absent nodes cease to count for the quorum (protocol v4, 10.6). A zero duration means never.
    ///
    /// @param removeShutdownNodes `wd_remove_shutdown_nodes`
    /// @param lostNodeRemoval `wd_lost_node_removal_timeout`
    /// @param noShowNodeRemoval `wd_no_show_node_removal_timeout`
    /// @param witnessStore whether two nodes have a third member in a store (`witness_store`); then a majority is always two
    ///     of these three, whatever the other settings and half votes say
    public record Membership(
            boolean removeShutdownNodes,
            Duration lostNodeRemoval,
            Duration noShowNodeRemoval,
            boolean witnessStore) {
        /// The native default: absent nodes always count.
        public static final Membership FIXED = new Membership(false, Duration.ZERO, Duration.ZERO);

        /// Two nodes and a witness store.
        public static final Membership WITH_WITNESS_STORE =
                new Membership(false, Duration.ZERO, Duration.ZERO, true);

        /// The membership of a cluster without a witness store.
        public Membership(
                boolean removeShutdownNodes, Duration lostNodeRemoval, Duration noShowNodeRemoval) {
            this(removeShutdownNodes, lostNodeRemoval, noShowNodeRemoval, false);
        }
    }

    /// How a leader decides on failover requests (protocol v4, 12.3).
    ///
    /// @param whenQuorumExists `failover_when_quorum_exists`
    /// @param requireConsensus `failover_require_consensus`
    /// @param allowMultipleRequests `allow_multiple_failover_requests_from_node`
    /// @param canExecute whether a bridge is there to carry out failovers
    /// @param pgpoolReplicates whether pgpool itself writes to all backends (`backend_clustering_mode`
    ///     `native_replication` or `snapshot_isolation`), so that online recovery must hold back clients
    /// @param voteLifetime how long votes are valid, from this node's health check settings; at least 15 s
    /// @param promotesByRecord whether managed replication decides by the cluster record which server is promoted when there
    ///     is no primary (`replication_synchronous`); fencing then resumes no former primary
    /// @param leadsWithoutPool whether a node whose Pgpool-II is down may lead if no other node can, so that the primary is still
    ///     fenced and replaced (`primary_ip`); it does not assign the virtual IP
    /// @param reviewsVotes whether the leader checks the evidence once more before it terminates a running primary
    ///     (`manage_replication`)
    public record Failover(
            boolean whenQuorumExists,
            boolean requireConsensus,
            boolean allowMultipleRequests,
            boolean canExecute,
            boolean pgpoolReplicates,
            Duration voteLifetime,
            boolean promotesByRecord,
            boolean leadsWithoutPool,
            boolean reviewsVotes) {
        /// The native minimum (`FAILOVER_COMMAND_FINISH_TIMEOUT`).
        public static final Duration VOTE_LIFETIME_MIN = Duration.ofSeconds(15);

        public static final Failover DEFAULT =
                new Failover(true, true, false, false, false, VOTE_LIFETIME_MIN);

        public Failover {
            if (voteLifetime.compareTo(VOTE_LIFETIME_MIN) < 0) {
                throw new IllegalArgumentException(
                        "vote lifetime " + voteLifetime + " is below 15 s");
            }
        }

        /// The settings of a cluster whose leader acts on the votes alone.
        public Failover(
                boolean whenQuorumExists,
                boolean requireConsensus,
                boolean allowMultipleRequests,
                boolean canExecute,
                boolean pgpoolReplicates,
                Duration voteLifetime,
                boolean promotesByRecord,
                boolean leadsWithoutPool) {
            this(
                    whenQuorumExists,
                    requireConsensus,
                    allowMultipleRequests,
                    canExecute,
                    pgpoolReplicates,
                    voteLifetime,
                    promotesByRecord,
                    leadsWithoutPool,
                    false);
        }

        /// The settings of a cluster whose leader needs a Pgpool-II.
        public Failover(
                boolean whenQuorumExists,
                boolean requireConsensus,
                boolean allowMultipleRequests,
                boolean canExecute,
                boolean pgpoolReplicates,
                Duration voteLifetime,
                boolean promotesByRecord) {
            this(
                    whenQuorumExists,
                    requireConsensus,
                    allowMultipleRequests,
                    canExecute,
                    pgpoolReplicates,
                    voteLifetime,
                    promotesByRecord,
                    false);
        }

        /// The settings of a cluster without a cluster record.
        public Failover(
                boolean whenQuorumExists,
                boolean requireConsensus,
                boolean allowMultipleRequests,
                boolean canExecute,
                boolean pgpoolReplicates,
                Duration voteLifetime) {
            this(
                    whenQuorumExists,
                    requireConsensus,
                    allowMultipleRequests,
                    canExecute,
                    pgpoolReplicates,
                    voteLifetime,
                    false);
        }
    }

    /// The lease of a leader (safety rule S1).
    ///
    /// @param length `vip_lease`: how long the leader may hold the VIP after a beacon that a majority has answered;
    ///     [#LENGTH_MIN] or more, and shorter than `deadtime`
    /// @param deadtime the shortest silence after which any peer may look for another leader: `wd_heartbeat_deadtime`,
    ///     or `wd_interval` times `wd_life_point` in query mode
    /// @param amongPgwatchdogs the shorter times that apply while no native node is active; empty if there are none
    public record Lease(Duration length, Duration deadtime, Optional<Lease> amongPgwatchdogs) {
        /// Two beacons must fit into a lease, [#BEACON_MIN] apart.
        public static final Duration LENGTH_MIN = Duration.ofMillis(200);

        /// The shortest time between two beacons; native nodes need a few system calls for each.
        public static final Duration BEACON_MIN = Duration.ofMillis(100);

        /// How late the kernel may remove an expired address: it counts whole seconds, and may need one more.
        public static final Duration KERNEL_LATE = Duration.ofMillis(2100);

        /// Beacons per lease: three may be lost or late.
        public static final int BEACONS = 4;

        public Lease {
            if (length.compareTo(LENGTH_MIN) < 0) {
                throw new IllegalArgumentException(
                        "vip_lease must be at least %s, but is %s; two beacons must fit into it"
                                .formatted(inWords(LENGTH_MIN), inWords(length)));
            }
            if (length.compareTo(deadtime) >= 0) {
                throw new IllegalArgumentException(
                        ("vip_lease (%s) must be shorter than the deadtime (%s):"
                                        + " otherwise another node might take the virtual IP while"
                                        + " the lease lasts; the deadtime is wd_heartbeat_deadtime,"
                                        + " or wd_interval x wd_life_point with wd_lifecheck_method ="
                                        + " 'query'")
                                .formatted(inWords(length), inWords(deadtime)));
            }
            if (amongPgwatchdogs
                    .filter(shorter -> shorter.length.compareTo(length) >= 0)
                    .isPresent()) {
                throw new IllegalArgumentException(
                        "the lease among pgwatchdog nodes is not shorter than " + inWords(length));
            }
        }

        /// A lease of the same length with and without native nodes.
        public Lease(Duration length, Duration deadtime) {
            this(length, deadtime, Optional.empty());
        }

        /// The shortest lease that a leader may use.
        public Lease shortest() {
            return amongPgwatchdogs.orElse(this);
        }

        /// The lease of a leader that asks for promises of this length.
        public Lease keptBy(Duration asks) {
            return amongPgwatchdogs
                    .filter(shorter -> !asks.isZero())
                    .filter(shorter -> asks.compareTo(shorter.length.plus(shorter.linger())) <= 0)
                    .orElse(this);
        }

        /// The default lease for a deadtime.
        public static Lease of(Duration deadtime) {
            return new Lease(defaultLength(deadtime), deadtime);
        }

        /// Two thirds of the deadtime, which leaves a third for the release to take effect.
        public static Duration defaultLength(Duration deadtime) {
            return Durations.part(deadtime, 2, 3);
        }

        /// How long after the end of the lease the address may still be there, if its removal is late. A third of the
        /// time between the lease and the deadtime remains, because elections may begin early.
        public Duration grace() {
            return Durations.part(deadtime.minus(length), 2, 3);
        }

        /// How long after the end of the lease the kernel may keep the address if the process and its guard were
        /// killed. At least the [#grace()].
        public Duration linger() {
            return Durations.longer(grace(), KERNEL_LATE);
        }

        /// Time between two beacons.
        public Duration beaconInterval() {
            return Durations.longer(Duration.ofNanos(length.toNanos() / BEACONS), BEACON_MIN);
        }

        private static String inWords(Duration duration) {
            return duration.toMillis() + " ms";
        }
    }
}
