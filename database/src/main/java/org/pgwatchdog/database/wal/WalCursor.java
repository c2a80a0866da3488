package org.pgwatchdog.database.wal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.zip.CRC32C;

/// Reads consecutive WAL records, and verifies their lengths, links and checksums as PostgreSQL's recovery does. `pg_waldump` is no
/// substitute, because it neither follows timelines nor looks beyond an invalid record. Only one thread may use an instance.
final class WalCursor {
    /// Records begin at multiples of this many bytes.
    static final int ALIGNMENT = 8;

    private static final int HEADER = 24;
    private static final int PREVIOUS = 8;
    private static final int INFO = 16;
    private static final int RESOURCE_MANAGER = 17;
    private static final int CHECKSUM = 20;
    private static final int XLOG = 0;
    private static final int SWITCH = 0x40;
    private static final int TRANSACTION = 1;

    /// `COMMIT`, `PREPARE` and `COMMIT_PREPARED`.
    private static final Set<Integer> COMMITS = Set.of(0x00, 0x10, 0x30);

    private static final int PREPARE = 0x10;

    /// The offset of `prepared_at` in `xl_xact_prepare`. The data of a commit begins with its time.
    private static final int PREPARED_AT = 16;

    /// The sizes of the headers before a record's main data, by their first byte (`xlogrecord.h`). The last two announce that data.
    private static final Map<Integer, Integer> DATA_HEADERS =
            Map.of(252, 5, 253, 3, 254, 5, 255, 2);

    private static final int MAIN_DATA = 254;
    private static final Instant POSTGRES_EPOCH = Instant.parse("2000-01-01T00:00:00Z");

    /// The first bytes after the header, which include the time of a commit.
    private final ByteBuffer body = ByteBuffer.allocate(64).order(ByteOrder.nativeOrder());

    private final WalPages pages;
    private final ByteBuffer header = ByteBuffer.allocate(HEADER).order(ByteOrder.nativeOrder());

    /// The start of the last record that was read; zero before the first one.
    private long start;

    private long end;
    private long lastPage;

    private record Span(long start, long end) {}

    /// @param from the start or the end of a record
    WalCursor(WalPages pages, long from) {
        this.pages = pages;
        this.end = from;
    }

    /// The end of the last record that was read, as `pg_last_wal_replay_lsn()` would show it.
    long end() {
        return end;
    }

    /// After [#next] has failed: the LSN up to which the bytes may be the beginning of an incomplete record.
    long incompleteUpTo() {
        return Math.max(end, lastPage);
    }

    /// After [#next] has failed: whether the incomplete record reaches the end of the segment in which it begins.
    boolean isSplit() {
        return lastPage / pages.segmentSize() > end / pages.segmentSize();
    }

    /// Whether the bytes at this LSN could be the header of a record that follows one at or after `earliest`.
    static boolean linksBack(WalPages.Page page, long lsn, long earliest) {
        int offset = (int) (lsn - page.start());
        long link =
                offset + HEADER <= page.bytes().capacity()
                        ? page.bytes().getLong(offset + PREVIOUS)
                        : -1;
        return link >= earliest && link < lsn;
    }

    /// After [#next] has succeeded: whether that record has committed or prepared a transaction.
    boolean isCommit() {
        return header.get(RESOURCE_MANAGER) == TRANSACTION
                && COMMITS.contains(header.get(INFO) & 0x70);
    }

    /// After [#next] has succeeded: adds the header of that record, which contains the checksum of its data.
    void addHeaderTo(CRC32C sum) {
        sum.update(header.array());
    }

    /// The time in the record for which [#isCommit] is true; [Instant#MAX] if its layout is unknown.
    Instant commitTime() {
        int offset = 0;
        int id = 0;
        while (id < MAIN_DATA && offset < body.position()) {
            id = Byte.toUnsignedInt(body.get(offset));
            offset += DATA_HEADERS.getOrDefault(id, body.capacity());
        }
        offset += (header.get(INFO) & 0x70) == PREPARE ? PREPARED_AT : 0;
        return offset + Long.BYTES > body.position()
                ? Instant.MAX
                : POSTGRES_EPOCH.plus(body.getLong(offset), ChronoUnit.MICROS);
    }

    /// Reads the next record.
    ///
    /// @return false if it is missing, incomplete or invalid
    boolean next() throws IOException {
        Optional<Span> record = read(end);
        if (record.isEmpty() || !isLinked(record.get())) {
            return false;
        }
        start = record.get().start();
        end = record.get().end();
        return true;
    }

    /// Reads records for as long as they are valid.
    ///
    /// @return whether there was one
    boolean readAll() throws IOException {
        boolean found = false;
        while (next()) {
            found = true;
        }
        return found;
    }

    /// A WAL receiver leaves the rest of a page as it was, so old records with valid checksums can follow the last one. They come from a
    /// recycled segment, or from the page of a switch point, with which `XLogFileCopy` fills the first segment of a timeline. Their links
    /// point to an earlier page, as otherwise only that of a page's first record does.
    private boolean isLinked(Span record) throws IOException {
        long link = header.getLong(PREVIOUS);
        if (start > 0 || link < 0 || link >= record.start()) {
            return start > 0 && link == start;
        }
        WalPages.Page page = pages.read(record.start()).orElse(null);
        if (page == null || record.start() != page.firstRecord()) {
            return page != null && link >= page.start();
        }
        // The previous record may have been damaged or removed.
        return page.remaining() == 0
                || new WalCursor(pages, link)
                        .read(link)
                        .map(previous -> previous.end() == record.start())
                        .orElse(record.start() - link <= pages.segmentSize());
    }

    private Optional<Span> read(long from) throws IOException {
        lastPage = pages.startOfPage(from);
        WalPages.Page page = pages.read(from).orElse(null);
        if (page == null || from % ALIGNMENT != 0) {
            return Optional.empty();
        }
        int offset = Math.max((int) (from - page.start()), page.headerLength());
        long first = page.start() + offset;
        long remaining = Integer.toUnsignedLong(page.bytes().getInt(offset));
        if (remaining < HEADER) {
            return Optional.empty();
        }
        CRC32C checksum = new CRC32C();
        header.clear();
        body.clear();
        while (true) {
            int length = (int) Math.min(remaining, pages.pageSize() - offset);
            int ofHeader = Math.min(length, header.remaining());
            header.put(page.bytes().array(), offset, ofHeader);
            body.put(
                    page.bytes().array(),
                    offset + ofHeader,
                    Math.min(length - ofHeader, body.remaining()));
            checksum.update(page.bytes().array(), offset + ofHeader, length - ofHeader);
            remaining -= length;
            if (remaining == 0) {
                return verified(new Span(first, page.start() + offset + length), checksum);
            }
            lastPage += pages.pageSize();
            page = pages.read(lastPage).orElse(null);
            if (page != null && page.abandonsRecord()) {
                return read(lastPage);
            }
            if (page == null || page.remaining() != remaining) {
                return Optional.empty();
            }
            offset = page.headerLength();
        }
    }

    /// A WAL switch takes the rest of its segment.
    private Optional<Span> verified(Span record, CRC32C checksum) {
        checksum.update(header.array(), 0, CHECKSUM);
        boolean switches =
                header.get(RESOURCE_MANAGER) == XLOG && (header.get(INFO) & 0xF0) == SWITCH;
        long unit = switches ? pages.segmentSize() : ALIGNMENT;
        return (int) checksum.getValue() == header.getInt(CHECKSUM)
                ? Optional.of(new Span(record.start(), Math.ceilDiv(record.end(), unit) * unit))
                : Optional.empty();
    }
}
