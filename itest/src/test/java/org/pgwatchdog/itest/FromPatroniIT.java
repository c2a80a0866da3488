package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.itest.comparison.PatroniCluster;
import org.pgwatchdog.itest.net.Safety;
import org.pgwatchdog.itest.systemd.DebianRelease;
import org.pgwatchdog.itest.systemd.ManualPage;

/// The procedures of docs/start/from-patroni.md, while a client writes through HAProxy at keepalived's address.
/// In CI, [SetupBesidePatroniIT] takes over one server from Patroni.
@Tag("night")
@RequiresSystemd
@RunsDatabases
class FromPatroniIT {
    private static final ManualPage PAGE = new ManualPage("start/from-patroni.md");
    private static final String PIN = "to `pg1` without checks:";
    private static final String DISSOLVE_PAGE = "operate/dissolve.md";
    private static final int HAPROXY_PORT = 5000;

    /// The shortest times, which the benchmark uses, do not survive a busy machine.
    private static final String START =
            """
            sed -i 's/ttl: 20/ttl: 60/; s/loop_wait: 1/loop_wait: 3/; s/retry_timeout: 3/retry_timeout: 20/' /etc/patroni/config.yml
            sed -i 's/inter 500ms fall 2/inter 3s fall 3/' /etc/haproxy/haproxy.cfg
            pg_dropcluster 17 main
            systemctl start --no-block etcd haproxy keepalived
            dpkg -i pgwatchdog_*.deb
            """;

    private InstalledCluster cluster;
    private RowWriter client;

    @Test
    void clientsAreServedDuringTheMoveAndTheReturn() throws IOException {
        try (InstalledCluster hosts = InstalledCluster.of(DebianRelease.TRIXIE.root(), 3)) {
            cluster = hosts;
            String address = hosts.network().vip().replaceFirst("[0-9]+$", "222");
            startPatroni(address);
            String target =
                    "host=%s port=%d dbname=postgres sslmode=disable"
                            .formatted(address, HAPROXY_PORT);
            try (RowWriter writer = new RowWriter(hosts.network(), hosts::await, target)) {
                client = writer;
                client.start();
                move();
                switchOver();
                returnToPatroni();
            }
        }
    }

    private void startPatroni(String address) {
        for (int id : cluster.backends()) {
            PatroniCluster.configure(
                    cluster.machine(id),
                    id,
                    host -> cluster.network().host(host).address(),
                    address,
                    HAPROXY_PORT);
            cluster.type(id, START);
        }
        cluster.sh(0, "systemctl enable --now patroni");
        awaitPatroniLeader();
        List.of(1, 2).forEach(id -> cluster.sh(id, "systemctl enable --now patroni"));
        awaitStandbys("replicator");
        cluster.sql(
                0,
                RowWriter.SCHEMA
                        + "; ALTER TABLE written ADD at timestamptz DEFAULT clock_timestamp()");
    }

    private void move() {
        String files = "stat -c %i /var/lib/postgresql/17/patroni/PG_VERSION";
        String before = cluster.sh(1, files);
        unnoticedStep(PIN, 0, 1, 2);
        unnoticedStep("leaves PostgreSQL running:", 0);
        unnoticedStep("Then disable Patroni on each host:", 0, 1, 2);
        step("**first on `pg1`**:", 0);
        unnoticedStep("**first on `pg1`**:", 1, 2);
        unnoticedStep("configure each host:", 0, 1, 2);
        unnoticedStep("**last on `pg1`**:", 1, 2, 0);
        cluster.awaitCluster(0);
        awaitStandbys("pgwatchdog");
        restoreChecks();
        unnoticedStep("Patroni's replication settings:", 0, 1, 2);
        unnoticedStep("stop it on each host:", 0, 1, 2);
        assertThat(cluster.sh(1, files)).as("the standby keeps its files").isEqualTo(before);
        assertThatNoRowIsLost("the move", 0);
        cluster.awaitCleanDoctor();
    }

    private void switchOver() {
        step("try a switchover:", 0);
        cluster.awaitCluster(1);
        assertThatNoRowIsLost("the switchover", 1);
        cluster.type(0, "pgwatchdog database switchover --to 0");
        cluster.awaitCluster(0);
    }

    private void returnToPatroni() {
        step(PIN, 0, 1, 2);
        cluster.type(0, DISSOLVE_PAGE, "turn off failover and fencing.");
        cluster.backends()
                .forEach(id -> cluster.type(id, DISSOLVE_PAGE, "stop the cluster's services:"));
        cluster.type(0, DISSOLVE_PAGE, "slots, roles and synchronous standbys.");
        unnoticedStep("restore the saved configuration:", 1, 2);
        type("restore the saved configuration:", 0);
        step("start both on `pg1`:", 0);
        awaitPatroniLeader();
        unnoticedStep("run on that host:", 0);
        List.of(1, 2).forEach(id -> cluster.type(id, PAGE.codeAfter("On the other hosts, run")));
        awaitStandbys("replicator");
        restoreChecks();
        assertThatNoRowIsLost("the return", 0);
    }

    /// HAProxy uses a standby until its first check has failed.
    private void restoreChecks() {
        assertThat(step("Restore HAProxy's file:", 0, 1, 2))
                .hasSizeLessThan(2)
                .allMatch(error -> error.contains("read-only transaction"));
    }

    private void type(String words, int... hosts) {
        for (int id : hosts) {
            cluster.type(id, PAGE.blockAfter("name the data directory:") + PAGE.blockAfter(words));
        }
    }

    /// Returns the errors that the client has seen since the previous step.
    private List<String> step(String words, int... hosts) {
        type(words, hosts);
        client.awaitWrite();
        return client.takeErrors();
    }

    private void unnoticedStep(String words, int... hosts) {
        assertThat(step(words, hosts)).as("the client's errors in the step: " + words).isEmpty();
    }

    private void assertThatNoRowIsLost(String phase, int primary) {
        client.awaitWrite();
        List<String> expected = client.acknowledged();
        assertThat(cluster.sql(primary, "SELECT n FROM written").lines())
                .as(Safety.ROWS)
                .containsAll(expected);
        String gaps =
                "SELECT at - lag(at) OVER (ORDER BY at) AS gap, at FROM written ORDER BY gap DESC NULLS LAST LIMIT 4";
        System.out.println(
                "itest: the longest gaps between rows after "
                        + phase
                        + ":\n"
                        + cluster.sql(primary, gaps));
    }

    private void awaitPatroniLeader() {
        String url = "http://" + cluster.network().host(0).address() + ":8008/primary";
        cluster.await(
                "Patroni's leader on pg1",
                () ->
                        cluster.network()
                                        .client()
                                        .run(
                                                InstalledCluster.STEP,
                                                "curl",
                                                "-fsm5",
                                                "--noproxy",
                                                "*",
                                                url)
                                        .succeeded()
                                ? Optional.empty()
                                : Optional.of(cluster.machine(0).journal("patroni")));
    }

    private void awaitStandbys(String role) {
        String query =
                "SELECT count(*), bool_or(sync_state <> 'async') FROM pg_stat_replication WHERE state = 'streaming' AND usename = '%s'";
        cluster.await(
                "synchronous replication as " + role,
                () ->
                        Optional.of(cluster.sql(0, query.formatted(role)))
                                .filter(row -> !row.equals("2|t")));
    }
}
