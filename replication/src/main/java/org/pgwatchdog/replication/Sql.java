package org.pgwatchdog.replication;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.session.FailureKind;
import org.pgwatchdog.session.LoginLine;
import org.pgwatchdog.session.LoginTarget;
import org.pgwatchdog.session.PgSession;
import org.pgwatchdog.session.SessionException;
import org.pgwatchdog.session.SessionLimits;

/// The sessions with one server. Blocks, with a limit. Thread-safe.
final class Sql implements AutoCloseable {
    /// For a query that takes no time, on a server that is very busy.
    private static final Duration QUICK = Duration.ofSeconds(2);

    private static final Duration LOGIN = Duration.ofSeconds(2);

    /// The operator's timeouts are meant for applications; each query here has a limit of its own. The search path keeps a
    /// superuser's session from running functions that other users have created.
    private static final String SETTINGS =
            "SET statement_timeout = 0; SET lock_timeout = 0; SET search_path = pg_catalog";

    private static final String SINCE_17 = "; SET transaction_timeout = 0";

    private final Supplier<List<LoginTarget>> logins;
    private final boolean keeps;
    private final ReentrantLock lock = new ReentrantLock();
    private final Map<LoginTarget, LoginLine> lines = new ConcurrentHashMap<>();
    private @Nullable PgSession session;
    private long since;

    /// @param logins the ways to log in, the best first
    /// @param keeps whether the session stays open between two queries, for a server that is asked all the time
    Sql(Supplier<List<LoginTarget>> logins, boolean keeps) {
        this.logins = logins;
        this.keeps = keeps;
    }

    /// Sends a query that takes no time.
    List<List<String>> ask(String query) throws SessionException {
        return ask(query, QUICK);
    }

    List<List<String>> ask(String query, Duration limit) throws SessionException {
        try {
            if (!lock.tryLock(LOGIN.toMillis(), TimeUnit.MILLISECONDS)) {
                throw SessionException.busy(LOGIN);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw SessionException.busy(Duration.ZERO);
        }
        try {
            // A smart shutdown waits for every session.
            if (System.nanoTime() - since > SessionLimits.LIFE_MAX.toNanos()) {
                end();
            }
            boolean reused = session != null;
            try {
                return once(query, limit);
            } catch (SessionException e) {
                if (!reused || e.isTimeout() || e.isStatementError()) {
                    throw e;
                }
                // The server may have been restarted since the last query.
                return once(query, limit);
            }
        } finally {
            lock.unlock();
        }
    }

    private List<List<String>> once(String query, Duration limit) throws SessionException {
        boolean isNew = session == null;
        PgSession open = session == null ? logIn() : session;
        session = open;
        boolean usable = false;
        try {
            if (isNew) {
                open.ask(SETTINGS + (open.serverVersion() >= 170_000 ? SINCE_17 : ""), QUICK);
            }
            List<List<String>> rows = open.ask(query, limit);
            usable = keeps;
            return rows;
        } finally {
            if (!usable) {
                end();
            }
        }
    }

    private PgSession logIn() throws SessionException {
        since = System.nanoTime();
        List<LoginTarget> ways = logins.get();
        for (LoginTarget way : ways.subList(0, ways.size() - 1)) {
            try {
                return open(way);
            } catch (SessionException e) {
                if (e.kind() != FailureKind.REFUSES) {
                    throw e;
                }
            }
        }
        return open(ways.getLast());
    }

    private PgSession open(LoginTarget way) throws SessionException {
        return lines.computeIfAbsent(
                        way, _ -> new LoginLine("replication", way, LoginTarget.Limits.of(LOGIN)))
                .open();
    }

    private void end() {
        if (session != null) {
            session.close();
            session = null;
        }
    }

    /// A text as a constant of SQL, whatever `standard_conforming_strings` says.
    static String literal(String text) {
        return "E'" + text.replace("\\", "\\\\").replace("'", "''") + "'";
    }

    @Override
    public void close() {
        lines.values().forEach(LoginLine::close);
    }
}
