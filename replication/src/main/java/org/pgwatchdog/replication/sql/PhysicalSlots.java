package org.pgwatchdog.replication.sql;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.session.SlotSession;
import org.pgwatchdog.replication.slots.SlotChange;
import org.pgwatchdog.replication.slots.SlotState;
import org.pgwatchdog.replication.slots.WalDisk;
import org.pgwatchdog.replication.step.Polling;
import org.pgwatchdog.session.SessionException;

/// Reads and changes the physical replication slots of one server, in PostgreSQL 12 to 19. Blocks, with a limit. Thread-safe.
record PhysicalSlots(Sql sql) implements SlotSession {
    /// The WAL streamer of `pg_basebackup` is recognized by reporting no flush position. The standby may request its last segment
    /// again.
    private static final String STATE =
            """
            SELECT pg_size_bytes(current_setting('max_wal_size')),
              coalesce(pg_size_bytes(current_setting('wal_keep_size', true)), current_setting('wal_keep_segments', true)::int * segment),
              coalesce(pg_size_bytes(current_setting('max_slot_wal_keep_size', true)), -1),
              current_setting('max_replication_slots')::int - (SELECT count(*) FROM pg_replication_slots WHERE slot_name !~ '^pg_repack_'),
              (SELECT string_agg(slot_name, ',') FROM pg_replication_slots s
                WHERE s.xmin IS NOT NULL OR catalog_xmin IS NOT NULL OR restart_lsn IS NULL),
              application_name, write_lsn - '0/0' - segment
            FROM pg_size_bytes(current_setting('wal_segment_size')) segment
              LEFT JOIN pg_stat_replication ON write_lsn IS NOT NULL AND flush_lsn IS NULL\
            """;

    /// The `application_name` of a backend's base backup is this prefix and the name of its slot.
    private static final String BACKUP = "pg_basebackup_";

    private static final String DROP = "pg_drop_replication_slot(slot_name)";
    private static final String RECREATE =
            DROP + ", pg_create_physical_replication_slot(slot_name, true)";

    @Override
    public SlotState state(Report report, WalDisk disk) throws SessionException {
        List<List<String>> rows = sql.ask(STATE);
        Map<String, Long> backedUp = new HashMap<>();
        for (List<String> sender : rows) {
            if (sender.get(5).startsWith(BACKUP)) {
                backedUp.merge(
                        sender.get(5).substring(BACKUP.length()),
                        Long.parseLong(sender.get(6)),
                        Math::min);
            }
        }
        List<String> row = rows.getFirst();
        long keepMax = Long.parseLong(row.get(2));
        return new SlotState(
                report,
                disk,
                new SlotState.Settings(
                        Long.parseLong(row.get(0)),
                        Long.parseLong(row.get(1)),
                        keepMax < 0 ? Long.MAX_VALUE : keepMax),
                Set.copyOf(List.of(row.get(4).split(",", -1))),
                backedUp,
                Integer.parseInt(row.get(3)));
    }

    @Override
    public void ensureValid(String name) throws SessionException {
        boolean _ = call(DROP, name, "NOT active AND to_jsonb(s) ->> 'wal_status' = 'lost'");
        create(List.of(name));
    }

    @Override
    public void create(List<String> names) throws SessionException {
        sql.ask(
                "SELECT pg_create_physical_replication_slot(name, true) FROM unnest(ARRAY["
                        + names.stream().map(Sql::literal).collect(Collectors.joining(", "))
                        + "]::name[]) name WHERE name NOT IN (SELECT slot_name FROM pg_replication_slots)",
                Sql.WRITE);
    }

    @Override
    public void drop(String name) throws SessionException {
        boolean _ = call(DROP, name, "NOT active");
    }

    @Override
    public boolean apply(SlotChange change, Report basis) throws SessionException {
        String name = change.slot();
        String unused = "NOT active AND pg_is_in_recovery() = " + basis.is(Report.State.STANDBY);
        return switch (change.action()) {
            case CREATE -> {
                create(List.of(name));
                yield true;
            }
            case ADVANCE -> {
                String lsn = "'%X/%X'".formatted(change.lsn() >>> 32, change.lsn() & 0xFFFFFFFFL);
                yield call(
                        "pg_replication_slot_advance(slot_name, " + lsn + ")",
                        name,
                        unused + " AND restart_lsn < " + lsn);
            }
            case RECREATE -> call(RECREATE, name, unused);
            case DROP -> call(DROP, name, unused);
            case EVICT ->
                    Polling.until(
                            Sql.WRITE,
                            () -> {
                                // A sender with a full socket needs a second signal.
                                boolean _ =
                                        call("pg_terminate_backend(active_pid)", name, "active");
                                return call(DROP, name, "NOT active");
                            });
        };
    }

    private boolean call(String functions, String name, String condition) throws SessionException {
        String query =
                "SELECT %s FROM pg_replication_slots s WHERE slot_type = 'physical' AND slot_name = %s AND %s"
                        .formatted(functions, Sql.literal(name), condition);
        return !sql.ask(query, Sql.WRITE).isEmpty();
    }
}
