package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;
import org.pgwatchdog.itest.cluster.ClusterPlan;
import org.pgwatchdog.itest.database.PostgresServer;
import org.pgwatchdog.itest.database.WriteProbe;

/// A database that hangs is replaced like a dead one, and holds no pool up: pgpool's worker process waits for it without
/// a limit, and its main process for the worker.
@RequiresHosts
@ParameterizedClass(name = "{0}")
@MethodSource("relay")
class HangingPrimaryIT extends DatabaseScenario {
    /// In managed mode pgpool does not search for the primary by itself.
    static Stream<DatabaseVariant> relay() {
        return Stream.of(DatabaseVariant.parse("JJJ-relay"));
    }

    /// The worker asks often, so that it is sure to hang.
    @Override
    ClusterPlan plan() {
        return variant.plan().with("sr_check_period", "1");
    }

    @Scenario
    void aHangingPrimaryIsReplacedAndClientsWriteOn() {
        PostgresServer old = trio.primary();
        int heir = aStandby().id();
        try (WriteProbe probe = databases.writer()) {
            probe.brokenSince(old.hang());
            awaitWrites(probe, "a primary that hangs");
            awaitPools(cluster.nodes(), heir, allBut(old.id()), FAILOVER);
        } finally {
            old.kill();
        }
        assertThat(failoverLog().of("promoted")).as(failoverLog().toString()).hasSize(1);
    }
}
