package org.pgwatchdog.core.legacy;

import java.time.Duration;
import java.util.List;
import org.pgwatchdog.core.legacy.message.MemberIdentity;
import org.pgwatchdog.core.model.Durations;

/// The configuration of the legacy core, validated.
///
/// @param self `wd_hostname`, `port` and `wd_port` of this node, as its peers have them
/// @param peers `other_pgpool_hostnameN`, `other_pgpool_portN`, `other_wd_portN`; peer N gets the node id N + 1, this
///     node has 0
/// @param delegateIp `delegate_IP`, the same text on all nodes; empty if there is no virtual IP
/// @param interlock whether the cluster uses the interlock; 3.2 does not, there each node runs all commands
/// @param minorityMayLead whether a node may be active although most nodes that may be alive do not answer, as native
///     nodes do. Off: a minority that is cut off goes down. On: the last node of many serves even if the others
///     vanished without notice, but a partition may lead to two active nodes
/// @param timing the times of the cluster
public record LegacyConfig(
        MemberIdentity self,
        List<MemberIdentity> peers,
        String delegateIp,
        boolean interlock,
        boolean minorityMayLead,
        Timing timing) {
    /// Nodes in the list, this one included (native `MAX_WATCHDOG_NUM`). More are refused.
    static final int MEMBERS_MAX = 128;

    public LegacyConfig {
        peers = List.copyOf(peers);
        if (peers.isEmpty() || peers.size() >= MEMBERS_MAX) {
            throw new IllegalArgumentException(
                    peers.size()
                            + " peers configured, not 1.."
                            + (MEMBERS_MAX - 1)
                            + " (other_pgpool_hostname0 …)");
        }
        if (peers.contains(self)) {
            throw new IllegalArgumentException("this node " + self + " is among its peers");
        }
        for (MemberIdentity peer : peers) {
            if (peers.indexOf(peer) != peers.lastIndexOf(peer)) {
                throw new IllegalArgumentException("peer " + peer + " is configured twice");
            }
        }
    }

    /// Times of a legacy cluster.
    ///
    /// @param deadtime `wd_heartbeat_deadtime`: silence after which native nodes consider a node dead
    /// @param interval `wd_interval`: time between two checks of a native life check
    /// @param lease how long an active node may hold the virtual IP without answers; at most four fifths of the
    ///     deadtime, because native nodes may elect another one after that
    /// @param escalationPatience how long raising or dropping the virtual IP may take
    /// @param recoveryTimeout `recovery_timeout`: how long clients may take to leave for online recovery
    public record Timing(
            Duration deadtime,
            Duration interval,
            Duration lease,
            Duration escalationPatience,
            Duration recoveryTimeout) {
        public Timing {
            if (deadtime.compareTo(Duration.ofMillis(500)) < 0) {
                throw new IllegalArgumentException(
                        "wd_heartbeat_deadtime " + deadtime + " is below 500 ms");
            }
            Duration leaseMax = Durations.part(deadtime, 4, 5);
            if (lease.compareTo(Duration.ofMillis(200)) < 0 || lease.compareTo(leaseMax) > 0) {
                throw new IllegalArgumentException(
                        "lease " + lease + " is not within PT0.2S.." + leaseMax);
            }
        }

        /// The lease for a deadtime if none is configured: two thirds of it.
        public static Duration leaseFor(Duration deadtime) {
            return Durations.part(deadtime, 2, 3);
        }

        /// Silence of the active node after which this node votes for another. That is some time before its own life
        /// check notices (protocol v3, 10.3), but never while the active node may rely on this node's answer.
        public Duration voteAge() {
            Duration early = deadtime.minus(Durations.times(interval, 2));
            return Durations.longer(early, leaseAtMost());
        }

        /// The longest time that the lease of another node may last by this node's clock, if both clocks are wrong by 1
        /// %.
        Duration leaseAtMost() {
            return lease.plus(Durations.part(lease, 2, 100));
        }

        /// How late this node may wake up and still judge others by their silence. After a longer pause it has missed
        /// too much.
        Duration napMax() {
            return Durations.part(deadtime.minus(lease), 1, 4);
        }

        /// Time between two questions that renew the lease.
        public Duration renewal() {
            return Durations.part(lease, 1, 4);
        }
    }
}
