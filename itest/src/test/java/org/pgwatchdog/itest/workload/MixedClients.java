package org.pgwatchdog.itest.workload;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Netns;
import org.pgwatchdog.itest.net.TestHosts;

/// The sessions of the mixed workload. Each server has two of its own, which write while it is a primary, read while it is a standby, and
/// reconnect after any error. A session that waits for a lost host therefore does not delay the load on its successor.
public final class MixedClients implements AutoCloseable {
    private static final String URL =
            "jdbc:postgresql://%s/%s?sslmode=disable&gssEncMode=disable&preferQueryMode=simple&connectTimeout=2&socketTimeout=15";

    /// The pauses limit the WAL to about 10 MB per second, so that three hosts can share two cores.
    private static final Duration PAUSE = Duration.ofMillis(700);

    private static final int STATEMENTS_PER_LARGE_RECORD = 5;
    private static final Duration OPEN_TRANSACTION = Duration.ofSeconds(1);
    private static final Duration BETWEEN_QUERIES = Duration.ofSeconds(2);
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final AtomicLong ROWS = new AtomicLong();

    private final TestHosts network;
    private final String database;
    private final ExecutorService threads =
            Executors.newCachedThreadPool(Thread.ofPlatform().daemon().factory());
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
    private final Set<Long> prepared = ConcurrentHashMap.newKeySet();
    private final Set<String> completed = ConcurrentHashMap.newKeySet();
    private final AtomicInteger statements;
    private final int round;
    private volatile String lastError = "";

    private interface Step {
        void run(Statement session) throws SQLException;
    }

    /// @param statements counts the statements of all rounds, so that a round continues where the previous one has ended
    /// @param round counted from zero
    MixedClients(TestHosts network, String database, AtomicInteger statements, int round) {
        this.round = round;
        this.network = network;
        this.database = database;
        this.statements = statements;
        for (Netns host : network.hosts()) {
            String address = host.address();
            threads.execute(() -> repeat(address, this::writeInBulk, this::read));
            threads.execute(() -> repeat(address, this::writeInTransactions, _ -> pause(PAUSE)));
        }
    }

    /// Returns at a moment for a fault, after each kind of session has completed some work. In two of three rounds, a standby has just received
    /// a large record beyond the end of a segment, but not yet completely. The load would have to be much higher to hit that by chance.
    ///
    /// @return which kind of moment it is
    public String awaitMomentForFault(int primary) {
        Await.until(
                "the mixed workload",
                PATIENCE,
                () ->
                        completed.containsAll(List.of("bulk", "prepare", "query"))
                                ? Optional.empty()
                                : Optional.of("only " + completed + "; " + lastError));
        if (round % 3 == 2) {
            Await.elapse(Duration.ofMillis(ThreadLocalRandom.current().nextLong(2000)));
            return "at a random moment";
        }
        String address = network.host(primary).address();
        Await.until(
                "an incomplete record",
                PATIENCE,
                () ->
                        CompletableFuture.supplyAsync(() -> awaitIncompleteRecord(address), threads)
                                .join());
        return "during a large record";
    }

    private Optional<String> awaitIncompleteRecord(String address) {
        network.client().enter();
        try (Connection connection = connect(address);
                Statement session = connection.createStatement()) {
            session.execute(Statements.AWAIT_INCOMPLETE_RECORD);
            return Optional.empty();
        } catch (SQLException e) {
            return Optional.of(e.getMessage() + "; " + lastError);
        }
    }

    /// The rows whose `PREPARE TRANSACTION` was acknowledged. Each such transaction is committed later, if necessary on another server.
    Set<Long> preparedRows() {
        return Set.copyOf(prepared);
    }

    private Connection connect(String address) throws SQLException {
        return DriverManager.getConnection(
                URL.formatted(address, database), Statements.OWNER, Statements.PASSWORD);
    }

    private void repeat(String address, Step onPrimary, Step onStandby) {
        network.client().enter();
        while (isOpen()) {
            try (Connection connection = connect(address);
                    Statement session = connection.createStatement()) {
                connections.add(connection);
                while (isOpen()) {
                    boolean isStandby = column(session, "SELECT pg_is_in_recovery()").contains("t");
                    (isStandby ? onStandby : onPrimary).run(session);
                }
            } catch (SQLException e) {
                lastError = address + ": " + e.getMessage();
                pause(PAUSE);
            }
        }
    }

    private void writeInBulk(Statement session) throws SQLException {
        int number = statements.getAndIncrement();
        session.execute(Statements.BULK_AND_DDL.get(number % Statements.BULK_AND_DDL.size()));
        completed.add("bulk");
        pause(PAUSE);
        if (number % STATEMENTS_PER_LARGE_RECORD == 0 && isOpen()) {
            // It lies in three to five segments.
            session.execute(Statements.largeRecord(ThreadLocalRandom.current().nextInt(33, 50)));
        }
    }

    private void writeInTransactions(Statement session) throws SQLException {
        for (String commit : column(session, Statements.LIST_COMMITS)) {
            session.execute(commit);
        }
        long row = ROWS.incrementAndGet();
        session.execute(Statements.BEGIN_WITH_SAVEPOINTS);
        session.execute(Statements.prepare(row));
        prepared.add(row);
        completed.add("prepare");
        session.execute(Statements.BEGIN_WITH_SAVEPOINTS);
        pause(OPEN_TRANSACTION);
        session.execute(Statements.DELETE_STEPS_AND_COMMIT);
        pause(PAUSE);
    }

    private void read(Statement session) throws SQLException {
        session.execute(Statements.LONG_QUERY);
        completed.add("query");
        pause(BETWEEN_QUERIES);
    }

    private static List<String> column(Statement session, String query) throws SQLException {
        List<String> values = new ArrayList<>();
        try (ResultSet result = session.executeQuery(query)) {
            while (result.next()) {
                values.add(result.getString(1));
            }
        }
        return values;
    }

    private boolean isOpen() {
        return closed.getCount() > 0;
    }

    private void pause(Duration time) {
        try {
            var _ = closed.await(time.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting", e);
        }
    }

    /// Closes the sockets without waiting for answers. A server can still be executing a statement afterward.
    @Override
    public void close() {
        closed.countDown();
        try (threads) {
            for (Connection connection : connections) {
                connection.abort(Runnable::run);
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
