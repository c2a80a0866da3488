package org.pgwatchdog.itest.comparison;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pgwatchdog.itest.net.Command;

/// Measures a healthy cluster through its virtual IP. Each method returns the figures that its [Row] names.
record Workloads(Site site) {
    /// Pgpool-II chooses the server for reads once per session.
    private static final int SESSIONS = 12;

    private static final int READS_PER_SESSION = 20;
    static final int READS = SESSIONS * READS_PER_SESSION;

    private static final String PGBENCH = "/usr/lib/postgresql/15/bin/pgbench";

    List<Double> missedReads() {
        return List.of(site.network().client().call(Site.PATIENCE, this::countMissedReads));
    }

    private double countMissedReads() throws SQLException {
        int missed = 0;
        for (int session = 0; session < SESSIONS; session++) {
            try (Connection connection = Writers.connect(site.network().vip());
                    PreparedStatement read =
                            connection.prepareStatement("SELECT n FROM written WHERE n = ?")) {
                for (int i = 0; i < READS_PER_SESSION; i++) {
                    read.setLong(1, Writers.insert(connection).row());
                    try (ResultSet found = read.executeQuery()) {
                        missed += found.next() ? 0 : 1;
                    }
                }
            }
        }
        return missed;
    }

    /// The tables are dropped afterwards, so that they do not slow down the recovery from later faults.
    List<Double> pgbench() {
        // The server generates the rows, because COPY through Pgpool-II is slow.
        pgbench("--initialize", "--init-steps=dtGvp", "--scale=10");
        site.sql(site.awaitHealth(), "postgres", "CHECKPOINT").orThrow();
        String one = pgbench("--client=1", "--time=30");
        String eight = pgbench("--client=8", "--jobs=2", "--time=30");
        pgbench("--initialize", "--init-steps=d");
        site.sql(site.awaitHealth(), "postgres", "CHECKPOINT").orThrow();
        return List.of(number(one, "latency average"), number(eight, "tps"));
    }

    private String pgbench(String... options) {
        return pgbenchAt(site.network().vip(), Site.PORT, "require", List.of(options));
    }

    /// Returns the report of pgbench.
    String pgbenchAt(String address, int port, String sslMode, List<String> options) {
        Map<String, String> login =
                Map.of(
                        "PGHOST",
                        address,
                        "PGPORT",
                        Integer.toString(port),
                        "PGUSER",
                        Site.APP,
                        "PGDATABASE",
                        Site.APP,
                        "PGPASSWORD",
                        Site.PASSWORD,
                        "PGSSLMODE",
                        sslMode);
        String[] words = Command.joined(List.of(PGBENCH), options).toArray(String[]::new);
        return site.network().client().run(Site.PATIENCE, login, words).orThrow().output();
    }

    static double number(String report, String name) {
        Matcher line = Pattern.compile("(?m)^" + name + " = ([0-9.]+)").matcher(report);
        if (!line.find()) {
            throw new IllegalStateException("pgbench has not reported " + name + ":\n" + report);
        }
        return Double.parseDouble(line.group(1));
    }

    /// Writes about 1.5 GB of WAL after a checkpoint, and keeps the servers from beginning another one.
    void writeWithoutCheckpoint(int primary) {
        for (int host : Site.ALL) {
            runScript(
                    host,
                    """
                    ALTER SYSTEM SET max_wal_size = '4GB';
                    ALTER SYSTEM SET checkpoint_timeout = '30min';
                    SELECT pg_reload_conf();
                    """);
        }
        runScript(
                primary,
                """
                DROP TABLE IF EXISTS bulk;
                CHECKPOINT;
                CREATE TABLE bulk WITH (autovacuum_enabled = off)
                    AS SELECT n, ''::char(200) AS pad FROM generate_series(1, 6000000) n;
                """);
        site.awaitHealth();
    }

    private void runScript(int host, String sql) {
        site.shell(
                host, "runuser -u postgres -- psql -Xq -v ON_ERROR_STOP=1 <<'END'\n" + sql + "END");
    }
}
