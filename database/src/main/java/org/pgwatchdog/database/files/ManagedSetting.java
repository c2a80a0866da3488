package org.pgwatchdog.database.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.database.DataDirectory;

/// The line for `synchronous_standby_names` that pgwatchdog keeps in `postgresql.auto.conf`. A second file marks the line as
/// pgwatchdog's, because `ALTER SYSTEM` removes comments.
public record ManagedSetting(DataDirectory data) {
    private static final String NAME = "synchronous_standby_names";
    private static final String MARK = "pgwatchdog.synchronous";
    private static final Pattern LINE =
            Pattern.compile("\\s*" + NAME + "\\b.*", Pattern.CASE_INSENSITIVE | Pattern.DOTALL);

    public boolean exists() {
        return Files.exists(mark());
    }

    /// Whether the line is managed, but is missing or has another value.
    public boolean differsFrom(String value) throws IOException {
        return exists()
                && !value.equals(new StartOverrides(data).permanentLines().values().get(NAME));
    }

    public void set(String value) throws IOException {
        Disk.store(
                data.path(),
                mark(),
                "pgwatchdog manages " + NAME + " in " + HostFiles.AUTO + ".\n");
        boolean _ = HostFiles.replaceLines(data.path(), LINE, List.of(HostFiles.line(NAME, value)));
    }

    public void remove() throws IOException {
        boolean _ = HostFiles.replaceLines(data.path(), LINE, List.of());
        DurableFiles.delete(mark());
    }

    private Path mark() {
        return data.path().resolve(MARK);
    }
}
