package org.pgwatchdog.database.rewind;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pgwatchdog.command.CommandOutcome;
import org.pgwatchdog.command.progress.LongStep;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.RewindRefusal;
import org.pgwatchdog.database.Upstream;
import org.pgwatchdog.database.messages.ProgramFailure;
import org.pgwatchdog.database.programs.PostgresPrograms;
import org.pgwatchdog.database.replacement.FileAccess;
import org.pgwatchdog.database.replacement.Tablespace;
import org.pgwatchdog.database.wal.SegmentNames;

/// Queries the primary before a rewind, with the login and the privileges of `pg_rewind`. Needs `psql`.
public record RewindSource(DataDirectory data, Upstream source) {
    /// Opens the files that `pg_rewind` copies. Relations and WAL segments are skipped by name, because the server has created them.
    /// Before PostgreSQL 15, `pg_rewind` does not open empty files.
    private static final String READ_FILES =
            """
            WITH RECURSIVE files (path, isdir, size) AS (
                SELECT '.', true, 0::bigint UNION ALL
                SELECT entry.path, stat.isdir, stat.size FROM (SELECT path FROM files WHERE isdir OFFSET 0) parent,
                    LATERAL (SELECT parent.path || '/' || name AS path FROM pg_ls_dir(parent.path, true, false) name
                        WHERE name !~ '^(pgsql_tmp|pg_internal[.]init|[0-9A-F]{24}([.]ready|[.]done)?$)'
                        AND NOT (parent.path ~ '/(base|PG_[0-9_]+)/[0-9]+$' AND name ~ '^[0-9]+(_fsm|_vm|_init)?([.][0-9]+)?$')
                        AND name !~ '^pg_(stat_tmp|replslot|dynshmem|notify|serial|snapshots|subtrans)$'
                        AND name !~ '^(backup_label|backup_manifest|tablespace_map|postmaster[.](pid|opts))$' OFFSET 0) entry,
                    pg_stat_file(entry.path, true) stat)
            SELECT count(pg_read_binary_file(path, 0, 1, true)) FROM files
            WHERE NOT isdir AND (size > 0 OR current_setting('server_version_num')::int >= 150000)\
            """;

    private static final String SEGMENTS =
            "SELECT min(right(name, 16)), count(*) FROM pg_ls_dir('pg_wal', false, false) name WHERE name ~ '^[0-9A-F]{24}$'";

    private static final Pattern SEGMENTS_ROW = Pattern.compile("(?m)^([0-9A-F]{16})\\|(\\d+)$");

    /// The WAL files of the primary.
    ///
    /// @param oldest the number of the first segment
    public record Segments(long oldest, long count) {}

    public boolean canBeQueried() throws IOException {
        return PostgresPrograms.of(data).has("psql");
    }

    /// Finds the errors that a dry run would find only by transferring the data.
    public void checkTransfer() throws IOException {
        String table =
                data.version() < 14
                        ? "BEGIN; CREATE TEMPORARY TABLE fetchchunks (path text); ROLLBACK; "
                        : "";
        CommandOutcome outcome = ask(table + READ_FILES);
        if (!outcome.succeeded()) {
            throw RewindRefusal.temporary(
                    "pg_rewind would fail on the primary: " + ProgramFailure.reasonOf(outcome),
                    "correct this on the primary's host");
        }
    }

    /// Checks the directories of the tablespaces that the primary has and this server has not.
    public void checkNewTablespaces() throws IOException {
        for (Tablespace one : Tablespace.of(source, PostgresPrograms.of(data))) {
            if (!Files.exists(data.path().resolve(one.link()), LinkOption.NOFOLLOW_LINKS)) {
                new FileAccess(data.path().toRealPath()).checkNewTablespace(one.location());
            }
        }
    }

    public Segments segments(SegmentNames names) throws IOException {
        Matcher row = SEGMENTS_ROW.matcher(PostgresPrograms.printed("psql", ask(SEGMENTS)));
        if (!row.find()) {
            throw new IOException("the primary did not list its WAL segments");
        }
        return new Segments(names.number(row.group(1)), Long.parseLong(row.group(2)));
    }

    private CommandOutcome ask(String query) throws IOException {
        List<String> words = List.of("-XAtw", "-d", source.conninfo(), "-c", query);
        try (LongStep _ = LongStep.begin(data.path(), LongStep.Kind.REWIND)) {
            return PostgresPrograms.of(data)
                    .attempt("psql", words, source.password(), PgRewind.STALL_LIMIT);
        }
    }
}
