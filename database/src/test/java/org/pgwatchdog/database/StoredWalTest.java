package org.pgwatchdog.database;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.pgwatchdog.database.programs.ControlData;

/// What is read from the files of a real server equals what PostgreSQL itself says.
class StoredWalTest {
    @Test
    void controlFileAndEndOfWalOfACrashedPrimaryAndOfAStandby() throws Exception {
        try (SocketServers servers =
                new SocketServers(
                        "max_connections = 31",
                        "max_worker_processes = 7",
                        "max_wal_senders = 5",
                        "max_prepared_transactions = 3",
                        "max_locks_per_transaction = 77",
                        "autovacuum = off")) {
            servers.addStandby(1);
            servers.start(1);
            servers.sh("pg_ctl -D d1 -w stop");
            // Segments are recycled, so pg_wal has files with outdated contents beyond the end.
            servers.sql(
                    0,
                    "CREATE TABLE t AS SELECT generate_series(1, 100000) n; CHECKPOINT; CHECKPOINT");
            String flushed =
                    servers.sql(
                            0,
                            "INSERT INTO t VALUES (0); SELECT pg_current_wal_flush_lsn() - '0/0'");
            servers.sh("pg_ctl -D d0 -w -m immediate stop");

            for (int id = 0; id <= 1; id++) {
                assertThat(ControlData.of(servers.data(id)))
                        .isEqualTo(ControlData.parse(servers.sh("LC_ALL=C pg_controldata d" + id)));
            }
            assertThat(ControlData.of(servers.data(0)).limits()).hasSize(5);
            StoredWal wal = new LocalServer(0, servers.data(0).path(), servers.home()).storedWal();
            assertThat(wal.ofPrimary()).isTrue();
            // The background writer may have added one small record.
            assertThat(wal.end().offset() - Long.parseLong(flushed)).isBetween(0L, 128L);
            assertThat(StandbyStart.wasPrimary(servers.data(1))).isFalse();
        }
    }
}
