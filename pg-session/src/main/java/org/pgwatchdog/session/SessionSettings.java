package org.pgwatchdog.session;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The parameters that pgwatchdog overrides in a direct session with PostgreSQL. The defaults of a server, database or role are
/// meant for applications, and can make a query fail or change its result.
///
/// The JDBC driver itself sets `client_encoding`, `DateStyle` and `TimeZone` at login. `synchronous_commit` is not overridden,
/// because it affects only transactions that write. `pg_settings.reset_val` still shows each default.
public enum SessionSettings {
    /// For the simple queries that find the role and the lag of a server.
    CHECK,
    /// For queries that read the catalogs or change the server.
    ADMINISTRATION;

    /// @param since the first server version that has the parameter, or in which it matters
    private record Setting(String name, String value, int since) {
        Setting(String name, String value) {
            this(name, value, 0);
        }
    }

    private static final List<Setting> OF_CHECKS =
            List.of(
                    // Each query has a time limit in the client.
                    new Setting("statement_timeout", "0"),
                    new Setting("lock_timeout", "0", 90_300),
                    new Setting("idle_session_timeout", "0", 140_000),
                    new Setting("transaction_timeout", "0", 170_000),
                    // A standby refuses serializable transactions.
                    new Setting("default_transaction_isolation", "read committed"),
                    new Setting("role", "none"),
                    // Functions that other users have created must not run.
                    new Setting("search_path", "pg_catalog"));

    private static final List<Setting> OF_ADMINISTRATION =
            List.of(
                    new Setting("default_transaction_read_only", "off"),
                    new Setting("idle_in_transaction_session_timeout", "0", 90_600),
                    new Setting("exit_on_error", "off", 90_100),
                    // These change the meaning of a query or the text of its result.
                    new Setting("standard_conforming_strings", "on"),
                    new Setting("array_nulls", "on"),
                    new Setting("transform_null_equals", "off"),
                    new Setting("quote_all_identifiers", "off", 90_100),
                    new Setting("bytea_output", "hex"),
                    new Setting("IntervalStyle", "postgres"),
                    new Setting("client_min_messages", "error"),
                    // A query must not depend on the compiler, on workers or on temporary files.
                    new Setting("jit", "off", 110_000),
                    new Setting("max_parallel_workers_per_gather", "0", 90_600),
                    new Setting("work_mem", "4MB"));

    /// The values by parameter name, in the order in which they are set.
    ///
    /// @param version as [PgSession#serverVersion]
    public Map<String, String> parameters(int version) {
        Map<String, String> values = new LinkedHashMap<>();
        Stream.concat(
                        OF_CHECKS.stream(),
                        this == CHECK ? Stream.empty() : OF_ADMINISTRATION.stream())
                .filter(one -> one.since() <= version)
                .forEach(one -> values.put(one.name(), one.value()));
        return values;
    }

    /// The `SET` statements. The isolation level applies from the next transaction, so no query may share their message.
    public String statements(int version) {
        return parameters(version).entrySet().stream()
                .map(one -> "SET " + one.getKey() + " = '" + one.getValue() + "';")
                .collect(Collectors.joining(" "));
    }

    /// Overrides the parameters in a new session.
    public void applyTo(PgSession session, Duration limit) throws SessionException {
        session.ask(statements(session.serverVersion()), limit);
    }
}
