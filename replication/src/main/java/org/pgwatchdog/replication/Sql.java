package org.pgwatchdog.replication;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.session.FailureKind;
import org.pgwatchdog.session.LoginLine;
import org.pgwatchdog.session.LoginTarget;
import org.pgwatchdog.session.PgSession;
import org.pgwatchdog.session.SessionException;
import org.pgwatchdog.session.SessionLimits;
import org.pgwatchdog.session.SessionSettings;

/// The sessions with one server. Blocks, with a limit. Thread-safe.
final class Sql implements AutoCloseable {
    /// For a query that takes no time, on a server that is very busy.
    private static final Duration QUICK = Duration.ofSeconds(2);

    private static final Duration LOGIN = Duration.ofSeconds(2);

    /// These parameters take effect before [SessionSettings] could override them.
    private static final String OPTIONS =
            "-c statement_timeout=0 -c lock_timeout=0 -c local_preload_libraries=";

    /// Only a superuser may use this option. It is a last resort, because such a library may audit the session.
    private static final String WITHOUT_LIBRARIES = OPTIONS + " -c session_preload_libraries=";

    /// The SQLSTATEs of a library that is missing or incompatible.
    private static final Set<String> LIBRARY_ERRORS = Set.of("58P01", "XX000");

    private record Login(LoginTarget target, String options) {}

    private final Supplier<List<LoginTarget>> logins;
    private final boolean keeps;
    private final ReentrantLock lock = new ReentrantLock();
    private final Map<Login, LoginLine> lines = new ConcurrentHashMap<>();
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
                SessionSettings.ADMINISTRATION.applyTo(open, QUICK);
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
        try {
            return open(way, OPTIONS);
        } catch (SessionException failure) {
            if (failure.sqlState().filter(LIBRARY_ERRORS::contains).isEmpty()) {
                throw failure;
            }
            try {
                return open(way, WITHOUT_LIBRARIES);
            } catch (SessionException _) {
                throw failure;
            }
        }
    }

    private PgSession open(LoginTarget way, String options) throws SessionException {
        return lines.computeIfAbsent(
                        new Login(way, options),
                        _ ->
                                new LoginLine(
                                        "replication", way, LoginTarget.Limits.of(LOGIN), options))
                .open();
    }

    private void end() {
        if (session != null) {
            session.close();
            session = null;
        }
    }

    /// Runs statements with `psql` as the owner of a local server, with the same settings as in the other sessions.
    static List<List<String>> askAsOwner(LocalServer server, String statements) throws IOException {
        String settings =
                SessionSettings.ADMINISTRATION.statements(server.data().version() * 10_000);
        return server.askAsOwner(settings + "\n" + statements);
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
