package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;
import org.pgwatchdog.itest.cluster.ClusterNode;
import org.pgwatchdog.itest.cluster.NativeRelease;
import org.pgwatchdog.itest.database.FailoverLog;
import org.pgwatchdog.itest.database.PostgresServer;

/// What an operator orders at any one pool, all pools do.
@RequiresHosts
@ParameterizedClass(name = "{0}")
@MethodSource("org.pgwatchdog.itest.DatabaseVariant#byLeader")
@Tag("basic")
class ManualOrdersIT extends DatabaseScenario {

    @Scenario
    void detachingAndAttachingAtAnyPoolConcernsAll() {
        detachAndAttachAtEachPool();
    }

    @Scenario
    void theToolsOfThePoolsAskAndOrderOurDaemons() {
        askAndOrderOurDaemons();
    }

    @Scenario
    void aSwitchoverOrderedAtAStandbyPoolMovesThePrimaryEverywhere() {
        assumeThat(NativeRelease.OF_RUN.isBefore(4, 3))
                .as("a release without switchover")
                .isFalse();
        PostgresServer old = trio.primary();
        int heir = trio.standbys().getLast().id();
        ClusterNode pool = cluster.nodesBut(cluster.leader()).getLast();

        order(pool, "pcp_promote_node", "-s", "-n" + heir);

        awaitPools(cluster.nodes(), heir, ALL, RECOVERY);
        FailoverLog log = failoverLog();
        assertThat(trio.primary().id()).isEqualTo(heir);
        assertThat(trio.isStreaming(old)).isTrue();
        assertThat(log.of("promoted")).as(log.toString()).hasSize(1);
        assertThat(log.of("failover")).as(log.toString()).hasSize(1);
        assertThat(log.of("failover", old.id())).as(log.toString()).hasSize(1);
    }
}
