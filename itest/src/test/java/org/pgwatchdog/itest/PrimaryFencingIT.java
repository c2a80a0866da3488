package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.itest.cluster.BridgeMode;
import org.pgwatchdog.itest.cluster.ClusterPlan;
import org.pgwatchdog.itest.cluster.DatabaseCluster;
import org.pgwatchdog.itest.cluster.JavaNode;
import org.pgwatchdog.itest.cluster.Mix;
import org.pgwatchdog.itest.cluster.NodeKind;
import org.pgwatchdog.itest.cluster.RunningCluster;
import org.pgwatchdog.itest.database.FailoverLog;
import org.pgwatchdog.itest.database.PostgresServer;
import org.pgwatchdog.itest.database.WriteProbe;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Safety;

/// `primary_fencing`: each host has a pool and a database. A primary that lives on while the cluster replaces it accepts no
/// write from then on, not even from an application on its own host.
@RequiresHosts
@RunsDatabases
class PrimaryFencingIT extends OwnClusterScenario {
    private RunningCluster cluster;
    private DatabaseCluster databases;

    @Test
    void aReplacedPrimaryAcceptsNoWrites() {
        label = "primary-fencing";
        ClusterPlan plan =
                ClusterPlan.of(Mix.JJJ, NodeKind.JAVA)
                        .withTrio(BridgeMode.MANAGED)
                        .withDatabasesBesidePools()
                        .withOwn("primary_fencing", "on")
                        .named(label);
        cluster = slot.fresh(plan);
        cluster.startAll();
        cluster.awaitOneCluster(plan.timings().coldStart());
        databases = new DatabaseCluster(cluster);
        databases.repair();
        PostgresServer first = cluster.trio().primary();
        Set<Integer> others = DatabaseCluster.allBut(first.id());

        PostgresServer second;
        try (WriteProbe beside = first.writerBeside()) {
            second = replace(first, beside, () -> cluster.hosts().isolate(first.id()));
            cluster.hosts().heal();
            Await.untilTrue(
                    "the former primary as a standby",
                    DatabaseCluster.FAILOVER,
                    () -> first.query("select pg_is_in_recovery()").equals(Optional.of("t")));
            databases.awaitPools(cluster.nodes(), second.id(), others, DatabaseCluster.FAILOVER);
            assertNoWriteSinceFailover(first, beside);
        }

        JavaNode node = (JavaNode) cluster.node(second.id());
        try (WriteProbe beside = second.writerBeside()) {
            replace(second, beside, node::killDaemon);
        }
    }

    /// Has the cluster replace a primary that is alive.
    ///
    /// @param beside writes to it from its own host
    /// @return the new one
    private PostgresServer replace(PostgresServer old, WriteProbe beside, Runnable fault) {
        try (WriteProbe clients = databases.writer()) {
            Await.untilTrue("writes beside it", DatabaseCluster.ORDER, () -> beside.writes() > 0);
            long before = System.nanoTime();
            fault.run();
            Await.untilTrue(
                    "the failover",
                    DatabaseCluster.FAILOVER,
                    () -> !log().of("failover", old.id()).isEmpty());
            clients.brokenSince(before);
            DatabaseCluster.awaitWrites(clients);
        }
        assertNoWriteSinceFailover(old, beside);
        return cluster.trio().primary();
    }

    /// The command that promotes the new primary must not begin before the old one has acknowledged its last write.
    private void assertNoWriteSinceFailover(PostgresServer old, WriteProbe beside) {
        FailoverLog log = log();
        assertThat(log.of("failover", old.id())).as(log.toString()).hasSize(1);
        assertThat(beside.lastWrite())
                .as("%s: %s", Safety.ONE_PRIMARY, log)
                .isBefore(log.of("failover", old.id()).getFirst().at());
    }

    private FailoverLog log() {
        return cluster.trio().operator().failoverLog();
    }
}
