package org.pgwatchdog.bridge.health;

import java.time.Duration;
import java.util.List;
import org.pgwatchdog.bridge.engine.BackendRole;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.session.PgSession;
import org.pgwatchdog.session.SessionException;

/// The queries of a session after its login.
interface RoleQueries<T> {
    String IN_RECOVERY = "SELECT pg_is_in_recovery()";

    /// Sends the queries and evaluates the answers.
    ///
    /// @param budget the time for all queries together
    T ask(PgSession session, TimeLimit budget) throws SessionException;

    /// The role of the server. An error that the server reports is no failure, because the login succeeded.
    static BackendRole role(PgSession session, Duration limit) throws SessionException {
        return role(session, IN_RECOVERY, limit);
    }

    /// The same with a query that reads `pg_control`. Like a login, it fails or hangs if the data directory cannot be read.
    static BackendRole roleWithFileAccess(PgSession session, Duration limit)
            throws SessionException {
        return role(session, IN_RECOVERY + " FROM pg_control_system()", limit);
    }

    private static BackendRole role(PgSession session, String query, Duration limit)
            throws SessionException {
        try {
            return switch (cell(session.ask(query, limit), 0)) {
                case "t" -> BackendRole.STANDBY;
                case "f" -> BackendRole.PRIMARY;
                default -> BackendRole.UNKNOWN;
            };
        } catch (SessionException e) {
            if (e.isStatementError()) {
                return BackendRole.UNKNOWN;
            }
            throw e;
        }
    }

    /// The text in this column of the first row; empty if there is none.
    static String cell(List<List<String>> rows, int column) {
        return rows.isEmpty() || rows.getFirst().size() <= column
                ? ""
                : rows.getFirst().get(column);
    }

    /// The failure as the result of a probe.
    static ProbeOutcome.Failed failed(SessionException failure) {
        return new ProbeOutcome.Failed(
                String.valueOf(failure.getMessage()), failure.isTimeout(), failure.kind());
    }
}
