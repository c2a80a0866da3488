package org.pgwatchdog.database.replacement;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pgwatchdog.command.CommandOutcome;
import org.pgwatchdog.command.progress.LongStep;
import org.pgwatchdog.database.Upstream;
import org.pgwatchdog.database.programs.PostgresPrograms;

/// The space that a base backup of a server needs.
///
/// @param bytes the size of its databases in all tablespaces; zero if unknown
public record SourceSize(long bytes, List<Tablespace> tablespaces) {
    /// The size functions show no progress, and need minutes if the attributes of the files are not cached. This statement
    /// brings them into the cache, and sends a row for each file. If it is not permitted, the others still run.
    private static final String READ_ATTRIBUTES =
            """
            COPY (SELECT pg_stat_file(path || '/' || oid || '/' || file, true)
            FROM (SELECT 'base' UNION ALL SELECT 'pg_tblspc/' || link || '/' || version
                FROM pg_ls_dir('pg_tblspc', true, false) link, pg_ls_dir('pg_tblspc/' || link, true, false) version
                WHERE left(version, 3) = 'PG_') tablespaces (path),
            pg_database, pg_ls_dir(path || '/' || oid, true, false) file) TO STDOUT\
            """;

    private static final String IF_PERMITTED =
            "CASE WHEN pg_has_role('pg_read_all_stats', 'USAGE') THEN coalesce(%s, 0) ELSE 0 END";
    private static final Pattern TOTAL = Pattern.compile("(?m)^0\\|(\\d{1,18})\\|total$");

    /// Runs the queries until the step stalls.
    public static CommandOutcome ask(Upstream source, PostgresPrograms programs, LongStep step)
            throws IOException {
        String sizes =
                Tablespace.query(IF_PERMITTED.formatted("pg_tablespace_size(oid)"))
                        + " UNION ALL SELECT 0, sum("
                        + IF_PERMITTED.formatted("pg_database_size(oid)")
                        + "), 'total' FROM pg_database";
        List<String> words =
                new ArrayList<>(List.of("-XAtw", "-d", "dbname=postgres " + source.conninfo()));
        for (String command : List.of("\\o /dev/null", READ_ATTRIBUTES, "\\o", sizes)) {
            words.addAll(List.of("-c", command));
        }
        return programs.attempt("psql", words, source.password(), step);
    }

    /// Reads the output of [#ask].
    ///
    /// @param atLeast a size that is known from elsewhere
    public static SourceSize parse(String output, long atLeast) {
        Matcher total = TOTAL.matcher(output);
        return new SourceSize(
                Math.max(atLeast, total.find() ? Long.parseLong(total.group(1)) : 0),
                Tablespace.parse(output));
    }
}
