package org.pgwatchdog.replication.sql;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.session.SessionException;

/// Finds segments in the `pg_wal` of a running server. It tries single names, because a listing reads the attributes of all files,
/// and a slot can retain a hundred thousand. The directory is listed only for a user who may not execute `pg_stat_file`.
public record WalDirectory(Sql sql) {
    /// A table with the segment size in bytes.
    private static final String SIZE =
            "(SELECT pg_size_bytes(current_setting('wal_segment_size'))) segment (bytes)";

    private static final String CURRENT = "((pg_current_wal_flush_lsn() - '0/1')::bigint / bytes)";
    private static final String LISTING = "FROM pg_ls_waldir() WHERE name ~ '^[0-9A-F]{24}$'";

    /// A standby is assumed to be at most this many timelines ahead of its `pg_control`.
    private static final int TIMELINES_AHEAD = 256;

    /// A table with the `modification` of some `.ready` files of a primary. The archiver works in order, so a sample at doubling
    /// distances from the current segment includes a file from the older half of its backlog.
    public static final String READY_FILES =
            """
            (SELECT modification FROM left(pg_walfile_name(pg_current_wal_flush_lsn()), 8) timeline, %s,
              LATERAL (SELECT timeline || %s FROM generate_series(0, 20) step
                UNION ALL SELECT timeline || '.history' UNION ALL SELECT last_failed_wal FROM pg_stat_archiver) files (name),
              pg_stat_file('pg_wal/archive_status/' || name || '.ready', true) WHERE modification IS NOT NULL) ready\
            """
                    .formatted(SIZE, digitsOf("greatest(0, " + CURRENT + " + 1 - (1 << step))"));

    /// The timelines after this one that have a segment with the byte at this LSN, the highest first.
    public List<Long> timelinesAfter(long timeline, long lsn) throws SessionException {
        String number = digitsOf(lsn + "::bigint / bytes");
        String query =
                "SELECT id FROM generate_series(%s, %s) id, %s WHERE %%s ORDER BY id DESC"
                        .formatted(timeline + 1, timeline + TIMELINES_AHEAD, SIZE);
        String name = hex("id") + " || " + number;
        return ask(
                        query.formatted(exists(name)),
                        query.formatted(name + " IN (SELECT name " + LISTING + ")"))
                .stream()
                .map(row -> Long.valueOf(row.getFirst()))
                .toList();
    }

    /// The first LSN of the oldest segment of a primary, found by bisection.
    ///
    /// @param ancestors the history of its timeline; empty if it could not be read
    public long oldest(long timeline, List<WalPosition> ancestors) throws SessionException {
        String listing =
                "SELECT (('x' || left(oldest, 8))::bit(32)::bigint << 32) + ('x' || right(oldest, 8))::bit(32)::bigint * bytes"
                        + " FROM (SELECT min(right(name, 16)) AS oldest "
                        + LISTING
                        + ") files, "
                        + SIZE;
        // A segment with a switch point has the name of the later timeline.
        String owner =
                ancestors.stream()
                        .map(end ->
                                " WHEN (middle + 1) * bytes <= "
                                        + end.offset()
                                        + " THEN "
                                        + end.timeline())
                        .collect(
                                Collectors.joining(
                                        "",
                                        "CASE WHEN false THEN 0",
                                        " ELSE " + timeline + " END"));
        String bisection =
                """
                WITH RECURSIVE bisection (missing, present, bytes) AS (
                  SELECT 0::bigint, %s, bytes FROM %s UNION ALL
                  SELECT CASE WHEN found THEN missing ELSE middle END, CASE WHEN found THEN middle ELSE present END, bytes
                  FROM bisection, LATERAL (SELECT (missing + present) / 2 AS middle) half, LATERAL (SELECT %s AS found OFFSET 0) file
                  WHERE present - missing > 1)
                SELECT min(present * bytes) FROM bisection\
                """
                        .formatted(CURRENT, SIZE, exists(hex(owner) + " || " + digitsOf("middle")));
        List<List<String>> rows =
                timeline > 1 && ancestors.isEmpty() ? sql.ask(listing) : ask(bisection, listing);
        return Long.parseLong(rows.getFirst().getFirst());
    }

    private List<List<String>> ask(String query, String withoutPrivilege) throws SessionException {
        Optional<List<List<String>>> rows = sql.tryAsk(query);
        return rows.isPresent() ? rows.get() : sql.ask(withoutPrivilege);
    }

    private static String exists(String name) {
        return "(pg_stat_file('pg_wal/' || " + name + ", true)).size IS NOT NULL";
    }

    /// The last 16 digits of the name of the segment with this number.
    private static String digitsOf(String number) {
        String perGroup = "(4294967296 / bytes)";
        return hex("(" + number + ") / " + perGroup)
                + " || "
                + hex("mod(" + number + ", " + perGroup + ")");
    }

    private static String hex(String number) {
        return "upper(lpad(to_hex(" + number + "), 8, '0'))";
    }
}
