package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Safety;
import org.pgwatchdog.itest.net.VipWatch;
import org.pgwatchdog.itest.systemd.DebianRelease;
import org.pgwatchdog.itest.systemd.ManualPage;
import org.pgwatchdog.itest.systemd.OperatorHosts;

/// Follows `docs/pgpool/migration.md` from three built-in watchdogs with a key to three pgwatchdog nodes and back, host by host, while
/// a client writes. `-Ditest.native=DIR` replaces the Pgpool-II of Debian 12 with any release from 3.3 on.
@RequiresSystemd
@RunsDatabases
@Tag("night")
class MigrationGuideIT {
    /// Longer than the interval of any routine check of pgwatchdog.
    private static final Duration IDLE = Duration.ofSeconds(35);

    private static final String BALANCE = "SELECT balance FROM account";

    private final ManualPage guide = new ManualPage("pgpool/migration.md");

    @Test
    void onDebian12() throws Exception {
        try (var hosts = OperatorHosts.bootThisSystem()) {
            migrateAndReturn(new MigratingCluster(hosts, System.getProperty("itest.native", "")));
        }
    }

    @Test
    void onDebian13() throws Exception {
        try (var hosts = OperatorHosts.boot(DebianRelease.TRIXIE)) {
            migrateAndReturn(new MigratingCluster(hosts, ""));
        }
    }

    @Test
    void aMigratedHostEmptiesItsQueryCache() throws Exception {
        try (var hosts = OperatorHosts.bootThisSystem()) {
            var cluster = new MigratingCluster(hosts, "");
            cluster.sql("CREATE TABLE account AS SELECT 100 AS balance");
            cluster.typeOnAll(
                    "printf '%s\\n' 'memory_cache_enabled = on' \"memqcache_oiddir = '/var/log/postgresql/oiddir'\" >>/etc/pgpool2/pgpool.conf");
            for (int host : leaderLast(cluster)) {
                cluster.migrate(host, guide.blockAfter("They restart the Pgpool-II of that host."));
                cluster.awaitAllNodes();
            }
            int first = cluster.leader();
            cluster.await("the balance", () -> cluster.otherResult(first, BALANCE, "100"));
            cluster.sql("UPDATE account SET balance = 0");
            assertThat(cluster.otherResult(first, BALANCE, "100")).as("from the cache").isEmpty();

            hosts.shell(first, "pgwatchdog switchover");

            cluster.await("the new balance", () -> cluster.otherResult(first, BALANCE, "0"));
        }
    }

    private void migrateAndReturn(MigratingCluster cluster) {
        try (var watch = new VipWatch(cluster.network());
                var client = new RowWriter(cluster.network(), cluster::await)) {
            cluster.sql(RowWriter.SCHEMA);
            client.start();

            String migration = guide.blockAfter("They restart the Pgpool-II of that host.");
            for (int host : leaderLast(cluster)) {
                change(cluster, client, host, () -> cluster.migrate(host, migration));
            }
            cluster.logs().assertSilentFor(IDLE);

            String optional = guide.codeAfter("Therefore, first add");
            cluster.typeOnAll(
                    "echo \"%s\" >>/etc/pgwatchdog/pgwatchdog.conf; pgwatchdog reload"
                            .formatted(optional));
            String wayBack = guide.blockAfter("Do the host that holds the virtual IP last.");
            for (int host : leaderLast(cluster)) {
                change(cluster, client, host, () -> cluster.restore(host, wayBack));
            }

            assertThat(watch.longestOverlap())
                    .as("%s: %s", Safety.ONE_HOLDER, watch.history())
                    .isZero();
            List<String> acknowledged = client.acknowledged();
            assertThat(cluster.sql("SELECT n FROM written").lines())
                    .as(Safety.ROWS)
                    .containsAll(acknowledged);
            cluster.logs().assertNoFalseWarning();
        }
    }

    /// Changes the watchdog of one host, and checks the cluster that results.
    private static void change(
            MigratingCluster cluster, RowWriter client, int host, Runnable commands) {
        int leader = cluster.leader();
        client.awaitWrite();
        var _ = client.takeErrors();

        commands.run();
        cluster.awaitAllNodes();
        // A node that is declared lost after it has joined is noticed only now.
        Await.elapse(MigratingCluster.DEADTIME);
        cluster.awaitAllNodes();
        client.awaitWrite();
        if (host != leader) {
            assertThat(cluster.leader()).as("the leader after host %d", host).isEqualTo(leader);
            assertThat(client.takeErrors()).as("the client during host %d", host).isEmpty();
        }

        cluster.detachStandby(host);
        cluster.attachStandby((host + 1) % OperatorHosts.COUNT);
        cluster.logs().assertNoFalseWarning();
    }

    private static List<Integer> leaderLast(MigratingCluster cluster) {
        Integer leader = cluster.leader();
        List<Integer> hosts = new ArrayList<>(List.of(0, 1, 2));
        hosts.removeIf(leader::equals);
        hosts.add(leader);
        return hosts;
    }
}
