package org.pgwatchdog.daemon;

import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes the dump after the core has failed. It uses its own thread, so that a slow or full disk cannot delay the
/// release of the virtual IP. Thread-safe.
final class FaultDump implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FaultDump.class);

    /// How long a node whose core failed may take to write its dump, after the virtual IP is released.
    private static final Duration DUMP_TIMEOUT = Duration.ofSeconds(10);

    private @Nullable Thread writer;

    /// Starts to write and returns at once.
    synchronized void begin(Supplier<ControlAnswer> dump) {
        writer =
                Thread.ofPlatform()
                        .daemon()
                        .name("dump")
                        .start(() -> LOG.error("{}", dump.get().text()));
    }

    /// Waits at most [#DUMP_TIMEOUT] for the dump, if one was started.
    @Override
    public void close() {
        Thread waitedFor;
        synchronized (this) {
            waitedFor = writer;
        }
        if (Waits.outlasts(waitedFor, DUMP_TIMEOUT)) {
            LOG.error(
                    "the flight recorder was not written within {} s; is the disk full or slow?",
                    DUMP_TIMEOUT.toSeconds());
        }
    }
}
