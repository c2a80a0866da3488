package org.pgwatchdog.itest;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.itest.cluster.BridgeMode;
import org.pgwatchdog.itest.cluster.ClusterPlan;
import org.pgwatchdog.itest.cluster.DatabaseCluster;
import org.pgwatchdog.itest.cluster.Mix;
import org.pgwatchdog.itest.cluster.NodeKind;
import org.pgwatchdog.itest.cluster.RunningCluster;
import org.pgwatchdog.itest.database.PostgresServer;
import org.pgwatchdog.itest.net.Await;

/// `leader_follows_primary`: each host has a pool and a database, and the virtual IP is where the primary is.
@RequiresHosts
@RunsDatabases
class LeaderFollowsPrimaryIT extends OwnClusterScenario {
    /// The primary must have been the same for 10 s.
    private static final Duration MOVED = Duration.ofSeconds(40);

    private RunningCluster cluster;

    @Test
    void theLeaderMovesToThePrimarysHostAlsoAfterAFailover() {
        label = "leader-follows-primary";
        ClusterPlan plan =
                ClusterPlan.of(Mix.JJJ, NodeKind.JAVA)
                        .withTrio(BridgeMode.MANAGED)
                        .withDatabasesBesidePools()
                        .withOwn("leader_follows_primary", "on")
                        .named(label);
        cluster = slot.fresh(plan);
        cluster.startAll();
        cluster.awaitOneCluster(plan.timings().coldStart());
        awaitLeaderBeside(cluster.trio().primary());
        cluster.awaitOneCluster(cluster.timings().takeover());

        PostgresServer old = cluster.trio().primary();
        DatabaseCluster databases = new DatabaseCluster(cluster);
        databases.repair();
        old.kill();
        cluster.node(old.id()).losePower();
        Await.untilTrue(
                "a new primary",
                DatabaseCluster.FAILOVER,
                () -> cluster.trio().servers().stream().anyMatch(PostgresServer::isPrimary));
        awaitLeaderBeside(cluster.trio().primary());
        cluster.awaitClients();
    }

    private void awaitLeaderBeside(PostgresServer primary) {
        Await.untilTrue(
                "the leader on the host of database " + primary.id(),
                MOVED,
                () ->
                        cluster.node(primary.id())
                                .view()
                                .filter(view -> view.own().equals("LEADER"))
                                .isPresent());
    }
}
