package org.pgwatchdog.database.rewind;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.command.progress.LongStep;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.RewindRefusal;
import org.pgwatchdog.database.WalArchive;
import org.pgwatchdog.database.archive.RestoreCommand;
import org.pgwatchdog.database.files.Disk;
import org.pgwatchdog.database.programs.PostgresPrograms;
import org.pgwatchdog.database.programs.ServerShell;
import org.pgwatchdog.database.wal.SegmentNames;

/// Fetches WAL segments that `pg_rewind` lacks from the archive into `pg_wal`. The option `--restore-target-wal` cannot do
/// that: PostgreSQL 12 lacks it, 13 and 14 do not find Debian's configuration, and the temporary settings of a start hide the command.
public final class RestoredWal {
    /// The time for one segment.
    private static final Duration LIMIT = Duration.ofMinutes(5);

    /// Segments that may not be needed take at most this fraction of the free space, so that the rewind has room.
    private static final int FREE_SPACE_DIVISOR = 4;

    /// PostgreSQL restores to this name, too, and removes what is left there.
    private static final String TEMPORARY = "pg_wal/RECOVERYXLOG";

    private final DataDirectory data;
    private final Path wal;
    private final ServerShell shell;

    /// `pg_rewind` reads backwards and begins again after each missing segment, so each call fetches twice as many.
    private long batch = 1;

    public RestoredWal(DataDirectory data) {
        this.data = data;
        this.shell = new ServerShell(data);
        shell.rememberEnvironment();
        this.wal = data.path().resolve("pg_wal");
    }

    /// Fetches this segment, and as far as possible the missing ones after it and some before it.
    public void fetch(String name) throws IOException {
        String need = "pg_rewind needs the WAL segment " + name;
        String command = requiredCommand(need + ", which has been removed");
        try (LongStep step = LongStep.begin(data.path(), LongStep.Kind.WAL_COPY)) {
            try {
                restore(command, name);
            } catch (IOException e) {
                throw unavailable(need, e);
            }
            SegmentNames names = new SegmentNames(Files.size(wal.resolve(name)));
            long timeline = SegmentNames.timeline(name);
            long first = names.number(name);
            long last = first;
            while (restoreIfMissing(command, names.name(timeline, last + 1))) {
                last++;
                step.report((last - first + 1) * names.size(), 0);
            }
            long room =
                    Files.getFileStore(wal).getUsableSpace() / FREE_SPACE_DIVISOR / names.size();
            long lowest = Math.max(1, first - Math.min(batch - 1, room));
            while (first > lowest && restoreIfMissing(command, names.name(timeline, first - 1))) {
                first--;
                step.report((last - first + 1) * names.size(), 0);
            }
            batch = Math.min(batch, room + 1) * 2;
        }
    }

    /// Checks that the archive has a segment that the rewound server will replay. The segment is not kept.
    public void require(String name) throws IOException {
        require(name, _ -> {});
    }

    /// The same, and passes on a temporary file with the segment.
    public void require(String name, Disk.Visitor use) throws IOException {
        String need =
                "after a rewind, it would need the WAL segment "
                        + name
                        + ", which the primary has removed";
        String command = requiredCommand(need);
        Path temporary = data.path().resolve(TEMPORARY);
        try {
            try (LongStep _ = LongStep.begin(data.path(), LongStep.Kind.WAL_COPY)) {
                download(command, name);
            } catch (IOException e) {
                throw unavailable(need, e);
            }
            use.visit(temporary);
        } finally {
            DurableFiles.delete(temporary);
        }
    }

    private String requiredCommand(String need) throws IOException {
        String command = new RestoreCommand(data).configured();
        if (command.isBlank()) {
            throw RewindRefusal.permanent(
                    need,
                    "raise %s or set restore_command for future rewinds"
                            .formatted(
                                    data.version() < 13 ? "wal_keep_segments" : "wal_keep_size"));
        }
        return command;
    }

    private static RewindRefusal unavailable(String need, IOException e) {
        return RewindRefusal.temporary(
                need + ", and " + e.getMessage(), "check restore_command and the archive");
    }

    private boolean restoreIfMissing(String command, String name) {
        if (Files.exists(wal.resolve(name))) {
            return false;
        }
        try {
            restore(command, name);
            return true;
        } catch (IOException _) {
            return false; // If pg_rewind needs this segment, the next dry run asks for it.
        }
    }

    private void restore(String command, String name) throws IOException {
        Path temporary = data.path().resolve(TEMPORARY);
        try {
            download(command, name);
            Disk.fileIn(data.path()).applyTo(temporary);
            DurableFiles.sync(temporary);
            Disk.store(data.path(), wal.resolve("archive_status/" + name + ".done"), "");
            DurableFiles.rename(temporary, wal.resolve(name));
        } finally {
            DurableFiles.delete(temporary);
        }
    }

    private void download(String command, String name) throws IOException {
        if (Files.getFileStore(wal).getUsableSpace() < Disk.RESERVE) {
            throw new IOException("there is no room for it in " + wal);
        }
        Path temporary = data.path().resolve(TEMPORARY);
        DurableFiles.delete(temporary);
        String _ =
                PostgresPrograms.printed(
                        "restore_command",
                        shell.run(WalArchive.expand(command, name, TEMPORARY), LIMIT));
        long size = Files.exists(temporary) ? Files.size(temporary) : 0;
        if (size < 1 << 20 || Long.bitCount(size) != 1) {
            throw new IOException("restore_command has not delivered a complete segment");
        }
    }
}
