package org.pgwatchdog.database;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The files in a data directory that belong to this host and not to the database: its configuration, certificates and
/// the options of its last start. `pg_rewind` and `pg_basebackup` bring those of the source instead.
final class HostFiles {
    /// PostgreSQL reads it last, so it overrides what scripts have written elsewhere.
    static final String AUTO = "postgresql.auto.conf";

    private static final String OWN = "{*.conf,*.crt,*.key,postmaster.opts}";
    private static final String PASSWORDS = "pgwatchdog.pgpass";
    private static final Pattern UPSTREAM =
            Pattern.compile(
                    "\\s*primary_(conninfo|slot_name)\\b.*",
                    Pattern.CASE_INSENSITIVE | Pattern.DOTALL);

    private final Map<String, byte[]> files = new TreeMap<>();
    private final Map<String, Path> links = new TreeMap<>();

    private HostFiles() {}

    /// Reads them.
    static HostFiles of(Path directory) throws IOException {
        HostFiles kept = new HostFiles();
        try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, OWN)) {
            for (Path file : found) {
                String name = String.valueOf(file.getFileName());
                if (Files.isSymbolicLink(file)) {
                    kept.links.put(name, Files.readSymbolicLink(file));
                } else if (Files.isRegularFile(file)) {
                    kept.files.put(name, Files.readAllBytes(file));
                }
            }
        }
        return kept;
    }

    /// Leaves one of them to the source.
    HostFiles without(String name) {
        files.remove(name);
        return this;
    }

    /// Writes them into a data directory.
    void putInto(Path directory) throws IOException {
        for (Map.Entry<String, byte[]> file : files.entrySet()) {
            Disk.replace(directory, file.getKey(), file.getValue());
        }
        for (Map.Entry<String, Path> link : links.entrySet()) {
            Files.deleteIfExists(directory.resolve(link.getKey()));
            Files.createSymbolicLink(directory.resolve(link.getKey()), link.getValue());
        }
    }

    /// The `primary_conninfo` that [#write] gives the server in this data directory.
    static String conninfo(DataDirectory data, Upstream upstream) {
        return upstream.password().isEmpty()
                ? upstream.conninfo()
                : upstream.conninfo()
                        + " passfile="
                        + Upstream.quoted(data.path().resolve(PASSWORDS).toString());
    }

    /// Writes where the server receives from, as `ALTER SYSTEM` would. That needs a server that answers.
    ///
    /// @param directory the data directory, or a copy that will take its place
    /// @return whether a setting has changed
    static boolean write(DataDirectory data, Path directory, Upstream upstream) throws IOException {
        if (!upstream.password().isEmpty()) {
            String password = upstream.password().replace("\\", "\\\\").replace(":", "\\:");
            Disk.replace(
                    directory,
                    PASSWORDS,
                    ("*:*:*:*:" + password + "\n").getBytes(StandardCharsets.UTF_8));
        }
        Path file = directory.resolve(AUTO);
        // Each byte stays what it is, whatever the encoding.
        String before =
                Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
        String after =
                before.lines()
                                .filter(line -> !UPSTREAM.matcher(line).matches())
                                .map(line -> line + "\n")
                                .collect(Collectors.joining())
                        + line("primary_conninfo", conninfo(data, upstream))
                        + line("primary_slot_name", upstream.slot());
        return Disk.replace(directory, AUTO, after.getBytes(StandardCharsets.ISO_8859_1));
    }

    private static String line(String key, String value) {
        String line = key + " = '" + value.replace("\\", "\\\\").replace("'", "''") + "'\n";
        return new String(line.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }
}
