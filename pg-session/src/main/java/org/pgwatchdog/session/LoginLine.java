package org.pgwatchdog.session;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.Credentials;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.postgresql.Driver;

/// A session factory for one server and one user, with at most one open session at a time. Each session is a new login,
/// which succeeds or fails within its time limit regardless of how the server behaves.
///
/// Logins go through a HikariCP pool of size one that is empty between two logins. The pool limits the wait to the
/// millisecond; the driver's own time-outs have whole seconds and start again with each byte. The pool also guarantees
/// that at most one login hangs per `LoginLine`. [SingleLoginSource] keeps the pool from repeating logins. Pool and
/// driver are loaded at the first [#open].
///
/// Thread-safe: a second caller of [#open] waits for the first and then ends its session.
public final class LoginLine implements AutoCloseable {

    private final String name;
    private final LoginTarget target;
    private final LoginTarget.Limits limits;
    private final String options;
    private final ReentrantLock opening = new ReentrantLock();
    private volatile @Nullable Pool pool;
    private volatile @Nullable PgSession current;
    private volatile @Nullable LoginSockets underWay;
    private volatile List<InetAddress> addresses = List.of();
    private volatile boolean closed;

    /// Whether the pool has lent a session; guarded by [#opening].
    private boolean proven;

    /// @param name the name of the pool, for logs and its threads
    /// @param limits the time limits of each login
    public LoginLine(String name, LoginTarget target, LoginTarget.Limits limits) {
        this(name, target, limits, "");
    }

    /// @param options the server's options for each session, as in `PGOPTIONS`; a connection pooler may refuse them
    public LoginLine(String name, LoginTarget target, LoginTarget.Limits limits, String options) {
        this.options = options;
        this.name = name;
        this.target = target;
        this.limits = limits;
    }

    /// Logs in. Ends the previous session first if it is still open. Blocks up to the limit.
    ///
    /// @throws SessionException if the password's files, the network or the server fail, or the limit is reached
    public PgSession open() throws SessionException {
        opening.lock();
        try {
            PgSession last = current;
            if (last != null) {
                last.close();
                current = null;
            }
            PgSession session = logIn();
            current = session;
            if (closed) {
                session.close();
                throw SessionException.notAsked("closed");
            }
            return session;
        } finally {
            opening.unlock();
        }
    }

    private PgSession logIn() throws SessionException {
        if (closed) {
            throw SessionException.notAsked("closed");
        }
        if (target.user().isEmpty()) {
            throw SessionException.notAsked("there is no user to log in as");
        }
        Credential credential;
        try {
            credential = target.password().resolve(target.user());
            addresses =
                    target.socketFile().isPresent()
                            ? List.of(InetAddress.getLoopbackAddress())
                            : ServerAddresses.resolve(target.host(), target.port(), limits.whole());
        } catch (IOException e) {
            throw SessionException.of(e, FailureKind.UNSEEN);
        }
        return switch (credential) {
            case Credential.Clear(String password) -> borrow(password);
            case Credential.None _ -> borrow(null);
            case Credential.Md5Hash hash ->
                    HashedSession.open(target, addresses, limits, hash, options);
        };
    }

    private PgSession borrow(@Nullable String password) throws SessionException {
        Pool line = pool;
        if (line == null) {
            line = newPool();
            pool = line;
            if (closed) {
                line.lender.close();
            }
        }
        HikariDataSource lender = line.lender;
        lender.setCredentials(Credentials.of(target.user(), password));
        line.source.begin();
        try {
            PgSession session = new JdbcSession(lender.getConnection(), lender::evictConnection);
            proven = true;
            return session;
        } catch (SQLException e) {
            SQLException cause = line.source.end();
            boolean unfinished = cause == null && e instanceof SQLTransientConnectionException;
            if (unfinished || (!proven && line.source.hasLoggedIn())) {
                discard(line);
            }
            if (unfinished) {
                // The login ends before the pool's time limit, unless this process does not run.
                throw SessionException.of(late(), FailureKind.UNSEEN);
            }
            throw cause instanceof LoginFailure failed
                    ? SessionException.of(failed.told(), failed.kind())
                    : SessionException.of(cause == null ? e : cause);
        } finally {
            line.source.end();
        }
    }

    /// Replaces a pool that would spoil the following logins. A login that outlasts its request delays the next one, which
    /// then outlasts its request too. And if the server ends while a pool asks its first session for the default isolation
    /// level, the pool rejects every later session (HikariCP `PoolBase.checkDefaultIsolation`).
    private void discard(Pool line) {
        pool = null;
        proven = false;
        cutLogin();
        Thread.ofPlatform().daemon().name(name + "-discard").start(line.lender::close);
    }

    private Pool newPool() {
        SaltedPasswords.install();
        SingleLoginSource source = new SingleLoginSource(this::connect);
        HikariConfig config = new HikariConfig();
        config.setPoolName(name);
        config.setDataSource(source);
        config.setMaximumPoolSize(1);
        config.setMinimumIdle(0);
        config.setMaxLifetime(SessionLimits.LIFE_MAX.toMillis());
        config.setIdleTimeout(SessionLimits.IDLE_MAX.toMillis());
        config.setKeepaliveTime(0);
        config.setInitializationFailTimeout(-1);
        config.setConnectionTimeout(limits.whole().plus(SessionLimits.HAND_OVER).toMillis());
        config.setValidationTimeout(limits.whole().toMillis());
        config.setThreadFactory(Thread.ofPlatform().daemon().name(name + "-", 0).factory());
        config.setScheduledExecutor(Cutoff.TIMER);
        return new Pool(source, new HikariDataSource(config));
    }

    private Connection connect(String user, @Nullable String password) throws SQLException {
        LoginSockets sockets = new LoginSockets();
        underWay = sockets;
        long begun = System.nanoTime();
        try (Cutoff cutoff = new Cutoff(limits.whole(), sockets::cut)) {
            try {
                return ScopedValue.where(LoginSockets.CURRENT, sockets)
                        .call(() -> connect(user, password, sockets));
            } catch (SQLException e) {
                Duration over = Duration.ofNanos(System.nanoTime() - begun).minus(limits.whole());
                throw over.compareTo(SessionLimits.HELD_UP) > 0
                        ? new LoginFailure(heldUp(over), FailureKind.UNSEEN)
                        : new LoginFailure(
                                cutoff.struck() && !isRefusal(e) ? late() : e, kindOf(e, sockets));
            } catch (OutOfMemoryError e) {
                throw new LoginFailure(
                        new SQLException("this process is out of memory: " + e.getMessage()),
                        FailureKind.UNSEEN);
            }
        }
    }

    /// The time limit took effect much too late, because this process did not run.
    private static SQLException heldUp(Duration over) {
        String text = "this process was stalled for " + over.toMillis() + " ms during the login";
        return new SQLException(text, new SocketTimeoutException(text));
    }

    private static FailureKind kindOf(SQLException failure, LoginSockets sockets) {
        return sockets.haveConnected() ? SessionException.kindOf(failure) : sockets.failure();
    }

    /// Connects to the first address that accepts the connection, as native nodes do.
    private Connection connect(String user, @Nullable String password, LoginSockets sockets)
            throws SQLException {
        SQLException failure = new SQLException("no address");
        long end = System.nanoTime() + limits.whole().toNanos();
        int left = addresses.size();
        for (InetAddress address : addresses) {
            Duration share = limits.connectWithin(ServerAddresses.share(end, left--));
            try {
                return drive(address, user, password, share);
            } catch (SQLException e) {
                failure = isRefusal(failure) ? failure : e;
            } finally {
                if (sockets.haveConnected()) {
                    ServerAddresses.worked(target.host(), target.port(), address);
                }
            }
            if (sockets.haveConnected()) {
                break;
            }
        }
        throw failure;
    }

    /// Says more than the silence of the name's other addresses, because the host is up.
    private static boolean isRefusal(SQLException e) {
        return e.getCause() instanceof ConnectException;
    }

    private SQLException late() {
        String text = "the login timed out after " + limits.whole().toMillis() + " ms";
        return new SQLException(text, "08001", new SocketTimeoutException(text));
    }

    private Connection drive(
            InetAddress address, String user, @Nullable String password, Duration connect)
            throws SQLException {
        Properties properties = new Properties();
        properties.setProperty("user", user);
        if (password != null) {
            properties.setProperty("password", password);
        }
        if (!options.isEmpty()) {
            properties.setProperty("options", options);
        }
        properties.setProperty("ApplicationName", target.applicationName());
        properties.setProperty("connectTimeout", wholeSeconds(connect));
        properties.setProperty("socketTimeout", wholeSeconds(limits.whole()));
        properties.setProperty("sslResponseTimeout", Long.toString(limits.whole().toMillis()));
        properties.setProperty("gssEncMode", "disable");
        // Sends only one 'Q' message, as native nodes do, and no queries about settings.
        properties.setProperty("preferQueryMode", "simple");
        properties.setProperty("assumeMinServerVersion", "9.0");
        properties.setProperty("maxResultBuffer", Integer.toString(SessionLimits.RESULT_BYTES_MAX));
        properties.setProperty("tcpKeepAlive", "true");
        properties.setProperty("hostRecheckSeconds", "0");
        properties.setProperty("socketFactory", SessionSockets.class.getName());
        properties.setProperty("socketFactoryArg", SessionSockets.of(target, connect).argument());
        if (target.socketFile().isPresent()) {
            properties.setProperty("sslmode", "disable");
        }
        String url = url(address);
        Connection connection = new Driver().connect(url, properties);
        if (connection == null) {
            throw new SQLException("the JDBC driver does not accept the URL: " + url);
        }
        return connection;
    }

    private static String wholeSeconds(Duration limit) {
        return Long.toString(limit.plusMillis(999).toSeconds());
    }

    private String url(InetAddress address) {
        String host = address.getHostAddress();
        return "jdbc:postgresql://"
                + (host.indexOf(':') >= 0 ? "[" + host + "]" : host)
                + ":"
                + target.port()
                + "/"
                + URLEncoder.encode(target.database(), StandardCharsets.UTF_8);
    }

    /// The session that [#open] returned last, if any; it may have ended since.
    public Optional<PgSession> session() {
        return Optional.ofNullable(current);
    }

    /// Ends the session and a login that is in progress. [#open] fails from then on.
    @Override
    public void close() {
        closed = true;
        PgSession last = current;
        if (last != null) {
            last.abort();
            last.close();
        }
        Pool line = pool;
        if (line != null) {
            line.source.giveUp();
            cutLogin();
            line.lender.close();
        }
    }

    private void cutLogin() {
        LoginSockets sockets = underWay;
        if (sockets != null) {
            sockets.cut();
        }
    }

    private record Pool(SingleLoginSource source, HikariDataSource lender) {}
}
