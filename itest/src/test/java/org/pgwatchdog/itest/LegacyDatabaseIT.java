package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;
import org.pgwatchdog.itest.cluster.DatabaseCluster;
import org.pgwatchdog.itest.database.PostgresServer;
import org.pgwatchdog.itest.database.WriteProbe;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Netns;

/// [LegacyDatabaseCases] among three nodes of ours with `watchdog_protocol = '3'`, and what both protocols do alike:
/// the network to the databases.
@RequiresHosts
@ParameterizedClass(name = "{0}")
@MethodSource("org.pgwatchdog.itest.DatabaseVariant#ofOursAlone")
class LegacyDatabaseIT extends LegacyDatabaseCases {

    /// Longer than it takes to give a backend up: a health check, its time limit, the votes.
    private static final Duration AWAY = Duration.ofSeconds(15);

    /// By day the killed primary shows the same: all pools change, and the command runs once.
    @Override
    @Tag("night")
    @Scenario
    void aKilledStandbyIsDetachedEverywhereAndTheCommandRunsOnce() {
        super.aKilledStandbyIsDetachedEverywhereAndTheCommandRunsOnce();
    }

    /// Natives detach them all, one after the other, until an operator comes.
    @Scenario
    void databasesThatNobodyReachesForAWhileComeBackByThemselves() {
        PostgresServer primary = trio.primary();
        Set<Netns> all =
                trio.servers().stream().map(PostgresServer::host).collect(Collectors.toSet());
        try (WriteProbe probe = databases.writer()) {
            cluster.hosts().cut(all, Set.copyOf(cluster.hosts().hosts()));
            Await.during("the pools without databases", AWAY, Optional::empty);
            probe.brokenSince(System.nanoTime());
            cluster.hosts().heal();

            awaitWrites(probe, "all databases out of sight", DatabaseCluster.VAIN_SEARCHES);
        }
        awaitPools(cluster.nodes(), primary.id(), ALL, FAILOVER);
        assertThat(failoverLog().entries()).isEmpty();
        assertThat(trio.primary()).isEqualTo(primary);
    }
}
