package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.itest.systemd.ManualPage;

/// The procedures of docs/operate/storage.md. Hosts 1 and 2 get a data directory on a bind mount. `pg_wal` is a link on host 1, and
/// a mount point on host 2. All hosts have a tablespace on a mount point.
/// In CI, `VolumesTest` rebuilds and rewinds servers with such volumes.
@Tag("night")
@RunsDatabases
class StorageLayoutIT extends ProcedureScenario {
    private static final String PAGE = "operate/storage.md";
    private static final String DATA = "/var/lib/postgresql/15/main";
    private static final List<Integer> MOVED = List.of(1, 2);
    private static final String ROWS = "2000000";

    /// The links, and the mount point that each directory is on.
    private static final String LAYOUT =
            "cd "
                    + DATA
                    + "; find pg_wal pg_tblspc -type l -printf '%p %l\\n';"
                    + " df --output=target . pg_wal/ pg_tblspc/*/";

    private static final String OLD_FILES =
            "cd "
                    + DATA
                    + "; find . pg_tblspc/*/ /srv/wal -path '*replaced-*' -type f -printf '%p %s\\n' | sort";

    private final Map<Integer, String> layouts = new HashMap<>();
    private final Map<Integer, String> oldFiles = new HashMap<>();

    @Test
    @Order(1)
    void standbysAreMovedToVolumesAndATablespaceIsCreated() {
        for (int id : cluster.backends()) {
            cluster.sh(
                    id,
                    """
                    mkdir -p /srv/data /srv/wal /srv/fast
                    for volume in /srv/wal /srv/fast; do
                        mount -t tmpfs -o size=1g,mode=755 volume $volume; mkdir -m 700 $volume/lost+found
                    done
                    """);
        }
        for (int id : MOVED) {
            cluster.type(id, PAGE, "and stop PostgreSQL on the standby:");
            cluster.type(id, PAGE, "with a bind mount:");
            cluster.sh(id, "mkdir -m 700 " + DATA + "/lost+found");
            cluster.type(id, PAGE, id == 1 ? "with a symbolic link:" : "`pg_wal` a mount point:");
            cluster.type(id, forBackend(id, "Finally, return the standby to service."));
            cluster.awaitCluster(0);
        }
        typeOnAll(PAGE, "Therefore, create the directory on all");
        cluster.type(0, PAGE, "Then create the tablespace on the primary:");
        cluster.sql(
                0,
                "CREATE TABLE stock TABLESPACE fast AS SELECT generate_series(1, " + ROWS + ") n");
        for (int id : MOVED) {
            awaitResult(id, "SELECT count(*) FROM stock", ROWS);
            layouts.put(id, cluster.sh(id, LAYOUT));
        }
    }

    @Test
    @Order(2)
    void baseBackupIsRefusedIfAVolumeIsTooSmall() {
        cluster.sh(1, "mount -o remount,size=100m /srv/fast");
        assertThat(cluster.sh(0, "! pgwatchdog database copy 1 2>&1"))
                .contains("MB on the file system of /srv/fast, but only");
        cluster.sh(1, "mount -o remount,size=1g /srv/fast; pgwatchdog database follow 1");
    }

    @Test
    @Order(3)
    void baseBackupKeepsTheLayoutAndTheOldFiles() {
        for (int id : MOVED) {
            assertThat(cluster.type(0, forBackend(id, "from a base backup of the primary, run")))
                    // A quick copy ends before its progress is printed for the first time.
                    .containsPattern(
                            "^(backend %1$d \\(pg%2$d\\): copied \\d+ of \\d+ MB.*\n|backend \\d \\(pg\\d\\): .* running for .*\n)*backend %1$d \\(pg%2$d\\) streams from backend 0"
                                    .formatted(id, id + 1));
            cluster.awaitCluster(0);
            oldFiles.put(id, cluster.sh(id, OLD_FILES));
            assertThat(oldFiles.get(id)).contains("global/pg_control", "/PG_15_", "/srv/wal/");
            assertLayoutAndData(id);
        }
    }

    @Test
    @Order(4)
    void rewindAfterAFailoverKeepsThemToo() {
        for (int id : MOVED) {
            if (cluster.primary() != id) {
                cluster.sh(id, "pgwatchdog database switchover --to " + id);
                cluster.awaitCluster(id);
            }
            writeWithoutWaitingForStandbys(id);
            cluster.expect(cluster.backends(), 0);
            cluster.network().pullCable(id);
            cluster.awaitSuccessorOf(id);
            cluster.network().plugCable(id);
            cluster.awaitCluster(cluster.primary());

            assertThat(cluster.machine(id).journal("pgwatchdog"))
                    .contains("backend " + id + " is rewound");
            assertThat(cluster.sh(id, OLD_FILES)).isEqualTo(oldFiles.get(id));
            assertLayoutAndData(id);
        }
    }

    @Test
    @Order(5)
    void oldFilesAreRemoved() {
        for (int id : MOVED) {
            cluster.type(id, PAGE, "remove them on the standby's host:");
            assertThat(cluster.sh(id, OLD_FILES)).isEmpty();
            assertLayoutAndData(id);
        }
    }

    /// Makes sure that the primary diverges as soon as its network fails.
    private void writeWithoutWaitingForStandbys(int primary) {
        String table = "unconfirmed" + primary;
        cluster.machine(primary)
                .write(
                        "/srv/write.sql",
                        """
                        SET synchronous_commit = local;
                        CREATE TABLE %1$s (n int) TABLESPACE fast;
                        INSERT INTO %1$s VALUES (1) \\watch 0.05
                        """
                                .formatted(table));
        cluster.sh(
                primary,
                "setsid -f runuser -u postgres -- psql -X </srv/write.sql >/dev/null 2>&1");
        awaitResult(primary, "SELECT count(*) > 0 FROM " + table, "t");
    }

    private void assertLayoutAndData(int id) {
        assertThat(cluster.sh(id, LAYOUT)).isEqualTo(layouts.get(id));
        awaitResult(id, "SELECT count(*) FROM stock", ROWS);
    }

    private static String forBackend(int id, String words) {
        return new ManualPage(PAGE).blockAfter(words).replace(" pg2\n", " pg" + (id + 1) + "\n");
    }
}
