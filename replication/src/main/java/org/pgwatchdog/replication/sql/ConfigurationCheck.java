package org.pgwatchdog.replication.sql;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.scheduling.Scheduler;
import org.pgwatchdog.database.StandbyStart;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.step.Polling;
import org.pgwatchdog.session.SessionException;

/// Asks a running server for what would go wrong only at its next reload or start, and whether its archiver works. The server
/// parses its configuration files for this, so an answer is used for a few seconds. Thread-safe.
public final class ConfigurationCheck {
    private static final Duration AGE_MAX = Duration.ofSeconds(3);

    /// If a file has a syntax error or an unknown parameter, PostgreSQL applies no line at all.
    private static final String FILES =
            """
            WITH lines AS (SELECT * FROM pg_file_settings)
            SELECT name, setting, sourcefile || ':' || sourceline, error, EXISTS (SELECT FROM lines WHERE applied)
            FROM lines WHERE error IS NOT NULL OR name ILIKE 'recovery_target%' ORDER BY seqno\
            """;

    /// Reading `pg_file_settings` has brought `pending_restart` up to date in this session.
    private static final String STATE =
            """
            SELECT (SELECT string_agg(lower(name), ',' ORDER BY name) FROM pg_settings WHERE pending_restart),
              CASE WHEN current_setting('archive_mode') <> 'off' AND NOT pg_is_in_recovery() THEN
                (SELECT count(*) > 0 AND (min(modification) < now() - interval '1 min' OR
                    (SELECT last_failed_time > coalesce(last_archived_time, '-infinity') FROM pg_stat_archiver))
                  FROM %s) END\
            """
                    .formatted(WalDirectory.READY_FILES);

    private final Sql sql;
    private volatile @Nullable Result last;

    private record Result(Details findings, long at) {}

    /// A line of a configuration file.
    ///
    /// @param place the file and the number of the line; empty for an error that has none
    private record Line(String name, String value, String place, String error) {
        /// A starting server reads the files before it loads its libraries, so an error in such a line causes only a warning.
        boolean isOfExtension() {
            return name.contains(".");
        }
    }

    public ConfigurationCheck(Sql sql) {
        this.sql = sql;
    }

    /// Has the next call ask the server again.
    void forget() {
        last = null;
    }

    /// Adds its findings to the details of a report.
    public Details addTo(Details details) throws SessionException {
        Result result = last;
        if (result == null || Polling.since(result.at()).compareTo(AGE_MAX) > 0) {
            result = new Result(check(), Scheduler.now());
            last = result;
        }
        Details all = details;
        for (Details.Flag flag : result.findings().flags()) {
            all = all.with(flag);
        }
        for (Trouble warning : result.findings().warnings()) {
            all = all.with(warning);
        }
        return all;
    }

    private Details check() throws SessionException {
        List<List<String>> rows = askIfPermitted(FILES);
        List<Line> lines =
                rows.stream()
                        .map(row ->
                                new Line(
                                        row.get(0).toLowerCase(Locale.ROOT),
                                        row.get(1),
                                        row.get(2),
                                        row.get(3)))
                        .toList();
        List<String> state = askIfPermitted(STATE).stream().findFirst().orElse(List.of("", ""));
        List<String> pending = List.of(state.getFirst().split(",", -1));
        boolean rejected = !rows.isEmpty() && rows.getFirst().get(4).equals("f");
        Details findings =
                Details.NONE
                        .with(error(lines, pending, rejected))
                        .with(ignoredSetting(lines, pending))
                        .with(pendingRestart(pending))
                        .with(recoveryTarget(lines))
                        .with(state.get(1).equals("t") ? archiverFailing() : Trouble.NONE);
        return rejected ? findings.with(Details.Flag.RELOAD_FAILS) : findings;
    }

    /// On a host without pgwatchdog, `replication_user` may lack the privilege.
    private List<List<String>> askIfPermitted(String query) throws SessionException {
        return sql.tryAsk(query).orElse(List.of());
    }

    /// A change that waits for a restart is listed as an error, too.
    private static Trouble error(List<Line> lines, List<String> pending, boolean rejected) {
        return lines.stream()
                .filter(line -> !line.error().isEmpty() && !line.isOfExtension())
                .filter(line ->
                        rejected || (!line.name().isEmpty() && !pending.contains(line.name())))
                .findFirst()
                .map(line ->
                        new Trouble(
                                Trouble.Code.CONFIGURATION_ERROR,
                                "its configuration has an error"
                                        + (line.place().isEmpty() ? "" : " at " + line.place())
                                        + " ("
                                        + (line.name().isEmpty() ? "" : line.name() + ": ")
                                        + line.error()
                                        + "), so PostgreSQL "
                                        + (rejected ? "ignores reloads and " : "")
                                        + "would not start again",
                                "correct the file, then reload PostgreSQL"))
                .orElse(Trouble.NONE);
    }

    private static Trouble ignoredSetting(List<Line> lines, List<String> pending) {
        return lines.stream()
                .filter(line ->
                        !line.error().isEmpty()
                                && line.isOfExtension()
                                && !pending.contains(line.name()))
                .findFirst()
                .map(line ->
                        new Trouble(
                                Trouble.Code.SETTING_IGNORED,
                                "PostgreSQL ignores "
                                        + line.name()
                                        + " at "
                                        + line.place()
                                        + ", because the extension does not accept this name or value",
                                line.place().contains("/postgresql.auto.conf:")
                                        ? "run: pgwatchdog database reset " + line.name()
                                        : "correct the file, then reload PostgreSQL"))
                .orElse(Trouble.NONE);
    }

    /// The recovery parameters are left out, because pgwatchdog itself changes them.
    private static Trouble pendingRestart(List<String> pending) {
        List<String> names =
                pending.stream()
                        .filter(name ->
                                !name.matches("|recovery_target.*|primary_.*|restore_command"))
                        .toList();
        return names.isEmpty()
                ? Trouble.NONE
                : new Trouble(
                        Trouble.Code.PENDING_RESTART,
                        "a change of " + String.join(", ", names) + " waits for a restart",
                        "make sure that every host has the change, then run: pgwatchdog database restart");
    }

    private static Trouble recoveryTarget(List<Line> lines) {
        Map<String, Line> effective = new TreeMap<>();
        lines.forEach(line -> effective.put(line.name(), line));
        return effective.values().stream()
                .filter(line ->
                        !StandbyStart.RECOVERY_DEFAULTS
                                .getOrDefault(line.name(), line.value())
                                .equals(line.value()))
                .findFirst()
                .map(line ->
                        new Trouble(
                                Trouble.Code.RECOVERY_TARGET,
                                line.name()
                                        + " is set at "
                                        + line.place()
                                        + ", which can make a standby stop its replay or promote itself",
                                "remove the line, unless a point-in-time recovery is being prepared"))
                .orElse(Trouble.NONE);
    }

    private static Trouble archiverFailing() {
        return new Trouble(
                Trouble.Code.ARCHIVER_FAILING,
                "WAL archiving fails or is more than a minute behind, so losing this host would leave a gap in the archive",
                "see pg_stat_archiver and the server log");
    }
}
