package org.pgwatchdog.itest.comparison;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import org.pgwatchdog.itest.net.Netns;

/// Clients that insert numbered rows into the table `written` until they are closed, and record what happens. Four of them keep
/// their sessions. In addition, a new connection inserts one row every 250 ms. These do not wait for each other, so the measured
/// pause does not depend on how long a client waits for a failed host. Times are those of [System#nanoTime].
public final class Writers implements AutoCloseable {
    private static final int SESSIONS = 4;
    private static final Duration BETWEEN_ROWS = Duration.ofMillis(100);
    private static final Duration BETWEEN_CONNECTIONS = Duration.ofMillis(250);

    private static final String URL =
            "jdbc:postgresql://%s:%d/%s?sslmode=require&gssEncMode=disable&connectTimeout=2&socketTimeout=5";

    /// The start time identifies the postmaster that has committed the row.
    private static final String INSERT =
            "INSERT INTO written VALUES (?) RETURNING pg_postmaster_start_time()";

    private static final AtomicLong NUMBERS = new AtomicLong();

    private final String address;
    private final int port;
    private final ExecutorService threads;
    private final Queue<Commit> commits = new ConcurrentLinkedQueue<>();
    private final Queue<Long> failedConnections = new ConcurrentLinkedQueue<>();
    private final Queue<Long> endedSessions = new ConcurrentLinkedQueue<>();
    private volatile long lastFailure = System.nanoTime();
    private volatile String lastError = "";
    private volatile boolean closed;

    /// An acknowledged commit.
    public record Commit(long row, long time, String postmaster) {}

    public Writers(Netns client, String address, int port) {
        this.port = port;
        this.address = address;
        this.threads =
                Executors.newCachedThreadPool(work ->
                        Thread.ofPlatform()
                                .daemon()
                                .unstarted(() -> {
                                    client.enter();
                                    work.run();
                                }));
        for (int session = 0; session < SESSIONS; session++) {
            threads.execute(() -> repeat(BETWEEN_ROWS, () -> write(true)));
        }
        threads.execute(() -> repeat(BETWEEN_CONNECTIONS, this::writeOnAnotherThread));
    }

    /// Logs in as the application. The calling thread must be in the client's network namespace.
    static Connection connect(String address) throws SQLException {
        return connect(address, Site.PORT);
    }

    private static Connection connect(String address, int port) throws SQLException {
        return DriverManager.getConnection(
                URL.formatted(address, port, Site.APP), Site.APP, Site.PASSWORD);
    }

    /// Inserts a new row.
    static Commit insert(Connection connection) throws SQLException {
        long row = NUMBERS.incrementAndGet();
        try (PreparedStatement insert = connection.prepareStatement(INSERT)) {
            insert.setLong(1, row);
            try (ResultSet result = insert.executeQuery()) {
                result.next();
                return new Commit(row, System.nanoTime(), result.getString(1));
            }
        }
    }

    private void repeat(Duration pause, Runnable step) {
        while (!closed) {
            step.run();
            LockSupport.parkNanos(pause.toNanos());
        }
    }

    private synchronized void writeOnAnotherThread() {
        if (!closed) {
            threads.execute(() -> write(false));
        }
    }

    private void write(boolean keepsSession) {
        boolean connected = false;
        try (Connection connection = connect(address, port)) {
            connected = true;
            commits.add(insert(connection));
            while (keepsSession && !closed) {
                LockSupport.parkNanos(BETWEEN_ROWS.toNanos());
                commits.add(insert(connection));
            }
        } catch (SQLException e) {
            lastFailure = System.nanoTime();
            lastError = String.valueOf(e.getMessage());
            (connected ? endedSessions : failedConnections).add(System.nanoTime());
        }
    }

    public List<Commit> commits() {
        return List.copyOf(commits);
    }

    /// The longest time without an acknowledged commit between these moments, in seconds.
    public static double longestPause(List<Commit> commits, long begin, long end) {
        long[] times =
                LongStream.concat(
                                LongStream.of(0, end - begin),
                                commits.stream().mapToLong(commit -> commit.time() - begin))
                        .filter(time -> time >= 0 && time <= end - begin)
                        .sorted()
                        .toArray();
        long longest = 0;
        for (int i = 1; i < times.length; i++) {
            longest = Math.max(longest, times[i] - times[i - 1]);
        }
        return longest / 1e9;
    }

    /// The connection attempts that were refused, reset or not answered in time.
    long failedConnectionsSince(long time) {
        return failedConnections.stream().filter(failed -> failed - time > 0).count();
    }

    /// The sessions that got an error, or no answer in time.
    long endedSessionsSince(long time) {
        return endedSessions.stream().filter(ended -> ended - time > 0).count();
    }

    /// Whether nothing has failed for this long, and a commit was acknowledged in the last second.
    public boolean areSteadyFor(Duration span) {
        long now = System.nanoTime();
        return now - lastFailure > span.toNanos()
                && commits.stream().anyMatch(commit -> now - commit.time() < 1_000_000_000);
    }

    String lastError() {
        return lastError;
    }

    /// Waits for the attempts that are in progress.
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        threads.close();
    }
}
