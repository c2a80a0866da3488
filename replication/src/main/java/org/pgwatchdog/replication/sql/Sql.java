package org.pgwatchdog.replication.sql;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.session.FailureKind;
import org.pgwatchdog.session.LoginLine;
import org.pgwatchdog.session.LoginTarget;
import org.pgwatchdog.session.PgSession;
import org.pgwatchdog.session.SessionException;
import org.pgwatchdog.session.SessionLimits;
import org.pgwatchdog.session.SessionSettings;

/// The sessions with one server. Blocks, with a limit. Thread-safe.
public final class Sql implements AutoCloseable {
    /// For a query that takes no time, on a server that is very busy.
    private static final Duration QUICK = Duration.ofSeconds(2);

    private static final Duration LOGIN = Duration.ofSeconds(2);

    /// For a statement that writes a file.
    public static final Duration WRITE = Duration.ofSeconds(3);

    /// The timeout for the login and for each query of a persistent session. The session is closed when it expires.
    public static final Duration PATIENCE = Duration.ofSeconds(30);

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
    private final BooleanSupplier isShuttingDown;
    private final Semaphore turn = new Semaphore(1, true);
    private final Map<Login, LoginLine> lines = new ConcurrentHashMap<>();
    private volatile @Nullable PgSession session;
    private volatile RepeatedQueries repeated = new RepeatedQueries();
    private volatile TimeLimit life = new TimeLimit(SessionLimits.LIFE_MAX);

    /// @param logins the ways to log in, the best first
    /// @param keeps whether the session stays open between two queries, for a server that is asked all the time
    public Sql(Supplier<List<LoginTarget>> logins, boolean keeps) {
        this(logins, keeps, () -> false);
    }

    /// @param isShuttingDown whether the server waits for its sessions to end, as in a smart shutdown
    Sql(Supplier<List<LoginTarget>> logins, boolean keeps, BooleanSupplier isShuttingDown) {
        this.logins = logins;
        this.keeps = keeps;
        this.isShuttingDown = isShuttingDown;
    }

    /// Sends a query that takes no time.
    public List<List<String>> ask(String query) throws SessionException {
        return ask(query, QUICK, PATIENCE);
    }

    /// Sends such a query, and returns the first column of its first row.
    String askValue(String query) throws SessionException {
        return ask(query).getFirst().getFirst();
    }

    /// Sends such a query for one boolean.
    boolean askFlag(String query) throws SessionException {
        return askValue(query).equals("t");
    }

    /// Sends such a query; empty if the server refuses the statement, as it does if the user lacks a privilege.
    Optional<List<List<String>>> tryAsk(String query) throws SessionException {
        try {
            return Optional.of(ask(query));
        } catch (SessionException e) {
            if (e.isStatementError()) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /// Sends a query that may hang by itself. The session is ended after the limit, so that other queries can continue.
    public List<List<String>> ask(String query, Duration limit) throws SessionException {
        return ask(query, limit, limit);
    }

    /// A kept session is used on another thread, which may wait longer than the caller does. A late answer then does not end the
    /// session, which an overloaded server could not replace in time.
    private List<List<String>> ask(String query, Duration limit, Duration patience)
            throws SessionException {
        awaitTurn();
        if (!keeps) {
            return inTurn(query, limit, new TimeLimit(PATIENCE)).rows();
        }
        var time = new TimeLimit(session == null ? limit.plus(LOGIN) : limit);
        var coming = new CompletableFuture<Result>();
        Task.run("query", () -> coming.complete(inTurn(query, patience, time)));
        try {
            return Waits.answer(coming, time.remaining())
                    .orElseThrow(() -> SessionException.late(limit))
                    .rows();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    record Result(List<List<String>> answer, @Nullable SessionException failure) {
        List<List<String>> rows() throws SessionException {
            if (failure != null) {
                throw failure;
            }
            return answer;
        }
    }

    private void awaitTurn() throws SessionException {
        try {
            if (!turn.tryAcquire(LOGIN.toMillis(), TimeUnit.MILLISECONDS)) {
                throw SessionException.busy(LOGIN);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw SessionException.busy(Duration.ZERO);
        }
    }

    /// Ends the turn that the caller has taken.
    ///
    /// @param wanted the caller's time limit; the query is not sent if it has expired
    private Result inTurn(String query, Duration limit, TimeLimit wanted) {
        try {
            if (session != null && life.spent()) {
                life = new TimeLimit(SessionLimits.LIFE_MAX);
                if (isShuttingDown.getAsBoolean()) {
                    end();
                }
            }
            boolean reused = session != null;
            try {
                return new Result(once(query, limit, wanted), null);
            } catch (SessionException e) {
                if (!reused || e.isTimeout() || e.isStatementError()) {
                    throw e;
                }
                // The server may have been restarted since the last query.
                return new Result(once(query, limit, wanted), null);
            }
        } catch (SessionException e) {
            return new Result(List.of(), e);
        } finally {
            turn.release();
        }
    }

    private List<List<String>> once(String query, Duration limit, TimeLimit wanted)
            throws SessionException {
        boolean isNew = session == null;
        PgSession open = isNew ? logIn() : Objects.requireNonNull(session);
        session = open;
        boolean usable = false;
        try {
            if (isNew) {
                repeated = new RepeatedQueries();
                SessionSettings.ADMINISTRATION.applyTo(open, keeps ? PATIENCE : QUICK);
            }
            List<List<String>> rows = wanted.spent() ? null : repeated.ask(open, query, limit);
            usable = keeps;
            if (rows == null) {
                throw SessionException.late(limit);
            }
            return rows;
        } finally {
            if (!usable) {
                end();
            }
        }
    }

    /// Returns an instance with the same logins, whose sessions are independent of this one's.
    Sql separate() {
        return new Sql(logins, keeps);
    }

    /// Opens a session, which the caller must close. An instance has one session at a time, so it must not also be used for [#ask].
    PgSession openSession() throws SessionException {
        PgSession open = logIn();
        try {
            SessionSettings.ADMINISTRATION.applyTo(open, PATIENCE);
            return open;
        } catch (SessionException e) {
            open.close();
            throw e;
        }
    }

    private PgSession logIn() throws SessionException {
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
                                        "replication",
                                        way,
                                        LoginTarget.Limits.of(keeps ? PATIENCE : LOGIN),
                                        options))
                .open();
    }

    private void end() {
        if (session != null) {
            session.close();
            session = null;
        }
    }

    /// Runs statements with `psql` as the owner of a local server, with the same settings as in the other sessions.
    public static List<List<String>> askAsOwner(LocalServer server, String statements)
            throws IOException {
        String settings =
                SessionSettings.ADMINISTRATION.statements(server.data().version() * 10_000);
        return server.askAsOwner(settings + "\n" + statements);
    }

    /// A text as a constant of SQL, whatever `standard_conforming_strings` says.
    public static String literal(String text) {
        return "E'" + text.replace("\\", "\\\\").replace("'", "''") + "'";
    }

    @Override
    public void close() {
        lines.values().forEach(LoginLine::close);
    }
}
