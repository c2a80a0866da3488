package org.pgwatchdog.session;

import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/// A data source that makes a connection pool of size one usable for probes: one login per request, and a failed login
/// ends the request at once. The pool alone would repeat failed logins until its timeout, which hides a refused port
/// for seconds and floods the log of a server that refuses the password. A login that succeeds after its caller has
/// left is closed, so that no session is held idle. Thread-safe.
final class SingleLoginSource implements DataSource {
    private final Login login;
    private @Nullable Thread asker;
    private @Nullable SQLException failure;
    private long question;
    private boolean loggedIn;

    SingleLoginSource(Login login) {
        this.login = login;
    }

    /// The calling thread now requests a connection from the pool. A failed login will interrupt it.
    synchronized void begin() {
        asker = Thread.currentThread();
        failure = null;
        question++;
    }

    /// The request of the calling thread has ended. Clears an interrupt that a failed login caused, and returns that
    /// failure if there was one.
    synchronized @Nullable SQLException end() {
        asker = null;
        if (failure != null) {
            Thread.interrupted();
        }
        return failure;
    }

    /// Whether the pool has got a session from here.
    synchronized boolean hasLoggedIn() {
        return loggedIn;
    }

    /// Ends the current request. The login in progress ends by its own limits, and its session is then closed at once.
    void giveUp() {
        report(question(), new SQLException("closed"));
    }

    @Override
    public Connection getConnection() throws SQLException {
        throw new SQLException("the pool must name the user");
    }

    @Override
    public Connection getConnection(String user, @Nullable String password) throws SQLException {
        long asked = question();
        Connection connection;
        try {
            requireRequest(asked);
            connection = login.open(user, password);
        } catch (SQLException e) {
            report(asked, e);
            // Ends the retry loop of the pool's thread, whose growing pauses would delay the next
            // login.
            Thread.currentThread().interrupt();
            throw e;
        }
        return keepIfWanted(connection);
    }

    /// The pool may still count a caller as waiting whose login has just failed.
    private synchronized void requireRequest(long asked) throws SQLException {
        if (asker == null || failure != null || asked != question) {
            throw new SQLException("no login was requested");
        }
    }

    private synchronized long question() {
        return question;
    }

    /// Reports a failed login to the waiting caller. A login that began for an earlier request is ignored, because the
    /// pool will make another one.
    private synchronized void report(long asked, SQLException e) {
        if (asker != null && failure == null && asked == question) {
            failure = e;
            asker.interrupt();
        }
    }

    private synchronized Connection keepIfWanted(Connection connection) throws SQLException {
        if (asker == null) {
            connection.close();
            throw new SQLException("the login completed after its time limit");
        }
        loggedIn = true;
        return connection;
    }

    @Override
    public @Nullable PrintWriter getLogWriter() {
        return null;
    }

    @Override
    public void setLogWriter(PrintWriter out) {
        // Nothing is written there.
    }

    /// Ignored: the driver's connect and socket timeouts bound a login without a thread of its own.
    @Override
    public void setLoginTimeout(int seconds) {}

    /// How long, in seconds, the pool waits at its end for a login that is under way.
    @Override
    public int getLoginTimeout() {
        return 1;
    }

    @Override
    public Logger getParentLogger() throws SQLFeatureNotSupportedException {
        throw new SQLFeatureNotSupportedException("no java.util.logging logger");
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        throw new SQLException("wraps no " + type);
    }

    @Override
    public boolean isWrapperFor(Class<?> type) {
        return false;
    }

    /// Makes one login.
    interface Login {
        Connection open(String user, @Nullable String password) throws SQLException;
    }
}
