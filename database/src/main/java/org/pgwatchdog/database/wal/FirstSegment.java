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
import java.util.Optional;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.database.files.Disk;

/// The first WAL segment of a timeline on a standby. Up to the switch point, it is a copy of the parent timeline's segment.
///
/// The WAL receiver streams that part again, and recovery reads only the new file as soon as it exists. If the transfer is
/// interrupted, the file therefore hides WAL that the standby has already replayed. A promotion then ends in a PANIC, and a
/// start fails or never reaches a consistent state.
///
/// @param parent the segment of the parent timeline, which contains all WAL before the switch point
/// @param length the offset of the switch point in both files
public record FirstSegment(Path file, WalFiles.Segment parent, int length) {
    /// Disks write this many bytes atomically, so they are intact in each page that has a valid header.
    private static final int SECTOR = 512;

    /// Returns the segment, whether or not its file exists; empty if the server has not received all WAL before the switch point,
    /// or if the timeline begins with a new segment.
    public static Optional<FirstSegment> of(
            DataDirectory data, long timeline, List<WalPosition> history) throws IOException {
        SegmentNames names = new WalFiles(data).names();
        WalPosition switchPoint = history.getLast();
        long number = switchPoint.offset() / names.size();
        int length = (int) (switchPoint.offset() % names.size());
        Path directory = data.path().resolve("pg_wal");
        // A standby has no segment of an ancestor that ended where it began.
        for (WalPosition end : history.reversed()) {
            if (length == 0 || end.offset() != switchPoint.offset()) {
                break;
            }
            Optional<WalFiles.Segment> parent =
                    WalFiles.segment(directory.resolve(names.name(end.timeline(), number)));
            if (parent.isPresent() && WalFiles.end(parent.get()) >= end.offset()) {
                Path file = directory.resolve(names.name(timeline, number));
                return Optional.of(new FirstSegment(file, parent.get(), length));
            }
        }
        return Optional.empty();
    }

    /// Creates the file if it is missing. No WAL receiver may be running.
    public void create() throws IOException {
        if (!Files.exists(file)) {
            Disk.copy(parent.file(), file);
        }
    }

    /// Copies the pages before the switch point that an existing file lacks. A running WAL receiver writes the same bytes, and keeps
    /// the file open, so the file is changed in place.
    ///
    /// @return whether any page was missing
    public boolean complete() throws IOException {
        if (!Files.exists(file)) {
            return false;
        }
        try (FileChannel from = FileChannel.open(parent.file());
                FileChannel to =
                        FileChannel.open(
                                file,
                                StandardOpenOption.READ,
                                StandardOpenOption.WRITE,
                                LinkOption.NOFOLLOW_LINKS)) {
            List<Integer> missing = missingPages(from, to);
            if (missing.isEmpty()) {
                return false;
            }
            for (int offset : missing) {
                ByteBuffer page = read(from, offset, parent.pageSize());
                while (page.hasRemaining()) {
                    to.write(page, (long) offset + page.position());
                }
            }
            to.force(true);
            return true;
        }
    }

    /// Returns their offsets; none if the files have different WAL, because a timeline ID was used twice.
    private List<Integer> missingPages(FileChannel from, FileChannel to) throws IOException {
        List<Integer> missing = new ArrayList<>();
        for (int offset = 0; offset < length; offset += parent.pageSize()) {
            if (!WalFiles.hasPage(to, parent.start(), offset)) {
                missing.add(offset);
            } else if (!read(from, offset, SECTOR).equals(read(to, offset, SECTOR))) {
                return List.of();
            }
        }
        return missing;
    }

    private ByteBuffer read(FileChannel channel, int offset, int bytes) throws IOException {
        return WalFiles.read(channel, offset, Math.min(bytes, length - offset)).flip();
    }
}
