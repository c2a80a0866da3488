package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.itest.InstalledCluster.STEP;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.systemd.ManualPage;

/// The procedures of docs/operate/maintenance.md, the failover priority, and logical replication without failover slots.
@RunsDatabases
@Tag("night")
class MaintenanceIT extends ProcedureScenario {
    private static final String PAGE = "operate/maintenance.md";
    private static final String UNIT = "postgresql@15-main";
    private static final String TIMELINE = "SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8)";

    @Test
    @Order(1)
    void primaryIsStoppedAndStartedInMaintenanceMode() {
        cluster.type(2, PAGE, "turn the mode on:");
        cluster.sh(0, "systemctl stop " + UNIT);
        cluster.awaitStatus(status ->
                status.contains("MAINTENANCE") && status.matches("(?s).*\n0 +pg1:5432 +down .*"));
        assertThat(cluster.machine(1).run("pgwatchdog", "database", "promote", "--force").errors())
                .contains("maintenance mode is on");
        assertThat(cluster.machine(1).run("pgwatchdog", "maintenance", "off").errors())
                .contains("no backend runs as a primary");
        cluster.sh(0, "systemctl start " + UNIT);
        client.awaitWrite();

        // The mode outlasts the daemons, and the primary is not suspended while they are stopped.
        cluster.backends().forEach(id -> cluster.sh(id, "systemctl stop pgwatchdog"));
        Await.during(
                "an unfenced primary",
                Duration.ofSeconds(5),
                () -> Optional.of(cluster.sql(0, TIMELINE)).filter(it -> !it.equals("00000001")));
        cluster.backends().forEach(id -> cluster.sh(id, "systemctl start pgwatchdog"));
        cluster.awaitCluster(0);
        assertThat(cluster.status()).contains("MAINTENANCE");

        cluster.type(1, PAGE, "turn it off:");
        assertThat(cluster.sql(0, TIMELINE)).isEqualTo("00000001");
    }

    @Test
    @Order(2)
    void fencingAndFailoverWorkAgainAfterMaintenanceMode() {
        cluster.sh(1, "pgwatchdog maintenance on; pgwatchdog maintenance off");
        cluster.network().pullCable(0);
        cluster.awaitSuccessorOf(0);
        assertThat(cluster.machine(0).journal("pgwatchdog")).contains("suspended the primary");
        assertThat(cluster.machine(1).run("pgwatchdog", "maintenance", "on").errors())
                .contains("node 0");
        cluster.network().plugCable(0);
    }

    @Test
    @Order(3)
    void maxConnectionsIsRaisedAndLowered() {
        int first = cluster.primary();
        List<String> _ = client.takeErrors();
        String change = new ManualPage(PAGE).blockAfter("For example, on any host:");
        cluster.sql(first, "ALTER SYSTEM SET max_connections = 300");
        assertThat(cluster.machine(1).run(STEP, "pgwatchdog", "database", "restart").errors())
                .contains("the hosts differ");
        cluster.type(1, change);
        // For the step with a logical slot, which then needs no restart of its own.
        cluster.backends().forEach(id -> cluster.sql(id, "ALTER SYSTEM SET wal_level = logical"));
        assertThat(cluster.type(1, PAGE, "with one command, on any host:"))
                .contains("with a switchover");
        int second = cluster.primary();
        assertThat(second).isNotEqualTo(first);
        cluster.backends()
                .forEach(
                        id -> assertThat(cluster.sql(id, "SHOW max_connections")).isEqualTo("300"));

        cluster.type(2, change.replace("300", "250"));
        assertThat(cluster.type(0, PAGE, "with one command, on any host:"))
                .contains("max_connections is lowered");
        assertThat(cluster.primary()).isEqualTo(second);
        cluster.backends()
                .forEach(
                        id -> assertThat(cluster.sql(id, "SHOW max_connections")).isEqualTo("250"));
        // A session can be terminated, but no connection is refused and no write goes to a standby.
        assertThat(client.takeErrors())
                .noneMatch(error ->
                        error.matches("(?s).*(refused|failed to create|read-only|timeout).*"));
    }

    /// The hosts reach no package archive, so the maintainer scripts of the installed package stand for those of a new one.
    @Test
    @Order(4)
    void packageUpgradeStopsNoServerAndOneIsRestartedAlone() {
        int primary = cluster.primary();
        String started = cluster.sql(primary, "SELECT pg_postmaster_start_time()");
        String commands =
                new ManualPage(PAGE)
                        .blockAfter("install the update:")
                        .replace(
                                "apt-get install --only-upgrade",
                                "dpkg-reconfigure -f noninteractive");
        cluster.type(primary, commands);
        assertThat(cluster.sql(primary, "SELECT pg_postmaster_start_time()")).isEqualTo(started);

        int standby = standbys().getFirst();
        String before = cluster.sql(standby, "SELECT pg_postmaster_start_time()");
        cluster.type(
                primary,
                new ManualPage(PAGE)
                        .blockAfter("To restart a single server")
                        .replace("pg2", ChangingCluster.name(standby)));
        assertThat(cluster.sql(standby, "SELECT pg_postmaster_start_time()")).isNotEqualTo(before);
        assertThat(cluster.sql(primary, "SELECT pg_postmaster_start_time()")).isEqualTo(started);
    }

    @Test
    @Order(5)
    void logicalSlotIsMovedByHandInASwitchover() {
        int old = cluster.primary();
        cluster.type(
                old, "operate/logical-replication.md", "and let the applications write again:");
        // The command's warnings come from the status, which can be older than the slot.
        cluster.await(
                "the new slot in the status",
                () ->
                        Optional.of(cluster.sh(1, "pgwatchdog status || :"))
                                .filter(status -> !status.contains("logical")));
        assertThat(cluster.type(1, "pgwatchdog database switchover"))
                .contains("would lose its logical replication slot reports");
        cluster.awaitStatus(status -> status.contains("retains WAL"));
        cluster.type(old, "operate/logical-replication.md", "Drop the slot on the former primary:");
    }

    @Test
    @Order(6)
    void backendWithPriorityZeroIsPassedOver() {
        cluster.sh(1, "pgwatchdog database switchover --to 0");
        cluster.type(2, "failover/replication.md", "instead. On any host:");
        cluster.awaitCluster(0);
        awaitResult(0, "SHOW synchronous_standby_names", "ANY 1 (\"backend1\")");
        assertThat(cluster.status()).contains("never promoted");
        assertThat(
                        cluster.machine(1)
                                .run(STEP, "pgwatchdog", "database", "switchover", "--to", "2")
                                .errors())
                .contains("backend_failover_priority2 is 0");
        cluster.awaitStatus(status -> status.contains("Failover: ready. Backend 1"));
        cluster.sh(0, "systemctl kill -s KILL " + UNIT);
        cluster.awaitCluster(1);
        assertThat(cluster.type(2, "pgwatchdog explain --primary"))
                .contains(
                        "promoting backend 1 (pg2) at LSN",
                        "backend 1 (pg2) has replaced backend 0 (pg1)");
        // The nodes that are not the leader must have copied the history.
        for (int node : cluster.backends()) {
            Await.untilTrue(
                    "the failover and the switchover in the status of node " + node,
                    STEP,
                    () ->
                            cluster.type(node, "pgwatchdog status")
                                    .matches(
                                            "(?s).*PRIMARY CHANGED[^\\n]*\\n[-0-9: ]{19} +0 \\(pg1\\) +1 \\(pg2\\) [^\\n]*failover\\n.*switchover.*"));
        }
        assertThat(cluster.type(2, "pgwatchdog explain"))
                .contains("backend 1 (pg2) has replaced backend 0 (pg1)");
    }
}
