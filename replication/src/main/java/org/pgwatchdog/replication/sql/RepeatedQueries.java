package org.pgwatchdog.replication.sql;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.pgwatchdog.session.PgSession;
import org.pgwatchdog.session.SessionException;

/// Prepares the queries that one session sends repeatedly. The server needs more time to plan a query on the statistics views
/// than to execute it. Not thread-safe.
public final class RepeatedQueries {
    /// A query is prepared when it is sent this often, as with `prepareThreshold` of the JDBC driver.
    public static final int THRESHOLD = 5;

    /// The limit for the prepared queries, and for those that are being counted.
    public static final int QUERIES_MAX = 32;

    /// A shorter query is planned quickly, and stays readable in `pg_stat_activity`.
    public static final int LENGTH_MIN = 200;

    private final Map<String, Integer> uses = new HashMap<>();
    private final Map<String, String> names = new HashMap<>();

    /// Sends a query. The session must be the same in each call.
    List<List<String>> ask(PgSession session, String query, Duration limit)
            throws SessionException {
        String name = names.get(query);
        if (name == null && countUse(query) >= THRESHOLD) {
            name = "pgwatchdog_" + names.size();
            session.ask("PREPARE " + name + " AS " + query, limit);
            names.put(query, name);
        }
        return session.ask(name == null ? query : "EXECUTE " + name, limit);
    }

    /// Returns zero for a query that is not to be prepared.
    private int countUse(String query) {
        boolean isOneSelect =
                (query.startsWith("SELECT") || query.startsWith("WITH")) && !query.contains(";");
        if (!isOneSelect || query.length() < LENGTH_MIN || names.size() >= QUERIES_MAX) {
            return 0;
        }
        if (uses.size() >= QUERIES_MAX) {
            uses.clear();
        }
        return uses.merge(query, 1, Integer::sum);
    }
}
