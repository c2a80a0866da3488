package org.pgwatchdog.daemon.history;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.daemon.status.EventHistory;
import org.pgwatchdog.daemon.status.HistoryEntry;

/// Stores a node's events on disk. One thread writes and syncs them; adding an event only queues it. If writing fails,
/// events remain in memory, and the number of those missing on disk is reported once writing works again.
public final class EventStore implements AutoCloseable {
    /// Maximum number of events that wait to be written. Further ones are kept in memory only, which is reported after
    /// the next write.
    private static final int FACTS_WAITING_MAX = 4_096;

    /// Maximum number of events per write.
    private static final int BATCH_MAX = 256;

    /// How long a written event may wait before the file is synced to the disk.
    private static final Duration FORCE_INTERVAL = Duration.ofSeconds(1);

    /// How long the writer waits after a failed write.
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(10);

    /// How long the end of the daemon waits for the last events to be written.
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    private final EventFile file;
    private final Consumer<String> problems;
    private final LinkedBlockingQueue<Optional<HistoryEntry>> waiting =
            new LinkedBlockingQueue<>(FACTS_WAITING_MAX);
    private final AtomicLong lost = new AtomicLong();
    private final CountDownLatch closing = new CountDownLatch(1);
    private @Nullable Thread thread;
    private boolean failing;
    private boolean dirty;
    private long forcedNanos = System.nanoTime();

    /// @param file the file for the events
    /// @param problems receives one line for each damage, write error and loss
    public EventStore(Path file, Consumer<String> problems) {
        this(new EventFile(file), problems);
    }

    EventStore(EventFile file, Consumer<String> problems) {
        this.file = file;
        this.problems = problems;
    }

    /// The path of one node's file.
    ///
    /// @param wdPort the node's own `wd_port<N>`
    public static Path fileOf(Path directory, int wdPort) {
        return directory.resolve("pgwatchdog-events-" + wdPort + ".jsonl");
    }

    /// Reads the events of earlier processes into `history` and stores its new events from now on. Blocks while the two
    /// files are read. Call it once, and only when no other daemon of this node can be running.
    public void start(EventHistory history) {
        EventFile.Found found = file.read();
        history.resume(found.entries(), this::offer);
        found.problems().forEach(problems);
        thread = Thread.ofPlatform().daemon().name("history").start(this::run);
    }

    /// Writes the waiting events and ends the thread, within [#CLOSE_TIMEOUT].
    @Override
    public void close() {
        closing.countDown();
        waiting.offer(Optional.empty()); // If the queue is full, the thread is already awake.
        boolean _ = Waits.outlasts(thread, CLOSE_TIMEOUT);
    }

    private void offer(HistoryEntry fact) {
        if (!waiting.offer(Optional.of(fact))) {
            lost.incrementAndGet();
        }
    }

    private void run() {
        try {
            while (closing.getCount() > 0) {
                keep(nextBatch());
                if (failing && closing.await(RETRY_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
                    break;
                }
            }
            do {
                keep(nextBatch());
            } while (!failing && !waiting.isEmpty());
            file.force();
            file.close();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (IOException failed) {
            problems.accept("the last events may be missing in " + file.path() + ": " + failed);
        }
    }

    private List<HistoryEntry> nextBatch() throws InterruptedException {
        List<Optional<HistoryEntry>> batch = new ArrayList<>();
        boolean idle = !dirty && closing.getCount() > 0;
        long wait = closing.getCount() == 0 ? 0 : FORCE_INTERVAL.toMillis();
        Optional<HistoryEntry> first =
                idle ? waiting.take() : waiting.poll(wait, TimeUnit.MILLISECONDS);
        if (first != null) {
            batch.add(first);
            waiting.drainTo(batch, BATCH_MAX - 1);
        }
        return batch.stream().flatMap(Optional::stream).toList();
    }

    private void keep(List<HistoryEntry> batch) {
        try {
            if (!batch.isEmpty()) {
                file.append(batch);
                dirty = true;
            }
            forceNowAndThen();
            if (!batch.isEmpty()) {
                failing = false;
                tellLosses();
            }
        } catch (IOException failed) {
            lost.addAndGet(batch.size());
            if (!failing) {
                failing = true;
                problems.accept(
                        "events cannot be saved for the next start: "
                                + file.path()
                                + ": "
                                + failed
                                + "; check state_dir and its free space");
            }
        }
    }

    private void tellLosses() {
        long missing = lost.getAndSet(0);
        if (missing > 0) {
            problems.accept(missing + " events are missing in " + file.path());
        }
    }

    private void forceNowAndThen() throws IOException {
        long now = System.nanoTime();
        boolean due = now - forcedNanos >= FORCE_INTERVAL.toNanos();
        if (dirty && (failing || due)) {
            file.force();
            forcedNanos = now;
            dirty = false;
        }
    }
}
