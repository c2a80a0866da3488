package org.pgwatchdog.replication.sql;

import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.database.timeline.TimelineFiles;
import org.pgwatchdog.replication.ReplicationPlan;
import org.pgwatchdog.replication.report.LastCheckpoint;
import org.pgwatchdog.replication.report.Measurements;
import org.pgwatchdog.replication.rules.Confirmations;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.LogicalSlots;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Slots;
import org.pgwatchdog.replication.rules.SynchronousStandbys;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.rules.WalHistory;
import org.pgwatchdog.session.SessionException;

/// Asks a running server what it is, with SQL that PostgreSQL 12 to 19 understand and that `pg_monitor` may send. Thread-safe.
public final class StatusQueries {
    /// The startup process has replayed all that it can, and waits for more.
    private static final String WAITS =
            "EXISTS (SELECT FROM pg_stat_activity WHERE backend_type = 'startup' AND wait_event IN"
                    + " ('RecoveryWalAll', 'RecoveryWalStream', 'RecoveryRetrieveRetryInterval'))";

    /// The checkpointer processes a reload only before these two waits. PostgreSQL 12 and 13 do not show the second.
    private static final String CHECKPOINTER_IS_BUSY =
            "NOT EXISTS (SELECT FROM pg_stat_get_activity(NULL) WHERE backend_type = 'checkpointer'"
                    + " AND wait_event IN ('CheckpointerMain', 'CheckpointWriteDelay'))";

    /// One row for each WAL sender of a primary, or one without a sender. A standby returns no row. A sender that has not begun to
    /// send WAL is omitted: it has no timeout, so it can outlast its client's host by hours.
    private static final String CONFIRMATIONS =
            """
            SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8), pg_current_wal_flush_lsn() - '0/0',
              current_setting('synchronous_standby_names'), %s,
              pid, application_name, state = 'streaming', sync_priority > 0, coalesce(flush_lsn - '0/0', 0),
              CASE WHEN flush_lsn IS NULL THEN 0 WHEN replay_lsn IS NULL THEN -1 ELSE least(flush_lsn, replay_lsn) - '0/0' END,
              coalesce(host(client_addr) || ' port ' || client_port, 'a local socket'),
              pg_current_wal_insert_lsn() - '0/0', (SELECT checkpoint_lsn - '0/0' FROM pg_control_checkpoint()),
              (SELECT system_identifier FROM pg_control_system()), pg_postmaster_start_time()
            FROM (SELECT WHERE NOT pg_is_in_recovery() OFFSET 0) server
              LEFT JOIN pg_stat_replication ON state NOT IN ('startup', 'backup') OR sync_priority > 0\
            """
                    .formatted(CHECKPOINTER_IS_BUSY);

    /// The parameters that should be equal on all servers.
    public static final List<String> SETTINGS =
            Stream.concat(
                            Details.LIMITS.stream(),
                            Stream.of(
                                    "wal_level",
                                    "wal_log_hints",
                                    "full_page_writes",
                                    "track_commit_timestamp",
                                    "shared_preload_libraries"))
                    .toList();

    /// The columns of [#REPORT]. The values of [#SETTINGS] follow.
    private enum Column {
        STANDBY("standby"),
        SYSTEM_ID("(SELECT system_identifier FROM pg_control_system())"),
        STARTED("pg_postmaster_start_time()"),
        RELOADED("pg_conf_load_time()"),
        /// The timeline that is being written or streamed; empty for an idle standby.
        TIMELINE(
                """
                CASE WHEN standby THEN (SELECT to_hex(received_tli) FROM pg_stat_wal_receiver
                  WHERE status = 'streaming' AND received_tli > 0) ELSE left(pg_walfile_name(pg_current_wal_lsn()), 8) END\
                """),
        CHECKPOINT_TIMELINE("(SELECT timeline_id FROM pg_control_checkpoint())"),
        /// It is read first, so that it never belongs to a later checkpoint than [#CHECKPOINT].
        REDO("(SELECT redo_lsn - '0/0' FROM pg_control_checkpoint())"),
        CHECKPOINT("(SELECT checkpoint_lsn - '0/0' FROM pg_control_checkpoint())"),
        POSITION("position - '0/0'"),
        REPLAYED("coalesce(CASE WHEN standby THEN pg_last_wal_replay_lsn() END, position) - '0/0'"),
        VERSION("current_setting('server_version_num')::int / 10000"),
        SYNCHRONOUS_NAMES("current_setting('synchronous_standby_names')"),
        CONNINFO("current_setting('primary_conninfo')"),
        SLOT("current_setting('primary_slot_name')"),
        ACTIVITY("receiver_activity"),
        /// Empty without a recovery target.
        TARGET_ACTION(
                """
                CASE WHEN standby AND concat(current_setting('recovery_target'), current_setting('recovery_target_lsn'),
                    current_setting('recovery_target_name'), current_setting('recovery_target_time'),
                    current_setting('recovery_target_xid')) <> '' THEN current_setting('recovery_target_action') END\
                """),
        /// PostgreSQL 19 manages the slot `pg_conflict_detection` itself.
        SLOTS(
                """
                (SELECT string_agg(concat_ws(' ', slot_name, active, greatest(position - restart_lsn, 0),
                    coalesce(to_jsonb(s) ->> 'wal_status' = 'lost', false)), ',' ORDER BY slot_name)
                  FROM pg_replication_slots s WHERE slot_type = 'physical' AND NOT temporary AND slot_name <> 'pg_conflict_detection')\
                """),
        /// A synchronized slot is temporary until it can be used after a promotion.
        LOGICAL_SLOTS(
                """
                (SELECT string_agg(concat_ws(' ', slot_name, active, coalesce(to_jsonb(s) ->> 'failover' = 'true', false),
                    coalesce(to_jsonb(s) ->> 'synced' = 'true', false)), ',' ORDER BY slot_name)
                FROM pg_replication_slots s WHERE slot_type = 'logical' AND NOT temporary
                    AND to_jsonb(s) ->> 'invalidation_reason' IS NULL AND to_jsonb(s) ->> 'wal_status' IS DISTINCT FROM 'lost')\
                """),
        PAUSED("CASE WHEN standby THEN pg_is_wal_replay_paused() END"),
        DELAYED("standby AND current_setting('recovery_min_apply_delay') <> '0'"),
        USES_ARCHIVE("standby AND current_setting('restore_command') <> ''"),
        COMMIT_SETTINGS(CommitSettings.FINGERPRINT),
        SUBSCRIBES(Subscriptions.ANY_RUNS),
        CONFIRMING_STANDBYS(
                "(SELECT count(*) FROM pg_stat_get_wal_senders() WHERE sync_state IN ('sync', 'quorum'))"),
        CHECKPOINTER_BUSY("standby AND " + CHECKPOINTER_IS_BUSY),
        /// The names of flags, by what the server's processes wait for.
        WAITING(
                """
                (SELECT string_agg(DISTINCT CASE
                    WHEN backend_type = 'startup' THEN CASE WHEN wait_event_type IN ('Lock', 'BufferPin')
                      OR wait_event = 'BufferCleanup' OR wait_event LIKE 'RecoveryConflict%' THEN 'REPLAY_BLOCKED' END
                    WHEN standby THEN NULL
                    WHEN lower(wait_event) IN ('walwrite', 'walwritelock', 'walsync', 'walinitwrite', 'walinitsync') THEN 'WRITING_WAL'
                    WHEN wait_event = 'SyncRep' AND state_change < now() - interval '2 s' THEN 'COMMITS_WAIT' END, ',')
                  FROM pg_stat_get_activity(NULL))\
                """);

        private final String expression;

        Column(String expression) {
            this.expression = expression;
        }

        String of(List<String> row) {
            return row.get(COLUMNS.indexOf(this));
        }

        long number(List<String> row) {
            return Long.parseLong(of(row));
        }

        boolean isTrue(List<String> row) {
            return of(row).equals("t");
        }
    }

    private static final List<Column> COLUMNS = List.of(Column.values());

    /// The activity is read before the position. Otherwise a standby could finish its work in between, and an outdated position would
    /// appear to be final.
    private static final String REPORT =
            Stream.concat(
                            COLUMNS.stream().map(column -> column.expression),
                            SETTINGS.stream().map(name -> "current_setting('" + name + "')"))
                    .collect(Collectors.joining(", ", "SELECT ", " "))
                    .concat(
                            """
                            FROM (SELECT *, CASE WHEN standby THEN greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())
                                ELSE pg_current_wal_flush_lsn() END AS position
                            FROM (SELECT standby, CASE WHEN NOT standby THEN 'ABSENT' ELSE coalesce(
                                (SELECT CASE WHEN status = 'streaming' AND NOT %s THEN 'STREAMING' ELSE 'BUSY' END FROM pg_stat_wal_receiver
                                    WHERE status IS DISTINCT FROM 'connecting' OR sender_host IS NOT NULL),
                                CASE WHEN pg_last_wal_receive_lsn() IS NOT NULL OR %s THEN 'ABSENT' ELSE 'REPLAYS_FILES' END) END AS receiver_activity
                            FROM (SELECT pg_is_in_recovery() AS standby OFFSET 0) role OFFSET 0) receiver OFFSET 0) server\
                            """
                                    .formatted(WalReceiverProcess.AWAITS_UPSTREAM, WAITS));

    private static final String RECORDED =
            "SELECT timeline_id, checkpoint_lsn - '0/0', min_recovery_end_timeline, min_recovery_end_lsn - '0/0'"
                    + " FROM pg_control_checkpoint(), pg_control_recovery()";

    /// A reply stays small; a standby that is more timelines behind is rewound.
    private static final int TIMELINES_MAX = 256;

    private final Supplier<ReplicationPlan> plan;
    private final int backend;
    private final Sql sql;
    private final IntFunction<String> managedConninfo;
    private final ServerTimelines timelines;
    private final ConfigurationCheck configuration;
    private final CommitSettings commits;
    private final Subscriptions subscriptions;

    /// The start time and `synchronous_standby_names` with which the checkpointer of a standby was last seen waiting.
    private volatile String checkpointerHasSeen = "";

    private volatile String lastReload = "";

    /// @param managedConninfo the `primary_conninfo` that pgwatchdog would give it, by the number of its source
    public StatusQueries(
            Supplier<ReplicationPlan> plan,
            int backend,
            Sql sql,
            IntFunction<String> managedConninfo) {
        this.plan = plan;
        this.backend = backend;
        this.sql = sql;
        this.managedConninfo = managedConninfo;
        this.timelines = new ServerTimelines(sql);
        this.configuration = new ConfigurationCheck(sql);
        this.commits = new CommitSettings(sql);
        this.subscriptions = new Subscriptions(sql);
    }

    /// A report in which nothing is from an earlier one.
    Report freshReport() throws SessionException {
        configuration.forget();
        return report();
    }

    public Report report() throws SessionException {
        List<String> row = sql.ask(REPORT).getFirst();
        timelines.serverStartedAt(Column.STARTED.of(row));
        lastReload = Column.RELOADED.of(row);
        boolean standby = Column.STANDBY.isTrue(row);
        String conninfo = standby ? Column.CONNINFO.of(row) : "";
        int source = plan.get().sourceOf(conninfo);
        String slot = standby ? Column.SLOT.of(row) : "";
        boolean managed =
                source >= 0
                        && conninfo.equals(managedConninfo.apply(source))
                        && slot.equals(Slots.of(backend));
        long timeline = timeline(row);
        commits.update(Column.COMMIT_SETTINGS.of(row));
        boolean synchronous = !Column.SYNCHRONOUS_NAMES.of(row).isBlank();
        subscriptions.update(!standby && synchronous, Column.SUBSCRIBES.isTrue(row));
        return new Report(
                backend,
                standby ? Report.State.STANDBY : Report.State.PRIMARY,
                Column.SYSTEM_ID.of(row),
                new WalPosition(timeline, Column.POSITION.number(row)),
                new Report.Server(
                        (int) Column.VERSION.number(row),
                        Column.REPLAYED.number(row),
                        new Report.Receiver(source, activity(row), slot, managed),
                        Column.SYNCHRONOUS_NAMES.of(row),
                        slots(Column.SLOTS.of(row))),
                Trouble.NONE,
                subscriptions.addTo(
                        commits.addTo(
                                configuration.addTo(details(row, timeline)),
                                !standby,
                                synchronous)));
    }

    String lastReload() {
        return lastReload;
    }

    /// A WAL receiver that is held appears to stream at each attempt, until its source has refused the slot.
    private static Report.Activity activity(List<String> row) {
        if (replaysFiles(row)) {
            return Report.Activity.BUSY;
        }
        Report.Activity shown = Report.Activity.valueOf(Column.ACTIVITY.of(row));
        boolean isHeld = Column.SLOT.of(row).equals(TimelineFiles.MISSING_SLOT);
        return isHeld && shown == Report.Activity.STREAMING ? Report.Activity.BUSY : shown;
    }

    private static boolean replaysFiles(List<String> row) {
        return Column.ACTIVITY.of(row).equals(Flag.REPLAYS_FILES.name());
    }

    private long timeline(List<String> row) throws SessionException {
        long lsn = Column.POSITION.number(row);
        if (!Column.TIMELINE.of(row).isEmpty()) {
            long current = hex(Column.TIMELINE.of(row));
            return Column.STANDBY.isTrue(row) ? timelines.at(lsn, current) : current;
        }
        List<String> found = sql.ask(RECORDED).getFirst();
        WalPosition recorded = Collections.max(List.of(position(found, 0), position(found, 2)));
        return timelines.ofIdleStandby(
                lsn, new WalDirectory(sql).timelinesAfter(recorded.timeline(), lsn - 1), recorded);
    }

    private static WalPosition position(List<String> row, int column) {
        return new WalPosition(
                Long.parseLong(row.get(column)), Long.parseLong(row.get(column + 1)));
    }

    private Details details(List<String> row, long timeline) throws SessionException {
        boolean primary = !Column.STANDBY.isTrue(row);
        Set<Flag> flags = EnumSet.noneOf(Flag.class);
        words(Column.WAITING.of(row)).map(Flag::valueOf).forEach(flags::add);
        if (Column.PAUSED.isTrue(row)) {
            flags.add(Flag.REPLAY_PAUSED);
        }
        if (Column.DELAYED.isTrue(row)) {
            flags.add(Flag.DELAYED);
        }
        if (Column.USES_ARCHIVE.isTrue(row)) {
            flags.add(Flag.USES_ARCHIVE);
        }
        if (replaysFiles(row)) {
            flags.add(Flag.REPLAYS_FILES);
        }
        switch (Column.TARGET_ACTION.of(row)) {
            case "" -> {}
            case "pause" -> flags.add(Flag.RECOVERY_TARGET);
            default -> flags.addAll(List.of(Flag.RECOVERY_TARGET, Flag.ENDS_AT_TARGET));
        }
        if (mayCheckpointerLag(row)) {
            flags.add(Flag.CHECKPOINTER_BUSY);
        }
        if (primary
                && commits.someCommitsWait()
                && Column.CONFIRMING_STANDBYS.number(row)
                        < SynchronousStandbys.of(Column.SYNCHRONOUS_NAMES.of(row)).count()) {
            flags.add(Flag.COMMITS_WAIT);
        }
        if (primary && Column.CHECKPOINT_TIMELINE.number(row) != timeline) {
            flags.add(Flag.CHECKPOINT_DUE);
        }
        Map<String, String> settings = new TreeMap<>();
        for (String name : SETTINGS) {
            settings.put(name, row.get(COLUMNS.size() + SETTINGS.indexOf(name)));
        }
        return new Details(
                timelines.history(timeline),
                plan.get().sourceOf(Column.CONNINFO.of(row)),
                List.copyOf(flags),
                settings,
                List.of(),
                logicalSlots(Column.LOGICAL_SLOTS.of(row)),
                Measurements.NONE.with(
                        new LastCheckpoint(
                                Column.CHECKPOINT.number(row), Column.REDO.number(row))));
    }

    /// A standby is often in a restartpoint when it is promoted. That is harmless if its setting has not changed.
    private boolean mayCheckpointerLag(List<String> row) {
        String current = Column.STARTED.of(row) + Column.SYNCHRONOUS_NAMES.of(row);
        boolean lags = Column.CHECKPOINTER_BUSY.isTrue(row) && !current.equals(checkpointerHasSeen);
        checkpointerHasSeen = lags ? "" : current;
        return lags;
    }

    private static List<LogicalSlots.Slot> logicalSlots(String text) {
        return words(text)
                .limit(LogicalSlots.REPORTED_MAX)
                .map(slot -> slot.split(" ", -1))
                .map(words ->
                        new LogicalSlots.Slot(
                                words[0],
                                words[1].equals("t"),
                                words[2].equals("t"),
                                words[3].equals("t")))
                .toList();
    }

    private static Stream<String> words(String list) {
        return Stream.of(list.split(",", -1)).filter(word -> !word.isEmpty());
    }

    private static List<Report.Slot> slots(String text) {
        return words(text)
                .map(slot -> slot.split(" ", -1))
                .map(words ->
                        new Report.Slot(
                                words[0],
                                words[1].equals("t"),
                                Long.parseLong(words[2]),
                                words[3].equals("t")))
                .toList();
    }

    /// How the commits of a primary are being confirmed; empty for a standby.
    Optional<Confirmations> confirmations() throws SessionException {
        List<List<String>> rows = sql.ask(CONFIRMATIONS);
        List<Confirmations.Sender> senders =
                rows.stream()
                        .filter(row -> !row.get(4).isEmpty())
                        .map(row ->
                                new Confirmations.Sender(
                                        plan.get().backendNamed(row.get(5)),
                                        row.get(6).equals("t"),
                                        row.get(7).equals("t"),
                                        Long.parseLong(row.get(8)),
                                        recordEnd(row.get(9)),
                                        row.get(10)))
                        .toList();
        if (rows.isEmpty()) {
            return Optional.empty();
        }
        List<String> row = rows.getLast();
        long timeline = hex(row.get(0));
        timelines.serverStartedAt(row.get(14));
        boolean allFlushed = row.get(11).equals(row.get(1));
        var wal =
                new Confirmations.Wal(
                        row.get(13),
                        timelines.history(timeline),
                        recordEnd(row.get(allFlushed ? 11 : 12)));
        return Optional.of(
                new Confirmations(
                        timeline,
                        Long.parseLong(row.get(1)),
                        row.get(2),
                        row.get(3).equals("t"),
                        senders,
                        wal));
    }

    /// After a WAL switch, PostgreSQL reports the end of the segment, although the last record in the file ends earlier.
    /// Segment sizes are multiples of 1 MB.
    private static long recordEnd(String lsn) {
        long end = Long.parseLong(lsn);
        return end % (1 << 20) == 0 ? 0 : end;
    }

    /// The log of a primary on this timeline.
    WalHistory history(long timeline) throws SessionException {
        List<WalPosition> ends = timelines.history(timeline);
        long offset = new WalDirectory(sql).oldest(timeline, ends);
        return new WalHistory(
                ends.subList(Math.max(0, ends.size() - TIMELINES_MAX), ends.size()), offset);
    }

    private static long hex(String digits) {
        return Long.parseLong(digits, 16);
    }

    /// Whether a standby has replayed its WAL up to this LSN, and every later record that it can replay. A startup process that waits
    /// for WAL proves nothing by itself, because it also does so at a damaged record.
    boolean hasReplayed(long lsn) throws SessionException {
        String query =
                "SELECT replayed - '0/0' >= "
                        + lsn
                        + " AND (replayed >= coalesce(pg_last_wal_receive_lsn(), replayed) OR "
                        + WAITS
                        + ") FROM pg_last_wal_replay_lsn() replayed";
        return sql.askFlag(query);
    }
}
