package org.pgwatchdog.database;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// A tablespace of another server whose directory is outside that server's data directory.
///
/// @param link its name in a data directory, such as `pg_tblspc/16384`
/// @param location its directory on the host of that server
/// @param bytes zero if unknown
record Tablespace(String link, Path location, long bytes) {
    /// Computing the sizes reads the attributes of all files.
    private static final Duration SIZES_LIMIT = Duration.ofMinutes(2);

    private static final Duration LIMIT = Duration.ofSeconds(10);
    private static final String SIZE =
            "CASE WHEN pg_has_role('pg_read_all_stats', 'USAGE')"
                    + " THEN coalesce(pg_tablespace_size(oid), 0) ELSE 0 END";

    /// Asks a server for its tablespaces, without their sizes.
    static List<Tablespace> of(Upstream source, PostgresPrograms programs) throws IOException {
        return ask(source, programs, "0", LIMIT);
    }

    /// The same with the sizes, if the user may see them.
    static List<Tablespace> withSizes(Upstream source, PostgresPrograms programs)
            throws IOException {
        return ask(source, programs, SIZE, SIZES_LIMIT);
    }

    private static List<Tablespace> ask(
            Upstream source, PostgresPrograms programs, String size, Duration limit)
            throws IOException {
        String query =
                "SELECT oid, "
                        + size
                        + ", pg_tablespace_location(oid) FROM pg_tablespace"
                        + " WHERE pg_tablespace_location(oid) LIKE '/%'";
        List<String> words =
                List.of("-XAtw", "-d", "dbname=postgres " + source.conninfo(), "-c", query);
        return programs.run("psql", words, source.password(), limit)
                .lines()
                .filter(line -> line.matches("\\d+\\|\\d+\\|/.*"))
                .map(line -> line.split("\\|", 3))
                .map(row ->
                        new Tablespace(
                                StorageLayout.TABLESPACES + "/" + row[0],
                                Path.of(row[2]),
                                Long.parseLong(row[1])))
                .toList();
    }
}
