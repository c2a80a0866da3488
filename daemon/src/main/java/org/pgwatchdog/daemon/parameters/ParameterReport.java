package org.pgwatchdog.daemon.parameters;

import java.util.List;
import org.pgwatchdog.replication.rules.HostFinding;

/// The result of the last comparison, for `doctor`.
///
/// @param nodes the nodes whose parameters were compared
/// @param findings about all of these nodes
public record ParameterReport(List<Integer> nodes, List<HostFinding> findings) {
    public ParameterReport {
        nodes = List.copyOf(nodes);
        findings = List.copyOf(findings);
    }
}
