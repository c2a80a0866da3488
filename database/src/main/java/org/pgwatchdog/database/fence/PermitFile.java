package org.pgwatchdog.database.fence;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.database.files.Timeouts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The end of the permit where the guard and the next process find it: a small file, which `primary-fence.sh`
/// reads, too. A renewal is written in the background, so that a hanging disk does not block the caller. The file may
/// therefore show the end of the previous renewal.
///
/// It has the end, the start of the newest fence, which tells that one from all others, both in nanoseconds since boot, and
/// the id of that boot. Thread-safe.
public final class PermitFile {
    public static final String NAME = "primary-fence.permit";

    private static final Logger LOG = LoggerFactory.getLogger(PermitFile.class);

    /// How long [#flush] waits for the disk.
    private static final Duration FLUSH_MAX = Duration.ofSeconds(2);

    /// A renewal ends earlier than the previous one if the answer to a beacon was delayed. The leader still honours the later end,
    /// so the file may keep it for a moment. A permit shrinks by more than this only if the leader has shortened its lease.
    private static final long JITTER_NANOS = 2_000_000_000;

    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");
    private static final int BOOT = 2 * Long.BYTES;

    /// Not a channel, which an interrupt would close.
    private final RandomAccessFile file;

    private final AtomicBoolean writing = new AtomicBoolean();
    private volatile long wanted;

    /// The end that the file has, or that is being written to it.
    private volatile long stored;

    /// Whether the last write failed. Guarded by this.
    private boolean failing;

    private PermitFile(RandomAccessFile file, long end) {
        this.file = file;
        this.wanted = end;
        this.stored = end;
    }

    /// What the last process left.
    ///
    /// @param exists whether there was one
    /// @param end the end of its permit, in nanoseconds since boot; 0 if that was before the last boot
    public record Last(boolean exists, long end) {}

    public static Last last(Path directory) throws IOException {
        Path file = directory.resolve(NAME);
        if (!Files.exists(file)) {
            return new Last(false, 0);
        }
        byte[] bytes = Files.readAllBytes(file);
        byte[] boot = boot();
        boolean same =
                bytes.length == BOOT + boot.length
                        && ByteBuffer.wrap(bytes, BOOT, boot.length).equals(ByteBuffer.wrap(boot));
        return new Last(
                true, same ? ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder()).getLong() : 0);
    }

    /// Takes the file over.
    ///
    /// @param end the end of the permit from now on
    /// @param owner the start of this fence
    public static PermitFile open(Path directory, long end, long owner) throws IOException {
        byte[] boot = boot();
        ByteBuffer content =
                ByteBuffer.allocate(BOOT + boot.length)
                        .order(ByteOrder.nativeOrder())
                        .putLong(end)
                        .putLong(owner)
                        .put(boot)
                        .flip();
        try (FileChannel file =
                FileChannel.open(
                        directory.resolve(NAME),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE)) {
            boolean isNew = file.size() == 0;
            file.write(content, 0);
            file.truncate(content.capacity());
            if (isNew) {
                // After a reboot, only the existence of the file matters.
                DurableFiles.syncName(directory.resolve(NAME));
            }
        }
        return new PermitFile(new RandomAccessFile(directory.resolve(NAME).toFile(), "rw"), end);
    }

    public static byte[] boot() throws IOException {
        return Files.readString(BOOT_ID, StandardCharsets.US_ASCII)
                .strip()
                .getBytes(StandardCharsets.US_ASCII);
    }

    /// Sets the end. Waits for the disk only if the permit is shortened considerably or becomes unlimited. One caller at a time.
    void write(long end) {
        wanted = end;
        if (end == stored) {
            return;
        }
        if (end < stored - JITTER_NANOS || end == Permit.ALWAYS) {
            store();
        } else if (writing.compareAndSet(false, true)) {
            Task.run("permit-file", this::storeRenewals);
        }
    }

    /// Waits briefly until the last renewal is in the file.
    void flush() {
        boolean _ = Timeouts.await(FLUSH_MAX, () -> !writing.get() && stored == wanted);
    }

    private void storeRenewals() {
        do {
            store();
            writing.set(false);
        } while (stored != wanted && writing.compareAndSet(false, true));
    }

    private synchronized void store() {
        long end;
        do { // Either write() sees this end, or this thread sees its shorter one.
            end = wanted;
            stored = end;
        } while (end != wanted);
        try {
            file.seek(0);
            file.write(
                    ByteBuffer.allocate(Long.BYTES)
                            .order(ByteOrder.nativeOrder())
                            .putLong(end)
                            .array());
            failing = false;
        } catch (IOException e) {
            if (!failing) {
                LOG.error("cannot write {} in state_dir: {}", NAME, e.getMessage());
            }
            failing = true;
        }
    }
}
