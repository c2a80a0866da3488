package org.pgwatchdog.itest.workload;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The SQL of the mixed workload. Any statement may be interrupted and any may follow any other, and no table but `prepared` grows. That one
/// gets a row every few seconds.
final class Statements {
    /// The name of the workload's role, and of its schema.
    static final String OWNER = "mixed";

    static final String PASSWORD = "secret";

    static final String SCHEMA =
            """
            CREATE USER mixed PASSWORD 'secret' IN ROLE pg_monitor;
            CREATE SCHEMA AUTHORIZATION mixed;
            SET ROLE mixed;
            CREATE TABLE bulk (n int PRIMARY KEY, version int, pad char(400));
            CREATE INDEX ON bulk (version);
            CREATE TABLE copy (LIKE bulk);
            CREATE TABLE steps (n serial PRIMARY KEY);
            CREATE TABLE prepared (n bigint PRIMARY KEY)
            """;

    /// Each of these writes 2 to 5 MB of WAL. Most of them take locks that conflict with the [#LONG_QUERY].
    static final List<String> BULK_AND_DDL =
            List.of(
                    "TRUNCATE bulk; INSERT INTO bulk SELECT n, 0, md5(random()::text) FROM generate_series(1, 5000) n",
                    "UPDATE bulk SET version = version + 1",
                    "DROP TABLE copy; CREATE TABLE copy AS TABLE bulk; CREATE INDEX ON copy (pad)",
                    "VACUUM FULL bulk",
                    "ALTER TABLE copy DROP COLUMN IF EXISTS added, ADD COLUMN added float8 DEFAULT random()",
                    "DELETE FROM bulk WHERE n % 3 = 0; REINDEX TABLE bulk",
                    "VACUUM bulk, steps");

    /// A backend lists at most 64 subtransactions in shared memory. While a transaction has more, a standby that starts accepts no
    /// connections.
    static final String BEGIN_WITH_SAVEPOINTS =
            IntStream.range(0, 80)
                    .mapToObj(n -> "SAVEPOINT s" + n + "; INSERT INTO steps DEFAULT VALUES")
                    .collect(Collectors.joining("; ", "BEGIN; ", "; ROLLBACK TO s75"));

    static final String DELETE_STEPS_AND_COMMIT =
            "DELETE FROM steps WHERE n < currval('steps_n_seq') - 500; COMMIT";

    /// Lists the statements that commit all prepared transactions, including those that a former primary has left.
    static final String LIST_COMMITS =
            "SELECT format('COMMIT PREPARED %L', gid) FROM pg_prepared_xacts WHERE owner = 'mixed'";

    /// Keeps its snapshot and its lock for two seconds, for which it can block the replay.
    static final String LONG_QUERY = "SELECT (SELECT sum(version) FROM bulk), pg_sleep(2)";

    /// Returns when a standby has received the beginning of a large record, up to the end of a segment or further. The primary reserves the
    /// space for a record at once, so a record that is being written is the only cause of such a distance. An error means that no such
    /// moment has occurred for five seconds.
    static final String AWAIT_INCOMPLETE_RECORD =
            """
            DO $$ DECLARE flushed pg_lsn; reserved pg_lsn; BEGIN
                WHILE clock_timestamp() < statement_timestamp() + '5 s' LOOP
                    flushed := pg_current_wal_flush_lsn();
                    reserved := pg_current_wal_insert_lsn();
                    WHILE reserved - flushed > 16 * 1024 * 1024 AND clock_timestamp() < statement_timestamp() + '8 s' LOOP
                        EXIT WHEN (SELECT max(write_lsn) FROM pg_stat_get_wal_senders()) >= reserved;
                        IF (SELECT pg_walfile_name(max(write_lsn) + 1) FROM pg_stat_get_wal_senders()) > pg_walfile_name(flushed + 1) THEN
                            RETURN;
                        END IF;
                        PERFORM pg_sleep(0.005);
                    END LOOP;
                    PERFORM pg_sleep(0.005);
                END LOOP;
                RAISE 'no standby has had a part of a large record';
            END $$
            """;

    private Statements() {}

    /// One WAL record of this size.
    static String largeRecord(int megabytes) {
        return "SELECT pg_logical_emit_message(true, 'mixed', repeat(repeat('x', 1024), %d * 1024))"
                .formatted(megabytes);
    }

    /// Ends the current transaction.
    static String prepare(long row) {
        return "INSERT INTO prepared VALUES (%1$d); PREPARE TRANSACTION 'mixed %1$d'"
                .formatted(row);
    }
}
