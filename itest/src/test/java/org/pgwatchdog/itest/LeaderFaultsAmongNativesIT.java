package org.pgwatchdog.itest;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;
import org.pgwatchdog.itest.cluster.ClusterNode;
import org.pgwatchdog.itest.cluster.NodeKind;

/// [LeaderFaultsCases] where most nodes are native.
@RequiresHosts
@ParameterizedClass(name = "{0} led by {1}", allowZeroInvocations = true)
@MethodSource("org.pgwatchdog.itest.LedCluster#mostlyNative")
@Tag("basic")
class LeaderFaultsAmongNativesIT extends LeaderFaultsCases {

    /// A native that was frozen judges its successor by what it knew before: sometimes it asks it to step down, being
    /// the older leader, and is obeyed.
    @Override
    boolean mayLeadAgain(ClusterNode leader) {
        return leader.kind() == NodeKind.NATIVE;
    }
}
