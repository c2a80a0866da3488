package org.pgwatchdog.database.files;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.Upstream;

/// The files in a data directory that belong to this host and not to the database: its configuration, certificates, server
/// logs and whatever else PostgreSQL does not store there itself. `pg_rewind` and `pg_basebackup` bring those of the source
/// instead.
public final class HostFiles {
    /// PostgreSQL reads it last, so it overrides what scripts have written elsewhere.
    public static final String AUTO = "postgresql.auto.conf";

    /// Lists the cluster's stored changes that [#AUTO] contains.
    public static final String APPLIED = "pgwatchdog.applied";

    /// The host's files that pgwatchdog changes, and that a base backup replaces by edited versions.
    public static final List<String> SETTINGS = List.of(AUTO, StartOverrides.LIST, APPLIED);

    /// Several threads may change [#AUTO] at the same time.
    static final Object AUTO_LOCK = new Object();

    /// The entries at the top of a data directory that belong to the database, in PostgreSQL 12 to 19.
    private static final Pattern DATABASE =
            Pattern.compile(
                    "PG_VERSION|base|global|pg_(commit_ts|dynshmem|logical|multixact|notify|replslot"
                            + "|serial|snapshots|stat|stat_tmp|subtrans|tblspc|twophase|wal|xact)"
                            + "|(backup_label|tablespace_map)(\\.old)?|backup_manifest"
                            + "|(standby|recovery)\\.signal|promote|postmaster\\.pid");

    private static final String PASSWORDS = "pgwatchdog.pgpass";
    private static final Pattern UPSTREAM =
            Pattern.compile(
                    "\\s*primary_(conninfo|slot_name)\\b.*",
                    Pattern.CASE_INSENSITIVE | Pattern.DOTALL);

    private HostFiles() {}

    /// The entries at the top of a data directory that belong to the host.
    public static List<Path> in(Path directory) throws IOException {
        return Disk.list(
                directory, entry -> !isDatabase(entry) && !StorageLayout.staysOnVolume(entry));
    }

    /// Whether an entry at the top of a data directory belongs to the database.
    public static boolean isDatabase(Path entry) {
        return DATABASE.matcher(Disk.name(entry)).matches();
    }

    /// The `primary_conninfo` that [#write] gives the server in this data directory.
    public static String conninfo(DataDirectory data, Upstream upstream) {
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
    public static boolean write(DataDirectory data, Path directory, Upstream upstream)
            throws IOException {
        if (!upstream.password().isEmpty()) {
            writePassword(directory, upstream.password());
        }
        return replaceLines(
                directory,
                UPSTREAM,
                List.of(
                        line("primary_conninfo", conninfo(data, upstream)),
                        line("primary_slot_name", upstream.slot())));
    }

    /// Removes the matching lines from `postgresql.auto.conf`, and appends others unless the file has exactly these.
    ///
    /// @return whether the file has changed
    public static boolean replaceLines(Path directory, Pattern old, List<String> lines)
            throws IOException {
        synchronized (AUTO_LOCK) {
            Path file = directory.resolve(AUTO);
            // ISO 8859-1 preserves every byte, whatever the encoding of the file is.
            List<String> before =
                    Files.exists(file)
                            ? Files.readAllLines(file, StandardCharsets.ISO_8859_1)
                            : List.of();
            if (before.stream().filter(old.asMatchPredicate()).toList().equals(lines)) {
                return false;
            }
            String after =
                    Stream.concat(
                                    before.stream().filter(old.asMatchPredicate().negate()),
                                    lines.stream())
                            .map(line -> line + "\n")
                            .collect(Collectors.joining());
            return Disk.store(directory, file, after.getBytes(StandardCharsets.ISO_8859_1));
        }
    }

    /// Writes the password file that the WAL receiver reads whenever it connects.
    public static void writePassword(Path directory, String password) throws IOException {
        String escaped = password.replace("\\", "\\\\").replace(":", "\\:");
        Disk.storeSecret(directory, directory.resolve(PASSWORDS), "*:*:*:*:" + escaped + "\n");
    }

    public static String line(String key, String value) {
        String line = key + " = '" + value.replace("\\", "\\\\").replace("'", "''") + "'";
        return new String(line.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }
}
