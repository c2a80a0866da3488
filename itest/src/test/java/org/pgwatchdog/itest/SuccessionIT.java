package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.itest.cluster.ClusterNode;
import org.pgwatchdog.itest.cluster.ClusterPlan;
import org.pgwatchdog.itest.cluster.NodeKind;
import org.pgwatchdog.itest.cluster.NodePlan;
import org.pgwatchdog.itest.cluster.RunningCluster;
import org.pgwatchdog.itest.cluster.Timings;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Command;
import org.pgwatchdog.itest.net.Layout;

/// Who takes over, as Pgpool-II documents it: the standby of the highest `wd_priority` since 3.5, before that the
/// one that started first. The first leader is stopped and comes back, then the next one is cut off: now the two
/// rules differ. Clients learn of each move at once, by the `arping_cmd` of Pgpool-II's own configuration.
@RequiresHosts
class SuccessionIT extends OwnClusterScenario {

    /// Far less than a host takes to doubt by itself that an address is where it was.
    private static final Duration ANNOUNCED = Duration.ofSeconds(5);

    private RunningCluster cluster;

    @Test
    void theHighestPriorityTakesOverAmongNativesAndOurs() {
        label = "succession-by-priority";
        start(
                plan(List.of(NodeKind.NATIVE, NodeKind.JAVA, NodeKind.NATIVE))
                        .with("arping_cmd", "'/usr/bin/arping -U $_IP_$ -w 1 -I eth0'"));

        secondTakesOverFromFirstThatReturns();

        takesOverFromSecondWithoutNetwork(cluster.node(0));
    }

    @Tag("night")
    @Test
    void theEarliestStartTakesOverInTheOlderProtocol() {
        label = "succession-by-start";
        start(
                plan(List.of(NodeKind.JAVA, NodeKind.JAVA, NodeKind.JAVA))
                        .with("arping_path", "'/usr/bin'")
                        .with("arping_cmd", "'arping -U $_IP_$ -w 1'")
                        .asLegacy());

        secondTakesOverFromFirstThatReturns();

        takesOverFromSecondWithoutNetwork(cluster.node(2));
    }

    private ClusterPlan plan(List<NodeKind> kinds) {
        List<NodePlan> nodes =
                List.of(
                        new NodePlan(kinds.get(0), 3),
                        new NodePlan(kinds.get(1), 2),
                        new NodePlan(kinds.get(2), 1));
        return new ClusterPlan(
                label,
                nodes,
                Timings.SHORT,
                Map.of(),
                Map.of(),
                ClusterPlan.Backing.SINGLE,
                Layout.SWITCH);
    }

    /// The first node starts first, and leads already when the others come.
    private void start(ClusterPlan plan) {
        cluster = slot.fresh(plan);
        ClusterNode first = cluster.node(0);
        first.start();
        cluster.awaitOwnState(first, Set.of("LEADER"), plan.timings().coldStart());
        cluster.nodesBut(first).forEach(ClusterNode::start);
        leads(cluster.awaitOneCluster(plan.timings().coldStart()), cluster.node(0));
        cluster.awaitLifecheck();
    }

    private void secondTakesOverFromFirstThatReturns() {
        ClusterNode first = cluster.node(0);
        first.stopGracefully();
        leads(
                cluster.awaitOneCluster(cluster.nodesBut(first), cluster.timings().takeover()),
                cluster.node(1));

        first.start();
        leads(cluster.awaitOneCluster(cluster.timings().recovery()), cluster.node(1));
        cluster.awaitLifecheck();
    }

    private void takesOverFromSecondWithoutNetwork(ClusterNode heir) {
        ClusterNode second = cluster.node(1);
        cluster.hosts().isolate(second.id());
        leads(
                cluster.awaitOneCluster(cluster.nodesBut(second), cluster.timings().takeover()),
                heir);

        cluster.hosts().heal();
        leads(cluster.awaitOneCluster(cluster.timings().recovery()), heir);
    }

    /// The right node leads, the client's host knows where the address is now, and the node's pool answers.
    private void leads(ClusterNode leader, ClusterNode expected) {
        assertThat(leader).isEqualTo(expected);
        String card =
                expected.host()
                        .run(Command.PATIENCE, "cat", "/sys/class/net/eth0/address")
                        .orThrow()
                        .output()
                        .strip();
        Await.until(
                "the client's host knows " + expected,
                ANNOUNCED,
                () -> {
                    String known = cluster.hosts().client().ip("neigh", "show", expected.vip());
                    return known.contains(card) ? Optional.empty() : Optional.of(known);
                });
        cluster.awaitClients();
        assertThat(cluster.served(expected.vip())).contains(expected.id());
    }
}
