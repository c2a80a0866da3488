package org.pgwatchdog.replication.sql;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.progress.LongStep;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.database.Upstream;
import org.pgwatchdog.replication.ReplicationPlan;
import org.pgwatchdog.replication.rules.Confirmations;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.WalHistory;
import org.pgwatchdog.replication.session.ServerSession;
import org.pgwatchdog.replication.session.SlotSession;
import org.pgwatchdog.session.LoginTarget;
import org.pgwatchdog.session.PgSession;
import org.pgwatchdog.session.PoolPassword;
import org.pgwatchdog.session.SessionException;

/// Implements [ServerSession] for PostgreSQL 12 to 19.
public final class SqlSession implements ServerSession {
    private static final String WRITE_IF_COMMITS_WAIT =
            "SELECT set_config('synchronous_commit', 'off', true), txid_current()"
                    + " FROM pg_stat_activity WHERE wait_event = 'SyncRep' LIMIT 1";

    /// The commit record of this transaction is flushed by the WAL writer.
    private static final String WRITE_AND_LIST_FLUSHED =
            "SELECT application_name, flush_lsn - '0/0', txid_current()"
                    + " FROM pg_stat_replication WHERE state IN ('streaming', 'catchup')";

    /// A commit waits only if its transaction has written WAL before. This one leaves nothing behind, and logical decoding shows no change.
    private static final String TEST_WRITE =
            "SELECT pg_current_wal_insert_lsn() - '0/0' FROM lo_unlink(lo_create(0))";

    /// PostgreSQL does not wake the WAL summarizer for a promotion, and on a quiet server it sleeps for up to 30 s. Before 17.10 and
    /// 18.4, the slot synchronization can ignore the promotion for as long as it waits for a lost primary.
    private static final String UNBLOCK_PROMOTION =
            """
            SELECT CASE WHEN other.backend_type = 'slotsync worker' THEN pg_terminate_backend(other.pid) ELSE pg_reload_conf() END
            FROM pg_stat_activity startup, pg_stat_activity other WHERE startup.backend_type = 'startup' AND CASE startup.wait_event
              WHEN 'WalSummaryReady' THEN other.wait_event = 'WalSummarizerWal'
              WHEN 'ReplicationSlotsyncShutdown' THEN other.backend_type = 'slotsync worker' END\
            """;

    /// A test commit that takes longer is [late][TestCommit#LATE].
    private static final Duration PROMPT = Duration.ofSeconds(1);

    private static final Duration COMMIT_MAX = Duration.ofDays(1);

    private final Supplier<ReplicationPlan> plan;
    private final ReplicationPlan.Member member;
    private final Optional<LocalServer> local;
    private final Sql sql;
    private final StatusQueries status;
    private final Checkpoints checkpoints;
    private volatile @Nullable PgSession testing;

    /// @param local empty if the server is on another host
    public SqlSession(
            Supplier<ReplicationPlan> plan,
            ReplicationPlan.Member member,
            Optional<LocalServer> local,
            IntFunction<String> managedConninfo) {
        this.plan = plan;
        this.member = member;
        this.local = local;
        this.sql = new Sql(this::logins, local.isPresent(), this::isShuttingDown);
        this.status = new StatusQueries(plan, member.backend(), sql, managedConninfo);
        this.checkpoints =
                new Checkpoints(
                        this::logins,
                        local.map(server -> server.data().path()),
                        LongStep.STALL_LIMIT);
    }

    /// On this host as the owner of the files, whom `initdb` has made the superuser.
    private List<LoginTarget> logins() {
        String name = "pgwatchdog_replication";
        LoginTarget remote = plan.get().login(member, name);
        try {
            Optional<String> socket =
                    local.isPresent() ? local.get().data().socketDirectory() : Optional.empty();
            if (socket.isPresent() && local.get().data().missingSocket().isEmpty()) {
                DataDirectory data = local.get().data();
                String owner = Files.getOwner(data.path()).getName();
                return List.of(
                        new LoginTarget(
                                socket.get(),
                                data.port().orElse(member.port()),
                                ReplicationPlan.DATABASE,
                                owner,
                                PoolPassword.NONE,
                                name),
                        remote);
            }
        } catch (IOException _) {
            // The report says what is wrong with the files.
        }
        return List.of(remote);
    }

    private boolean isShuttingDown() {
        try {
            return local.isPresent() && local.get().data().isShuttingDown();
        } catch (IOException _) {
            return false;
        }
    }

    /// The connection, for queries that have no part in a failover.
    public Sql sql() {
        return sql;
    }

    /// A new connection to another database of the server.
    public Sql sqlIn(String database) {
        List<LoginTarget> ways =
                logins().stream()
                        .map(way ->
                                new LoginTarget(
                                        way.host(),
                                        way.port(),
                                        database,
                                        way.user(),
                                        way.password(),
                                        way.applicationName()))
                        .toList();
        return new Sql(() -> ways, false);
    }

    public long databaseBytes() throws SessionException {
        return checkpoints.databaseBytes();
    }

    @Override
    public int backend() {
        return member.backend();
    }

    @Override
    public Report report() throws SessionException {
        return status.report();
    }

    @Override
    public Report freshReport() throws SessionException {
        return status.freshReport();
    }

    @Override
    public String lastReload() {
        return status.lastReload();
    }

    @Override
    public Optional<Confirmations> confirmations() throws SessionException {
        return status.confirmations();
    }

    @Override
    public WalHistory history(long timeline) throws SessionException {
        return status.history(timeline);
    }

    @Override
    public String setting(String name) throws SessionException {
        return sql.askValue("SELECT current_setting(" + Sql.literal(name) + ")");
    }

    @Override
    public Instant clock() throws SessionException {
        return Instant.ofEpochMilli(
                Long.parseLong(
                        sql.askValue(
                                "SELECT (extract(epoch FROM clock_timestamp()) * 1000)::bigint")));
    }

    @Override
    public boolean isPrimary() throws SessionException {
        return sql.askFlag("SELECT NOT pg_is_in_recovery()");
    }

    @Override
    public boolean hasReplayed(long lsn) throws SessionException {
        return status.hasReplayed(lsn);
    }

    @Override
    public boolean delaysReplay() throws SessionException {
        return sql.askFlag(
                "SELECT EXISTS (SELECT FROM pg_stat_activity WHERE wait_event = 'RecoveryApplyDelay')");
    }

    @Override
    public boolean hasWalReceiver() throws SessionException {
        return !sql.ask("SELECT pid FROM pg_stat_wal_receiver").isEmpty();
    }

    @Override
    public boolean awaitsUpstream() throws SessionException {
        return !sql.ask(
                        "SELECT pid FROM pg_stat_wal_receiver WHERE "
                                + WalReceiverProcess.AWAITS_UPSTREAM)
                .isEmpty();
    }

    /// The password is in the `.pgpass` of that host, because PostgreSQL would log one that is part of the setting.
    @Override
    public void setUpstream(Upstream upstream) throws SessionException {
        sql.ask("ALTER SYSTEM SET primary_slot_name = " + Sql.literal(upstream.slot()), Sql.WRITE);
        sql.ask(
                "ALTER SYSTEM SET primary_conninfo = " + Sql.literal(upstream.conninfo()),
                Sql.WRITE);
        sql.ask("SELECT pg_reload_conf()");
    }

    @Override
    public void terminateQueries() throws SessionException {
        sql.ask(
                "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE backend_type = 'client backend'"
                        + " AND xact_start IS NOT NULL AND application_name NOT LIKE 'pgwatchdog%'");
    }

    @Override
    public void resumeReplay() throws SessionException {
        sql.ask("SELECT pg_wal_replay_resume()");
    }

    @Override
    public void promote() throws SessionException {
        sql.ask("SELECT pg_promote(false)", Sql.WRITE);
    }

    @Override
    public void unblockPromotion() throws SessionException {
        var _ = sql.tryAsk(UNBLOCK_PROMOTION);
    }

    @Override
    public void checkpoint() throws SessionException {
        checkpoints.write();
    }

    @Override
    public void switchWal(boolean always) throws SessionException {
        checkpoints.switchWal(always);
    }

    @Override
    public void writeIfCommitsWait() throws SessionException {
        sql.ask(WRITE_IF_COMMITS_WAIT);
    }

    @Override
    public Map<Integer, Long> writeAndListFlushed() throws SessionException {
        Map<Integer, Long> flushed = new TreeMap<>();
        for (List<String> row : sql.ask(WRITE_AND_LIST_FLUSHED, Sql.PATIENCE)) {
            int standby = plan.get().backendNamed(row.get(0));
            if (standby >= 0 && !row.get(1).isEmpty()) {
                flushed.merge(standby, Long.parseLong(row.get(1)), Math::max);
            }
        }
        return flushed;
    }

    @Override
    public TestCommit testCommit() throws SessionException {
        try (Sql own = sql.separate();
                PgSession open = own.openSession()) {
            testing = open;
            open.ask("BEGIN", Sql.PATIENCE);
            open.ask("SET LOCAL synchronous_commit = on", Sql.PATIENCE);
            long lsn = Long.parseLong(open.ask(TEST_WRITE, Sql.PATIENCE).getFirst().getFirst());
            TimeLimit prompt = new TimeLimit(PROMPT);
            open.ask("COMMIT", COMMIT_MAX);
            if (prompt.spent()) {
                return TestCommit.LATE;
            }
            return isUnconfirmed(open, lsn) ? TestCommit.UNCONFIRMED : TestCommit.CONFIRMED;
        } finally {
            testing = null;
        }
    }

    /// A standby that claims more WAL than the primary has cannot have this commit.
    private static boolean isUnconfirmed(PgSession open, long lsn) throws SessionException {
        String query =
                "SELECT 1 WHERE current_setting('synchronous_standby_names') <> ''"
                        + " AND NOT EXISTS (SELECT FROM pg_stat_replication WHERE flush_lsn <= pg_current_wal_flush_lsn()"
                        + " AND flush_lsn - '0/0' > "
                        + lsn
                        + ")";
        return !open.ask(query, Sql.PATIENCE).isEmpty();
    }

    @Override
    public SlotSession slots() {
        return new PhysicalSlots(sql);
    }

    @Override
    public void close() {
        PgSession open = testing;
        if (open != null) {
            open.abort();
        }
        sql.close();
    }
}
