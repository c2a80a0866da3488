package org.pgwatchdog.replication;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.command.files.FileMetadata;

/// Remembers that a standby has replayed WAL without some of its files. Files that reappear later, as when a volume is mounted, are out
/// of date. The mark names the server's `PG_VERSION`, which a base backup replaces and `pg_rewind` does not.
///
/// @param data the data directory
record MissingFilesMark(Path data) {
    static final String NAME = "pgwatchdog.incomplete";

    /// Returns what was missing; empty if there is no mark for the present copy of the database.
    Optional<String> read() {
        try {
            List<String> lines = Files.readAllLines(data.resolve(NAME), StandardCharsets.UTF_8);
            return lines.size() > 1 && lines.getFirst().equals(copy())
                    ? Optional.of(lines.get(1))
                    : Optional.empty();
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    void set(String missing) throws IOException {
        DurableFiles.edit(
                data.resolve(NAME),
                (copy() + "\n" + missing + "\n").getBytes(StandardCharsets.UTF_8),
                FileMetadata.PRIVATE);
    }

    private String copy() throws IOException {
        Path file = data.resolve("PG_VERSION");
        return Files.getAttribute(file, "unix:ino") + " " + Files.getLastModifiedTime(file);
    }
}
