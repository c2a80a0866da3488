package org.pgwatchdog.database.wal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.database.TimelineHistory;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.database.files.Disk;

/// Reads the WAL pages along the history of one timeline. The layout of their headers is the same from PostgreSQL 9.5 to 19, except for one flag. Only
/// one thread may use an instance.
final class WalPages implements AutoCloseable {
    private static final int FLAGS = 2;
    private static final int TIMELINE = 4;
    private static final int ADDRESS = 8;
    private static final int REMAINING_LENGTH = 16;
    private static final int SHORT_HEADER = 24;
    private static final int LONG_HEADER = 40;
    private static final int CONTINUES_RECORD = 1;

    /// `XLP_FIRST_IS_OVERWRITE_CONTRECORD`. Up to PostgreSQL 18, the other value marks nearly every page.
    private static final int ABANDONS_RECORD = 8;

    private static final int ABANDONS_RECORD_SINCE_19 = 4;

    /// `XLOG_PAGE_MAGIC` of PostgreSQL 18.
    private static final int MAGIC_18 = 0xD118;

    /// The search for the last page examines every page in this many bytes after a gap, and then one page at each such distance.
    private static final int WINDOW = 1 << 20;

    /// It examines this many pages at the start of each later segment.
    private static final int FIRST_PAGES = 8;

    /// Files that are more segments ahead are ignored. With the default size, these are 256 TB of WAL.
    private static final int SEGMENTS_MAX = 1 << 24;

    private final WalFiles files;
    private final SegmentNames names;
    private final int pageSize;
    private final long timeline;
    private final List<WalPosition> history;
    private long openSegment = -1;
    private @Nullable FileChannel channel;
    private @Nullable Page last;

    /// A page that PostgreSQL has written at this LSN.
    record Page(long start, int headerLength, ByteBuffer bytes) {
        /// How many bytes remain of a record that began on an earlier page.
        long remaining() {
            return (bytes.getShort(FLAGS) & CONTINUES_RECORD) == 0
                    ? 0
                    : Integer.toUnsignedLong(bytes.getInt(REMAINING_LENGTH));
        }

        /// The LSN after the header and the rest of such a record. It lies beyond this page if no record begins here.
        long firstRecord() {
            return start
                    + headerLength
                    + Math.ceilDiv(remaining(), WalCursor.ALIGNMENT) * WalCursor.ALIGNMENT;
        }

        /// Whether a crash has left the preceding record incomplete, and the WAL continues here without it.
        boolean abandonsRecord() {
            boolean isLater = Short.toUnsignedInt(bytes.getShort(0)) > MAGIC_18;
            return (bytes.getShort(FLAGS) & (isLater ? ABANDONS_RECORD_SINCE_19 : ABANDONS_RECORD))
                    != 0;
        }
    }

    WalPages(WalFiles files, long timeline) throws IOException {
        WalFiles.Segment sample = files.anySegment();
        this.files = files;
        this.names = new SegmentNames(sample.size());
        this.pageSize = sample.pageSize();
        this.timeline = timeline;
        this.history = TimelineHistory.read(files.data(), timeline);
    }

    int pageSize() {
        return pageSize;
    }

    long segmentSize() {
        return names.size();
    }

    long startOfPage(long lsn) {
        return lsn - lsn % pageSize;
    }

    /// Returns the page with this LSN; empty if it has not been written or its header is damaged.
    Optional<Page> read(long lsn) throws IOException {
        long start = startOfPage(lsn);
        if (last == null || last.start() != start) {
            int header = start % names.size() == 0 ? LONG_HEADER : SHORT_HEADER;
            last =
                    readIfWritten(start, pageSize)
                            .map(bytes -> new Page(start, header, bytes))
                            .orElse(null);
        }
        return Optional.ofNullable(last);
    }

    /// Returns the start of the last written page, even beyond a gap; that of the page with this LSN if there is no later one.
    long lastPageFrom(long lsn) throws IOException {
        long page = Math.max(startOfPage(lsn), lastSegmentAfter(lsn));
        for (long later = anyPageAfter(page); later > page; later = anyPageAfter(page)) {
            page = later;
        }
        return page;
    }

    /// Returns a written page of the last segment after this LSN that has one; zero if there is none. The directory is listed, because any
    /// number of segments can be missing in between.
    private long lastSegmentAfter(long lsn) throws IOException {
        long first = lsn / names.size() + 1;
        BitSet present = new BitSet();
        Disk.forEach(
                files.directory(),
                file -> {
                    files.filesRead().incrementAndGet();
                    if (SegmentNames.isSegment(file)) {
                        long distance = names.number(Disk.name(file)) - first;
                        if (distance >= 0 && distance < SEGMENTS_MAX) {
                            present.set((int) distance);
                        }
                    }
                });
        for (int distance = present.length() - 1;
                distance >= 0;
                distance = present.previousSetBit(distance - 1)) {
            for (long index = 0; index < FIRST_PAGES; index++) {
                long page = (first + distance) * names.size() + index * pageSize;
                if (isWritten(page)) {
                    return page;
                }
            }
        }
        return 0;
    }

    /// Tries distant pages first, so that a segment is crossed in a few steps.
    ///
    /// @return the given page if there is none
    private long anyPageAfter(long page) throws IOException {
        long segment = page - page % names.size();

        for (long next = segment + names.size() - WINDOW; next > page; next -= WINDOW) {
            if (isWritten(next)) {
                return next;
            }
        }
        long next = page + WINDOW;
        while (next > page && !isWritten(next)) {
            next -= pageSize;
        }
        return next;
    }

    private boolean isWritten(long page) throws IOException {
        return readIfWritten(page, SHORT_HEADER).isPresent();
    }

    /// A recycled segment has pages with earlier addresses. After a timeline switch, it can also have pages with the right address
    /// that belong to the abandoned end of the parent timeline.
    private Optional<ByteBuffer> readIfWritten(long page, int length) throws IOException {
        FileChannel file = open(page / names.size());
        if (file == null) {
            return Optional.empty();
        }
        files.filesRead().incrementAndGet();
        files.pagesRead().incrementAndGet();
        ByteBuffer bytes = WalFiles.read(file, page % names.size(), length);
        boolean written =
                bytes.getLong(ADDRESS) == page
                        && (history.isEmpty()
                                || Integer.toUnsignedLong(bytes.getInt(TIMELINE))
                                        >= timelineOf(page));
        return written ? Optional.of(bytes) : Optional.empty();
    }

    /// The timeline on which the byte at this LSN was written.
    private long timelineOf(long lsn) {
        for (WalPosition end : history) {
            if (lsn < end.offset()) {
                return end.timeline();
            }
        }
        return timeline;
    }

    private @Nullable FileChannel open(long segment) throws IOException {
        if (segment != openSegment) {
            close();
            openSegment = segment;
            try {
                channel =
                        FileChannel.open(
                                files.directory().resolve(names.name(timeline, history, segment)));
            } catch (NoSuchFileException _) {
                return null;
            }
        }
        return channel;
    }

    @Override
    public void close() throws IOException {
        if (channel != null) {
            channel.close();
            channel = null;
        }
    }
}
