package org.pgwatchdog.replication.login;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.pgwatchdog.database.messages.ProgramFailure;
import org.pgwatchdog.session.FailureKind;
import org.pgwatchdog.session.LoginLine;
import org.pgwatchdog.session.LoginTarget;
import org.pgwatchdog.session.SessionException;

/// Why a login has failed. It is derived from SQLSTATEs and types, because a server translates its messages.
public enum LoginProblem {
    /// A time limit was reached, so the result is unknown.
    TIMEOUT,
    /// No server has answered.
    UNREACHED,
    /// The server is starting up or shutting down.
    NOT_READY,
    /// A limit on connections is reached.
    TOO_MANY_CONNECTIONS,
    /// The server's disk is full.
    DISK_FULL,
    /// The server has another error of its own, such as a file that it cannot access.
    SERVER_ERROR,
    /// The role lacks the privilege `CONNECT`.
    NO_CONNECT_PRIVILEGE,
    /// The database does not exist, or allows no connections.
    NO_DATABASE,
    /// The server rejects the role or its password.
    REJECTED,
    /// The server has refused the attempt, but accepts an ordinary session of the same role.
    NOT_REPRODUCED,
    /// No login was attempted, because a file of this host could not be read or written.
    LOCAL_FILE;

    private static final Duration LIMIT = Duration.ofSeconds(2);

    /// Repeats a refused login to obtain its SQLSTATE. Blocks, with a limit.
    public static LoginProblem byRepeating(LoginTarget login) {
        return failureOf(login, LIMIT).map(LoginProblem::of).orElse(NOT_REPRODUCED);
    }

    /// Logs in and out again; empty if that succeeds.
    public static Optional<SessionException> failureOf(LoginTarget login, Duration limit) {
        try (var line = new LoginLine("test-login", login, LoginTarget.Limits.of(limit))) {
            line.open().close();
            return Optional.empty();
        } catch (SessionException e) {
            return Optional.of(e);
        }
    }

    /// Classifies a failure of `psql`, which prints no SQLSTATE for a login. Blocks, with a limit.
    ///
    /// @param login an ordinary login of the same role, which is tried if the server has refused `psql`
    public static LoginProblem ofPsql(IOException failure, LoginTarget login) {
        if (isTimeout(failure)) {
            return TIMEOUT;
        }
        return switch (failure) {
            case ProgramFailure psql -> psql.isRefusal() ? byRepeating(login) : UNREACHED;
            case UnknownHostException _ -> UNREACHED;
            default -> LOCAL_FILE;
        };
    }

    private static LoginProblem of(SessionException failure) {
        if (failure.isTimeout()) {
            return TIMEOUT;
        }
        if (failure.kind() == FailureKind.PASSING) {
            return NOT_READY;
        }
        return switch (failure.sqlState().orElse("")) {
            case "53300" -> TOO_MANY_CONNECTIONS;
            case "53100" -> DISK_FULL;
            // PostgreSQL also uses this code for a read-only file system.
            case "42501" ->
                    failure.routine().equals("CheckMyDatabase")
                            ? NO_CONNECT_PRIVILEGE
                            : SERVER_ERROR;
            case "3D000", "55000" -> NO_DATABASE;
            case "28000", "28P01" -> REJECTED;
            case "", "08001", "08004", "08006" ->
                    failure.kind() == FailureKind.REFUSES ? REJECTED : UNREACHED;
            default -> SERVER_ERROR;
        };
    }

    /// Whether this failure or one of its causes is an expired time limit.
    public static boolean isTimeout(Throwable failure) {
        return switch (failure) {
            case ProgramFailure program -> program.isTimeout();
            case SessionException session -> session.isTimeout();
            case InterruptedIOException _, TimeoutException _ -> true;
            default ->
                    Optional.ofNullable(failure.getCause())
                            .filter(LoginProblem::isTimeout)
                            .isPresent();
        };
    }
}
