package org.pgwatchdog.database.replacement;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.pgwatchdog.database.Upstream;
import org.pgwatchdog.database.files.StorageLayout;
import org.pgwatchdog.database.programs.PostgresPrograms;

/// A tablespace of another server whose directory is outside that server's data directory.
///
/// @param link its name in a data directory, such as `pg_tblspc/16384`
/// @param location its directory on the host of that server
/// @param bytes zero if unknown
public record Tablespace(String link, Path location, long bytes) {
    private static final Duration LIMIT = Duration.ofSeconds(10);

    /// Asks a server for its tablespaces, without their sizes.
    public static List<Tablespace> of(Upstream source, PostgresPrograms programs)
            throws IOException {
        List<String> words =
                List.of("-XAtw", "-d", "dbname=postgres " + source.conninfo(), "-c", query("0"));
        return parse(programs.run("psql", words, source.password(), LIMIT));
    }

    /// The query for the tablespaces, with this expression for their sizes.
    static String query(String size) {
        return "SELECT oid, "
                + size
                + ", pg_tablespace_location(oid) FROM pg_tablespace"
                + " WHERE pg_tablespace_location(oid) LIKE '/%'";
    }

    static List<Tablespace> parse(String output) {
        return output.lines()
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
