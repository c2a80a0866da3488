package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.itest.InstalledCluster.STEP;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.CondaForge;
import org.pgwatchdog.itest.net.Safety;
import org.pgwatchdog.itest.systemd.ManualPage;

/// The upgrade of docs/operate/major-upgrade.md, the failover slots of docs/operate/logical-replication.md with a real subscriber, and the return to
/// the old version.
///
/// Debian 12 has no PostgreSQL 18. The property `itest.postgresql18` names the directory of an installation; without it,
/// `micromamba` installs one from conda-forge.
@RunsDatabases
class MajorUpgradeIT extends ProcedureScenario {
    private static final String PAGE = "operate/major-upgrade.md";
    private static final String MOUNT_POINT = "/usr/lib/postgresql/18";
    private static final String LOGICAL = "operate/logical-replication.md";
    private static final String SUBSCRIBER =
            "runuser -u postgres -- psql -XAt -v ON_ERROR_STOP=1 -h /run/postgresql -p 5440 ";

    /// The number of rows that were acknowledged before `pg_upgradecluster` ran.
    private int rowsOfVersion15;

    /// The directory of the installation, as the hosts see it.
    private static String postgresql18() {
        String given = System.getProperty("itest.postgresql18");
        if (given != null) {
            return Path.of(given).toAbsolutePath().toString();
        }
        Path prefix =
                CondaForge.install(
                        "postgresql-18", "--relocate-prefix", MOUNT_POINT, "postgresql=18");
        return "/checkout/itest/" + prefix;
    }

    @Test
    @Order(1)
    void version15IsUpgradedTo18() {
        typeOnAll(PAGE, "if `SHOW data_checksums` says `on`:");
        String install =
                "mkdir %1$s; mount --bind '%2$s' %1$s".formatted(MOUNT_POINT, postgresql18());
        cluster.backends().forEach(id -> cluster.sh(id, install));

        // PostgreSQL 15.20 gives every column an option that earlier minor releases of other
        // versions, such as 18.6, reject.
        cluster.sql(
                0,
                "UPDATE pg_attribute SET attoptions = NULL WHERE attrelid = 'written'::regclass");

        cluster.type(2, PAGE, "turn on [maintenance mode]");
        standbys().forEach(id -> cluster.type(id, PAGE, "Its port is needed for the new server."));
        cluster.awaitStatus(
                status -> status.matches("(?s).*\n1 +pg2:5432 +down .*\n2 +pg3:5432 +down .*"));
        rowsOfVersion15 = client.acknowledged().size();
        cluster.type(0, PAGE, "about the new data directory and systemd unit.");
        client.awaitWrite();
        cluster.type(0, PAGE, "for the query planner.");
        String replace = new ManualPage(PAGE).blockAfter("The example is for `pg2`.");
        List.of(1, 2)
                .forEach(id -> cluster.type(id, replace.replace("copy pg2", "copy pg" + (id + 1))));
        cluster.type(1, new ManualPage(PAGE).linesAfter("Finally, on any host:").getFirst());
        cluster.awaitCluster(0);
        for (int id : cluster.backends()) {
            assertThat(cluster.sql(id, "SHOW server_version")).startsWith("18.");
        }
    }

    @Test
    @Order(2)
    void subscriberContinuesAfterASwitchoverAndAFailover() {
        cluster.type(1, LOGICAL, "On any host, set these parameters:");
        cluster.sh(
                0,
                "runuser -u postgres -- prlimit --nofile=150: --pid $(head -n 1 /var/lib/postgresql/18/main/postmaster.pid)");
        assertThat(cluster.type(0, "! pgwatchdog database set io_method io_uring"))
                .contains("would not start", "io_uring");
        cluster.sh(0, "pgwatchdog database restart");
        cluster.sql(
                cluster.primary(),
                "CREATE ROLE replicator LOGIN REPLICATION PASSWORD 'secret' IN ROLE pg_read_all_data; CREATE PUBLICATION everything FOR ALL TABLES");
        cluster.machine(2)
                .write(
                        "/tmp/subscribe.sql",
                        "CREATE TABLE written (n int PRIMARY KEY);\n"
                                + new ManualPage(LOGICAL).blockAfter("on the subscriber:"));
        cluster.sh(
                2,
                "pg_createcluster --port=5440 --start -o wal_retrieve_retry_interval=1s 18 subscriber; "
                        + SUBSCRIBER
                        + "-f /tmp/subscribe.sql");
        awaitCopiesOfTheSlot();

        cluster.sh(0, "pgwatchdog database switchover");
        awaitCopiesOfTheSlot();

        int old = cluster.primary();
        cluster.sh(old, "systemctl kill -s KILL postgresql@18-main");
        cluster.awaitSuccessorOf(old);
        awaitCopiesOfTheSlot();
    }

    /// CI has only the upgrade itself.
    @Tag("night")
    @Test
    @Order(3)
    void clusterReturnsToVersion15() {
        cluster.sh(2, "pg_dropcluster --stop 18 subscriber");
        if (cluster.primary() == 0) {
            cluster.sh(0, "pgwatchdog database switchover");
        }
        int moved = cluster.primary();
        List<Integer> standbys = standbys();
        cluster.type(0, PAGE, "suspend failover.");
        // The cluster detaches the primary only while a standby still answers.
        cluster.type(moved, PAGE, "remove the new server.");
        cluster.awaitStatus(status -> status.matches("(?s).*\n" + moved + " +pg\\d:5432 +down .*"));
        // Backend 0 goes last, because the record would adopt it if it had been detached.
        standbys.reversed().forEach(id -> cluster.type(id, PAGE, "remove the new server."));
        client.forget(client.acknowledged().stream().skip(rowsOfVersion15).toList());
        typeOnAll(PAGE, "start the old server.");
        assertThat(
                        cluster.type(
                                0,
                                "! "
                                        + new ManualPage(PAGE)
                                                .linesAfter("resume failover.")
                                                .getFirst()))
                .contains("another system identifier");
        cluster.type(0, PAGE, "The example is for `pg1`.");
        cluster.awaitCluster(0);
        for (int id : cluster.backends()) {
            assertThat(cluster.sql(id, "SHOW server_version")).startsWith("15.");
        }
        client.assertClusterIsSound();

        cluster.sh(0, "systemctl kill -s KILL postgresql@15-main");
        cluster.awaitSuccessorOf(0);
    }

    /// Also waits until the subscriber has every acknowledged row.
    private void awaitCopiesOfTheSlot() {
        client.awaitWrite();
        int primary = cluster.primary();
        cluster.awaitCluster(primary);
        List<String> rows = client.acknowledged();
        Await.untilTrue(
                Safety.ROWS + " on the subscriber",
                STEP,
                () ->
                        cluster.sh(2, SUBSCRIBER + "-c 'SELECT n FROM written'")
                                .lines()
                                .toList()
                                .containsAll(rows));
        List<Integer> standbys = standbys();
        awaitResult(
                primary,
                "SHOW synchronized_standby_slots",
                "pgwatchdog_" + standbys.getFirst() + ", pgwatchdog_" + standbys.getLast());
        standbys.forEach(id ->
                awaitResult(
                        id,
                        "SELECT slot_name FROM pg_replication_slots WHERE synced AND NOT temporary",
                        "reports"));
    }
}
