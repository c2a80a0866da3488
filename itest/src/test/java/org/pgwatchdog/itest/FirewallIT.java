package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.itest.cluster.ClusterNode;
import org.pgwatchdog.itest.cluster.ClusterPlan;
import org.pgwatchdog.itest.cluster.Mix;
import org.pgwatchdog.itest.cluster.NodeKind;
import org.pgwatchdog.itest.cluster.RunningCluster;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Command;
import org.pgwatchdog.itest.net.Safety;

/// A firewall between the hosts that drops packets without telling either side, or rejects them.
@RequiresHosts
class FirewallIT extends OwnClusterScenario {
    /// What clients may notice: the lease may end for a moment.
    private static final Duration HICCUP = Duration.ofSeconds(3);

    /// Longer than the standbys wait for a silent leader.
    private static final Duration LATER = Duration.ofSeconds(10);

    private RunningCluster cluster;

    @Test
    void theLeaderStaysWhenItsConnectionsAreForgotten() throws InterruptedException {
        label = "forgotten-connections";
        ClusterNode leader = start();

        cluster.hosts().forgetConnections(ClusterNode.WATCHDOG_PORT);

        goesOn(leader);
    }

    @Test
    void theLeaderStaysWhenItsPortIsFiltered() throws InterruptedException {
        label = "filtered-port";
        ClusterNode leader = start();

        cluster.hosts().filterPort(leader.host(), ClusterNode.WATCHDOG_PORT);

        goesOn(leader);
    }

    @Test
    void aLeaderWhoseConnectionsAreRejectedIsReplacedOnlyAfterItsLease() {
        label = "rejected-port";
        ClusterNode leader = start();
        String rule =
                "add rule inet firewall in iifname eth0 tcp %s "
                        + ClusterNode.WATCHDOG_PORT
                        + " reject with tcp reset;";
        Set<Integer> before = cluster.hosts().holders();

        leader.host()
                .run(
                        Command.PATIENCE,
                        "nft",
                        "add table inet firewall; add chain inet firewall in { type filter hook input priority 0; };"
                                + rule.formatted("dport")
                                + rule.formatted("sport"))
                .orThrow();

        Await.untilTrue(
                "another holder",
                cluster.timings().recovery(),
                () -> !before.containsAll(cluster.hosts().holders()));
        assertThat(cluster.hosts().holders()).as(Safety.ONE_HOLDER).hasSize(1);
        assertThat(cluster.logs())
                .allSatisfy(log ->
                        assertThat(log)
                                .content()
                                .doesNotContainPattern(
                                        "(?s) is lost.*promises made to it no longer apply"));
        cluster.awaitClients();
    }

    private ClusterNode start() {
        ClusterPlan plan = ClusterPlan.of(Mix.JJJ, NodeKind.JAVA).named(label);
        cluster = slot.fresh(plan);
        cluster.startAll();
        ClusterNode leader = cluster.awaitOneCluster(plan.timings().coldStart());
        cluster.awaitClients();
        cluster.settle();
        cluster.probe().reset();
        return leader;
    }

    private void goesOn(ClusterNode leader) throws InterruptedException {
        int moves = cluster.watch().moves();
        Thread.sleep(LATER);

        assertThat(cluster.awaitOneCluster(cluster.timings().recovery())).isEqualTo(leader);
        cluster.awaitClients();
        assertThat(cluster.watch().moves()).isEqualTo(moves);
        assertThat(cluster.probe().longestOutage()).isLessThan(HICCUP);
        assertThat(cluster.logs())
                .as("a node that replaced a connection")
                .anySatisfy(log -> assertThat(log).content().contains("accepts a new one"));
    }
}
