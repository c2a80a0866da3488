package org.pgwatchdog.replication.sql;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.replication.ReplicationPlan;
import org.pgwatchdog.session.SessionException;

/// Finds the contents of a primary's unlogged tables and sequences. They are not replicated, and PostgreSQL resets them whenever a
/// server starts in recovery, so only a clean restart as a primary keeps them. Blocks, with a limit.
///
/// @param sessions opens a session in the named database
public record UnloggedData(Function<String, Sql> sessions) {
    /// After this time, the remaining databases are reported without the names of their tables.
    private static final Duration NAMES_MAX = Duration.ofSeconds(2);

    /// The server reads only the names of its files, while clients still write.
    private static final Duration LISTING_MAX = Duration.ofSeconds(5);

    private static final int NAMED_MAX = 5;

    /// Only unlogged relations have an initialization fork, so the other databases need no login.
    private static final String DATABASES =
            """
            WITH tablespaces (path) AS (
                SELECT 'base' UNION ALL
                SELECT 'pg_tblspc/' || link || '/' || version
                FROM pg_ls_dir('pg_tblspc', true, false) link, pg_ls_dir('pg_tblspc/' || link, true, false) version
                WHERE link ~ '^[0-9]+$' AND version ~ '^PG_[0-9_]+$')
            SELECT datname FROM pg_database WHERE EXISTS (
                SELECT FROM tablespaces, pg_ls_dir(path || '/' || oid, true, false) file WHERE right(file, 5) = '_init')
            ORDER BY 1\
            """;

    /// `pg_relation_size` would wait for the lock on a table.
    private static final String RELATIONS =
            """
            SELECT quote_ident(current_database()) || '.' || oid::regclass FROM pg_class
            WHERE CASE WHEN relpersistence <> 'u' THEN false
                WHEN relkind = 'r' THEN (pg_stat_file(pg_relation_filepath(oid), true)).size > 0
                WHEN relkind = 'S' THEN pg_sequence_last_value(oid) IS NOT NULL END
            ORDER BY 1 LIMIT %d\
            """
                    .formatted(NAMED_MAX + 1);

    /// Lists the first of them for a message; empty if there are none. What cannot be checked is assumed to exist.
    public String describe() {
        List<String> names = new ArrayList<>();
        try {
            List<String> databases = ask(ReplicationPlan.DATABASE, DATABASES, LISTING_MAX);
            TimeLimit time = new TimeLimit(NAMES_MAX);
            for (String database : databases) {
                names.addAll(time.spent() ? unchecked(database) : relationsIn(database));
                if (names.size() > NAMED_MAX) {
                    return String.join(", ", names.subList(0, NAMED_MAX)) + " and others";
                }
            }
        } catch (SessionException e) {
            return "if there are any; the check failed: " + e.getMessage();
        }
        return String.join(", ", names);
    }

    private List<String> relationsIn(String database) {
        try {
            return ask(database, RELATIONS, NAMES_MAX);
        } catch (SessionException _) {
            return unchecked(database);
        }
    }

    private static List<String> unchecked(String database) {
        return List.of("those of database " + database);
    }

    private List<String> ask(String database, String query, Duration limit)
            throws SessionException {
        try (Sql session = sessions.apply(database)) {
            return session.ask(query, limit).stream().map(List::getFirst).toList();
        }
    }
}
