package org.pgwatchdog.daemon;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.core.message.NodeInfo;
import org.pgwatchdog.core.message.PeerExtension;
import org.pgwatchdog.core.message.Standing;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.MembershipStatus;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.core.model.PoolConfig;
import org.pgwatchdog.core.model.QuorumStatus;
import org.pgwatchdog.core.model.VoteRecord;
import org.pgwatchdog.core.model.VoterMemory;
import org.pgwatchdog.core.model.WatchdogConfig;
import org.pgwatchdog.core.model.WatchdogState;
import org.pgwatchdog.daemon.loop.FlightOrigin;

/// Values that many tests need.
public final class Samples {
    private Samples() {}

    /// A cluster on loopback with these watchdog ports; pgpool ports are 100 higher.
    public static WatchdogConfig config(int local, int... wdPorts) {
        List<NodeAddress> nodes = new ArrayList<>();
        for (int id = 0; id < wdPorts.length; id++) {
            nodes.add(address(id, wdPorts[id]));
        }
        return new WatchdogConfig(
                NodeId.of(local),
                nodes,
                1,
                true,
                "",
                "node " + local,
                "4.7.0",
                false,
                WatchdogConfig.Membership.FIXED,
                WatchdogConfig.Failover.DEFAULT,
                new PoolConfig(List.of(), List.of(), List.of(), List.of()),
                Duration.ofSeconds(5));
    }

    public static NodeAddress address(int id, int wdPort) {
        return new NodeAddress(NodeId.of(id), "127.0.0.1", wdPort, poolPort(wdPort));
    }

    public static NodeInfo info(int id, int wdPort) {
        return info(id, wdPort, Optional.empty());
    }

    /// @param extension empty for a native
    public static NodeInfo info(int id, int wdPort, Optional<PeerExtension> extension) {
        return new NodeInfo(
                "4.7.0",
                1,
                1,
                WatchdogState.LOADING,
                wdPort,
                poolPort(wdPort),
                1,
                Optional.of(NodeId.of(id)),
                "node " + id,
                "127.0.0.1",
                "",
                Optional.of(new Standing(1, 1, QuorumStatus.ON_THE_EDGE, 0, false)),
                Optional.empty(),
                extension);
    }

    /// Two nodes: 0 is local in `state`, 1 is a standby; 0 is the leader if it is in LEADER.
    public static ClusterSnapshot snapshot(WatchdogState state) {
        boolean leads = state == WatchdogState.LEADER;
        return new ClusterSnapshot(
                NodeId.of(0),
                leads ? Optional.of(NodeId.of(0)) : Optional.empty(),
                leads ? 7 : 0,
                leads ? QuorumStatus.EXIST : QuorumStatus.NO_LEADER,
                leads ? 1 : 0,
                1,
                2,
                leads,
                leads ? ClusterSnapshot.VipPhase.ESCALATED : ClusterSnapshot.VipPhase.IDLE,
                List.of(node(0, state), node(1, WatchdogState.STANDBY)),
                Optional.empty(),
                false);
    }

    /// Standbys that announce these virtual IPs, from node 0 on, which is local.
    public static ClusterSnapshot withDelegateIps(String... addresses) {
        return withDelegateIps(WatchdogState.STANDBY, addresses);
    }

    /// @param others the state of all but the local node
    public static ClusterSnapshot withDelegateIps(WatchdogState others, String... addresses) {
        ClusterSnapshot plain = snapshot(WatchdogState.STANDBY);
        List<NodeSnapshot> nodes = new ArrayList<>();
        for (int id = 0; id < addresses.length; id++) {
            nodes.add(node(id, id == 0 ? WatchdogState.STANDBY : others, addresses[id]));
        }
        return new ClusterSnapshot(
                plain.local(),
                plain.leader(),
                plain.term(),
                plain.quorum(),
                plain.standbyCount(),
                plain.memberRemoteCount(),
                plain.votesRequired(),
                plain.escalated(),
                plain.vip(),
                nodes,
                plain.backends(),
                plain.paused());
    }

    public static NodeSnapshot node(int id, WatchdogState state) {
        return node(id, state, "");
    }

    /// A node whose last packet arrived that long ago.
    public static NodeSnapshot node(int id, WatchdogState state, Duration silence) {
        return node(id, state, "", silence);
    }

    private static NodeSnapshot node(int id, WatchdogState state, String delegateIp) {
        return node(id, state, delegateIp, Duration.ofMillis(120));
    }

    private static NodeSnapshot node(
            int id, WatchdogState state, String delegateIp, Duration silence) {
        return new NodeSnapshot(
                address(id, 9000 + id),
                state,
                Duration.ofSeconds(3),
                MembershipStatus.MEMBER,
                "node \"" + id + "\"",
                delegateIp,
                1,
                Optional.empty(),
                id == 0 ? Optional.empty() : Optional.of(silence),
                NodeSnapshot.Kind.PGWATCHDOG,
                "4.7.0",
                true,
                true,
                false);
    }

    /// What a core of such a cluster that never voted is made of.
    public static FlightOrigin.Modern origin(int local, int... wdPorts) {
        return new FlightOrigin.Modern(
                config(local, wdPorts), 1_000, new VoterMemory.Remembered(VoteRecord.NONE));
    }

    static int poolPort(int wdPort) {
        return wdPort > 60_000 ? wdPort - 20_000 : wdPort + 100;
    }
}
