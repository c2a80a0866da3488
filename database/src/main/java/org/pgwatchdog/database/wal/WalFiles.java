package org.pgwatchdog.database.wal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.pgwatchdog.database.ControlFile;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.TimelineHistory;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.database.files.Disk;
import org.pgwatchdog.database.programs.ControlData;

/// Finds the end of the WAL in `pg_wal` without a running server. Reads a few pages only, because a failover waits for it.
///
/// Each page begins with its own LSN, which distinguishes it from a page of a recycled or preallocated segment. The layout
/// of page and record headers is the same from PostgreSQL 9.5 to 19. Checksums of records are not verified.
///
/// @param filesRead shows the progress of a search to another thread
/// @param pagesRead counts the pages that [WalPages] has read
public record WalFiles(DataDirectory data, AtomicLong filesRead, AtomicLong pagesRead) {
    /// A larger `pg_wal` is not listed if trying single names gives the answer.
    private static final int LISTED_MAX = 512;

    /// That search for history files ends after this many unused numbers, which is more than a [TimelineReservation] skips.
    private static final int TIMELINE_GAP_MAX = 128;

    /// A search among all segments sorts this many names at a time.
    private static final int BATCH = 4096;

    private static final Pattern HISTORY = Pattern.compile("[0-9A-F]{8}\\.history");

    private static final int PAGE_ADDRESS = 8;
    private static final int REMAINING_LENGTH = 16;
    private static final int SEGMENT_SIZE = 32;
    private static final int PAGE_SIZE = 36;
    private static final int SHORT_HEADER = 24;
    private static final int LONG_HEADER = 40;
    private static final int RECORD_HEADER = 24;

    /// The data of a checkpoint record has a header of two bytes, and begins with the redo point.
    private static final int REDO_POINT = RECORD_HEADER + 2;

    /// A segment that holds the WAL which its name promises.
    ///
    /// @param start the LSN of its first byte
    public record Segment(Path file, long start, int size, int pageSize) {}

    public WalFiles(DataDirectory data) {
        this(data, new AtomicLong(), new AtomicLong());
    }

    public boolean isLarge() throws IOException {
        AtomicLong count = new AtomicLong();
        return !Disk.allMatch(directory(), _ -> count.incrementAndGet() <= LISTED_MAX);
    }

    /// The newest segment of a timeline that matches. Recycled and preallocated files are left out.
    public Optional<Segment> newest(long timeline, DirectoryStream.Filter<Path> filter)
            throws IOException {
        List<Path> files =
                filesBefore(timeline, directory().resolve("%08X".formatted(timeline + 1)));
        while (!files.isEmpty()) {
            for (Path file : files) {
                filesRead.incrementAndGet();
                Optional<Segment> segment = segment(file);
                if (segment.isPresent() && filter.accept(file)) {
                    return segment;
                }
            }
            files = files.size() < BATCH ? List.of() : filesBefore(timeline, files.getLast());
        }
        return Optional.empty();
    }

    /// An upper bound for the end of the last complete record on this timeline. It is exact unless that record is damaged
    /// or is followed by an incomplete one that began on an earlier page.
    ///
    /// @return empty if there is no segment of this timeline
    public OptionalLong end(long timeline) throws IOException {
        Optional<Segment> last = isLarge() ? lastOfPrimary(timeline) : Optional.empty();
        if (last.isEmpty()) {
            last = newest(timeline, _ -> true);
        }
        return last.isPresent() ? OptionalLong.of(end(last.get())) : OptionalLong.empty();
    }

    /// The WAL of a primary has no gap after its last checkpoint, so a bisection finds its end.
    ///
    /// @return empty if the server was not a primary on this timeline
    private Optional<Segment> lastOfPrimary(long timeline) {
        try {
            ControlFile control = data.control();
            if (!control.isOfPrimary() || control.checkpoint().timeline() != timeline) {
                return Optional.empty();
            }
            SegmentNames names = names();
            long number = control.checkpoint().offset() / names.size();
            Optional<Segment> last = segment(directory().resolve(names.name(timeline, number)));
            for (long distance = 1L << 32; distance > 0 && last.isPresent(); distance /= 2) {
                Optional<Segment> later =
                        segment(directory().resolve(names.name(timeline, number + distance)));
                if (later.isPresent()) {
                    last = later;
                    number += distance;
                }
            }
            return last;
        } catch (IOException _) {
            return Optional.empty(); // A damaged data directory is listed instead.
        }
    }

    /// The timelines that have a history file, the highest number first. Those long before that of `pg_control` may be missing.
    public List<Long> timelinesWithHistory() throws IOException {
        if (!isLarge()) {
            return Disk.list(directory(), file -> HISTORY.matcher(Disk.name(file)).matches())
                    .reversed()
                    .stream()
                    .map(file -> SegmentNames.timeline(Disk.name(file)))
                    .toList();
        }
        List<Long> timelines = new ArrayList<>();
        long highest = data.control().checkpoint().timeline();
        for (long next = Math.max(1, highest - TIMELINE_GAP_MAX);
                next <= highest + TIMELINE_GAP_MAX;
                next++) {
            if (Files.exists(data.path().resolve(TimelineHistory.file(next)))) {
                timelines.addFirst(next);
                highest = Math.max(highest, next);
            }
        }
        return timelines;
    }

    private List<Path> filesBefore(long timeline, Path bound) throws IOException {
        String prefix = "%08X".formatted(timeline);
        return Disk.first(
                directory(),
                BATCH,
                Comparator.reverseOrder(),
                file -> {
                    filesRead.incrementAndGet();
                    return file.compareTo(bound) < 0
                            && Disk.name(file).startsWith(prefix)
                            && SegmentNames.isSegment(file);
                });
    }

    /// The names for this server's size of segments.
    public SegmentNames names() throws IOException {
        return new SegmentNames(anySegment().size());
    }

    /// A segment that shows this server's sizes of segments and pages.
    Segment anySegment() throws IOException {
        return findSegment()
                .orElseThrow(() -> new IOException(directory() + " has no WAL segment"));
    }

    Optional<Segment> findSegment() throws IOException {
        List<Segment> found = new ArrayList<>();
        boolean _ =
                Disk.allMatch(
                        directory(),
                        file -> {
                            if (SegmentNames.isSegment(file)) {
                                segment(file).ifPresent(found::add);
                            }
                            return found.isEmpty();
                        });
        return found.stream().findFirst();
    }

    /// Reads the redo point from the checkpoint record at this LSN. The record may continue on the next page or segment.
    public long redoPoint(long checkpoint) throws IOException {
        SegmentNames names = names();
        long timeline = ControlData.of(data).position().timeline();
        List<WalPosition> ancestors = TimelineHistory.read(data, timeline);
        ByteBuffer record =
                ByteBuffer.allocate(REDO_POINT + Long.BYTES).order(ByteOrder.nativeOrder());
        long lsn = checkpoint;
        while (record.hasRemaining()) {
            Path file = directory().resolve(names.name(timeline, ancestors, lsn / names.size()));
            Segment segment =
                    segment(file).orElseThrow(() -> new IOException("could not read " + file));
            if (lsn % segment.pageSize() == 0) {
                lsn += lsn == segment.start() ? LONG_HEADER : SHORT_HEADER;
            }
            int length =
                    (int)
                            Math.min(
                                    record.remaining(),
                                    segment.pageSize() - lsn % segment.pageSize());
            try (FileChannel channel = FileChannel.open(file)) {
                record.put(read(channel, lsn - segment.start(), length).array());
            }
            lsn += length;
        }
        return record.getLong(REDO_POINT);
    }

    Path directory() {
        return data.path().resolve("pg_wal");
    }

    /// Reads the header of a segment; empty if the file is missing, recycled or preallocated
    public static Optional<Segment> segment(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            ByteBuffer header = read(channel, 0, LONG_HEADER);
            String name = String.valueOf(file.getFileName());
            int size = header.getInt(SEGMENT_SIZE);
            int pageSize = header.getInt(PAGE_SIZE);
            long start =
                    (Long.parseLong(name.substring(8, 16), 16) << 32)
                            + Long.parseLong(name.substring(16), 16) * size;
            boolean valid =
                    pageSize >= 1 << 10
                            && pageSize <= 1 << 16
                            && size >= pageSize
                            && header.getLong(PAGE_ADDRESS) == start;
            return valid ? Optional.of(new Segment(file, start, size, pageSize)) : Optional.empty();
        } catch (NoSuchFileException _) {
            return Optional.empty(); // A running server has recycled it meanwhile.
        }
    }

    static long end(Segment segment) throws IOException {
        try (FileChannel channel = FileChannel.open(segment.file())) {
            int written = 0;
            int unwritten = segment.size() / segment.pageSize();
            while (unwritten - written > 1) {
                int middle = (written + unwritten) / 2;
                long offset = (long) middle * segment.pageSize();
                if (hasPage(channel, segment.start(), offset)) {
                    written = middle;
                } else {
                    unwritten = middle;
                }
            }
            long offset = (long) written * segment.pageSize();
            ByteBuffer page = read(channel, offset, segment.pageSize());
            return segment.start() + offset + used(page, offset == 0 ? LONG_HEADER : SHORT_HEADER);
        }
    }

    /// Whether the page at this offset has been written in the segment that begins at the LSN `start`.
    static boolean hasPage(FileChannel channel, long start, long offset) throws IOException {
        return read(channel, offset, SHORT_HEADER).getLong(PAGE_ADDRESS) == start + offset;
    }

    /// How many bytes of the last page belong to complete records. PostgreSQL fills the rest of a page with zeros.
    private static long used(ByteBuffer page, int header) {
        long next = aligned(header + Integer.toUnsignedLong(page.getInt(REMAINING_LENGTH)));
        if (next > page.capacity()) {
            return 0;
        }
        while (next < page.capacity()) {
            long length = Integer.toUnsignedLong(page.getInt((int) next));
            if (length < RECORD_HEADER || next + length > page.capacity()) {
                break;
            }
            next = aligned(next + length);
        }
        return next == header ? 0 : next;
    }

    private static long aligned(long offset) {
        return (offset + 7) & ~7L;
    }

    /// Bytes past the end of the file read as zeros.
    public static ByteBuffer read(FileChannel channel, long offset, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length).order(ByteOrder.nativeOrder());
        int count = 0;
        while (bytes.hasRemaining() && count >= 0) {
            count = channel.read(bytes, offset + bytes.position());
        }
        return bytes;
    }
}
