package org.pgwatchdog.database.files;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pgwatchdog.command.CFunction;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.database.configuration.MemoryInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes the dirty pages of a server's large relation files from the kernel's cache to the disk, in small portions.
///
/// A checkpoint syncs each file as a whole. That can queue a gigabyte at the disk, and commits wait behind it for seconds. Here they
/// wait for one or two portions. Nothing depends on the result, because the checkpoint writes whatever is left. An instance is used once.
public final class Writeback {
    private static final Logger LOG = LoggerFactory.getLogger(Writeback.class);

    /// A disk of 125 MB/s needs 32 ms for this amount.
    static final long PORTION_BYTES = 4 << 20;

    /// If the host has fewer dirty bytes, the files are not examined.
    private static final long DIRTY_BYTES_MIN = 128 << 20;

    /// By default, the kernel writes a page after this time anyway (`vm.dirty_expire_centisecs`).
    private static final Duration TOTAL_MAX = Duration.ofSeconds(30);

    /// The counter includes the other disks of the host, so it need not fall.
    private static final Duration PORTION_MAX = Duration.ofMillis(100);

    private static final Duration POLL = Duration.ofMillis(2);

    /// A file that has not changed for this time is assumed to have no dirty pages.
    private static final Duration CLEAN_AGE = Duration.ofMinutes(10);

    /// A segment of the main fork of a relation that is not temporary.
    private static final Pattern SEGMENT = Pattern.compile("(\\d+)(\\.\\d+)?");

    private static final CFunction OPEN = CFunction.named("open");
    private static final CFunction CLOSE = CFunction.named("close");
    private static final CFunction SYNC_FILE_RANGE = CFunction.named("sync_file_range");
    private static final int READ_ONLY_CLOSE_ON_EXEC = 02000000;

    /// The flags that wait must not be used, and neither must `fsync`. They would consume a write error, which Linux then no longer
    /// reports to the checkpointer.
    private static final int SYNC_FILE_RANGE_WRITE = 2;

    private final Path data;
    private final MemoryInfo memory;
    private final TimeLimit time = new TimeLimit(TOTAL_MAX);
    private final Instant cleanBefore = Instant.now().minus(CLEAN_AGE);
    private long portions;

    Writeback(Path data, Path meminfo) {
        this.data = data;
        this.memory = new MemoryInfo(meminfo);
    }

    /// Returns within the time limit even if the disk hangs.
    public static void attempt(Path data) {
        try {
            var writeback = new Writeback(data, MemoryInfo.OF_HOST.file());
            var _ = Timeouts.answer(Timeouts.begin(writeback::run), TOTAL_MAX);
        } catch (IOException e) {
            LOG.debug("the dirty pages of {} are left to the checkpoint", data, e);
        }
    }

    /// Returns the number of portions that the kernel has accepted, including those that had no dirty pages.
    long run() throws IOException {
        if (bytes("Dirty") >= DIRTY_BYTES_MIN) {
            visitEntries(data.resolve("base"));
            Disk.forEach(data.resolve("pg_tblspc"), this::visitEntries);
        }
        return portions;
    }

    private void visitEntries(Path directory) throws IOException {
        boolean _ =
                Disk.allMatch(
                        directory,
                        entry -> {
                            visit(entry);
                            return !time.spent();
                        });
    }

    private void visit(Path file) throws IOException {
        try {
            BasicFileAttributes attributes = Disk.attributes(file);
            if (attributes.isDirectory()) {
                visitEntries(file);
            } else if (attributes.size() > PORTION_BYTES
                    && attributes.lastModifiedTime().toInstant().isAfter(cleanBefore)
                    && isPermanentRelation(file)) {
                write(file, attributes.size());
            }
        } catch (NoSuchFileException | AccessDeniedException _) {
            // The server has removed it, or it is the lost+found of a tablespace.
        }
    }

    private static boolean isPermanentRelation(Path file) {
        Matcher name = SEGMENT.matcher(Disk.name(file));
        return name.matches() && !Files.exists(file.resolveSibling(name.group(1) + "_init"));
    }

    private void write(Path file, long size) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment errno = arena.allocate(Linker.Option.captureStateLayout());
            long name = arena.allocateFrom(file.toString()).address();
            int descriptor = (int) OPEN.call(errno, name, READ_ONLY_CLOSE_ON_EXEC, 0, 0, 0, 0);
            if (descriptor < 0) {
                return;
            }
            try {
                for (long offset = 0; offset < size && !time.spent(); offset += PORTION_BYTES) {
                    long queued = bytes("Writeback");
                    long result =
                            SYNC_FILE_RANGE.call(
                                    errno,
                                    descriptor,
                                    offset,
                                    PORTION_BYTES,
                                    SYNC_FILE_RANGE_WRITE,
                                    0,
                                    0);
                    if ((int) result != 0) {
                        return;
                    }
                    portions++;
                    if (bytes("Writeback") > queued) {
                        awaitShortQueue();
                    }
                }
            } finally {
                long _ = CLOSE.call(errno, descriptor, 0, 0, 0, 0, 0);
            }
        }
    }

    private void awaitShortQueue() throws IOException {
        boolean _ = Waits.until(PORTION_MAX, POLL, () -> bytes("Writeback") <= PORTION_BYTES);
    }

    private long bytes(String counter) throws IOException {
        return memory.value(counter) * 1024;
    }
}
