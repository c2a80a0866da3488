package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.itest.InstalledCluster.STEP;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.systemd.ManualPage;

/// The procedures of docs/operate/backup.md, with pgBackRest.
@RunsDatabases
@Tag("night")
class BackupIT extends ProcedureScenario {
    private static final String PAGE = "operate/backup.md";
    private static final String PGBACKREST = "/usr/bin/pgbackrest";

    @Test
    @Order(1)
    void archivingAndBackupsAreSetUp() {
        typeOnAll(PAGE, "including the standbys:");
        cluster.type(0, PAGE, "create the stanza and restart the servers:");
        typeOnAll(PAGE, "only on the current primary:");
        assertThat(cluster.sh(0, "runuser -u postgres -- pgbackrest info"))
                .containsOnlyOnce("full backup:");
        assertThat(cluster.type(0, PAGE, "To check the backups and the archive"))
                .contains("completed successfully");
    }

    /// The next test replays all of this WAL from the archive, which proves that it has no gap.
    @Test
    @Order(2)
    void primaryChangesTwiceWhileItsArchiverIsBehind() {
        int first = leaveUnarchivedWal();
        cluster.sh(first, "pgwatchdog database switchover");
        cluster.sh(first, "chmod 755 " + PGBACKREST);
        client.assertClusterIsSound();

        int second = leaveUnarchivedWal();
        int observer = (second + 1) % 3;
        cluster.expect(cluster.backends(), observer);
        cluster.network().pullCable(second);
        cluster.awaitSuccessorOf(second);
        int third = cluster.primary();
        Await.until(
                "the segments of the lost host",
                STEP,
                () ->
                        Optional.of(cluster.machine(third).journal("pgwatchdog"))
                                .filter(log ->
                                        !log.contains("WAL segments of the former primary")));
        cluster.sh(second, "chmod 755 " + PGBACKREST);
        cluster.network().plugCable(second);
        cluster.awaitCluster(third);
        assertThat(cluster.type(0, PAGE, "To check the backups and the archive"))
                .contains("completed successfully");
    }

    private int leaveUnarchivedWal() {
        int primary = cluster.primary();
        cluster.sh(primary, "chmod 644 " + PGBACKREST);
        for (int segment = 0; segment < 3; segment++) {
            client.awaitWrite();
            cluster.sql(primary, "SELECT pg_switch_wal()");
        }
        client.awaitWrite();
        return primary;
    }

    @Test
    @Order(3)
    void clusterIsSetBackToATimeAfterThoseChanges() {
        cluster.sh(0, "pgwatchdog database switchover --to 0");
        cluster.awaitCluster(0);
        cluster.sql(0, "CREATE TABLE precious AS SELECT 42 AS n");
        List<String> before = client.acknowledged();
        String target = cluster.sql(0, "SELECT now()");
        cluster.sql(0, "DROP TABLE precious");

        cluster.type(1, PAGE, "Note which host has the primary.");
        List.of(2, 1, 0).forEach(id -> cluster.type(id, PAGE, "stop PostgreSQL and Pgpool-II."));
        client.forget(client.acknowledged().stream().filter(row -> !before.contains(row)).toList());
        cluster.type(
                0,
                new ManualPage(PAGE)
                        .blockAfter("wait for the end of recovery.")
                        .replace("2026-03-01 12:00:00+00", target));
        cluster.type(0, PAGE, "when this server becomes a standby.");
        typeOnAll(PAGE, "Clients can then use the restored primary.");
        client.awaitWrite();
        cluster.type(1, PAGE, "which contain the removed transactions.");
        client.assertClusterIsSound();
        cluster.backends().forEach(id -> awaitResult(id, "SELECT n FROM precious", "42"));

        cluster.sh(0, "pgwatchdog database switchover --to 1");
        cluster.awaitCluster(1);
    }

    @Test
    @Order(4)
    void standbyIsCreatedFromABackup() {
        typeOnAll(PAGE, "only on the current primary:");
        assertThat(cluster.type(2, PAGE, "To rebuild the standby on `pg3`"))
                .contains("backend 2 (pg3) streams from backend 1 (pg2)");
        cluster.awaitCluster(1);
        cluster.sh(0, "pgwatchdog database switchover --to 2");
        cluster.awaitCluster(2);
    }
}
