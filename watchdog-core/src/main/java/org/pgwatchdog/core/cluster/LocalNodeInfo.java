package org.pgwatchdog.core.cluster;

import java.time.Duration;
import java.util.Optional;
import org.pgwatchdog.core.message.LeaseStanding;
import org.pgwatchdog.core.message.NodeInfo;
import org.pgwatchdog.core.message.PeerExtension;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.message.Standing;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.core.model.WatchdogState;

/// Builds the messages in which the local node reports about itself.
public final class LocalNodeInfo {
    private final ClusterState cluster;

    LocalNodeInfo(ClusterState cluster) {
        this.cluster = cluster;
    }

    Standing standing() {
        LocalNode local = cluster.local();
        MonotonicTime now = cluster.now();
        boolean leads = local.state() == WatchdogState.LEADER;
        return new Standing(
                now.wholeSecondsSince(local.startedAt()),
                now.wholeSecondsSince(local.stateSince()),
                local.quorum(),
                leads ? cluster.standbys().size() : 0,
                cluster.escalation().isEscalated());
    }

    /// The content of ADD NODE and NODE INFO.
    public NodeInfo info() {
        NodeAddress self = cluster.config().localAddress();
        return new NodeInfo(
                cluster.config().pgpoolVersion(),
                1,
                2,
                cluster.local().state(),
                self.wdPort(),
                self.pgpoolPort(),
                cluster.priority(),
                Optional.of(self.id()),
                cluster.config().nodeName(),
                self.host(),
                cluster.config().delegateIp(),
                Optional.of(standing()),
                Optional.of(cluster.local().isLifecheckStarted()),
                Optional.of(extension()));
    }

    public PeerMessage beacon() {
        return beacon(extension());
    }

    /// The beacon for one node, with the permit for the databases that it guards.
    ///
    /// @param common the beacon for those that guard none
    PeerMessage beaconFor(RemoteNode node, PeerMessage common) {
        return cluster.permits()
                .grantTo(node)
                .map(permit -> beacon(extension().permitting(permit)))
                .orElse(common);
    }

    private PeerMessage beacon(PeerExtension extension) {
        return new PeerMessage.IAmLeader(
                cluster.local().state(), standing(), Optional.of(extension));
    }

    private PeerExtension extension() {
        return new PeerExtension(
                PeerExtension.LEVEL,
                cluster.voter().known(),
                cluster.namedSuccessor(),
                cluster.voter().isOn() ? Optional.of(lease()) : Optional.empty(),
                // In whole milliseconds, as in the packet.
                Optional.of(
                        Duration.ofMillis(
                                cluster.now().since(cluster.local().startedAt()).toMillis())),
                cluster.guard().report(),
                Optional.empty(),
                cluster.permits().inherited().remaining());
    }

    private LeaseStanding lease() {
        Lease lease = cluster.lease();
        return new LeaseStanding(
                cluster.voter().record(),
                lease.term(),
                lease.isElected(),
                lease.asks(),
                lease.released(),
                cluster.pause(),
                cluster.local().grantedTerm(),
                cluster.local().readyFor(),
                lease.lingers(),
                cluster.local().addressMayOverlap(),
                cluster.escalation().hasAddress());
    }
}
