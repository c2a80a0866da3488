package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Command;
import org.pgwatchdog.itest.net.Safety;

/// `docs/connect/clients.md` on the README's cluster: what the clients of Pgpool-II see.
@RequiresSystemd
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(Steps.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@RunsDatabases
class PrimaryOnlyIT {
    private static final String PAGE = "connect/clients.md";

    private InstalledCluster cluster;

    @BeforeAll
    void createCluster() throws IOException {
        cluster = new InstalledCluster(3);
        cluster.restoreAsInTheReadme();
        cluster.sql(0, RowWriter.SCHEMA);
    }

    @AfterAll
    void removeCluster() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    @Order(1)
    void standbysAffectNoClient() throws SQLException {
        awaitPools(List.of(0));
        try (Connection session = connect(cluster.network().vip())) {
            String process = ask(session, "SELECT pg_backend_pid()");
            assertThat(
                            cluster.sql(
                                    1,
                                    "SELECT count(*) FROM pg_stat_activity WHERE usename = 'app'"))
                    .isEqualTo("0");

            cluster.sh(
                    2,
                    "sed -i '1i host all app all reject' /etc/postgresql/*/main/pg_hba.conf; systemctl reload postgresql");
            cluster.sh(1, "systemctl restart postgresql@" + cluster.version(1) + "-main");

            connect(cluster.network().vip()).close();
            cluster.sh(
                    2, "sed -i 1d /etc/postgresql/*/main/pg_hba.conf; systemctl reload postgresql");
            cluster.awaitCluster(0);
            assertThat(ask(session, "SELECT pg_backend_pid()")).isEqualTo(process);
        }
    }

    @Test
    @Order(2)
    void stoppedPoolStartsWithTheNewPrimaryAndAKilledOneIsRestarted() throws SQLException {
        int spare = (cluster.network().holders().iterator().next() + 1) % 3;

        cluster.sh(spare, "systemctl stop pgpool2");

        cluster.type(0, "pgwatchdog database switchover --to 1");

        try (Connection session = connect(cluster.network().vip())) {
            assertThat(ask(session, "SHOW transaction_read_only")).isEqualTo("off");
        }
        cluster.awaitCluster(1);
        cluster.await(
                "the status file of the stopped Pgpool-II",
                () ->
                        Optional.of(cluster.sh(spare, "cat /var/log/postgresql/pgpool_status"))
                                .filter(text -> !text.equals("down\nup\ndown\n")));
        cluster.sh(spare, "systemctl start pgpool2");
        awaitPools(List.of(1));
        cluster.sh(spare, "kill -KILL $(systemctl show -P MainPID pgpool2)");
        cluster.await(
                "a restart of Pgpool-II",
                () ->
                        Optional.of(cluster.machine(spare).property("pgpool2", "NRestarts"))
                                .filter("0"::equals));
        awaitPools(List.of(1));
    }

    @Test
    @Order(3)
    void standbyIsDetachedOnOurPcpPortAndStaysSoWhenAllDaemonsRestart() {
        String pcp =
                "cd /; runuser -u postgres -- env PCPPASSFILE=/etc/pgwatchdog/pcppass pcp_%s_node -w -h localhost -p 9897 -U pgwatchdog -n 2";
        cluster.sh(
                0,
                "sed -i 's/^[^:]*:[^:]*:/*:*:/' /etc/pgwatchdog/pcppass; "
                        + pcp.formatted("detach"));
        for (int id : cluster.backends()) {
            cluster.await(
                    "the stored backend status",
                    () ->
                            Optional.of(cluster.sh(id, "cat /var/lib/pgwatchdog/backend_status"))
                                    .filter(text -> !text.equals("up\nup\ndown\n")));
        }

        cluster.backends().forEach(id -> cluster.sh(id, "systemctl stop pgwatchdog"));
        cluster.backends().forEach(id -> cluster.sh(id, "systemctl start pgwatchdog"));

        cluster.awaitStatus(
                status -> status.matches("(?s).*\n0 +pg1:5432 +up .*\n2 +pg3:5432 +down .*"));
        cluster.sh(0, pcp.formatted("attach"));
        cluster.awaitCluster(1);
    }

    /// In CI, [ConfigurationIT] changes and restarts the services.
    @Tag("night")
    @Test
    @Order(4)
    void loadBalancingIsTurnedOnAndOff() {
        awaitPools(List.of(1));
        cluster.type(0, PAGE, "To send read queries to the standbys");
        awaitPools(cluster.backends());
        cluster.awaitOutput(
                0,
                "psql -XAt 'host=%s port=9999 user=app password=secret dbname=postgres' -c \"SELECT current_setting('in_hot_standby')\" || :"
                        .formatted(cluster.network().vip()),
                "on\\s*");

        cluster.type(2, PAGE, "The cluster needs `manage_replication`");
        awaitPools(List.of(1));
        cluster.awaitCluster(1);
    }

    /// `pre_auth_delay` makes every login outlast the health check, as an overload does, without slowing down other tests.
    @Test
    @Order(5)
    void aPrimaryWhoseLoginsTimeOutIsNotReplaced() throws SQLException {
        assertThat(
                        cluster.sh(
                                        1,
                                        "ps -o ni= -p $(systemctl show -p MainPID --value pgwatchdog)")
                                .strip())
                .as("the nice level of the daemon")
                .isEqualTo("-10");
        try (Connection session = connect(cluster.network().vip())) {
            String process = ask(session, "SELECT pg_backend_pid()");
            String file = "/etc/postgresql/%s/main/conf.d/slow.conf".formatted(cluster.version(1));

            cluster.sh(1, "echo 'pre_auth_delay = 5' >" + file + "; systemctl reload postgresql");
            try {
                cluster.backends().forEach(this::awaitWarningOfSlowPrimary);
            } finally {
                cluster.sh(1, "rm " + file + "; systemctl reload postgresql");
            }

            cluster.awaitCluster(1);
            assertThat(ask(session, "SELECT pg_backend_pid()")).isEqualTo(process);
        }
    }

    @Test
    @Order(6)
    void leaderFollowsThePrimaryBeforeClientsAreServedAgain() throws SQLException {
        cluster.type(0, "failover/replication.md", "To use `'at_promotion'` in a running cluster");
        if (cluster.network().holders().contains(1)) {
            cluster.type(1, "pgwatchdog switchover --to 0");
        }
        cluster.awaitStatus(status -> status.contains("pgwatchdog switchover --to pg2"));
        int successor = cluster.network().holders().contains(2) ? 0 : 2;

        cluster.type(1, "pgwatchdog database switchover --to " + successor);
        assertThatFirstSessionSurvives(1);

        cluster.awaitStatus(status -> status.contains("no acknowledged commit would be lost"));
        cluster.sh(successor, "systemctl kill -s KILL postgresql@" + cluster.version(0) + "-main");
        assertThatFirstSessionSurvives(successor);
    }

    /// In CI, the first step takes a standby away during a session.
    @Tag("night")
    @Test
    @Order(7)
    void lossOfAStandbysHostEndsNoSession() throws SQLException {
        int primary = cluster.primary();
        int standby = (primary + 1) % 3;
        cluster.expect(cluster.backends(), primary);
        try (Connection session = connect(cluster.network().vip())) {
            cluster.lose(standby);
            assertThat(ask(session, "INSERT INTO written VALUES (1) RETURNING n")).isEqualTo("1");
            cluster.awaitStatus(
                    status -> status.matches("(?s).*\n" + standby + " +pg.:5432 +down .*"));
            assertThat(ask(session, "INSERT INTO written VALUES (2) RETURNING n")).isEqualTo("2");
        }
    }

    /// The first session at the successor of this backend must still work when both roles are on one host.
    private void assertThatFirstSessionSurvives(int old) throws SQLException {
        var first = new AtomicReference<Connection>();
        Await.untilTrue(
                "a session",
                InstalledCluster.STEP,
                () -> first.updateAndGet(_ -> tryToConnect().orElse(null)) != null);
        try (Connection session = first.get()) {
            cluster.awaitSuccessorOf(old);
            int primary = cluster.primary();
            cluster.awaitCluster(primary);
            assertThat(cluster.network().holders()).as(Safety.ONE_HOLDER).hasSizeLessThan(2);
            assertThat(cluster.network().holders()).as(cluster::logs).containsExactly(primary);
            assertThat(cluster.status()).doesNotContain("not on the primary's host");
            assertThat(ask(session, "SHOW transaction_read_only")).isEqualTo("off");
        }
    }

    private Optional<Connection> tryToConnect() {
        String url =
                "jdbc:postgresql://%s:9999/postgres?targetServerType=primary&sslmode=require&socketTimeout=10"
                        .formatted(cluster.network().vip());
        return cluster.network()
                .client()
                .call(
                        InstalledCluster.STEP,
                        () -> {
                            try {
                                return Optional.of(
                                        DriverManager.getConnection(url, "app", "secret"));
                            } catch (SQLException _) {
                                return Optional.empty();
                            }
                        });
    }

    private void awaitWarningOfSlowPrimary(int host) {
        cluster.await(
                "the warning about a slow primary on pg" + (host + 1),
                () -> {
                    String log = cluster.sh(host, "journalctl -u pgwatchdog -n 30 -o cat");
                    return log.contains("backend 1 is slow") ? Optional.empty() : Optional.of(log);
                });
    }

    /// Waits until the Pgpool-II of each host uses exactly these backends.
    private void awaitPools(List<Integer> expected) {
        for (int id : cluster.backends()) {
            Await.until(
                    "the backends " + expected + " in the Pgpool-II on pg" + (id + 1),
                    InstalledCluster.STEP,
                    () -> {
                        Command shown =
                                cluster.machine(id)
                                        .run(
                                                "psql",
                                                "-XAtw",
                                                "host=localhost port=9999 user=app password=secret dbname=postgres connect_timeout=10",
                                                "-c",
                                                "SHOW POOL_NODES");
                        return attachedIn(shown.output()).equals(expected)
                                ? Optional.empty()
                                : Optional.of(shown.output() + shown.errors());
                    });
        }
    }

    private static List<Integer> attachedIn(String poolNodes) {
        List<Integer> ids = new ArrayList<>();
        poolNodes
                .lines()
                .map(line -> line.split("\\|", -1))
                .filter(columns -> !columns[3].equals("down"))
                .forEach(columns -> ids.add(Integer.valueOf(columns[0])));
        return ids;
    }

    private Connection connect(String address) {
        String url =
                "jdbc:postgresql://%s:9999/postgres?targetServerType=primary&sslmode=require"
                        .formatted(address);
        return cluster.network()
                .client()
                .call(Command.PATIENCE, () -> DriverManager.getConnection(url, "app", "secret"));
    }

    private static String ask(Connection session, String query) throws SQLException {
        try (Statement statement = session.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            return row.next() ? row.getString(1) : "";
        }
    }
}
