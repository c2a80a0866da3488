package org.pgwatchdog.vip.linux;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.command.time.Task;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Delays the end of this process by some ten milliseconds. It holds packet sockets, and the kernel closes each of them
/// only after an RCU grace period. The kernel closes descriptors with higher numbers first, such as those opened right
/// after these. Needs CAP_NET_RAW.
public final class ExitDelay implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ExitDelay.class);
    private static final int SOCKETS = 8;

    private final List<Integer> sockets = new ArrayList<>();

    private ExitDelay() {}

    /// Opens the sockets; empty if this process may not.
    public static Optional<ExitDelay> open() {
        var farewell = new ExitDelay();
        try {
            for (int count = 0; count < SOCKETS; count++) {
                // Protocol 0: nothing is queued for receiving.
                farewell.sockets.add(Libc.socket(Libc.AF_PACKET, Libc.SOCK_RAW, 0));
            }
            return Optional.of(farewell);
        } catch (IOException e) {
            LOG.debug("the guard gets no head start", e);
            farewell.close();
            return Optional.empty();
        }
    }

    /// Closes the sockets in the background.
    @Override
    public void close() {
        List<Integer> open = List.copyOf(sockets);
        sockets.clear();
        Task.run("packet-socket-close", () -> open.forEach(Libc::close));
    }
}
