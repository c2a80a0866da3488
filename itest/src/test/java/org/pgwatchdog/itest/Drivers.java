package org.pgwatchdog.itest;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.pgwatchdog.itest.net.Command;
import org.pgwatchdog.itest.net.Netns;

/// Tries the features that the table in `docs/connect/clients.md` lists, with libpq, JDBC, psycopg 3 and asyncpg, at one address.
///
/// @param host the client's host
/// @param roots the certificates that the client trusts
record Drivers(Netns host, String address, int port, String roots) {
    /// The result of a feature that works.
    static final String OK = "ok";

    private static final String PYTHON_CLIENT = "src/test/resources/clients/drivers.py";
    private static final String QUERY_CANCELED = "57014";

    /// What a JDBC client does in a session.
    private interface Feature {
        /// @return whether the results were right
        boolean works(Connection session) throws SQLException;
    }

    /// The result of each feature: [#OK], or the error.
    Map<String, String> results() {
        Map<String, String> results = new TreeMap<>();
        host.run(InstalledCluster.STEP, "/usr/bin/python3", PYTHON_CLIENT, address, "" + port)
                .orThrow()
                .output()
                .lines()
                .map(line -> line.split(": ", 2))
                .forEach(result -> results.put(result[0], result[1]));
        results.put("libpq_read_write", psql("target_session_attrs=read-write", "true"));
        results.put("libpq_verify_full", verifying());
        results.put("libpq_channel_binding", psql("channel_binding=require", "true"));
        results.put("libpq_without_tls", psql("sslmode=disable", "true"));
        results.put(
                "libpq_client_address", psql("", "inet_client_addr() = '" + host.address() + "'"));
        results.put("jdbc_prepared_writes", jdbc(Drivers::writesWithPreparedStatement));
        results.put("jdbc_cursor", jdbc(Drivers::fetchesInParts));
        results.put("jdbc_cancel", jdbc(Drivers::cancels));
        return results;
    }

    private String verifying() {
        try {
            Path file = Files.writeString(Files.createTempFile("roots", ".crt"), roots);
            try {
                return psql("sslmode=verify-full sslrootcert=" + file, "true");
            } finally {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Logs in with libpq, as `app` unless the options name another user, and checks a condition.
    String psql(String options, String condition) {
        String login =
                "host=%s port=%d dbname=postgres user=app password=secret sslmode=require connect_timeout=20 %s"
                        .formatted(address, port, options);
        Command asked =
                host.run(
                        Command.PATIENCE,
                        VerifyingClient.PSQL,
                        "-XAtw",
                        login,
                        "-c",
                        "SELECT " + condition);
        String said = (asked.output() + asked.errors()).strip();
        return said.equals("t") ? OK : condition + ": " + said;
    }

    private String jdbc(Feature feature) {
        String url =
                "jdbc:postgresql://%s:%d/postgres?sslmode=require&targetServerType=primary&prepareThreshold=1&socketTimeout=30"
                        .formatted(address, port);
        return host.call(
                InstalledCluster.STEP,
                () -> {
                    try (Connection session = DriverManager.getConnection(url, "app", "secret")) {
                        session.setAutoCommit(false);
                        return feature.works(session) ? OK : "a wrong result";
                    } catch (SQLException e) {
                        return e.toString();
                    }
                });
    }

    private static boolean writesWithPreparedStatement(Connection session) throws SQLException {
        try (Statement statement = session.createStatement();
                PreparedStatement insert =
                        session.prepareStatement("INSERT INTO tried VALUES (?)")) {
            statement.execute("CREATE TEMPORARY TABLE tried (n int)");
            for (int n = 0; n < 3; n++) {
                insert.setInt(1, n);
                insert.addBatch();
            }
            insert.executeBatch();
            session.commit();
            try (ResultSet sum = statement.executeQuery("SELECT sum(n) FROM tried")) {
                return sum.next() && sum.getInt(1) == 3;
            }
        }
    }

    private static boolean fetchesInParts(Connection session) throws SQLException {
        try (Statement statement = session.createStatement()) {
            statement.setFetchSize(2);
            int sum = 0;
            try (ResultSet rows = statement.executeQuery("SELECT generate_series(1, 5)")) {
                while (rows.next()) {
                    sum += rows.getInt(1);
                }
            }
            return sum == 15;
        }
    }

    /// The request comes from a new thread, which inherits the client's network. The driver's timer thread may be in another one.
    private static boolean cancels(Connection session) throws SQLException {
        try (Statement statement = session.createStatement()) {
            Thread canceling = Thread.ofPlatform().daemon().start(() -> cancelWhileOpen(statement));
            try {
                statement.execute("SELECT pg_sleep(20)");
                return false;
            } catch (SQLException e) {
                return QUERY_CANCELED.equals(e.getSQLState());
            } finally {
                canceling.interrupt();
            }
        }
    }

    private static void cancelWhileOpen(Statement statement) {
        try {
            while (!statement.isClosed()) {
                Thread.sleep(Duration.ofMillis(500));
                statement.cancel();
            }
        } catch (SQLException | InterruptedException _) {
            // The statement has ended.
        }
    }
}
