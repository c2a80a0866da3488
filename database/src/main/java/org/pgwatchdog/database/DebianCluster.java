package org.pgwatchdog.database;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A server as Debian's tools know it: by its configuration in `/etc/postgresql/VERSION/NAME`.
public record DebianCluster(String version, String name) {
    private static final Path CLUSTERS = Path.of("/etc/postgresql");
    private static final String CONFIGURATION = "postgresql.conf";

    /// A larger file is read only in part.
    private static final int CONFIGURATION_BYTES_MAX = 1 << 20;

    /// The value is in group 1 if it has quotes, else in group 2.
    private static final Pattern DATA_DIRECTORY =
            Pattern.compile(
                    "\\s*data_directory\\s*=?\\s*(?:'((?:[^'\\\\]|''|\\\\.)*+)'|([^\\s'#]+))\\s*(#.*)?",
                    Pattern.CASE_INSENSITIVE);

    /// Those whose configuration names this data directory, in the order of their paths.
    ///
    /// @param root the directory of the host's files, `/` for this host
    /// @param data the data directory as the server sees it
    public static List<DebianCluster> withData(Path root, Path data) throws IOException {
        List<DebianCluster> found = new ArrayList<>();
        for (Path version : directories(root.resolve(CLUSTERS.subpath(0, 2)))) {
            for (Path server : directories(version)) {
                Path file = server.resolve(CONFIGURATION);
                if (dataDirectoryIn(file).equals(Optional.of(data))) {
                    found.add(
                            new DebianCluster(
                                    String.valueOf(version.getFileName()),
                                    String.valueOf(server.getFileName())));
                }
            }
        }
        return found;
    }

    /// The `data_directory` of a `postgresql.conf`. Empty if the file cannot be read, or if the value is not an absolute path
    /// or contains a control character.
    public static Optional<Path> dataDirectoryIn(Path file) throws IOException {
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            return Optional.empty();
        }
        try (InputStream in = Files.newInputStream(file)) {
            return new String(in.readNBytes(CONFIGURATION_BYTES_MAX), StandardCharsets.UTF_8)
                    .lines()
                    .map(DATA_DIRECTORY::matcher)
                    .filter(Matcher::matches)
                    .map(line -> line.group(1) == null ? line.group(2) : unescaped(line.group(1)))
                    .reduce((_, later) -> later)
                    .filter(value -> value.matches("/\\P{Cc}*"))
                    .map(Path::of);
        }
    }

    private static String unescaped(String value) {
        return value.replaceAll("'(')|\\\\(.)", "$1$2");
    }

    private static List<Path> directories(Path parent) throws IOException {
        if (!Files.isDirectory(parent) || !Files.isReadable(parent)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(parent)) {
            return entries.filter(Files::isDirectory).sorted().toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /// The systemd unit that starts it.
    public String unit() {
        return "postgresql@" + version + "-" + name + ".service";
    }

    /// The file to which `pg_ctlcluster` sends the output of the server.
    /// Only for pgwatchdog's own modules.
    public Path log(Path root) {
        Path link = root.resolve(CLUSTERS.subpath(0, 2)).resolve(version, name, "log");
        return Files.exists(link)
                ? link
                : root.resolve("var/log/postgresql", "postgresql-" + version + "-" + name + ".log");
    }

    /// Its `postgresql.conf`, as the server sees it.
    /// Only for pgwatchdog's own modules.
    public Path configuration() {
        return CLUSTERS.resolve(version, name, CONFIGURATION);
    }
}
