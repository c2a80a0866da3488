package org.pgwatchdog.itest;

import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.pgwatchdog.itest.cluster.ClusterNode;
import org.pgwatchdog.itest.cluster.ClusterPlan;
import org.pgwatchdog.itest.cluster.Mix;
import org.pgwatchdog.itest.cluster.NodeKind;

/// [LeaderFaultsCases] with natives of 3.3 or 3.4, led by either kind.
@RequiresOldPgpool
@ParameterizedClass(name = "{0} led by {1}")
@MethodSource("mixed")
class OldNativeLeaderFaultsIT extends LeaderFaultsCases {
    static Stream<Arguments> mixed() {
        return Stream.of(Mix.NJ, Mix.NNJ, Mix.NJJ)
                .flatMap(mix ->
                        Stream.of(NodeKind.values()).map(leader -> Arguments.of(mix, leader)));
    }

    /// Of a pair either node is enough: one without its cable lets go only if it watches its device.
    @Override
    ClusterPlan planned(ClusterPlan usual) {
        return usual.asLegacy().withOwn("wd_monitoring_interfaces_list", "'eth0'");
    }

    /// These natives hold it until another node tells them to let go.
    @Override
    Set<Integer> keepingTheVipWithoutCable(ClusterNode leader) {
        return leader.kind() == NodeKind.NATIVE ? Set.of(leader.id()) : Set.of();
    }

    /// Of a pair the older node stays active.
    @Override
    boolean mayLeadAgain(ClusterNode leader) {
        return plan.size() == 2 && leader.kind() == NodeKind.NATIVE;
    }
}
