package org.pgwatchdog.database;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/// Changes the configuration files of a server on an operator's request. Each file is replaced in one step, so that a crash
/// leaves either its old or its new content. Blocks.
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

    /// Replaces a file, and keeps its owner and mode. The previous version remains beside it.
    ///
    /// @param text the bytes as Latin-1 characters
    public static void replace(Path file, String text) throws IOException {
        Path real = file.toRealPath();
        Path part = real.resolveSibling(Disk.name(real) + Disk.PART);
        Disk.copy(real, real.resolveSibling(Disk.name(real) + PREVIOUS));
        Files.copy(
                real,
                part,
                StandardCopyOption.COPY_ATTRIBUTES,
                StandardCopyOption.REPLACE_EXISTING);
        try {
            Files.writeString(part, text, StandardCharsets.ISO_8859_1);
            Disk.sync(part);
            Files.move(part, real, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(part);
        }
        Disk.sync(Objects.requireNonNull(real.getParent()));
    }

    /// Writes a file of pgwatchdog into the data directory, unless it has this content.
    public void store(String name, String text) throws IOException {
        Disk.note(data.path().resolve(name), text);
    }

    /// Signals the server to read its configuration files. This needs no login.
    public void reload() throws IOException {
        data.reload();
    }
}
