package org.pgwatchdog.replication.parameters;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.pgwatchdog.replication.hba.HbaFile;
import org.pgwatchdog.replication.hba.HbaFile.Dialect;
import org.pgwatchdog.replication.hba.HbaRule;
import org.pgwatchdog.replication.hba.HbaView;

/// The configuration of a running server. It is read with the same queries from the primary and from the server of this host.
///
/// @param version the major version
/// @param settings by name, without those that the session or its role has overridden
/// @param accessRules the rules of pg_hba.conf in their order; empty if they cannot be read
public record ServerProfile(
        int version,
        String systemId,
        Map<String, Setting> settings,
        Optional<List<HbaRule>> accessRules) {
    /// The expression for whether the role `%1$s` may read the rules of pg_hba.conf.
    public static final String READS_ACCESS_RULES =
            "has_table_privilege(%1$s, 'pg_hba_file_rules', 'SELECT')"
                    + " AND has_function_privilege(%1$s, 'pg_hba_file_rules()', 'EXECUTE')";

    private static final String SERVER =
            "SELECT current_setting('server_version_num')::int / 10000, system_identifier, ("
                    + READS_ACCESS_RULES.formatted("current_user")
                    + ")::int FROM pg_control_system()";

    /// `setting` would be the effective value, which for `tcp_keepalives_idle` depends on the kind of socket. The subquery
    /// runs first, and undoes the session's own settings until the end of the statement, so that these are compared, too.
    private static final String SETTINGS =
            """
            SELECT lower(name), regexp_replace(coalesce(reset_val, ''), '[[:cntrl:]]', ' ', 'g'), coalesce(unit, ''),
              CASE WHEN source NOT IN ('configuration file', 'command line') THEN 'DEFAULT'
                WHEN sourcefile LIKE '%/postgresql.auto.conf' THEN 'ALTER_SYSTEM' ELSE 'FILE' END,
              (context = 'postmaster')::int, pending_restart::int
            FROM pg_settings WHERE source NOT IN ('client', 'session', 'user', 'database', 'database user', 'global')
              AND (SELECT count(set_config(name, NULL, true)) FROM pg_settings
                WHERE source = 'session' AND name NOT IN ('search_path', 'transaction_timeout')) >= 0\
            """;

    /// A way to run a query on a server.
    public interface Source {
        List<List<String>> ask(String query) throws IOException;

        /// The rows with this number of columns. The output of `psql` can also contain warnings of the server.
        default List<List<String>> rows(int columns, String query) throws IOException {
            return ask(query).stream().filter(row -> row.size() == columns).toList();
        }

        /// Runs these queries with one `psql`, and returns a source for their [#rows]. Each query must have a different
        /// number of columns, and at least two. If the output was truncated or has a warning, they are run again one by one.
        default Source batch(String... queries) throws IOException {
            List<List<String>> rows = ask(String.join(";\n", queries));
            return rows.stream().anyMatch(row -> row.size() == 1) ? this : _ -> rows;
        }

        /// The first row of a query that always has one.
        default List<String> row(int columns, String query) throws IOException {
            return rows(columns, query).stream()
                    .findFirst()
                    .orElseThrow(() -> new IOException("PostgreSQL has returned no result"));
        }
    }

    /// Where the value of a parameter comes from.
    public enum Origin {
        DEFAULT,
        /// A configuration file of the host, or the command line.
        FILE,
        /// `postgresql.auto.conf`.
        ALTER_SYSTEM
    }

    /// The value of a parameter.
    ///
    /// @param unit as in `pg_settings`; may be empty
    /// @param needsRestart whether a reload does not change it
    /// @param isPending whether a change waits for a restart
    public record Setting(
            String value, String unit, Origin origin, boolean needsRestart, boolean isPending) {
        private static final List<String> SIZES = List.of("B", "kB", "MB", "GB", "TB");

        public Setting from(Origin other) {
            return new Setting(value, unit, other, needsRestart, isPending);
        }

        /// The value as an operator would write it, such as `128MB`.
        public String text() {
            if (!value.matches("[1-9][0-9]{0,14}")) {
                return value;
            }
            int size = SIZES.indexOf(unit.replaceFirst("^[0-9]+", ""));
            if (size < 0) {
                return value + unit;
            }
            String factor = unit.replaceFirst("[^0-9]+$", "");
            long amount = Long.parseLong(value) * (factor.isEmpty() ? 1 : Long.parseLong(factor));
            while (amount % 1024 == 0 && size < SIZES.size() - 1) {
                amount /= 1024;
                size++;
            }
            return amount + SIZES.get(size);
        }
    }

    /// The same as [#read] for a source that starts `psql` for each call.
    public static ServerProfile readInBatch(Source psql) throws IOException {
        return read(psql.batch(SERVER, SETTINGS, HbaView.RULES));
    }

    public static ServerProfile read(Source server) throws IOException {
        List<String> facts = server.row(3, SERVER);
        Map<String, Setting> settings = new TreeMap<>();
        for (List<String> row : server.rows(6, SETTINGS)) {
            settings.put(
                    row.get(0),
                    new Setting(
                            row.get(1),
                            row.get(2),
                            Origin.valueOf(row.get(3)),
                            row.get(4).equals("1"),
                            row.get(5).equals("1")));
        }
        return new ServerProfile(
                Integer.parseInt(facts.get(0)),
                facts.get(1),
                settings,
                facts.get(2).equals("1")
                        ? HbaView.rules(server.rows(7, HbaView.RULES))
                        : Optional.empty());
    }

    public ServerProfile with(Map<String, Setting> otherSettings) {
        return new ServerProfile(version, systemId, otherSettings, accessRules);
    }

    /// The same server with the quotes that its rules have in this text of pg_hba.conf.
    public ServerProfile withQuotesOf(String text) {
        List<HbaRule> written = HbaFile.rulesIn(Dialect.ofPostgres(version), text);
        return new ServerProfile(
                version,
                systemId,
                settings,
                accessRules.map(rules -> HbaView.withQuotes(rules, written)));
    }

    /// The same server with these further lines in its pg_hba.conf.
    public ServerProfile withRules(List<String> lines) {
        List<HbaRule> added =
                lines.stream().flatMap(line -> HbaFile.rule(HbaRule.bytes(line)).stream()).toList();
        return new ServerProfile(
                version,
                systemId,
                settings,
                accessRules.map(rules -> Stream.concat(rules.stream(), added.stream()).toList()));
    }

    /// The value of a parameter; empty if the server does not show it.
    public String value(String name) {
        Setting setting = settings.get(name);
        return setting == null ? "" : setting.value();
    }
}
