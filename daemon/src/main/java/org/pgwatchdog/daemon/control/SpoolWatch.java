package org.pgwatchdog.daemon.control;

import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Waits until the spool directory should be read: when inotify reports new files, and at regular intervals. Used by
/// one thread.
final class SpoolWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SpoolWatch.class);

    /// Interval at which the spool directory is read where inotify is not available. A hook waits half of it on
    /// average.
    private static final Duration POLL = Duration.ofMillis(50);

    /// Interval at which the spool directory is read where inotify is available, to find files that it did not report
    /// and to notice that the directory was removed, which inotify does not report while the directory is open.
    /// The caller does not wait that long: `packaging/notify.sh` uses the control socket after 2 s.
    private static final Duration SCAN = Duration.ofSeconds(10);

    private final Optional<WatchService> watch;

    private SpoolWatch(Optional<WatchService> watch) {
        this.watch = watch;
    }

    /// Starts to watch the directory. Falls back to regular intervals if the system refuses a watch.
    static SpoolWatch of(Path spool) {
        try {
            WatchService watch = spool.getFileSystem().newWatchService();
            try {
                spool.register(watch, StandardWatchEventKinds.ENTRY_CREATE);
                return new SpoolWatch(Optional.of(watch));
            } catch (IOException refused) {
                watch.close();
                throw refused;
            }
        } catch (IOException refused) {
            LOG.info(
                    "the spool directory for the hooks of Pgpool-II is read every {} ms, because it cannot be watched: {}",
                    POLL.toMillis(),
                    refused.getMessage());
            return new SpoolWatch(Optional.empty());
        }
    }

    /// Waits until the directory should be read again.
    void await() throws InterruptedException {
        if (watch.isEmpty()) {
            Thread.sleep(POLL);
            return;
        }
        WatchKey key = watch.get().poll(SCAN.toMillis(), TimeUnit.MILLISECONDS);
        if (key != null) {
            var _ = key.pollEvents();
            // The watched directory was removed or replaced, so only regular intervals remain.
            if (!key.reset()) {
                Thread.sleep(POLL);
            }
        }
    }

    @Override
    public void close() throws IOException {
        if (watch.isPresent()) {
            watch.get().close();
        }
    }
}
