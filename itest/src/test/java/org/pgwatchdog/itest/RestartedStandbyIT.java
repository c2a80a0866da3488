package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;
import org.pgwatchdog.itest.cluster.ClusterNode;
import org.pgwatchdog.itest.cluster.ClusterPlan;
import org.pgwatchdog.itest.database.PostgresServer;
import org.pgwatchdog.itest.net.Await;

/// A standby that is the first backend restarts, and nothing detaches it. Pgpool-II then refuses all clients: a child that
/// cannot reach the first backend moves the main node of the whole pool.
@RequiresHosts
@ParameterizedClass(name = "{0}")
@MethodSource("managed")
class RestartedStandbyIT extends DatabaseScenario {
    private static final Duration MENDED = Duration.ofSeconds(30);

    static Stream<DatabaseVariant> managed() {
        return Stream.of(DatabaseVariant.parse("JJJ-managed"));
    }

    /// The health check outlasts the restart.
    @Override
    ClusterPlan plan() {
        return variant.plan().with("health_check_max_retries", "20");
    }

    @Scenario
    void allPoolsServeAgainAfterTheFirstBackendsRestart() {
        order(cluster.leader(), "pcp_promote_node", "-s", "-n1");
        awaitPools(cluster.nodes(), 1, ALL, RECOVERY);
        PostgresServer first = trio.server(0);

        first.stop();
        // Clients that come meanwhile make each pool notice.
        cluster.nodes().forEach(this::isServed);
        first.start();

        for (ClusterNode node : cluster.nodes()) {
            Await.untilTrue(node + " serves clients", MENDED, () -> isServed(node));
        }
        awaitPools(cluster.nodes(), 1, ALL, MENDED);
        assertThat(failoverLog().of("promoted")).hasSize(1);
    }

    private boolean isServed(ClusterNode node) {
        return cluster.served(node.host().address()).isPresent();
    }
}
