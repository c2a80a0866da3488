package org.pgwatchdog.replication.sql;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.pgwatchdog.command.progress.LongStep;
import org.pgwatchdog.command.progress.ProcessActivity;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.replication.Order;
import org.pgwatchdog.session.LoginTarget;
import org.pgwatchdog.session.PgSession;
import org.pgwatchdog.session.SessionException;

/// Requests checkpoints from one server, and waits while they make progress. Each request has its own session, so that no report
/// waits for it. Thread-safe.
public final class Checkpoints {
    /// The limit for a server on a host without pgwatchdog. SQL does not show the progress of an immediate checkpoint. TCP
    /// keepalives end the wait earlier if that host fails.
    private static final Duration UNOBSERVED_MAX = Duration.ofHours(1);

    private static final Duration POLL = Duration.ofMillis(250);

    private static final String CHECKPOINTER =
            "SELECT coalesce(max(pid), 0) FROM pg_stat_activity WHERE backend_type = 'checkpointer'";

    private static final String SWITCH_WAL =
            "SELECT pg_switch_wal() WHERE (pg_walfile_name_offset(pg_current_wal_lsn())).file_offset"
                    + " > pg_size_bytes(current_setting('wal_segment_size')) / 4";

    private final Supplier<List<LoginTarget>> logins;
    private final Optional<Path> directory;
    private final Duration stallLimit;

    /// @param directory the data directory; empty if the server is on another host
    public Checkpoints(
            Supplier<List<LoginTarget>> logins, Optional<Path> directory, Duration stallLimit) {
        this.logins = logins;
        this.directory = directory;
        this.stallLimit = stallLimit;
    }

    /// Writes a checkpoint, or a restartpoint on a standby.
    public void write() throws SessionException {
        ask("CHECKPOINT", CHECKPOINTER);
    }

    /// After a promotion, a standby receives the used part of the current segment twice, once on each timeline, before it confirms
    /// a commit. Filling the segment beforehand is cheaper, unless little of it is used.
    ///
    /// @param always whether to do so even then
    public void switchWal(boolean always) throws SessionException {
        try (Sql sql = new Sql(logins, directory.isPresent())) {
            sql.ask(always ? "SELECT pg_switch_wal()" : SWITCH_WAL, Sql.WRITE);
        }
    }

    /// The size of all databases, which earlier releases request together with a checkpoint.
    long databaseBytes() throws SessionException {
        return number(
                ask(
                        "SELECT sum(pg_database_size(oid)) FROM pg_database",
                        "SELECT pg_backend_pid()"));
    }

    /// @param worker a query for the ID of the process that does the work
    private List<List<String>> ask(String query, String worker) throws SessionException {
        // With "keeps", a login to a busy server has more time.
        try (Sql sql = new Sql(logins, directory.isPresent());
                PgSession session = sql.openSession()) {
            if (directory.isEmpty()) {
                return session.ask(query, UNOBSERVED_MAX);
            }
            long pid = number(session.ask(worker, Sql.PATIENCE));
            try (LongStep step =
                    LongStep.begin(directory.get(), LongStep.Kind.CHECKPOINT, stallLimit)) {
                long before = ProcessActivity.writtenBytes(pid);
                step.watch(() -> {
                    step.report(Math.max(0, ProcessActivity.writtenBytes(pid) - before), 0);
                    return ProcessActivity.of(pid);
                });
                return askWhileProgressing(session, query, step);
            }
        }
    }

    private static List<List<String>> askWhileProgressing(
            PgSession session, String query, LongStep step) throws SessionException {
        Task<Sql.Result> answer =
                Task.start(
                        "checkpoint-query",
                        () -> {
                            try {
                                return new Sql.Result(
                                        session.ask(query, Order.Kind.CHECKPOINT.totalLimit()),
                                        null);
                            } catch (SessionException e) {
                                return new Sql.Result(List.of(), e);
                            }
                        });
        boolean _ = step.await(() -> !answer.outlasts(POLL));
        Optional<Sql.Result> result = answer.await(Duration.ZERO);
        if (result.isEmpty()) {
            session.abort();
            throw SessionException.stalled(step.describeStall());
        }
        return result.get().rows();
    }

    private static long number(List<List<String>> rows) {
        return Long.parseLong(rows.getFirst().getFirst());
    }
}
