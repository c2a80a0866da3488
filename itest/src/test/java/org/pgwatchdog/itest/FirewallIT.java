package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.itest.cluster.ClusterNode;
import org.pgwatchdog.itest.cluster.ClusterPlan;
import org.pgwatchdog.itest.cluster.Mix;
import org.pgwatchdog.itest.cluster.NodeKind;
import org.pgwatchdog.itest.cluster.RunningCluster;

/// A firewall between the hosts that drops packets without telling either side.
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
