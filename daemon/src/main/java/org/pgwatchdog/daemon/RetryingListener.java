package org.pgwatchdog.daemon;

import java.io.IOException;
import java.time.Duration;
import org.pgwatchdog.command.time.PeriodicWatch;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.daemon.status.NoticeLog;

/// A port that a node can do without: no page and no tool is worth the virtual IP. If another program has the port, the
/// node starts without it, says so, and tries again. Thread-safe.
final class RetryingListener implements AutoCloseable {
    private static final String CODE = "PORT_TAKEN";

    /// The pause between two attempts.
    static final Duration PAUSE = Duration.ofSeconds(5);

    private final String what;
    private final Opening opening;
    private final NoticeLog notices;
    private final PeriodicWatch attempts = new PeriodicWatch("patient-port", this::tryAgain, PAUSE);
    private boolean closed;

    /// Opens the port.
    interface Opening {
        /// Tries once.
        ///
        /// @throws IOException with one line that names the obstacle
        void open() throws IOException;
    }

    /// @param what who uses the port, in the plural
    RetryingListener(String what, Opening opening, NoticeLog notices) {
        this.what = what;
        this.opening = opening;
        this.notices = notices;
    }

    /// Opens the port at once, or else as soon as it is free.
    synchronized void open() {
        try {
            opening.open();
        } catch (IOException taken) {
            notices.tell(
                    CODE,
                    NoticeLevel.WARN,
                    "this node runs without "
                            + what
                            + " until the port is free: "
                            + taken.getMessage());
            attempts.startAfter(PAUSE);
        }
    }

    private void tryAgain() {
        if (isDone()) {
            attempts.close();
        }
    }

    private synchronized boolean isDone() {
        if (closed) {
            return true;
        }
        try {
            opening.open();
            notices.tell(CODE, NoticeLevel.INFO, "the port for " + what + " is open");
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /// Ends the attempts. Whoever owns the port closes it after that.
    @Override
    public synchronized void close() {
        closed = true;
        attempts.close();
    }
}
