package org.pgwatchdog.database.programs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.DebianCluster;

/// Finds what the packages of PostgreSQL have put on this host for a data directory.
public final class Installation {
    /// Where Debian, the RPMs of the PostgreSQL project, and others have the programs of a version.
    private static final List<String> PROGRAMS =
            List.of(
                    "/usr/lib/postgresql/%d/bin",
                    "/usr/pgsql-%d/bin", "/usr/local/pgsql/bin", "/usr/bin");

    private Installation() {}

    /// The directory with the programs that last ran the server, or else the usual one for its version.
    ///
    /// @param version counts only if the server has never run here
    public static Path programs(DataDirectory data, int version) throws IOException {
        Optional<String> options = lastOptions(data);
        if (options.isPresent()) {
            // The server's program with its path, and then each argument in quotes.
            Path directory = Path.of(options.get().split(" \"", 2)[0].strip()).getParent();
            if (directory != null) {
                return directory;
            }
        }
        return PROGRAMS.stream()
                .map(place -> Path.of(place.replace("%d", Integer.toString(version))))
                .filter(place -> Files.isExecutable(place.resolve("pg_ctl")))
                .findFirst()
                .orElseThrow(() ->
                        new IOException(
                                "the programs of PostgreSQL " + version + " are not installed"));
    }

    /// The arguments of the server's last start, each in quotes. Without a data directory that was named relative to
    /// somebody's working directory: `pg_ctl restart` would look for it in ours.
    static String lastArguments(DataDirectory data) throws IOException {
        String[] line = lastOptions(data).orElse("").strip().split(" (?=\")", 2);
        return line.length < 2 ? "" : line[1].replaceFirst("\"-D\" \"[^/\"][^\"]*\"", "");
    }

    /// The command line of the server's last start; empty if it has never run here.
    private static Optional<String> lastOptions(DataDirectory data) throws IOException {
        try {
            return Optional.of(Files.readString(data.path().resolve("postmaster.opts")));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        }
    }

    /// The Debian cluster that this is. Empty if there is none, or if the server was last started with another configuration.
    static Optional<DebianCluster> debianCluster(DataDirectory data) throws IOException {
        Optional<String> options = lastOptions(data);
        return DebianCluster.withData(Path.of("/"), data.path()).stream()
                .filter(one ->
                        options.map(text -> text.contains(one.configuration().toString()))
                                .orElse(true))
                .findFirst();
    }
}
