package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.pgwatchdog.itest.cluster.ClusterNode;
import org.pgwatchdog.itest.cluster.ClusterPlan;
import org.pgwatchdog.itest.cluster.Measurements;
import org.pgwatchdog.itest.cluster.Mix;
import org.pgwatchdog.itest.cluster.NodeKind;
import org.pgwatchdog.itest.cluster.RunningCluster;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Netns;

/// Life checks other than the heartbeat find a frozen leader in clusters of both kinds.
@RequiresHosts
@Tag("basic")
class LifecheckMethodsIT extends OwnClusterScenario {
    /// Failed queries in a row, a second apart, after which a pgpool counts as dead.
    private static final int LIFE_POINTS = 3;

    private RunningCluster cluster;

    @ParameterizedTest(name = "{0} led by {1}")
    @MethodSource("org.pgwatchdog.itest.LedCluster#mixedLedByNatives")
    void queriesFindAFrozenLeader(Mix mix, NodeKind kind) {
        label = "query-" + mix + "-" + kind;
        ClusterPlan plan = followedByOurs(checkedByQuery(mix, kind));
        cluster = slot.healthy(plan, kind);
        ClusterNode leader = cluster.leader();
        List<ClusterNode> others = cluster.nodesBut(leader);

        leader.freeze();
        cluster.awaitOneClusterBut(Set.of(leader.id()), others, plan.timings().takeover());
        cluster.awaitClients();
        cluster.settle();
        Measurements.record(cluster, "frozen, found by query");
        leader.thaw();

        assertReplaced(leader, cluster.awaitOneCluster(plan.timings().recovery()));
    }

    /// A native that thaws may win against whoever replaced it (docs/development/deviations.md, errors of natives).
    private static void assertReplaced(ClusterNode frozen, ClusterNode leader) {
        assertThat(leader)
                .matches(node -> !node.equals(frozen) || frozen.kind() == NodeKind.NATIVE);
    }

    /// If every pgpool fails the query at once, it is not the pgpools.
    @Test
    void databasesThatAreAwayForAWhileCostNoLeader() {
        label = "query-databases-away";
        cluster = slot.healthy(checkedByQuery(Mix.JJJ, NodeKind.JAVA), NodeKind.JAVA);
        ClusterNode leader = cluster.leader();
        Set<Netns> database = Set.of(cluster.hosts().database(0));

        cluster.hosts().cut(database, Set.copyOf(cluster.hosts().hosts()));
        Await.during(
                "the leader while no database answers",
                Duration.ofSeconds(4L * LIFE_POINTS),
                () ->
                        cluster.watch().holders().equals(Set.of(leader.id()))
                                ? Optional.empty()
                                : Optional.of("the VIP is on " + cluster.watch().holders()));
        cluster.hosts().heal();

        cluster.awaitClients();
        assertThat(cluster.leader()).isEqualTo(leader);
    }

    @Test
    @Tag("night")
    void aLeaderWhosePoolIsFullKeepsTheVirtualIp() {
        label = "query-full-pool";
        cluster = slot.healthy(checkedByQuery(Mix.JJJ, NodeKind.JAVA), NodeKind.JAVA);
        ClusterNode leader = cluster.leader();
        int seconds = 5 * LIFE_POINTS;

        List<Process> clients = cluster.client(leader.vip()).fillPool(seconds);
        Await.during(
                "the leader while its pool is full",
                Duration.ofSeconds(seconds - 1),
                () -> cluster.problemOf(cluster.nodes(), Set.of()));
        assertThat(clients).allMatch(Process::isAlive);

        cluster.awaitClients();
        assertThat(cluster.leader()).isEqualTo(leader);
    }

    /// This plan with a node of ours as the successor of a native leader.
    private static ClusterPlan followedByOurs(ClusterPlan plan) {
        boolean hasSecondNative = plan.nodes().get(1).kind() == NodeKind.NATIVE;
        return hasSecondNative ? plan.withNode(0, "wd_priority", "1") : plan;
    }

    private static ClusterPlan checkedByQuery(Mix mix, NodeKind kind) {
        return ClusterPlan.of(mix, kind)
                .with("wd_lifecheck_method", "'query'")
                .with("wd_life_point", String.valueOf(LIFE_POINTS))
                .with("wd_lifecheck_user", "'postgres'")
                .with("wd_lifecheck_dbname", "'postgres'");
    }

    @ParameterizedTest(name = "{0} led by {1}")
    @MethodSource("org.pgwatchdog.itest.LedCluster#mixedLedByNatives")
    void anExternalCheckInformsNodesOfBothKinds(Mix mix, NodeKind kind) {
        label = "external-" + mix + "-" + kind;
        ClusterPlan plan =
                followedByOurs(ClusterPlan.of(mix, kind).with("wd_lifecheck_method", "'external'"));
        cluster = slot.healthy(plan, kind);
        ClusterNode leader = cluster.leader();
        List<ClusterNode> others = cluster.nodesBut(leader);

        everyNodeAnswersWdCli();
        leader.freeze();
        others.forEach(node -> inform(node, "DEAD", leader));
        cluster.awaitOneClusterBut(Set.of(leader.id()), others, plan.timings().takeover());
        cluster.settle();
        Measurements.record(cluster, "frozen, found by wd_cli");
        leader.thaw();
        others.forEach(node -> inform(node, "ALIVE", leader));

        ClusterNode last = cluster.awaitOneCluster(plan.timings().recovery());
        assertReplaced(leader, last);
        aStandbyWronglyReportedReturns(last, cluster.nodesBut(last).getFirst());
    }

    /// The report reaches the leader, and the living standby comes back by itself.
    private void aStandbyWronglyReportedReturns(ClusterNode leader, ClusterNode standby) {
        inform(leader, "DEAD", standby);

        assertThat(cluster.awaitOneCluster(cluster.timings().recovery())).isEqualTo(leader);
    }

    private void everyNodeAnswersWdCli() {
        for (ClusterNode node : cluster.nodes()) {
            String text = node.wdCli("--info", "--all", "-v").orThrow().output();
            assertThat(text)
                    .contains("LEADER", "STANDBY")
                    .contains(cluster.hosts().host(cluster.leader().id()).address());
        }
    }

    private static void inform(ClusterNode informed, String status, ClusterNode about) {
        informed.wdCli("--inform", status, "-n", String.valueOf(about.id()), "-m", "by the test")
                .orThrow();
    }
}
