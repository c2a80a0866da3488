package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.itest.systemd.ManualPage;

/// The commands of `config` and `access` under load while a host is off. That host and a new one must then serve all clients.
@RequiresSystemd
@RunsDatabases
@Tag("night")
class OneConfigurationIT {
    private static final int CLIENTS = 200;

    /// The sessions of the writing client, the background load and the checks.
    private static final int OTHER_CLIENTS = 8;

    private static final String PASSWORD = "the second pass:word";

    @Test
    void returningHostAndNewHostServeAllClients() throws IOException {
        try (var hosts = InstalledCluster.withDisks(4)) {
            createCluster(hosts);
            try (var cluster = new ChangingCluster(hosts);
                    var _ = new BackgroundLoad(hosts)) {
                hosts.sql(0, "CREATE USER legacy");
                hosts.lose(2);
                hosts.expect(List.of(0, 1), 0);
                hosts.awaitStatus(status -> status.contains("LOST"));
                changeWithoutAHost(cluster);

                hosts.powerOn(2);
                // This host and the new one restart their daemons by themselves, for
                // replication_max_loss.
                hosts.machine(2).expectDaemonExit();
                hosts.machine(3).expectDaemonExit();
                var _ = cluster.awaitSound();
                hosts.createDatabase(3);
                hosts.type(3, ChangingCluster.INSTALL);
                cluster.add(3);
                var _ = cluster.awaitSound();
                hosts.await(
                        "the pending restarts",
                        () ->
                                Optional.of(hosts.sh(0, "pgwatchdog config show"))
                                        .filter(text ->
                                                !text.contains(
                                                                "replication_max_loss = '2MB'   # restart pending on pg1, pg2\n")
                                                        || text.contains("DIFFERS")));
                // A host also leaves that list while its daemon is restarting.
                var _ = cluster.awaitSound();
                hosts.type(3, "pgwatchdog config restart");

                for (int host : List.of(2, 3)) {
                    hosts.awaitStatus(status -> status.contains("Failover: ready"));
                    hosts.type(
                            0, "pgwatchdog database switchover --to " + ChangingCluster.name(host));
                    assertThat(cluster.awaitSound()).isEqualTo(host);
                    assertThat(hosts.network().holders()).containsExactly(host);
                    assertThatAllClientsAreServed(hosts);
                    assertThat(
                                    hosts.sh(
                                            host,
                                            "journalctl -o cat; cat /var/log/postgresql/*.log /var/lib/pgwatchdog/*.jsonl"))
                            .doesNotContain(PASSWORD);
                }
                assertThatAPoolThatDoesNotStartFallsBack(cluster);
                hosts.expect(cluster.members(), 3);
                hosts.awaitCleanDoctor();
            }
        }
    }

    private static void createCluster(InstalledCluster hosts) {
        String commands =
                new ManualPage("../README.md")
                        .blockAfter("**A new cluster**")
                        .replace("--primary pg1", "--primary pg1 --max-clients 60");
        for (int host : List.of(0, 1, 2)) {
            hosts.createDatabase(host);
            hosts.type(host, commands);
        }
        hosts.expect(List.of(0, 1, 2), 0);
        hosts.awaitCluster(0);
        assertThat(hosts.sql(2, "SHOW max_connections")).isEqualTo("130");
        assertThat(hosts.type(1, "pgwatchdog config show num_init_children"))
                .isEqualTo("num_init_children = 61\n");
    }

    private static void changeWithoutAHost(ChangingCluster cluster) {
        for (String command :
                List.of(
                        "pgwatchdog config set replication_max_loss 2MB",
                        "pgwatchdog config set client_idle_limit 600",
                        "echo first | pgwatchdog access allow legacy --password --from "
                                + cluster.hosts.network().client().address(),
                        "echo '" + PASSWORD + "' | pgwatchdog access password legacy",
                        "pgwatchdog config max-clients " + CLIENTS)) {
            assertThat(cluster.refusal(1, command))
                    .contains("will be applied automatically to")
                    .doesNotContain("repeat this command");
        }
        assertThat(cluster.refusal(0, "pgwatchdog config restart"))
                .contains("the cluster would lose its quorum");
        assertThatAllClientsAreServed(cluster.hosts);
    }

    private static void assertThatAllClientsAreServed(InstalledCluster hosts) {
        String url = "jdbc:postgresql://%s:%d/postgres?sslmode=disable&preferQueryMode=simple";
        int served =
                hosts.network()
                        .client()
                        .call(
                                InstalledCluster.STEP,
                                () -> {
                                    List<Connection> sessions = new ArrayList<>();
                                    try {
                                        DriverManager.getConnection(
                                                        url.formatted(hosts.network().vip(), 5432),
                                                        "legacy",
                                                        PASSWORD)
                                                .close();
                                        while (sessions.size() < CLIENTS - OTHER_CLIENTS) {
                                            sessions.add(
                                                    DriverManager.getConnection(
                                                            url.formatted(
                                                                    hosts.network().vip(), 9999),
                                                            "legacy",
                                                            PASSWORD));
                                        }
                                        try (var statement = sessions.getLast().createStatement();
                                                var row =
                                                        statement.executeQuery(
                                                                "PGPOOL SHOW client_idle_limit")) {
                                            assertThat(row.next()).isTrue();
                                            assertThat(row.getString(1)).matches("600|10min");
                                        }
                                        for (Connection session : sessions) {
                                            session.close();
                                        }
                                        return sessions.size();
                                    } catch (SQLException e) {
                                        throw new AssertionError(
                                                "after " + sessions.size() + " sessions", e);
                                    }
                                });
        assertThat(served).isGreaterThan(190);
    }

    /// The logging collector fails at its start if a file has the name of its directory.
    private static void assertThatAPoolThatDoesNotStartFallsBack(ChangingCluster cluster) {
        cluster.hosts.sh(0, "touch /tmp/pgpool_logs");
        cluster.hosts.type(1, "pgwatchdog config set logging_collector on");

        assertThat(cluster.refusal(1, "pgwatchdog config restart"))
                .contains("stopped at node 0", "runs with the previous ones again")
                .containsOnlyOnce("restarting");

        cluster.hosts.type(1, "pgwatchdog config reset logging_collector");
        assertThat(cluster.awaitSound()).isEqualTo(3);
    }
}
