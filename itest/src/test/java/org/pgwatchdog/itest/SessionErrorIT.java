package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;
import org.pgwatchdog.itest.cluster.BridgeMode;
import org.pgwatchdog.itest.cluster.ClusterNode;
import org.pgwatchdog.itest.cluster.ClusterPlan;
import org.pgwatchdog.itest.cluster.Mix;
import org.pgwatchdog.itest.cluster.NodeKind;
import org.pgwatchdog.itest.database.PostgresServer;
import org.pgwatchdog.itest.net.Await;

/// With its defaults, Pgpool-II detaches the primary after an error in one session. The settings that `setup` writes must prevent that.
@RequiresHosts
@ParameterizedClass(name = "{0}")
@MethodSource("variants")
@Tag("night")
class SessionErrorIT extends DatabaseScenario {
    private static final String SESSION =
            "from pg_stat_activity where query = 'select pg_sleep(60)'";

    static Stream<DatabaseVariant> variants() {
        return Stream.of(new DatabaseVariant(Mix.NNJ, BridgeMode.RELAY, NodeKind.JAVA));
    }

    @Override
    ClusterPlan plan() {
        return variant.plan()
                .with("failover_on_backend_error", "off")
                .with("failover_on_backend_shutdown", "off");
    }

    @Scenario
    void aResetConnectionPromotesNoStandby() {
        PostgresServer primary = trio.primary();
        keepsItsPrimary(() -> {
            String port = primary.query("select client_port " + SESSION).orElseThrow().strip();
            primary.host().run(ORDER, "ss", "-Kt", "dport = :" + port).orThrow();
        });
    }

    /// Pgpool-II treats a terminated session as a shutdown of the server.
    @Scenario
    void aTerminatedSessionPromotesNoStandby() {
        PostgresServer primary = trio.primary();
        keepsItsPrimary(() ->
                assertThat(primary.query("select pg_terminate_backend(pid) " + SESSION))
                        .isPresent());
    }

    private void keepsItsPrimary(Runnable fault) {
        int primary = trio.primary().id();
        ClusterNode node = cluster.leader();
        Process session = cluster.client(node.host().address()).work(60);
        try {
            fault.run();
            Await.untilTrue("the end of the session", ORDER, () -> !session.isAlive());
        } finally {
            session.destroy();
        }

        awaitPools(cluster.nodes(), primary, ALL, ORDER);
        cluster.awaitClients();
        assertThat(failoverLog().entries()).isEmpty();
        assertThat(trio.primary().id()).isEqualTo(primary);
    }
}
