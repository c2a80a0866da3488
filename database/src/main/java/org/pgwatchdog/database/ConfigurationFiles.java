package org.pgwatchdog.database;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.command.files.FileMetadata;

/// Changes the configuration files of a server on an operator's request. Blocks.
public final class ConfigurationFiles {
    private static final String PREVIOUS = ".pgwatchdog-previous";

    private final DataDirectory data;

    public ConfigurationFiles(LocalServer server) {
        this.data = server.data();
    }

    /// Whether `postgresql.auto.conf` has temporary lines for the start of a standby, which a change must not disturb.
    public boolean hasStartOverrides() {
        return new StartOverrides(data).exist();
    }

    /// Has PostgreSQL parse its configuration together with this assignment.
    ///
    /// @return the value in the parameter's base unit
    /// @throws IOException with PostgreSQL's message, if it would not start with this configuration
    public String validate(String name, String value) throws IOException {
        return new ServerSettings(data).value(name, name + "=" + value);
    }

    /// Sets a parameter in `postgresql.auto.conf`, or removes it. `ALTER SYSTEM` is not used, because it could undo a
    /// concurrent change of `synchronous_standby_names`.
    public void setParameter(String name, Optional<String> value) throws IOException {
        Pattern line = Pattern.compile("(?is)\\s*" + Pattern.quote(name) + "[\\s='].*");
        synchronized (HostFiles.AUTO_LOCK) {
            if (hasStartOverrides()) {
                throw new IOException("the server is being restarted");
            }
            List<String> lines = value.map(text -> HostFiles.line(name, text)).stream().toList();
            boolean _ = HostFiles.replaceLines(data.path(), line, lines);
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
