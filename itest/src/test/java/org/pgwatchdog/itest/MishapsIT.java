package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.itest.InstalledCluster.STEP;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Command;
import org.pgwatchdog.itest.net.LocalHttp;
import org.pgwatchdog.itest.net.Safety;

/// Mishaps of docs/failover/failures.md that leave the data intact, and must not keep clients from the README's cluster.
@RequiresSystemd
@RunsDatabases
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(Steps.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MishapsIT {
    private static final String CONF = "/etc/pgwatchdog/pgwatchdog.conf";

    /// The host on which the mishaps occur.
    private static final int HOST = 2;

    /// Shows the timer of each client's connection. It is in seconds only if less than a minute remains.
    private static final String KEEPALIVES = "ss -Hnto state established '( sport = :9999 )'";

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
    void theServicesAreProtectedFromUpdatesAndFromDeadClients() throws SQLException {
        assertThat(
                        cluster.sh(
                                HOST,
                                "perl -e 'use strict; our %nrconf; eval do { local(@ARGV, $/) = \"/checkout/packaging/deb/needrestart.conf\"; <> }; die $@ if $@; print keys %{$nrconf{override_rc}}'"))
                .contains("postgresql|pgpool");

        // The second command is what an upgrade does with the file of an earlier release.
        String unit = "/etc/systemd/system/pgpool2.service.d/10-pgwatchdog.conf";
        String written = cluster.sh(HOST, "cat " + unit);
        assertThat(
                        cluster.sh(
                                HOST,
                                "sed -i '5,$d' %1$s; . /checkout/packaging/common/service.sh; update_pool_unit; update_pool_unit; cat %1$s"
                                        .formatted(unit)))
                .isEqualTo(written);
        assertThat(cluster.machine(HOST).property("pgpool2", "KillMode")).isEqualTo("mixed");

        awaitLogin();
        try (Connection _ = connect()) {
            awaitOutput(KEEPALIVES, "(?s).*keepalive,[0-9]+sec.*");
        }
    }

    @Test
    @Order(2)
    void theServiceStartsDespiteAMistakeInItsConfiguration() {
        // For the next step, the daemon gets a short timeout and loses the access to other
        // processes, as with Yama.
        cluster.machine(HOST)
                .write(
                        "/etc/systemd/system/pgwatchdog.service.d/test.conf",
                        "[Service]\nSystemCallFilter=~pidfd_getfd:EPERM\n");
        cluster.sh(
                HOST,
                "systemctl daemon-reload; echo 'bridge_dead_client_timeout = 6' >>"
                        + CONF
                        + "; pgwatchdog reload");

        cluster.type(
                HOST,
                "echo 'timeout_factor = four times' >>" + CONF + "; systemctl restart pgwatchdog");

        awaitOutput("pgwatchdog status", "(?s).*last good configuration.*timeout_factor.*");
        for (String command : List.of("check-config", "doctor", "run")) {
            Command refused = cluster.machine(HOST).run("pgwatchdog", command);
            assertThat(refused.exit()).isEqualTo(2);
            assertThat(refused.errors()).contains("timeout_factor");
        }
        assertThat(metrics()).contains("pgwatchdog_configuration_invalid 1");
        cluster.sh(HOST, "sed -i '$d' " + CONF + "; pgwatchdog reload");
        assertThat(metrics()).contains("pgwatchdog_configuration_invalid 0");
    }

    @Test
    @Order(3)
    void deadClientsAreDisconnectedButASlowOneIsNot() throws SQLException {
        String sessions = "pgrep -fc '^pgpool: app ' || :";
        cluster.sh(
                0,
                "systemd-run -u slow sh -c \"psql -X '%s' -c 'COPY (SELECT generate_series(1, 9000000)) TO STDOUT' | sleep 600\""
                        .formatted(login()));
        awaitOutput(KEEPALIVES, "(?s).*persist.*");
        try (Connection _ = connect();
                Connection notified = connect();
                var statement = notified.createStatement()) {
            statement.execute("LISTEN news");
            awaitOutput(KEEPALIVES, "(?s).*keepalive,[0-9.]+ms.*");

            cluster.network()
                    .cut(Set.of(cluster.network().client()), Set.of(cluster.network().host(HOST)));
            cluster.sql(cluster.primary(), "NOTIFY news");

            awaitOutput(sessions, "1\n");
        } finally {
            cluster.network().heal();
        }
        assertThat(cluster.sh(HOST, KEEPALIVES)).contains("persist");
        cluster.sh(0, "systemctl stop slow");
        awaitOutput(sessions, "0\n");
    }

    @Test
    @Order(4)
    void aFullPoolIsLeftAloneButOneThatCountsCrashedProcessesIsRestarted() {
        cluster.sh(
                HOST,
                "echo 'num_init_children = 6' >>/etc/pgpool2/pgpool.conf; systemctl restart pgpool2");
        awaitLogin();
        Optional<Long> pool = cluster.machine(HOST).mainPid("pgpool2");
        cluster.sh(
                0,
                "for n in 1 2 3 4 5; do systemd-run sh -c \"until psql -X '%s' -c '\\! sleep 600'; do sleep 1; done\"; done"
                        .formatted(login()));
        awaitOutput("pgrep -fc '^pgpool: app ' || :", "5\n");
        Await.during(
                "the full pool",
                Duration.ofSeconds(15),
                () ->
                        Optional.of("it was restarted")
                                .filter(_ ->
                                        !Files.exists(Path.of("/proc/" + pool.orElseThrow()))));

        cluster.sh(HOST, "pkill -KILL -f '^pgpool: app '");

        awaitLogin();
        assertThat(cluster.machine(HOST).journal("pgwatchdog"))
                .contains("processes that have crashed");
        assertThat(cluster.machine(HOST).mainPid("pgpool2")).isNotEqualTo(pool);
    }

    @Test
    @Order(5)
    void aPoolThatHangsWithoutSemaphoresAndMayNotBeRestartedLosesTheVirtualIp() {
        cluster.await(
                "a switchover",
                () ->
                        cluster.network().holders().stream()
                                .filter(host -> host != HOST)
                                .findFirst()
                                .map(leader ->
                                        cluster.sh(
                                                leader, "pgwatchdog switchover --to 2 2>&1 || :")));
        Await.untilTrue("the virtual IP", STEP, () -> cluster.network().holders().contains(HOST));
        String unit = "/etc/systemd/system/pgpool2.service.d/10-pgwatchdog.conf";

        cluster.sh(HOST, "mv " + unit + " /tmp/unit; ipcrm --all=sem");
        // This release of Pgpool-II continues without its locks, so the hang has to be arranged.
        awaitLogin();
        assertThat(cluster.network().holders()).as(Safety.ONE_HOLDER).hasSizeLessThan(2);
        assertThat(cluster.network().holders()).containsExactly(HOST);
        cluster.sh(
                HOST,
                "pgrep -af '^pgpool: ' | grep -Ev 'PCP|worker|health' | cut -d' ' -f1 | xargs kill -STOP");

        Await.untilTrue(
                "another holder",
                STEP,
                () -> !Set.of(HOST).containsAll(cluster.network().holders()));
        assertThat(cluster.machine(HOST).journal("pgwatchdog"))
                .contains("semaphores have been removed");
        cluster.sh(HOST, "mv /tmp/unit " + unit);
        awaitLogin();
    }

    @Test
    @Order(6)
    void doctorNamesAPendingRestartAndAnInvalidAccessRule() {
        cluster.sh(
                HOST,
                "cp -p /usr/sbin/pgpool /usr/sbin/new; mv /usr/sbin/new /usr/sbin/pgpool; echo 'host all ann all md6' >>/etc/pgpool2/pool_hba.conf");

        assertThat(cluster.doctor(HOST).replaceAll("\\s+", " "))
                .contains(
                        "previous version of /usr/sbin/pgpool",
                        "unknown authentication method md6");
    }

    @Test
    @Order(7)
    void setupIgnoresAnUnrelatedServer() {
        cluster.sh(
                HOST,
                "pg_createcluster 15 archive -- --no-sync; systemctl daemon-reload; systemctl start postgresql@15-archive");

        String rules = "/etc/postgresql/15/main/pg_hba.conf";
        cluster.sh(HOST, "echo 'host shop clerk 198.51.100.0/24 scram-sha-256' >>" + rules);

        assertThat(cluster.sh(HOST, "pgwatchdog setup --update-access --dry-run 2>&1"))
                .contains("pool_hba.conf");
        cluster.sh(HOST, "sed -i '$d' " + rules + "; pg_dropcluster --stop 15 archive");
    }

    @Test
    @Order(8)
    void aStartThatFailsBeforePostgresCanLogIsExplained() {
        String log = "/var/log/postgresql/postgresql-15-main.log";
        cluster.sh(
                HOST,
                "mv %1$s %1$s.1; install -m 640 /dev/null %1$s; systemctl kill -s KILL postgresql@15-main"
                        .formatted(log));

        awaitOutput(
                "pgwatchdog status --json || :",
                "(?s).*main.log is not writable.*Could not open logfile.*");

        cluster.sh(HOST, "chown postgres " + log);
        cluster.awaitCluster(0);
    }

    @Test
    @Order(9)
    void anEmptiedSocketDirectoryIsNotTakenForStoppedServices() {
        cluster.sh(HOST, "find /run/postgresql -mindepth 1 -delete");

        awaitOutput("pgwatchdog status --json || :", "(?s).*is running, but its socket.*");
        assertThat(cluster.status()).doesNotContain("does not run");
        assertThat(cluster.sh(HOST, "ls -A /run/postgresql")).contains(".s.PGPOOLWD_CMD.");
        awaitLogin();
    }

    private String metrics() {
        return LocalHttp.get(
                        cluster.machine(HOST).host(), InstalledCluster.HTTP_PORT, "/metrics", STEP)
                .orElseThrow();
    }

    private void awaitOutput(String script, String pattern) {
        cluster.awaitOutput(HOST, script, pattern);
    }

    private void awaitLogin() {
        awaitOutput("psql -XAt '" + login() + "' -c 'SELECT 1' 2>&1 || :", "1\n");
    }

    private static String login() {
        return "host=pg"
                + (HOST + 1)
                + " port=9999 user=app password=secret dbname=postgres connect_timeout=10";
    }

    private Connection connect() {
        String url =
                "jdbc:postgresql://" + cluster.network().host(HOST).address() + ":9999/postgres";
        return cluster.network()
                .client()
                .call(Command.PATIENCE, () -> DriverManager.getConnection(url, "app", "secret"));
    }
}
