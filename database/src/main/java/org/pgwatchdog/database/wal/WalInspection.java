package org.pgwatchdog.database.wal;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.pgwatchdog.database.TimelineHistory;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.database.files.Timeouts;
import org.pgwatchdog.database.programs.ControlData;
import org.pgwatchdog.database.timeline.KnownVersions;
import org.pgwatchdog.database.timeline.WalContents;

/// Implements [WalContents]. It finds the end of the WAL from the last written page backward, so that damage before that page hides
/// nothing. Such damage is noticed when replay reaches it.
///
/// @param name limits the threads that wait for this server's disk
public record WalInspection(WalFiles files, String name, WalSearchCache cache)
        implements WalContents {
    private static final Duration STALL_MAX = Duration.ofSeconds(10);

    /// A search for a record ends this far before its starting point.
    private static final long SEARCH_BYTES_MAX = 256 << 20;

    private record End(long lsn, boolean split) {}

    @Override
    public boolean isReadable() throws IOException {
        return KnownVersions.includes(files.data().version());
    }

    @Override
    public Extent afterReplay(WalPosition replayed, long received) throws IOException {
        return cached(List.of(replayed, received), () -> Optional.of(findAfter(replayed, received)))
                .orElseThrow();
    }

    private Extent findAfter(WalPosition replayed, long received) throws IOException {
        long timeline = latestTimeline(replayed);
        End end;
        try (WalPages pages = new WalPages(files, timeline)) {
            long from = Math.max(replayed.offset(), beginningOf(timeline));
            // A standby reports the end of an abandoned record as received, also after it has
            // removed that record.
            boolean applies = timeline == replayed.timeline() || hasSegmentBefore(pages, received);
            end = end(pages, from, pages.lastPageFrom(from), applies ? received : 0);
        }
        // A WAL receiver may have been writing, so the next record is read last.
        boolean damaged;
        try (WalPages pages = new WalPages(files, timeline)) {
            damaged =
                    end.lsn() > replayed.offset()
                            && !new WalCursor(pages, replayed.offset()).next();
        }
        if (files.data().control().checkpoint().offset() > replayed.offset()) {
            throw new IOException("a restartpoint may have removed the WAL at " + replayed);
        }
        return extent(timeline, end, damaged);
    }

    @Override
    public Optional<Extent> near(WalPosition estimate) throws IOException {
        return cached(estimate, () -> findNear(estimate));
    }

    private Optional<Extent> findNear(WalPosition estimate) throws IOException {
        if (!isReadable() || files.findSegment().isEmpty()) {
            return Optional.empty();
        }
        long timeline = estimate.timeline();
        long from =
                Math.max(ControlData.of(files.data()).position().offset(), beginningOf(timeline));
        try (WalPages pages = new WalPages(files, timeline)) {
            long last = pages.lastPageFrom(Math.max(from, estimate.offset() - 1));
            last = pages.read(last).isPresent() ? last : pages.lastPageFrom(from);
            return pages.read(last).isPresent()
                    ? Optional.of(extent(timeline, end(pages, from, last, 0), false))
                    : Optional.empty();
        }
    }

    @Override
    public boolean isIntact(long replayed, WalPosition to) throws IOException {
        return !isReadable()
                || limited(() ->
                        reaches(
                                replayed > 0
                                        ? replayed
                                        : ControlData.of(files.data()).position().offset(),
                                to,
                                _ -> true));
    }

    @Override
    public boolean mayHaveCommit(long from, WalPosition to, Instant since) throws IOException {
        return !isReadable()
                || limited(() ->
                        !reaches(
                                from,
                                to,
                                record ->
                                        !record.isCommit() || record.commitTime().isBefore(since)));
    }

    @Override
    public Optional<Instant> lastCommit(WalPosition end) throws IOException {
        return limited(() -> {
            var last = new AtomicReference<Optional<Instant>>(Optional.empty());
            boolean _ =
                    readLastSegment(
                            end,
                            WalCursor::isCommit,
                            record -> last.set(Optional.of(record.commitTime())));
            return last.get().filter(time -> !time.equals(Instant.MAX));
        });
    }

    @Override
    public OptionalLong checksum(WalPosition end) throws IOException {
        return limited(() -> {
            var sum = new CRC32C();
            return readLastSegment(end, _ -> true, record -> record.addHeaderTo(sum))
                    ? OptionalLong.of(sum.getValue())
                    : OptionalLong.empty();
        });
    }

    /// Reads the wanted records of the last segment in which one begins that is complete at this position.
    ///
    /// @return whether there is such a segment
    private boolean readLastSegment(
            WalPosition end, Predicate<WalCursor> wanted, Consumer<WalCursor> reader)
            throws IOException {
        if (!isReadable()) {
            return false;
        }
        try (WalPages pages = new WalPages(files, end.timeline())) {
            long earliest = Math.max(0, end.offset() - SEARCH_BYTES_MAX);
            boolean found = false;
            for (long to = end.offset();
                    !found && to > earliest;
                    to = (to - 1) / pages.segmentSize() * pages.segmentSize()) {
                long first = firstRecordOfSegment(pages, to);
                if (first < 0) {
                    return false;
                }
                WalCursor cursor = new WalCursor(pages, first);
                while (cursor.end() < to && cursor.next() && cursor.end() <= end.offset()) {
                    if (wanted.test(cursor)) {
                        reader.accept(cursor);
                        found = true;
                    }
                }
            }
            return found;
        }
    }

    /// The start of the first record in the segment that has the byte before this LSN. Returns that LSN if no record begins before
    /// it, and a negative value if a page is missing.
    private static long firstRecordOfSegment(WalPages pages, long to) throws IOException {
        for (long start = (to - 1) / pages.segmentSize() * pages.segmentSize();
                start < to;
                start += pages.pageSize()) {
            long first = pages.read(start).map(WalPages.Page::firstRecord).orElse(-1L);
            if (first < start + pages.pageSize()) {
                return first;
            }
        }
        return to;
    }

    private static boolean hasSegmentBefore(WalPages pages, long lsn) throws IOException {
        return lsn > 0 && pages.read(lsn - 1 - (lsn - 1) % pages.segmentSize()).isPresent();
    }

    /// Whether all records between the two positions are valid and satisfy the condition.
    private boolean reaches(long from, WalPosition to, Predicate<WalCursor> condition)
            throws IOException {
        try (WalPages pages = new WalPages(files, to.timeline())) {
            WalCursor cursor = new WalCursor(pages, from);
            while (cursor.end() < to.offset()) {
                if (!cursor.next() || !condition.test(cursor)) {
                    return false;
                }
            }
            return true;
        }
    }

    /// The latest timeline that continues this position, and of which the server has WAL.
    private long latestTimeline(WalPosition replayed) throws IOException {
        for (long timeline : files.timelinesWithHistory()) {
            if (timeline > replayed.timeline()
                    && TimelineHistory.leads(
                            TimelineHistory.read(files.data(), timeline),
                            replayed,
                            Long.MAX_VALUE)) {
                long beginning = beginningOf(timeline);
                try (WalPages pages = new WalPages(files, timeline)) {
                    if (end(pages, beginning, pages.lastPageFrom(beginning), 0).lsn() > beginning) {
                        return timeline;
                    }
                }
            }
        }
        return replayed.timeline();
    }

    private long beginningOf(long timeline) throws IOException {
        List<WalPosition> history = TimelineHistory.read(files.data(), timeline);
        return history.isEmpty() ? 0 : history.getLast().offset();
    }

    /// Returns the end of the last valid record, or of any later WAL that cannot be the beginning of an incomplete record.
    ///
    /// @param from the start or the end of a record, before which nothing is read
    private static End end(WalPages pages, long from, long lastPage, long received)
            throws IOException {
        WalCursor tail = lastRecords(pages, from, lastPage);
        long explained = tail.incompleteUpTo();
        long end = lastPage > explained ? lastPage : tail.end();
        // A damaged record can be followed by valid ones on the same page.
        WalPages.Page page = pages.read(lastPage).orElse(null);
        for (long lsn = Math.max(explained, lastPage) + WalCursor.ALIGNMENT;
                page != null && lsn < lastPage + pages.pageSize();
                lsn += WalCursor.ALIGNMENT) {
            if (WalCursor.linksBack(page, lsn, tail.end())) {
                WalCursor later = new WalCursor(pages, lsn);
                end = later.next() ? Math.max(end, later.end()) : end;
            }
        }
        end = received > explained ? Math.max(end, received) : end;
        return new End(end, end == tail.end() && tail.isSplit());
    }

    /// Returns a cursor that has read all valid records from the last page on which one begins.
    private static WalCursor lastRecords(WalPages pages, long from, long lastPage)
            throws IOException {
        for (long start = lastPage; start > from; start -= pages.pageSize()) {
            long first = pages.read(start).map(WalPages.Page::firstRecord).orElse(Long.MAX_VALUE);
            if (first < start + pages.pageSize()) {
                WalCursor cursor = new WalCursor(pages, first);
                if (cursor.readAll()) {
                    return cursor;
                }
            }
        }
        WalCursor cursor = new WalCursor(pages, from);
        boolean _ = cursor.readAll();
        return cursor;
    }

    private Extent extent(long timeline, End end, boolean damaged) throws IOException {
        return new Extent(
                new WalPosition(timeline, end.lsn()),
                TimelineHistory.read(files.data(), timeline),
                damaged,
                end.split());
    }

    private Optional<Extent> cached(Object question, Callable<Optional<Extent>> search)
            throws IOException {
        return limited(() -> cache.get(files, question, search));
    }

    private <T> T limited(Callable<T> work) throws IOException {
        return Timeouts.files(name, STALL_MAX, files.filesRead()::get, work);
    }
}
