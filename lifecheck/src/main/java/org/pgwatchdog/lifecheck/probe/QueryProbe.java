package org.pgwatchdog.lifecheck.probe;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.lifecheck.QuerySettings;
import org.pgwatchdog.session.FailureKind;
import org.pgwatchdog.session.LoginLine;
import org.pgwatchdog.session.LoginTarget;
import org.pgwatchdog.session.PgSession;
import org.pgwatchdog.session.SessionException;

/// Sends the life check query to a pgpool: connect, query, disconnect (protocol v4, 15.4; native `wd_ping_pgpool`).
/// Blocks up to twice the time limit: call it from a worker thread, at most once at a time per node.
///
/// The session is not kept between two queries, because every session occupies one of pgpool's processes. With a short
/// interval, each watchdog node would otherwise occupy one process of every pgpool permanently.
public final class QueryProbe implements AutoCloseable {
    /// The application name that natives of 4.7 use.
    private static final String APPLICATION_NAME = "lifecheck_ping";

    /// The SQLSTATEs with which PostgreSQL enforces the defaults of a session: a serializable transaction on a standby,
    /// `statement_timeout`, `lock_timeout` and `transaction_timeout`. These defaults are not overridden, because Pgpool-II may
    /// pass the connection on to an application.
    private static final Set<String> ERRORS_OF_DEFAULTS =
            Set.of("0A000", "57014", "55P03", "25P04");

    /// The result if no process of the pgpool has completed the login in time, as when all of them have clients.
    public static final ProbeOutcome LOGIN_TIMED_OUT =
            new ProbeOutcome.Failed("the login timed out");

    private volatile QuerySettings settings;
    private final Duration limit;
    private final Map<NodeId, Line> lines = new ConcurrentHashMap<>();

    private record Line(QuerySettings settings, LoginLine login) {}

    /// @param limit the time limit for connecting with login, and again for the query; at least 250 ms
    public QueryProbe(QuerySettings settings, Duration limit) {
        this.settings = settings;
        this.limit = limit;
    }

    /// Uses these settings from the next query on. Returns at once.
    public void use(QuerySettings next) {
        settings = next;
    }

    /// Sends the query. Any answer except an error is a success. If pgpool refuses `wd_lifecheck_user` or refuses
    /// the client as one too many, that proves nothing about its health. If it has no backends, it counts as failed. If it relays one of
    /// [#ERRORS_OF_DEFAULTS], it works.
    public ProbeOutcome ask(NodeAddress node) {
        boolean loggedIn = false;
        try (PgSession session = currentLine(node).open()) {
            loggedIn = true;
            session.ask(settings.query(), limit);
            return new ProbeOutcome.Answered();
        } catch (SessionException e) {
            if (!loggedIn && e.isTimeout() && e.kind() == FailureKind.DOWN) {
                return LOGIN_TIMED_OUT;
            }
            String state = e.sqlState().orElse("");
            if (ERRORS_OF_DEFAULTS.contains(state)) {
                return new ProbeOutcome.Answered();
            }
            boolean turnedAway = state.startsWith("28") || state.equals("53300");
            return new ProbeOutcome.Failed(
                    String.valueOf(e.getMessage()),
                    turnedAway || e.kind() == FailureKind.UNSEEN ? e.kind() : FailureKind.DOWN);
        }
    }

    private LoginLine currentLine(NodeAddress node) {
        QuerySettings now = settings;
        Line line = lines.get(node.id());
        if (line == null || !line.settings().equals(now)) {
            if (line != null) {
                line.login().close();
            }
            line = new Line(now, lineTo(node, now));
            lines.put(node.id(), line);
        }
        return line.login();
    }

    private LoginLine lineTo(NodeAddress node, QuerySettings login) {
        LoginTarget target =
                new LoginTarget(
                        node.host(),
                        node.pgpoolPort(),
                        login.database(),
                        login.user(),
                        login.password(),
                        APPLICATION_NAME);
        return new LoginLine("lifecheck-query-" + node.id(), target, LoginTarget.Limits.of(limit));
    }

    @Override
    public void close() {
        lines.values().forEach(line -> line.login().close());
        lines.clear();
    }
}
