package org.pgwatchdog.daemon.readiness;

import java.util.List;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.replication.fitness.FindingKind;
import org.pgwatchdog.replication.rules.HostFinding;

/// Whether this node can use the witness store. Each host has its own credentials and network path, so the other node cannot
/// know that. Thread-safe.
final class WitnessAccess {
    private volatile List<HostFinding> findings = List.of();

    void observe(ClusterSnapshot cluster) {
        findings =
                cluster.witness().filter(store -> !store.ready()).stream()
                        .map(_ ->
                                FindingKind.WITNESS_UNUSABLE.onHost(
                                        "node " + cluster.local() + " cannot use the witness store",
                                        "run pgwatchdog doctor on its host"))
                        .toList();
    }

    List<HostFinding> findings() {
        return findings;
    }
}
