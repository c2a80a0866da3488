package org.pgwatchdog.replication;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.pgwatchdog.database.Upstream;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.database.timeline.WalContents;
import org.pgwatchdog.replication.report.WalEnd;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.sql.SqlSession;
import org.pgwatchdog.session.SessionException;
import org.pgwatchdog.simulator.replication.ComparedServers;
import org.pgwatchdog.simulator.replication.Operation;

/// The real side of a conformance test. It is in this package because it reads the servers through the product's [SqlSession].
public final class RealServers implements ComparedServers, AutoCloseable {
    /// Each commit fills several WAL pages, so that one of them can be damaged.
    private static final int COMMIT_BYTES = 40_000;

    private final Trio trio;
    private final List<SqlSession> sessions = new ArrayList<>();
    private final List<WalPosition> commits = new ArrayList<>();

    /// As in the model, `archive_command` stores only history files, and replay does not read ahead.
    public RealServers(Path programs) throws Exception {
        trio =
                new Trio(
                                programs,
                                "autovacuum = off",
                                "recovery_prefetch = off",
                                "wal_keep_size = 100MB",
                                "wal_receiver_status_interval = 1s",
                                "archive_mode = on",
                                "archive_command = 'case %f in *.history) test ! -e ../broken && cp %p ..;; esac'",
                                "restore_command = 'cp ../%f %p 2>/dev/null'")
                        .form();
    }

    /// The directory with the programs of this machine's PostgreSQL.
    public static Path installedPrograms() throws IOException {
        return Trio.programs();
    }

    /// Stops the daemons that have created the standbys, and establishes the initial state.
    public void prepare() throws Exception {
        IntStream.range(0, 3).forEach(trio::stopNode);
        trio.sql(0, "VACUUM FREEZE; CHECKPOINT");
        for (int id = 0; id < 3; id++) {
            sessions.add(
                    new SqlSession(
                            trio::plan,
                            trio.plan().member(id),
                            Optional.of(trio.server(id)),
                            _ -> ""));
            trio.server(id).manageSynchronousStandbys("ANY 1 (server0, server1, server2)");
        }
        follow(1);
        follow(2);
        sessions.getFirst().switchWal(true);
        commit(0);
    }

    /// Applies an operation, whose effects may appear later.
    ///
    /// @param commit the index of the commit to which the operation refers
    public void apply(Operation operation, int commit) throws Exception {
        int id = operation.server();
        SqlSession session = sessions.get(id);
        switch (operation.kind()) {
            case COMMIT -> commit(id);
            case SWITCH_WAL -> session.switchWal(true);
            case CRASH -> trio.stop(id, "immediate");
            case RESTART -> restart(id, "");
            case RESTART_WITH_TARGET -> restart(id, "0/%X".formatted(commits.get(commit).offset()));
            case PAUSE -> {
                new Faults(trio).pauseReplay(id);
                await().atMost(Trio.PATIENCE)
                        .until(() ->
                                trio.sql(id, "SELECT pg_get_wal_replay_pause_state()")
                                        .equals("paused"));
            }
            case RESUME -> session.resumeReplay();
            case DAMAGE -> damage(id, commits.get(commit));
            case CUT_OFF -> trio.server(id).receiveFrom(Upstream.NONE);
            case FOLLOW -> follow(id);
            case PROMOTE -> session.promote();
            case BREAK_ARCHIVE -> trio.sh("touch broken");
            case RESET_ALL -> trio.sql(id, "ALTER SYSTEM RESET ALL");
            case RELOAD -> trio.sql(id, "SELECT pg_reload_conf()");
            case START -> start(id);
            case CRASH_WITHIN_RECORD -> crashWithinRecord(id);
            case WRITE_NEXT_SEGMENT ->
                    trio.sql(
                            id,
                            "SELECT pg_switch_wal(); SELECT pg_logical_emit_message(false, '', ''); CHECKPOINT");
            case TRUNCATE -> truncate(id);
            case HOLD -> trio.server(id).timelineFiles().holdStreaming();
            case ARCHIVE ->
                    trio.sh(
                            "cp d%d/pg_wal/%08X%016X copy; mv copy %2$08X%3$016X"
                                    .formatted(
                                            id,
                                            commits.getLast().timeline(),
                                            commits.getLast().offset() >> 20));
            case SUSPEND_ARCHIVE -> trio.server(id).suspendArchiveAccess();
            case OPEN_SUBTRANSACTIONS -> openSubtransactions(id);
            case END_SUBTRANSACTIONS ->
                    trio.sql(
                            id,
                            "SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity WHERE wait_event = 'PgSleep'; CHECKPOINT");
        }
    }

    private void start(int id) throws Exception {
        trio.sh("pg_ctl -D d%1$d -W -l log%1$d start".formatted(id));
    }

    /// Without its WAL writer, a primary flushes only at the end of a segment.
    private void crashWithinRecord(int id) throws Exception {
        String writer =
                trio.sql(id, "SELECT pid FROM pg_stat_activity WHERE backend_type = 'walwriter'");
        trio.sh("kill -STOP " + writer);
        trio.sql(id, "SELECT pg_logical_emit_message(false, '', repeat('x', 3 << 19))");
        trio.sh(
                "kill -HUP "
                        + trio.sql(
                                id, "SELECT string_agg(pid::text, ' ') FROM pg_stat_replication"));
        long end = new Faults(trio).flushed(id);
        await().atMost(Trio.PATIENCE)
                .until(() ->
                        IntStream.range(0, 3)
                                .allMatch(one -> report(one).position().offset() >= end));
        trio.sh(
                "pid=$(head -1 d%d/postmaster.pid); kill -STOP $pid; kill -KILL %s; kill -QUIT $pid; kill -CONT $pid"
                        .formatted(id, writer));
    }

    private void truncate(int id) throws Exception {
        WalPosition end = WalEnd.positionAt(report(id), report(id).server().replayed());
        boolean _ = trio.server(id).timelineFiles().stopAndTruncate(end);
        start(id);
    }

    private void openSubtransactions(int id) throws Exception {
        trio.openSubtransactions(id);
        long end = new Faults(trio).flushed(id);
        for (int standby : List.of(1, 2)) {
            await().atMost(Trio.PATIENCE).until(() -> report(standby).server().replayed() >= end);
            trio.sql(standby, "CHECKPOINT");
        }
    }

    /// A commit on a later timeline is larger, so it never ends at nearly the same LSN as an abandoned one.
    private void commit(int id) throws Exception {
        WalPosition before = sessions.get(id).report().position();
        long bytes = COMMIT_BYTES + 2000 * before.timeline();
        trio.sh(
                "psql -h \"$PWD\" -p %d -c \"SELECT pg_logical_emit_message(true, '', repeat('x', %d))\" postgres >/dev/null 2>&1 &"
                        .formatted(trio.plan().member(id).port(), bytes));
        await().atMost(Trio.PATIENCE)
                .until(() -> report(id).position().offset() > before.offset() + bytes);
        commits.add(
                new WalPosition(
                        before.timeline(), report(id).position().offset() - COMMIT_BYTES / 2));
    }

    private void restart(int id, String target) throws Exception {
        trio.stop(id, "immediate");
        trio.sh(
                "pg_ctl -D d%1$d -w -l log%1$d -o --recovery_target_lsn=%2$s start"
                        .formatted(id, target));
    }

    private void damage(int id, WalPosition position) throws Exception {
        trio.sh(
                "for file in d%d/pg_wal/*%016X; do dd if=/dev/zero of=$file bs=8192 seek=%d count=1 conv=notrunc; done"
                        .formatted(
                                id, position.offset() >> 20, position.offset() % (1 << 20) / 8192));
    }

    private void follow(int id) throws Exception {
        int primary =
                IntStream.range(0, 3)
                        .filter(it -> report(it).is(Report.State.PRIMARY))
                        .findFirst()
                        .orElseThrow();
        trio.server(id)
                .receiveFrom(
                        trio.plan()
                                .upstream(
                                        new ReplicationPlan.Member(id, "", 0, "server" + id),
                                        trio.plan().member(primary),
                                        ""));
    }

    @Override
    public List<WalPosition> commits() {
        return commits;
    }

    @Override
    public boolean hasPanicked() throws IOException {
        try {
            return new Faults(trio).serverLogs().contains("PANIC");
        } catch (Exception e) {
            throw new IOException(e);
        }
    }

    @Override
    public Report report(int id) {
        try {
            return sessions.get(id).report();
        } catch (SessionException _) {
            return Report.unknown(id);
        }
    }

    @Override
    public WalContents walContents(int id) {
        return trio.server(id).walContents();
    }

    @Override
    public long waitingCommits(int id) throws IOException {
        return Long.parseLong(
                trio.sql(id, "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'"));
    }

    @Override
    public void close() {
        sessions.forEach(SqlSession::close);
        new Faults(trio).close();
    }
}
