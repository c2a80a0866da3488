package org.pgwatchdog.daemon.failover;

import java.util.Set;
import org.pgwatchdog.bridge.access.ClientHold;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.placement.PrimaryPlacement;
import org.pgwatchdog.replication.EvidenceSource;
import org.pgwatchdog.replication.fitness.ClusterFitness;

/// Tells the rules of `leader_follows_primary` what a node with `manage_replication` knows about the hosts.
public record ManagedHosts(
        NodeId local, ManagedReplication replication, EvidenceSource evidence, ClientHold clients)
        implements PrimaryPlacement.Hosts {
    @Override
    public Set<NodeId> nodesBeside(int backend) {
        return replication.nodesBeside(backend);
    }

    /// In maintenance mode, the operator decides where the roles are.
    @Override
    public boolean isSuitable(NodeId node, int backend) {
        return !replication.maintenance().isOn()
                && new ClusterFitness(evidence.last())
                        .canReplaceLeader(node.value(), local.value(), backend);
    }

    @Override
    public boolean runsAsPrimary(int backend) {
        return replication.runsAsPrimary(backend);
    }

    @Override
    public boolean hasClients() {
        return clients.hasClients();
    }
}
