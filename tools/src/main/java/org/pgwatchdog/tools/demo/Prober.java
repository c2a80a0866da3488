package org.pgwatchdog.tools.demo;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.time.Waits;

/// A client that constantly inserts numbered rows, reconnects after each failure, and records the times without an answer.
/// Uses one virtual thread; the results may be read by any thread.
final class Prober implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofMillis(5);
    private static final String SECONDS_PER_TRY = "3";

    private final String url;
    private final Properties properties = new Properties();
    private final AtomicLong failures = new AtomicLong();
    private final List<Outage> outages = new ArrayList<>();

    /// The numbers of the rows whose commit it was told of.
    private final BitSet acknowledged = new BitSet();

    private final Thread thread;
    private int number;
    private volatile boolean closed;
    private volatile long lastAnswerNanos = System.nanoTime();
    private @Nullable Instant silentSince;

    /// A period without an answer, from the last answer before it to the first one after it.
    record Outage(Instant from, Duration length) {
        Instant end() {
            return from.plus(length);
        }
    }

    Prober(int port) {
        url = "jdbc:postgresql://127.0.0.1:" + port + "/postgres";
        properties.setProperty("user", "postgres");
        properties.setProperty("connectTimeout", SECONDS_PER_TRY);
        properties.setProperty("socketTimeout", SECONDS_PER_TRY);
        properties.setProperty("loginTimeout", SECONDS_PER_TRY);
        properties.setProperty("gssEncMode", "disable");
        properties.setProperty("sslmode", "disable");
        thread = Thread.ofVirtual().name("prober").start(this::run);
    }

    /// How many rows were acknowledged.
    synchronized int answers() {
        return acknowledged.cardinality();
    }

    /// How many rows were acknowledged, and how many of them the database lacks.
    record Count(int acknowledged, int missing) {}

    /// Reads all rows by the way on which they were written.
    Count count() throws SQLException {
        BitSet missing = new BitSet();
        synchronized (this) {
            missing.or(acknowledged);
        }
        int all = missing.cardinality();
        try (Connection connection = DriverManager.getConnection(url, properties);
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT number FROM demo")) {
            while (rows.next()) {
                missing.clear(rows.getInt(1));
            }
        }
        return new Count(all, missing.cardinality());
    }

    long failures() {
        return failures.get();
    }

    synchronized List<Outage> outages() {
        return List.copyOf(outages);
    }

    /// The longest one that has ended after that moment.
    Optional<Outage> longestSince(Instant moment) {
        return outages().stream()
                .filter(outage -> outage.end().isAfter(moment))
                .max(Comparator.comparing(Outage::length));
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
    }

    private void run() {
        while (!closed) {
            try (Connection connection = DriverManager.getConnection(url, properties);
                    Statement statement = connection.createStatement()) {
                if (answers() == 0) {
                    statement.execute("CREATE TABLE IF NOT EXISTS demo (number int)");
                }
                while (!closed) {
                    insert(statement);
                    Thread.sleep(PAUSE);
                }
            } catch (SQLException _) {
                failed();
                if (!Waits.sleep(PAUSE)) {
                    return;
                }
            } catch (InterruptedException _) {
                return;
            }
        }
    }

    /// A row whose commit got no answer may be there or not; the next one has a new number.
    private void insert(Statement statement) throws SQLException {
        statement.executeUpdate("INSERT INTO demo VALUES (" + ++number + ")");
        long now = System.nanoTime();
        synchronized (this) {
            acknowledged.set(number);
            if (silentSince != null) {
                outages.add(new Outage(silentSince, Duration.ofNanos(now - lastAnswerNanos)));
                silentSince = null;
            }
        }
        lastAnswerNanos = now;
    }

    private synchronized void failed() {
        if (acknowledged.isEmpty()) {
            return; // There has been no answer yet, so this is not an outage.
        }
        failures.incrementAndGet();
        if (silentSince == null) {
            silentSince = Instant.now().minusNanos(System.nanoTime() - lastAnswerNanos);
        }
    }
}
