package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.pgwatchdog.itest.cluster.ClusterNode;
import org.pgwatchdog.itest.cluster.ClusterPlan;
import org.pgwatchdog.itest.cluster.JavaNode;
import org.pgwatchdog.itest.cluster.Mix;
import org.pgwatchdog.itest.cluster.NodeKind;
import org.pgwatchdog.itest.cluster.NodeView;
import org.pgwatchdog.itest.cluster.RunningCluster;
import org.pgwatchdog.itest.net.Safety;

/// Nodes that know nothing of each other become one cluster, whoever starts first.
@RequiresHosts
class ColdStartIT extends OwnClusterScenario {

    private static final List<List<Integer>> ORDERS =
            List.of(List.of(0, 1, 2), List.of(2, 1, 0), List.of(1, 2, 0));

    static Stream<Arguments> starts() {
        return Mix.ofThisRun().stream()
                .flatMap(mix -> ordersOf(mix).stream().map(order -> Arguments.of(mix, order)));
    }

    /// By day each kind of a mix is first once.
    private static List<List<Integer>> ordersOf(Mix mix) {
        int kinds = Set.copyOf(mix.kinds()).size();
        return TestEnvironment.isNight() ? ORDERS : ORDERS.subList(0, kinds);
    }

    @ParameterizedTest(name = "{0} started in the order {1}")
    @MethodSource("starts")
    void nodesStartedInAnyOrderAgree(Mix mix, List<Integer> order) {
        label = mix + "-" + order;
        NodeKind first = mix.kinds().get(order.getFirst());
        RunningCluster cluster = slot.fresh(ClusterPlan.of(mix, first));

        cluster.start(order);
        ClusterNode leader = cluster.awaitOneCluster(cluster.timings().coldStart());

        cluster.awaitClients();
        assertThat(leader.view().orElseThrow().escalated()).isTrue();
        for (ClusterNode node : cluster.nodesOf(NodeKind.JAVA)) {
            NodeView byHttp = node.view().orElseThrow();
            assertThat(((JavaNode) node).viewByCommand()).isEqualTo(byHttp);
        }
        assertThat(cluster.watch().longestOverlap()).as(Safety.ONE_HOLDER).isZero();
    }
}
