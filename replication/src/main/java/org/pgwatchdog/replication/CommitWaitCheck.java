package org.pgwatchdog.replication;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.replication.rules.Confirmations;
import org.pgwatchdog.session.PgSession;
import org.pgwatchdog.session.SessionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Verifies that the commits of a primary really wait for a standby. PostgreSQL remembers the highest LSN that any standby has ever
/// confirmed, does not show it, and lets every commit up to that LSN pass. Only one thread may use an instance.
///
/// The check commits a transaction, and then looks whether a standby has it. A prompt standby would hide the fault, so the
/// check runs when the synchronous standbys have stopped confirming, which is also when commits are at risk. It then normally waits
/// like any other commit.
final class CommitWaitCheck implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CommitWaitCheck.class);

    /// A commit waits only if its transaction has written WAL before. This one leaves nothing behind, and logical decoding shows no change.
    private static final String WRITE =
            "SELECT pg_current_wal_insert_lsn() - '0/0' FROM lo_unlink(lo_create(0))";

    /// How long the standbys must have confirmed nothing.
    private static final Duration SILENCE = Duration.ofMillis(500);

    /// A commit that has taken longer may have waited, and then have been cancelled or released, so the check is repeated.
    private static final Duration PROMPT = Duration.ofSeconds(1);

    private static final Duration WAIT_MAX = Duration.ofDays(1);

    private final Sql sql;
    private final AtomicBoolean failed = new AtomicBoolean();
    private final AtomicBoolean running = new AtomicBoolean();
    private volatile @Nullable PgSession session;
    private TimeLimit silence = new TimeLimit(SILENCE);
    private long confirmed = -1;
    private volatile boolean checked;

    CommitWaitCheck(Sql sql) {
        this.sql = sql;
    }

    /// Takes an observation of the primary, and starts the check if it is due. Returns at once.
    ///
    /// @return whether commits were found not to wait since the last call
    boolean findsFault(Confirmations own) {
        long now =
                own.senders().stream()
                        .filter(Confirmations.Sender::confirms)
                        .mapToLong(Confirmations.Sender::flushed)
                        .max()
                        .orElse(0);
        if (now != confirmed || now == own.flushed() || own.setting().isBlank()) {
            confirmed = now;
            silence = new TimeLimit(SILENCE);
            checked = false;
        } else if (!checked && silence.spent() && running.compareAndSet(false, true)) {
            checked = true;
            Task.run("commit-wait-check", this::check);
        }
        return failed.getAndSet(false);
    }

    private void check() {
        try (Sql own = sql.separate();
                PgSession open = own.openSession()) {
            session = open;
            open.ask("BEGIN", Sql.PATIENCE);
            open.ask("SET LOCAL synchronous_commit = on", Sql.PATIENCE);
            long lsn = Long.parseLong(open.ask(WRITE, Sql.PATIENCE).getFirst().getFirst());
            TimeLimit prompt = new TimeLimit(PROMPT);
            open.ask("COMMIT", WAIT_MAX);
            if (prompt.spent()) {
                checked = false;
            } else if (isUnconfirmed(open, lsn)) {
                failed.set(true);
            }
        } catch (SessionException e) {
            LOG.debug("could not check whether commits wait", e);
        } finally {
            session = null;
            running.set(false);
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
    public void close() {
        PgSession open = session;
        if (open != null) {
            open.abort();
        }
    }
}
