package org.pgwatchdog.database.wal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.database.ArchiveStatus;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.database.files.Disk;

/// An incomplete record at the end of a standby's WAL that continues in a later segment.
///
/// The standby requests that later segment from any server to which it connects. If a new timeline has branched off at the start of the
/// record, it thus skips the first WAL of that timeline, confirms commits that it cannot replay, and ends in a PANIC. No program of
/// PostgreSQL removes such a record, and `pg_rewind` finds nothing to rewind.
///
/// @param start the end of the last complete record
public record SplitRecord(WalFiles files, WalPosition start) {
    private static final int BLOCK = 1 << 20;

    /// Removes the record from a stopped server. The last segment goes first, so that an interruption leaves a shorter incomplete record.
    public void remove() throws IOException {
        SegmentNames names = files.names();
        List<Path> segments = new ArrayList<>();
        for (long number = start.offset() / names.size(); ; number++) {
            Path file = files.directory().resolve(names.name(start.timeline(), number));
            if (WalFiles.segment(file).isEmpty()) {
                break;
            }
            segments.add(file);
        }
        ArchiveStatus status = new ArchiveStatus(files.data());
        long kept = start.offset() % names.size();
        for (Path file : segments.reversed()) {
            // The first segment of the new timeline has the WAL before the record.
            status.markDone(Disk.name(file));
            if (kept > 0 && file.equals(segments.getFirst())) {
                eraseFrom(file, kept);
            } else {
                DurableFiles.delete(file);
            }
        }
    }

    /// The file is changed in place, because the disk may have no room for a copy.
    private static void eraseFrom(Path file, long offset) throws IOException {
        long size = Files.size(file);
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
            ByteBuffer zeros = ByteBuffer.allocate(BLOCK);
            for (long position = offset; position < size; ) {
                position +=
                        channel.write(
                                zeros.clear().limit((int) Math.min(BLOCK, size - position)),
                                position);
            }
            channel.force(true);
        }
    }
}
