package org.pgwatchdog.database.wal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.database.files.Disk;
import org.pgwatchdog.database.timeline.WalContents.Extent;

/// Keeps the result of a long search for the end of a server's WAL while its files are unchanged. Thread-safe.
///
/// A search reads the whole last record, which can have 1 GB. If every report of the server repeated it, none might arrive in time, and a
/// failover would wait for that server indefinitely. After a long search, further ones therefore run one at a time, and reuse the result.
public final class WalSearchCache {
    /// A search is long if it reads more pages than this.
    static final long SHORT_SEARCH_MAX = 4096;

    /// A file that is more recent could be written again without getting another modification time.
    private static final Duration AGE_MIN = Duration.ofSeconds(2);

    private final ReentrantLock lock = new ReentrantLock();
    private volatile boolean lastWasLong;

    /// The progress of the search that holds the lock.
    private volatile AtomicLong progress = new AtomicLong();

    private @Nullable Entry entry;

    /// @param files a hash of the names and modification times in `pg_wal`
    private record Key(Object question, long files) {}

    private record Entry(Key key, Optional<Extent> result) {}

    /// Returns the result of this search, or of an earlier one with an equal question.
    Optional<Extent> get(WalFiles files, Object question, Callable<Optional<Extent>> search)
            throws Exception {
        if (!lastWasLong) {
            return measure(files, search);
        }
        while (!lock.tryLock(1, TimeUnit.SECONDS)) {
            // The caller's time limit is renewed for as long as the other search advances.
            files.filesRead().set(progress.get());
        }
        try {
            progress = files.filesRead();
            Optional<Key> key = keyOf(files, question);
            if (entry != null && key.equals(Optional.of(entry.key()))) {
                return entry.result();
            }
            Optional<Extent> result = measure(files, search);
            entry = key.map(it -> new Entry(it, result)).orElse(null);
            return result;
        } finally {
            lock.unlock();
        }
    }

    private Optional<Extent> measure(WalFiles files, Callable<Optional<Extent>> search)
            throws Exception {
        long before = files.pagesRead().get();
        Optional<Extent> result = search.call();
        lastWasLong = files.pagesRead().get() - before > SHORT_SEARCH_MAX;
        return result;
    }

    /// Returns no key while the files are changing.
    private static Optional<Key> keyOf(WalFiles files, Object question) throws IOException {
        Instant now = Instant.now();
        var hash = new AtomicLong();
        try {
            boolean settled =
                    Disk.allMatch(
                            files.directory(),
                            file -> {
                                files.filesRead().incrementAndGet();
                                FileTime written = Files.getLastModifiedTime(file);
                                hash.addAndGet(hashOf(file, written));
                                Duration age = Duration.between(written.toInstant(), now);
                                return age.abs().compareTo(AGE_MIN) > 0;
                            });
            return settled ? Optional.of(new Key(question, hash.get())) : Optional.empty();
        } catch (NoSuchFileException _) {
            return Optional.empty(); // The server has just recycled a segment.
        }
    }

    private static long hashOf(Path file, FileTime written) {
        return written.to(TimeUnit.NANOSECONDS) * (2L * Disk.name(file).hashCode() + 1);
    }
}
