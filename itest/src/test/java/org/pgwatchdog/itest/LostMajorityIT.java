package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.itest.InstalledCluster.STEP;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Safety;

/// The procedure of docs/operate/hosts-by-hand.md for the last host of a cluster, the way back to a cluster, and its dissolution.
///
/// All three hosts are isolated from each other, so that each is in the situation of the last host. One cluster thus tests the
/// procedure for the primary and for the standbys.
@RequiresSystemd
@RunsDatabases
@Tag("night")
class LostMajorityIT {
    private static final String ROWS = "SELECT count(*), sum(n) FROM written";

    @Test
    void lastServerAcceptsWritesAgain() throws IOException {
        try (var cluster = new InstalledCluster(3)) {
            cluster.createAsInTheReadme();
            List<String> acknowledged;
            try (var client = new WritingClient(cluster)) {
                cluster.awaitStatus(
                        status -> status.contains("no acknowledged commit would be lost"));
                client.awaitWrite();
                acknowledged = client.acknowledged();
            }
            cluster.machines().forEach(host -> host.host().ip("link", "set", "eth0", "down"));
            Await.untilTrue(
                    "the suspension of the primary",
                    STEP,
                    () -> cluster.sh(0, "ps -o state= -C postgres").contains("T"));

            for (int id : cluster.backends()) {
                cluster.type(
                        id, "operate/hosts-by-hand.md", "Run them as root on the remaining host:");
                cluster.sql(id, "INSERT INTO written VALUES (0)");
                assertThat(cluster.sql(id, "DELETE FROM written WHERE n = 0"))
                        .isEqualTo("DELETE 1");
            }
            assertThat(cluster.sql(0, "SELECT n FROM written").lines())
                    .as(Safety.ROWS)
                    .containsAll(acknowledged);
            assertThat(List.of(1, 2))
                    .as(Safety.ROWS)
                    .anySatisfy(id ->
                            assertThat(cluster.sql(id, "SELECT n FROM written").lines())
                                    .containsAll(acknowledged));
            returnToACluster(cluster);
            dissolve(cluster);
        }
    }

    /// The remaining host is one whose server was a standby.
    private static void returnToACluster(InstalledCluster cluster) {
        String rows = cluster.sql(1, ROWS);
        cluster.machine(1).host().ip("link", "set", "eth0", "up");
        for (int id : List.of(0, 2)) {
            cluster.lose(id);
        }
        for (int id : List.of(0, 2)) {
            cluster.install(id, id);
            cluster.type(id, "apt install ./pgwatchdog_*.deb");
            cluster.type(id, "operate/hosts-by-hand.md", "On the new host, join the cluster:");
        }

        cluster.type(1, "operate/hosts-by-hand.md", "and start pgwatchdog there:");

        cluster.awaitCluster(1);
        cluster.awaitStatus(status -> status.contains("no acknowledged commit would be lost"));
        assertThat(cluster.sql(0, ROWS)).as(Safety.ROWS).isEqualTo(rows);
    }

    private static void dissolve(InstalledCluster cluster) {
        String started = cluster.sql(1, "SELECT pg_postmaster_start_time()");
        cluster.type(0, "operate/dissolve.md", "turn off failover and fencing.");
        cluster.backends()
                .forEach(id ->
                        cluster.type(id, "operate/dissolve.md", "stop the cluster's services:"));
        cluster.type(1, "operate/dissolve.md", "slots, roles and synchronous standbys.");
        List.of(0, 2)
                .forEach(
                        id -> cluster.type(id, "operate/dissolve.md", "stop PostgreSQL for good."));
        cluster.backends()
                .forEach(id ->
                        cluster.type(
                                id, "operate/dissolve.md", "On each host, remove the package:"));

        assertThat(cluster.sql(1, "SELECT pg_postmaster_start_time()")).isEqualTo(started);
        cluster.sh(1, "systemctl restart postgresql@15-main");
        assertThat(cluster.sql(1, "INSERT INTO written VALUES (0)")).isEqualTo("INSERT 0 1");
        String traces =
                "SELECT slot_name FROM pg_replication_slots UNION SELECT rolname FROM pg_roles WHERE rolname LIKE 'pgwatchdog%'";
        assertThat(cluster.sql(1, traces)).isEmpty();
    }
}
