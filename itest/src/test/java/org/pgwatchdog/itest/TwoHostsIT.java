package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.daemon.loop.Replay;
import org.pgwatchdog.itest.cluster.BridgeMode;
import org.pgwatchdog.itest.cluster.ClusterNode;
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

/// Two hosts and a witness store in S3.
@RequiresHosts
@RunsDatabases
class TwoHostsIT extends OwnClusterScenario {
    @Test
    void neitherACutBetweenThemNorTheLossOfOneCostsTheAddress() {
        label = "two-hosts";
        RunningCluster cluster = start(ClusterPlan.of(Mix.JJ, NodeKind.JAVA).withLeasedVip());
        ClusterNode leader = cluster.leader();
        JavaNode other = (JavaNode) cluster.nodesBut(leader).getFirst();
        cluster.watch().reset();

        cluster.hosts().cut(Set.of(leader.host()), Set.of(other.host()));
        cluster.awaitOwnState(other, Set.of("LEADER"), cluster.timings().takeover());
        Await.during(
                "one holder",
                cluster.timings().settling(),
                () ->
                        cluster.hosts().holders().equals(Set.of(leader.id()))
                                ? cluster.queryProblem()
                                : Optional.of("the VIP is on " + cluster.hosts().holders()));

        cluster.hosts().isolate(leader.id());
        cluster.awaitOneCluster(cluster.nodesBut(leader), cluster.timings().takeover());
        cluster.awaitClients();
        assertThat(other.command("status").output()).contains("stands in for the other node");

        cluster.hosts().heal();
        assertThat(cluster.awaitOneCluster(cluster.timings().recovery())).isSameAs(other);
        cluster.witness().orElseThrow().awaitRest();
        assertThat(cluster.watch().longestOverlap()).as(Safety.ONE_HOLDER).isZero();
        assertThat(other.replayed()).isInstanceOf(Replay.Same.class);
    }

    @Test
    @Tag("night")
    void thePrimaryOfAHostThatIsCutOffStopsBeforeTheOtherIsPromoted() {
        label = "two-hosts-with-databases";
        RunningCluster cluster =
                start(
                        ClusterPlan.of(Mix.JJ, NodeKind.JAVA)
                                .withTrio(BridgeMode.MANAGED)
                                .withDatabasesBesidePools()
                                .withOwn("primary_fencing", "on"));
        DatabaseCluster databases = new DatabaseCluster(cluster);
        databases.repair();
        PostgresServer old = cluster.trio().primary();

        try (WriteProbe beside = old.writerBeside();
                WriteProbe clients = databases.writer()) {
            Await.untilTrue("writes beside it", DatabaseCluster.ORDER, () -> beside.writes() > 0);
            long before = System.nanoTime();
            cluster.hosts().isolate(old.id());
            Await.untilTrue(
                    "the failover",
                    DatabaseCluster.FAILOVER,
                    () -> !log(cluster).of("failover", old.id()).isEmpty());
            clients.brokenSince(before);
            DatabaseCluster.awaitWrites(clients);

            cluster.hosts().heal();
            Await.untilTrue(
                    "the former primary as a standby",
                    DatabaseCluster.FAILOVER,
                    () -> old.query("select pg_is_in_recovery()").equals(Optional.of("t")));
            FailoverLog log = log(cluster);
            assertThat(beside.lastWrite())
                    .as(log.toString())
                    .isBefore(log.of("failover", old.id()).getFirst().at());
        }
    }

    private RunningCluster start(ClusterPlan plan) {
        RunningCluster cluster = slot.fresh(plan.withWitnessStore().named(label));
        cluster.startAll();
        cluster.awaitOneCluster(plan.timings().coldStart());
        cluster.witness().orElseThrow().awaitRest();
        return cluster;
    }

    private static FailoverLog log(RunningCluster cluster) {
        return cluster.trio().operator().failoverLog();
    }
}
