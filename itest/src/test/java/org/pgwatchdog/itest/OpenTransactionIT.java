package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.itest.cluster.BridgeMode;
import org.pgwatchdog.itest.cluster.ClusterNode;
import org.pgwatchdog.itest.cluster.ClusterPlan;
import org.pgwatchdog.itest.cluster.DatabaseCluster;
import org.pgwatchdog.itest.cluster.Mix;
import org.pgwatchdog.itest.cluster.NodeKind;
import org.pgwatchdog.itest.cluster.RunningCluster;
import org.pgwatchdog.itest.database.ClientSession;
import org.pgwatchdog.itest.database.DatabaseTemplate;
import org.pgwatchdog.itest.database.PostgresServer;
import org.pgwatchdog.itest.database.WriteProbe;

/// Pgpool-II keeps sessions alive when it detaches a primary that is not its first backend. One with an open transaction would send
/// its COMMIT to the new primary, which has none of its rows and acknowledges it.
@RequiresHosts
@RunsDatabases
class OpenTransactionIT extends OwnClusterScenario {
    private static final int ANSWER_MILLIS = 10_000;

    @Test
    void itEndsWithItsPrimary() throws IOException {
        label = "open-transaction";
        // Sessions that read at a standby are kept; and pgpool ends all for a
        // follow_primary_command.
        ClusterPlan plan =
                ClusterPlan.of(Mix.JJJ, NodeKind.JAVA)
                        .withTrio(BridgeMode.MANAGED)
                        .with("load_balance_mode", "on")
                        .with("backend_weight1", "0")
                        .with("backend_weight2", "0")
                        .withOwn("follow_primary_command", "''")
                        .named(label);
        RunningCluster cluster = slot.fresh(plan);
        cluster.startAll();
        cluster.awaitOneCluster(plan.timings().coldStart());
        DatabaseCluster databases = new DatabaseCluster(cluster);
        databases.repair();
        replace(cluster, databases, PostgresServer::kill);
        databases.repair();
        var vip = new InetSocketAddress(cluster.hosts().vip(), ClusterNode.PGPOOL_PORT);

        try (ClientSession session =
                cluster.hosts().client().call(DatabaseCluster.ORDER, () -> open(vip))) {
            replace(cluster, databases, PostgresServer::hang);

            assertThatIOException().isThrownBy(() -> session.send("commit"));
        }
    }

    private static ClientSession open(InetSocketAddress vip) throws IOException {
        ClientSession session = new ClientSession(vip, ANSWER_MILLIS);
        session.send("begin");
        session.send("insert into " + DatabaseTemplate.TABLE + " default values");
        return session;
    }

    /// Returns when clients write to another primary.
    private static void replace(
            RunningCluster cluster,
            DatabaseCluster databases,
            ToLongFunction<PostgresServer> fault) {
        try (WriteProbe clients = databases.writer()) {
            clients.brokenSince(fault.applyAsLong(cluster.trio().primary()));
            DatabaseCluster.awaitWrites(clients);
        }
    }
}
