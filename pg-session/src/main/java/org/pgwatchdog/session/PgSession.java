package org.pgwatchdog.session;

import java.time.Duration;
import java.util.List;

/// One session with a server. Used by one thread; [#abort] and [#close] may be called by any.
public sealed interface PgSession extends AutoCloseable permits JdbcSession, HashedSession {
    /// Sends one query. A `NULL` becomes an empty text.
    ///
    /// @param limit for the whole answer
    /// @return the rows of the first result; empty if it has none. A statement such as `SET` has no result
    /// @throws SessionException if the server answers with an error or not in time. The session can be used afterwards
    ///     only if [SessionException#isStatementError] is true
    List<List<String>> ask(String query, Duration limit) throws SessionException;

    /// Waits, without sending anything, until the session ends: because the server shuts down, was killed or has
    /// vanished ([SessionLimits#KEEPALIVE_IDLE]), or was told to end this session.
    ///
    /// @return true as soon as it has ended, false after `limit`
    boolean awaitEnd(Duration limit);

    /// The server's version number: 150004, 90624; 0 if it is unknown.
    int serverVersion();

    /// Ends the session at once, whatever it is doing. Threads that wait in it return.
    void abort();

    /// Terminates the session in an orderly way. Never throws.
    @Override
    void close();
}
