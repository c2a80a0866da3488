package org.pgwatchdog.simulator;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.WatchdogState;
import org.pgwatchdog.core.model.WitnessRecord;

/// Checks a cluster that had enough time to settle: one leader, all other nodes its standbys, the address on the leader
/// only, and no work in progress.
final class FinalChecker {
    private FinalChecker() {}

    /// The problems; empty if the cluster is settled.
    static List<String> complaints(SimCluster cluster) {
        List<String> complaints = new ArrayList<>();
        List<SimHost> leaders = cluster.hosts.stream().filter(SimHost::leads).toList();
        if (leaders.size() != 1) {
            complaints.add(leaders.size() + " leaders: " + states(cluster));
            return complaints;
        }
        SimHost leader = leaders.getFirst();
        for (SimHost host : cluster.hosts) {
            NodeLife life = host.life().orElse(null);
            if (life == null) {
                complaints.add(host + " does not run");
                continue;
            }
            if (host != leader) {
                checkStandby(life, leader, complaints);
            }
            checkView(cluster, life, complaints);
            if (life.escalation.isBusy()) {
                complaints.add(host + " still works on the address");
            }
        }
        leader.life().ifPresent(life -> checkLeader(cluster, life, complaints));
        WitnessRecord witness = cluster.witnessStore.record();
        boolean rests = witness.enrolled().size() == 2 && witness.ahead().isEmpty();
        if (cluster.witnessStore.isOn() && !rests) {
            complaints.add("the witness store holds " + witness);
        }
        complaints.addAll(cluster.routes.complaints(leader));
        if (cluster.plan.databases()) {
            complaints.addAll(DatabaseFaults.complaints(cluster));
            complaints.addAll(cluster.primaries.complaints());
        }
        return complaints;
    }

    private static void checkStandby(NodeLife life, SimHost leader, List<String> complaints) {
        ClusterSnapshot snapshot = life.snapshot();
        SimHost host = life.host;
        if (snapshot.localNode().state() != WatchdogState.STANDBY) {
            complaints.add(host + " is " + snapshot.localNode().state());
        }
        if (!snapshot.leader().equals(Optional.of(NodeId.of(leader.id())))) {
            complaints.add(host + " takes " + snapshot.leader() + " for the leader");
        }
        if (snapshot.vip() != ClusterSnapshot.VipPhase.IDLE) {
            complaints.add(host + " has its address " + snapshot.vip());
        }
    }

    /// Nodes must know each other's state. Natives do not tell the order of their messages.
    private static void checkView(SimCluster cluster, NodeLife life, List<String> complaints) {
        for (SimHost other : cluster.hosts) {
            if (cluster.plan.isNative(life.host.id()) || cluster.plan.isNative(other.id())) {
                continue;
            }
            WatchdogState seen = life.snapshot().node(other.id()).orElseThrow().state();
            other.state()
                    .filter(is -> is != seen)
                    .ifPresent(is ->
                            complaints.add(
                                    "n%d takes n%d for %s, which is %s"
                                            .formatted(life.host.id(), other.id(), seen, is)));
        }
    }

    private static void checkLeader(SimCluster cluster, NodeLife life, List<String> complaints) {
        ClusterSnapshot snapshot = life.snapshot();
        SimHost host = life.host;
        if (snapshot.standbyCount() != cluster.plan.nodes() - 1) {
            complaints.add(host + " counts " + snapshot.standbyCount() + " standbys");
        }
        if (!snapshot.quorum().permitsEscalation()) {
            complaints.add(host + " leads all nodes without a quorum: " + snapshot.quorum());
        }
        if (snapshot.vip() != ClusterSnapshot.VipPhase.ESCALATED) {
            boolean unleased =
                    cluster.plan.lease().isPresent() && snapshot.leaseRemaining().isEmpty();
            complaints.add(
                    host
                            + " leads with its address "
                            + snapshot.vip()
                            + (unleased ? ", without a lease in term " + snapshot.term() : ""));
        }
        List<SimHost> holders = cluster.segment.holders();
        if (!holders.equals(List.of(host))) {
            complaints.add("the address is on " + holders + ", not on " + host);
        }
    }

    /// The states of all nodes, for reports.
    static String states(SimCluster cluster) {
        return cluster.hosts.stream()
                .map(host -> host + " " + host.state().map(WatchdogState::label).orElse("down"))
                .collect(Collectors.joining(", "));
    }
}
