package org.pgwatchdog.replication.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.CommandOutcome;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.session.SessionException;

/// Finds the settings with which a server acknowledges commits before they are safe: `synchronous_commit` of the server, of a
/// database or of a role, and `fsync`. What a client sets for its own session cannot be seen.
///
/// Each report includes [#FINGERPRINT], and the settings are read only when it has changed. A setting that is removed still
/// counts until the sessions that began with it have ended, and until a standby has their commits. Thread-safe.
final class CommitSettings {
    /// An expression that changes with a reload, and with a relevant `ALTER DATABASE` or `ALTER ROLE`.
    static final String FINGERPRINT =
            """
            concat(pg_conf_load_time(), (SELECT sum(hashtext(s::text)) FROM pg_db_role_setting s
              WHERE setconfig::text LIKE '%synchronous_commit=%'))\
            """;

    private static final String OF_SESSION =
            """
            SELECT reset_val, source IN ('global', 'database', 'user', 'database user')
                AND has_table_privilege('pg_file_settings', 'SELECT') AND has_function_privilege('pg_show_all_file_settings()', 'EXECUTE'),
              current_setting('fsync') FROM pg_settings WHERE name = 'synchronous_commit'\
            """;

    private static final String OF_FILES =
            """
            SELECT coalesce((SELECT lower(setting) FROM pg_file_settings
              WHERE lower(name) = 'synchronous_commit' AND error IS NULL ORDER BY seqno DESC LIMIT 1), 'on')\
            """;

    /// If there are more settings than the limit, those that wait for a standby are left out first.
    private static final String OF_CATALOG =
            """
            SELECT setdatabase, setrole, quote_ident(datname), CASE WHEN setrole <> 0 THEN quote_ident(pg_get_userbyid(setrole)) END, level
            FROM pg_db_role_setting LEFT JOIN pg_database d ON d.oid = setdatabase,
              unnest(setconfig) entry, lower(split_part(entry, '=', 2)) level
            WHERE entry LIKE 'synchronous_commit=%' ORDER BY level NOT IN ('local', 'off', 'false', 'no', '0'), 1, 2 LIMIT 1000\
            """;

    private static final String END_OF_WAL =
            "SELECT CASE WHEN pg_is_in_recovery() THEN '0/0' ELSE pg_current_wal_insert_lsn() END - '0/0'";

    /// On a new WAL page, the insert position is after the header, where no record ends.
    private static final int PAGE_HEADER_BYTES_MAX = 40;

    private static final int WAL_PAGE_BYTES = 8192;

    /// The most removed settings that are tracked. Beyond that, all sessions of the server are assumed to have them.
    private static final int REMOVED_MAX = 64;

    private final Sql sql;
    private volatile State state = new State("", List.of(), true, null);

    /// One value of `synchronous_commit`.
    ///
    /// @param scope the OIDs of its database and its role as a row of SQL, with 0 for all; empty for the server's value
    /// @param owner the scope in words
    /// @param reset how an operator removes it
    private record Setting(String scope, String owner, String value, String reset) {
        static Setting ofServer(String value) {
            return new Setting(
                    "", "this server", value, "set synchronous_commit = on and reload PostgreSQL");
        }

        static Setting ofCatalog(List<String> row) {
            String scope =
                    "(" + Long.parseLong(row.get(0)) + ", " + Long.parseLong(row.get(1)) + ")";
            String database = CommandOutcome.printable(row.get(2));
            String role = CommandOutcome.printable(row.get(3));
            String owner = "all roles";
            String target = "ROLE ALL";
            if (!role.isEmpty()) {
                owner = "role " + role + (database.isEmpty() ? "" : " in database " + database);
                target = "ROLE " + role + (database.isEmpty() ? "" : " IN DATABASE " + database);
            } else if (!database.isEmpty()) {
                owner = "database " + database;
                target = "DATABASE " + database;
            }
            return new Setting(
                    scope, owner, row.get(4), "run ALTER " + target + " RESET synchronous_commit");
        }

        boolean isLocal() {
            return List.of("local", "off", "false", "no", "0").contains(value);
        }
    }

    /// Settings for local commits that have been removed, but still have an effect.
    ///
    /// @param at the server's time when the last removal was noticed
    /// @param end the LSN at which their sessions had ended; -1 until then
    private record Removed(List<Setting> settings, String at, long end) {}

    private record State(
            String fingerprint, List<Setting> settings, boolean fsync, @Nullable Removed removed) {}

    CommitSettings(Sql sql) {
        this.sql = sql;
    }

    /// Brings the findings up to date.
    ///
    /// @param fingerprint the current value of [#FINGERPRINT]
    void update(String fingerprint) throws SessionException {
        State known = state;
        if (!known.fingerprint().equals(fingerprint)) {
            known = read(fingerprint, known);
            state = known;
        }
        Removed removed = known.removed();
        if (removed != null) {
            state = new State(fingerprint, known.settings(), known.fsync(), remainderOf(removed));
        }
    }

    private State read(String fingerprint, State before) throws SessionException {
        List<String> session = sql.ask(OF_SESSION).getFirst();
        boolean isOverridden = session.get(1).equals("t");
        List<Setting> settings = new ArrayList<>();
        settings.add(Setting.ofServer(isOverridden ? sql.askValue(OF_FILES) : session.get(0)));
        sql.ask(OF_CATALOG).forEach(row -> settings.add(Setting.ofCatalog(row)));

        List<Setting> gone =
                before.settings().stream()
                        .filter(one -> one.isLocal() && !settings.contains(one))
                        .toList();
        Removed removed = before.removed();
        if (!gone.isEmpty()) {
            List<Setting> all =
                    Stream.concat(
                                    gone.stream(),
                                    removed == null ? Stream.empty() : removed.settings().stream())
                            .distinct()
                            .limit(REMOVED_MAX)
                            .toList();
            removed = new Removed(all, sql.askValue("SELECT now()"), -1);
        }
        return new State(fingerprint, settings, session.get(2).equals("on"), removed);
    }

    /// Returns null when the settings no longer have any effect. Running sessions follow a change of the server's value.
    private @Nullable Removed remainderOf(Removed removed) throws SessionException {
        long end = removed.end();
        if (end < 0) {
            String scopes =
                    removed.settings().size() == REMOVED_MAX
                            ? "(0, 0)"
                            : removed.settings().stream()
                                    .map(Setting::scope)
                                    .filter(scope -> !scope.isEmpty())
                                    .collect(Collectors.joining(", "));
            if (!scopes.isEmpty() && hasSessions(scopes, removed.at())) {
                return removed;
            }
            end = Long.parseLong(sql.askValue(END_OF_WAL));
        }
        return isReplicated(end) ? null : new Removed(removed.settings(), removed.at(), end);
    }

    private boolean hasSessions(String scopes, String begunBefore) throws SessionException {
        String query =
                """
                SELECT EXISTS (SELECT FROM pg_stat_activity, (VALUES %s) scope (database, role)
                  WHERE backend_type = 'client backend' AND application_name NOT LIKE 'pgwatchdog%%' AND backend_start < %s
                    AND database::oid IN (0, datid) AND role::oid IN (0, usesysid))\
                """
                        .formatted(scopes, Sql.literal(begunBefore));
        return sql.askFlag(query);
    }

    private boolean isReplicated(long end) throws SessionException {
        long inPage = end % WAL_PAGE_BYTES;
        String query =
                """
                SELECT pg_is_in_recovery() OR current_setting('synchronous_standby_names') = ''
                  OR EXISTS (SELECT FROM pg_stat_replication WHERE sync_priority > 0 AND flush_lsn - '0/0' >= %s)\
                """
                        .formatted(inPage <= PAGE_HEADER_BYTES_MAX ? end - inPage : end);
        return sql.askFlag(query);
    }

    /// Whether any session waits for the synchronous standbys by default.
    boolean someCommitsWait() {
        return !state.settings().stream().allMatch(Setting::isLocal);
    }

    /// Adds the findings to the details of a report.
    ///
    /// @param primary the settings of databases and roles are replicated, so only the primary warns of them
    /// @param synchronous whether `synchronous_standby_names` is set; otherwise no commit waits for a standby anyway
    Details addTo(Details details, boolean primary, boolean synchronous) {
        State known = state;
        Removed removed = known.removed();
        Details all = details;
        if (removed != null || known.settings().stream().anyMatch(Setting::isLocal)) {
            all = all.with(Details.Flag.COMMITS_LOCALLY);
        }
        if (synchronous) {
            List<Setting> shown =
                    known.settings().stream()
                            .filter(one -> primary || one.scope().isEmpty())
                            .toList();
            Trouble local =
                    warning(
                            Trouble.Code.COMMITS_LOCALLY,
                            shown.stream().filter(Setting::isLocal).toList(),
                            "do not wait for a standby, and a failover can lose them");
            all =
                    all.with(
                                    local.isNone() && primary && removed != null
                                            ? warning(removed)
                                            : local)
                            .with(
                                    warning(
                                            Trouble.Code.NOT_DURABLE,
                                            shown.stream()
                                                    .filter(one ->
                                                            one.value().equals("remote_write"))
                                                    .toList(),
                                            "can be lost if the standby loses power together with the primary"));
        }
        return known.fsync()
                ? all
                : all.with(
                        new Trouble(
                                Trouble.Code.NOT_DURABLE,
                                "it runs with fsync = off, so a power failure can lose commits and corrupt its data",
                                "set fsync = on and reload PostgreSQL"));
    }

    private static Trouble warning(Trouble.Code code, List<Setting> settings, String effect) {
        if (settings.isEmpty()) {
            return Trouble.NONE;
        }
        Setting first = settings.getFirst();
        return new Trouble(
                code,
                "synchronous_commit = "
                        + first.value()
                        + " is set for "
                        + owners(settings)
                        + ", so these commits "
                        + effect,
                "unless this is intended, " + first.reset());
    }

    private static Trouble warning(Removed removed) {
        String reset = "synchronous_commit was changed for " + owners(removed.settings());
        return removed.end() < 0
                ? new Trouble(
                        Trouble.Code.COMMITS_LOCALLY,
                        reset + ", but older sessions still commit without a standby",
                        "end these sessions, including the connections that Pgpool-II has cached")
                : new Trouble(
                        Trouble.Code.COMMITS_LOCALLY,
                        reset + ", but no synchronous standby has all earlier commits yet",
                        "wait until a standby has caught up");
    }

    private static String owners(List<Setting> settings) {
        return settings.getFirst().owner()
                + (settings.size() > 1
                        ? " (and " + (settings.size() - 1) + " more; see \\drds in psql)"
                        : "");
    }
}
