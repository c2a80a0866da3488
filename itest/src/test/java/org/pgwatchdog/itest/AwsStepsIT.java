package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.itest.aws.AwsIds;
import org.pgwatchdog.itest.aws.StandInVpc;
import org.pgwatchdog.itest.cluster.ClusterNode;
import org.pgwatchdog.itest.cluster.ClusterPlan;
import org.pgwatchdog.itest.cluster.JavaNode;
import org.pgwatchdog.itest.cluster.NodeKind;
import org.pgwatchdog.itest.cluster.RunningCluster;
import org.pgwatchdog.itest.net.Command;
import org.pgwatchdog.itest.net.Layout;
import org.pgwatchdog.itest.net.Safety;

/// What the scripts of other cluster software do with an address that route tables lead to, by our single
/// commands (`docs/aws/aws-commands.md`): start it on a host, look at it, stop it, start it on the next. No daemon runs.
@RequiresHosts
class AwsStepsIT extends OwnClusterScenario {

    /// Seconds, for a busy machine.
    private static final String PATIENCE = "35";

    private RunningCluster cluster;

    @Test
    void otherClusterSoftwareStartsMonitorsAndStopsTheAddress() {
        label = "aws-steps";
        cluster =
                slot.fresh(
                        ClusterPlan.of(label, List.of(NodeKind.JAVA, NodeKind.JAVA), NodeKind.JAVA)
                                .on(Layout.ZONES, StandInVpc.endpoints()));
        JavaNode one = (JavaNode) cluster.node(0);
        JavaNode other = (JavaNode) cluster.node(1);
        one.startPool();
        other.startPool();

        start(one);
        clientsReachOnly(one);
        assertThat(monitor(one).exit()).isZero();

        cluster.vpc().byHand().flip(AwsIds.CLIENT_TABLE, other.id());
        Command changed = monitor(one);
        assertThat(changed.exit()).isEqualTo(8);
        assertThat(changed.errors())
                .contains("The routing for the VIP in " + AwsIds.CLIENT_TABLE + " was changed")
                .contains(AwsIds.networkInterface(other.id()));
        start(one);
        clientsReachOnly(one);

        stop(one);
        assertThat(cluster.hosts().holders()).isEmpty();
        assertThat(cluster.queryProblem()).isPresent();

        start(other);
        clientsReachOnly(other);
        assertThat(monitor(one).exit()).isEqualTo(8);
    }

    private static void start(JavaNode node) {
        node.commandAlone("address", "add", "--device", "lo", "--vip", node.vip()).orThrow();
        route(node, "replace", "--vpc", AwsIds.VPC).orThrow();
    }

    private static Command monitor(JavaNode node) {
        return route(node, "check", "--tables", AwsIds.CLIENT_TABLE);
    }

    private static Command route(JavaNode node, String step, String which, String id) {
        return node.command("route", step, which, id, "--vip", node.vip(), "--timeout", PATIENCE);
    }

    private static void stop(JavaNode node) {
        node.commandAlone("address", "del", "--device", "lo", "--vip", node.vip()).orThrow();
    }

    /// The address is on that host alone, all tables that had the route lead there, and its pool answers.
    private void clientsReachOnly(ClusterNode node) {
        assertThat(cluster.hosts().holders()).as(Safety.ONE_HOLDER).containsExactly(node.id());
        assertThat(cluster.vpc().leadsTo(AwsIds.CLIENT_TABLE)).contains(node.id());
        assertThat(cluster.vpc().leadsTo(AwsIds.SPARE_TABLE)).contains(node.id());
        cluster.awaitClients();
        assertThat(cluster.served(node.vip())).contains(node.id());
    }
}
