package org.pgwatchdog.daemon.history;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.time.PeriodicWatch;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.daemon.status.NoticeLog;

/// Finds out whether this node can write to its `state_dir`, before a vote or an event needs it. One thread writes a
/// small file there and removes it, without waiting for the disk. Thread-safe.
public final class StateDirectoryWatch implements AutoCloseable {
    /// The pause between two attempts.
    static final Duration INTERVAL = Duration.ofSeconds(5);

    /// An attempt that takes longer has failed: the disk hangs.
    static final Duration PATIENCE = Duration.ofSeconds(5);

    /// As much as file systems give to a file at least, so that a full one refuses it.
    private static final int BYTES = 4096;

    private final Path directory;
    private final NoticeLog notices;
    private final PeriodicWatch watch = new PeriodicWatch("state-dir", this::attempt, INTERVAL);
    private volatile boolean failing;
    private volatile long begunNanos;
    private volatile boolean busy;

    public StateDirectoryWatch(Path directory, NoticeLog notices) {
        this.directory = directory;
        this.notices = notices;
    }

    /// Starts the thread and returns at once.
    public void start() {
        watch.start();
    }

    /// Whether the last attempt succeeded; true before the first one.
    public boolean isWritable() {
        boolean hangs = busy && System.nanoTime() - begunNanos > PATIENCE.toNanos();
        return !failing && !hangs;
    }

    @Override
    public void close() {
        watch.close();
    }

    /// Tries once, and reports a change.
    void attempt() {
        begunNanos = System.nanoTime();
        busy = true;
        IOException problem = write(directory);
        busy = false;
        if (Thread.currentThread().isInterrupted() || failing == (problem != null)) {
            return;
        }
        failing = problem != null;
        if (problem == null) {
            notices.tell("STATE_DIR", NoticeLevel.INFO, "state_dir can be written to again");
        } else {
            notices.tell(
                    "STATE_DIR",
                    NoticeLevel.WARN,
                    "cannot write to state_dir: "
                            + problem
                            + "; free some space on its disk, or correct its owner. Until then this node may be unable to vote");
        }
    }

    /// Why nothing can be written to `directory` now; null if it can. Blocks as long as the disk does.
    public static @Nullable IOException write(Path directory) {
        // Others may write to the directory too, so nobody must be able to guess the name.
        Path file = directory.resolve("pgwatchdog-" + UUID.randomUUID() + ".trial");
        try (FileChannel out =
                FileChannel.open(
                        file,
                        Set.of(
                                StandardOpenOption.CREATE_NEW,
                                StandardOpenOption.WRITE,
                                StandardOpenOption.DELETE_ON_CLOSE,
                                LinkOption.NOFOLLOW_LINKS))) {
            ByteBuffer bytes = ByteBuffer.allocate(BYTES);
            while (bytes.hasRemaining()) {
                out.write(bytes);
            }
            return null;
        } catch (IOException failed) {
            return failed;
        }
    }
}
