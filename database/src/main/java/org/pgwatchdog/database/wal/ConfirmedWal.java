package org.pgwatchdog.database.wal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.Timeline;
import org.pgwatchdog.database.files.Disk;

/// A standby goes on confirming commits while its replacement is being copied. The replacement must have that WAL, too,
/// because the primary may fail before it has sent the WAL again.
public final class ConfirmedWal {
    private ConfirmedWal() {}

    /// Copies the segments that the stopped standby has beyond the end of the base backup. Copies nothing unless both have
    /// an identical segment, which proves that the standby has followed the source of the backup.
    public static void carryOver(DataDirectory standby, DataDirectory backup) throws IOException {
        if (!Files.isReadable(standby.path().resolve("pg_wal"))) {
            return;
        }
        int timeline = Timeline.newest(backup.path());
        WalFiles received = new WalFiles(standby);
        if (received.end(timeline).orElse(0) <= new WalFiles(backup).end(timeline).orElse(0)) {
            return;
        }
        Path wal = backup.path().resolve("pg_wal");
        Optional<WalFiles.Segment> common =
                received.newest(
                        timeline,
                        file -> {
                            Path counterpart = wal.resolve(Disk.name(file));
                            return Files.exists(counterpart)
                                    && Files.mismatch(file, counterpart) < 0;
                        });
        if (common.isPresent()) {
            Disk.forEach(
                    standby.path().resolve("pg_wal"),
                    file -> {
                        if (SegmentNames.isSegment(file)
                                && SegmentNames.timeline(Disk.name(file)) == timeline
                                && file.compareTo(common.get().file()) > 0
                                && WalFiles.segment(file).isPresent()) {
                            Disk.copy(file, wal.resolve(Disk.name(file)));
                        }
                    });
        }
    }
}
