package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;
import org.pgwatchdog.itest.cluster.BridgeMode;
import org.pgwatchdog.itest.cluster.ClusterNode;
import org.pgwatchdog.itest.cluster.Mix;
import org.pgwatchdog.itest.cluster.NodeKind;
import org.pgwatchdog.itest.database.FailoverLog;
import org.pgwatchdog.itest.database.PostgresServer;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Command;
import org.pgwatchdog.itest.net.Safety;

/// The first standby lags behind when the primary fails. A built-in watchdog promotes it nevertheless, and so must a pgwatchdog leader
/// whose failover such a node could repeat.
@RequiresHosts
@ParameterizedClass(name = "{0}")
@MethodSource("variants")
@Tag("night")
class BuiltInSuccessorIT extends DatabaseScenario {
    private static final String PROMOTE_AND_LINGER =
            "case $0 in *failover.sh) query $main_host $main_port 'select pg_promote()'; sleep 4 ;; esac";

    static Stream<DatabaseVariant> variants() {
        return Stream.of(Mix.NNJ, Mix.JJJ)
                .map(mix -> new DatabaseVariant(mix, BridgeMode.RELAY, NodeKind.JAVA));
    }

    @Scenario
    void aLeaderThatIsLostAfterThePromotionLeavesOnePrimary() {
        PostgresServer old = trio.primary();
        List<PostgresServer> standbys = trio.standbys();
        leaveBehind(old, standbys.getFirst(), standbys.getLast());
        trio.operator().behave(PROMOTE_AND_LINGER);
        ClusterNode dying = cluster.leader();
        List<ClusterNode> others = cluster.nodesBut(dying);

        old.kill();
        Await.untilTrue("a promotion", FAILOVER, () -> !primariesAmong(standbys).isEmpty());
        dying.losePower();

        cluster.awaitOneClusterBut(Set.of(dying.id()), others, cluster.timings().takeover());
        Await.untilTrue(
                "the end of the failover", FAILOVER, () -> !failoverLog().of("follow").isEmpty());
        FailoverLog log = failoverLog();
        int heir = (variant.mix() == Mix.JJJ ? standbys.getLast() : standbys.getFirst()).id();
        assertThat(log.of("failover", old.id()))
                .as("%s: %s", Safety.ONE_PRIMARY, log)
                .extracting(entry -> entry.details().get("main"))
                .containsOnly(String.valueOf(heir));
        awaitPools(others, heir, allBut(old.id()), RECOVERY);
        assertThat(trio.primary().id()).isEqualTo(heir);
    }

    private static List<PostgresServer> primariesAmong(List<PostgresServer> servers) {
        return servers.stream().filter(PostgresServer::isPrimary).toList();
    }

    private static void leaveBehind(
            PostgresServer primary, PostgresServer lagging, PostgresServer current) {
        String sender =
                primary.query(
                                "select pid from pg_stat_replication where application_name = 'db%d'"
                                        .formatted(lagging.id()))
                        .orElseThrow();
        Command.mustRun("kill", "-STOP", sender.strip());
        assertThat(primary.query("create table ahead ()")).isPresent();
        Await.untilTrue(
                current + " is ahead", ORDER, () -> current.query("table ahead").isPresent());
    }
}
