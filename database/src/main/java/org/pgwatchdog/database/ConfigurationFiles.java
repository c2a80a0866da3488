package org.pgwatchdog.database;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.command.files.FileMetadata;
import org.pgwatchdog.database.configuration.TrialConfiguration;
import org.pgwatchdog.database.files.AutoConf;
import org.pgwatchdog.database.files.Disk;
import org.pgwatchdog.database.files.HostFiles;
import org.pgwatchdog.database.files.StartOverrides;
import org.pgwatchdog.database.programs.Installation;
import org.pgwatchdog.database.programs.PostgresPrograms;
import org.pgwatchdog.database.programs.ServerSettings;
import org.pgwatchdog.database.startup.ScratchDirectory;

/// Changes the configuration files of a server on an operator's request. Blocks.
public final class ConfigurationFiles {
    private static final String PREVIOUS = ".pgwatchdog-previous";

    /// A larger file is read only in part.
    private static final int FILE_BYTES_MAX = 1 << 20;

    /// Where the packages put the extensions, relative to the programs.
    private static final List<String> LIBRARIES =
            List.of("../lib/postgresql", "../lib64/pgsql", "../lib");

    private final DataDirectory data;

    public ConfigurationFiles(LocalServer server) {
        this.data = server.data();
    }

    /// Whether `postgresql.auto.conf` has temporary lines for the start of a standby.
    public boolean hasStartOverrides() {
        try {
            return new StartOverrides(data).exist();
        } catch (IOException _) {
            return true;
        }
    }

    /// Has PostgreSQL parse its configuration together with this assignment, which other users can see on its command line.
    ///
    /// @return the value in the parameter's base unit
    /// @throws IOException with PostgreSQL's message, if it would not start with this configuration
    public String validate(String name, String value) throws IOException {
        return new ServerSettings(data).value(name, name + "=" + value);
    }

    /// Sets a parameter in `postgresql.auto.conf`, or removes it. `ALTER SYSTEM` is not used, because it could undo a
    /// concurrent change of `synchronous_standby_names`.
    public void setParameter(String name, Optional<String> value) throws IOException {
        new StartOverrides(data).changePermanentLines(auto -> auto.with(name, value));
    }

    /// The values in `postgresql.auto.conf`, without the temporary lines, by their names in lower case.
    public Map<String, String> parameters() throws IOException {
        return new StartOverrides(data).permanentLines().values();
    }

    /// The configuration that the server would have after [#setParameter]. Only for pgwatchdog's own modules.
    ///
    /// @param alone whether all other parameters have their defaults
    @SuppressWarnings("exports")
    public TrialConfiguration trial(String name, Optional<String> value, boolean alone)
            throws IOException {
        AutoConf others =
                alone ? new AutoConf(List.of()) : new StartOverrides(data).permanentLines();
        return new ScratchDirectory(data, others.with(name, value), alone);
    }

    public Path dataDirectory() {
        return data.path();
    }

    /// Whether the database has data checksums.
    public boolean hasChecksums() throws IOException {
        return PostgresPrograms.of(data)
                .printControlData()
                .matches("(?s).*Data page checksum version: *[1-9].*");
    }

    /// The directory that PostgreSQL calls `$libdir`.
    public Path libraryDirectory() throws IOException {
        Path programs = Installation.programs(data, data.version());
        return LIBRARIES.stream()
                .map(programs::resolve)
                .filter(one -> Files.exists(one.resolve("plpgsql.so")))
                .findFirst()
                .orElseThrow(() -> new IOException("could not find the libraries of " + programs));
    }

    /// The text of [#storeApplied]; empty if there is none.
    public String applied() throws IOException {
        Path file = data.path().resolve(HostFiles.APPLIED);
        return Files.exists(file) ? read(file) : "";
    }

    /// Stores a text that rewinds and base backups keep together with `postgresql.auto.conf`.
    public void storeApplied(String text) throws IOException {
        store(HostFiles.APPLIED, text);
    }

    /// The bytes of a file as Latin-1 characters.
    public static String read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return new String(in.readNBytes(FILE_BYTES_MAX), StandardCharsets.ISO_8859_1);
        }
    }

    /// Whether [#replace] has the permissions that it needs.
    public static boolean isReplaceable(Path file) throws IOException {
        return Files.isWritable(file) && Files.isWritable(file.toRealPath().getParent());
    }

    /// Changes a file with [DurableFiles#edit]. The previous version remains beside it.
    ///
    /// @param text the bytes as Latin-1 characters
    public static void replace(Path file, String text) throws IOException {
        Path real = file.toRealPath();
        Disk.copy(real, real.resolveSibling(Disk.name(real) + PREVIOUS));
        DurableFiles.edit(real, text.getBytes(StandardCharsets.ISO_8859_1), FileMetadata.PRIVATE);
    }

    /// Writes a file of pgwatchdog into the data directory, unless it has this content.
    public void store(String name, String text) throws IOException {
        Disk.store(data.path(), data.path().resolve(name), text);
    }

    /// Signals the server to read its configuration files. This needs no login.
    public void reload() throws IOException {
        data.reload();
    }
}
