package org.pgwatchdog.replication.fitness;

import java.util.List;
import java.util.Optional;
import org.pgwatchdog.replication.rules.HostFinding;

/// A role that one host holds together with an address. The names are sent to other nodes, so they must not change.
public enum Role {
    LEADER,
    PRIMARY;

    /// The finding that shows that the address of this role serves no client on this host.
    ///
    /// Most findings that make a host unfit are no such evidence: a holder that cannot reach the API of AWS still serves. A kind
    /// that a timeout or a connection limit can cause must not be listed here, because the load would follow the role.
    public Optional<HostFinding> outage(List<HostFinding> findings) {
        return findings.stream().filter(one -> isStoppedBy(one.kind())).findFirst();
    }

    private boolean isStoppedBy(FindingKind kind) {
        return switch (kind) {
            case POOL_STOPPED, POOL_BROKEN, VIP_BLOCKED, PRIMARY_REFUSES_POOL -> this == LEADER;
            case PRIMARY_ADDRESS_BLOCKED, PRIMARY_ADDRESS_FAILED -> this == PRIMARY;
            default -> false;
        };
    }

    /// Assesses a host by its own findings.
    ///
    /// @param primary the backend that would be the primary while the host has this role
    public Assessment assess(List<HostFinding> findings, int primary) {
        return this == LEADER
                ? ClusterFitness.asLeader(findings, primary)
                : Assessment.of(
                        findings.stream()
                                .filter(one ->
                                        one.backend() == HostFinding.ANY
                                                || one.backend() == primary),
                        FindingKind::asPrimary);
    }
}
