package org.pgwatchdog.replication;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.command.files.FileMetadata;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Remembers that a standby has replayed WAL without some of its files. Files that reappear later, as when a volume is mounted, are out
/// of date. The mark names the server's `PG_VERSION`, which a base backup replaces and `pg_rewind` does not.
///
/// @param data the data directory
record MissingFilesMark(Path data) {
    private static final Logger LOG = LoggerFactory.getLogger(MissingFilesMark.class);
    private static final String NAME = "pgwatchdog.incomplete";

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

    void set(String missing) {
        try {
            DurableFiles.edit(
                    data.resolve(NAME),
                    (copy() + "\n" + missing + "\n").getBytes(StandardCharsets.UTF_8),
                    FileMetadata.PRIVATE);
        } catch (IOException e) {
            LOG.warn("could not write {}: {}", data.resolve(NAME), e.toString());
        }
    }

    /// Call this after a rebuild, because the restore of a backup can leave `PG_VERSION` as it is.
    void remove() throws IOException {
        boolean _ = DurableFiles.delete(data.resolve(NAME));
    }

    private String copy() throws IOException {
        Path file = data.resolve("PG_VERSION");
        return Files.getAttribute(file, "unix:ino") + " " + Files.getLastModifiedTime(file);
    }
}
