package org.pgwatchdog.database;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A server as Debian's tools know it: by its configuration in `/etc/postgresql/VERSION/NAME`.
public record DebianCluster(String version, String name) {
    private static final Path CLUSTERS = Path.of("/etc/postgresql");
    private static final String CONFIGURATION = "postgresql.conf";

    /// Those whose configuration names this data directory, in the order of their paths.
    ///
    /// @param root the directory of the host's files, `/` for this host
    /// @param data the data directory as the server sees it
    public static List<DebianCluster> withData(Path root, Path data) throws IOException {
        Pattern line =
                Pattern.compile(
                        "^\\s*data_directory\\s*=?\\s*'?"
                                + Pattern.quote(data.toString())
                                + "/?'?\\s*(#.*)?$",
                        Pattern.MULTILINE | Pattern.CASE_INSENSITIVE);
        List<DebianCluster> found = new ArrayList<>();
        for (Path version : directories(root.resolve(CLUSTERS.subpath(0, 2)))) {
            for (Path server : directories(version)) {
                Path file = server.resolve(CONFIGURATION);
                if (Files.isReadable(file)
                        && line.matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                                .find()) {
                    found.add(
                            new DebianCluster(
                                    String.valueOf(version.getFileName()),
                                    String.valueOf(server.getFileName())));
                }
            }
        }
        return found;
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

    /// Its `postgresql.conf`, as the server sees it.
    Path configuration() {
        return CLUSTERS.resolve(version, name, CONFIGURATION);
    }
}
