package org.pgwatchdog.session;

import java.io.EOFException;
import java.io.IOException;
import java.io.Serial;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/// A failed login or query. The message is for people and contains no secret.
public final class SessionException extends Exception {
    @Serial private static final long serialVersionUID = 1L;

    /// The driver's SQLSTATE if the server requests an authentication that this login cannot provide.
    private static final String REJECTED = "08004";

    private final String state;
    private final String routine;
    private final boolean timeout;
    private final FailureKind kind;

    private SessionException(
            String message,
            String state,
            String routine,
            boolean timeout,
            FailureKind kind,
            @Nullable Throwable cause) {
        super(message, cause);
        this.routine = routine;
        this.state = state;
        this.timeout = timeout;
        this.kind = kind;
    }

    /// The login or the query failed on the network or at the server.
    static SessionException of(SQLException cause) {
        return of(cause, kindOf(cause));
    }

    static SessionException of(SQLException cause, FailureKind kind) {
        String state = cause.getSQLState();
        return new SessionException(
                textOf(cause),
                state == null ? "" : state,
                routineOf(cause),
                isTimeout(cause),
                kind,
                cause);
    }

    /// What the driver's exception shows about a server that had accepted the connection.
    static FailureKind kindOf(SQLException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof LoginFailure login) {
                return login.kind();
            }
            if (cause instanceof PSQLException told && told.getServerErrorMessage() != null) {
                return FailureKind.ofServer(String.valueOf(told.getSQLState()));
            }
            if (cause instanceof SSLException) {
                return FailureKind.REFUSES;
            }
        }
        return REJECTED.equals(failure.getSQLState()) ? FailureKind.REFUSES : FailureKind.DOWN;
    }

    private static String routineOf(SQLException failure) {
        ServerErrorMessage error =
                failure instanceof PSQLException driver ? driver.getServerErrorMessage() : null;
        return error == null ? "" : Objects.requireNonNullElse(error.getRoutine(), "");
    }

    /// The driver's message with its cause, because for most network errors it only says "The connection attempt failed."
    private static String textOf(SQLException failure) {
        String text = String.valueOf(failure.getMessage());
        return failure.getCause() instanceof IOException cause
                        && !(cause instanceof ConnectException)
                        && !text.contains(reasonOf(cause))
                ? text.replaceFirst("[.]$", "") + ": " + reasonOf(cause)
                : text;
    }

    /// The message of an exception. Some have none, such as that for a server that ends the connection without a word.
    private static String reasonOf(Throwable failure) {
        String message = failure.getMessage();
        if (message != null && !message.isBlank()) {
            return message;
        }
        return failure instanceof EOFException
                ? "the server closed the connection without an answer"
                : failure.getClass().getSimpleName();
    }

    /// No server was contacted, for a reason in this process.
    static SessionException notAsked(String message) {
        return new SessionException(message, "", "", false, FailureKind.UNSEEN, null);
    }

    static SessionException of(IOException cause, FailureKind kind) {
        return new SessionException(reasonOf(cause), "", "", isTimeout(cause), kind, cause);
    }

    static SessionException ofServer(String state, String routine, String message) {
        return new SessionException(
                message, state, routine, false, FailureKind.ofServer(state), null);
    }

    /// For callers that queue for logins themselves: their turn did not come in time.
    public static SessionException busy(Duration limit) {
        return late(
                "another login was in progress for " + limit.toMillis() + " ms",
                FailureKind.UNSEEN);
    }

    /// For callers that stop waiting before the session's own time limit is reached.
    public static SessionException late(Duration limit) {
        return late("no answer within " + limit.toMillis() + " ms", FailureKind.DOWN);
    }

    /// For callers that have given up a query because it makes no progress.
    public static SessionException stalled(String message) {
        return late(message, FailureKind.DOWN);
    }

    /// The time limit was reached. A server that accepts the connection and then is silent is [FailureKind#DOWN].
    static SessionException late(String message, FailureKind kind) {
        return new SessionException(message, "", "", true, kind, null);
    }

    private static boolean isTimeout(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof SocketTimeoutException) {
                return true;
            }
        }
        return false;
    }

    /// The server's SQLSTATE (`53300` too many connections, `57P03` starting up, `28P01` wrong password and so on), or
    /// the driver's code for network errors (`08001`, `08006`).
    public Optional<String> sqlState() {
        return state.isEmpty() ? Optional.empty() : Optional.of(state);
    }

    /// The function in the server's source code that has reported the error; empty if the server has sent none. It
    /// distinguishes errors with the same SQLSTATE, and is never translated.
    public String routine() {
        return routine;
    }

    /// True if the server refused only this statement: the session can still be used.
    public boolean isStatementError() {
        return !state.isEmpty()
                && !state.startsWith("08")
                && !state.startsWith("57P")
                && !state.startsWith("58");
    }

    /// What this failure shows about the server.
    public FailureKind kind() {
        return kind;
    }

    /// True if a time limit ended it, false if the other side refused or closed the connection.
    public boolean isTimeout() {
        return timeout;
    }
}
