package org.pgwatchdog.replication.planned;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/// The shutdown of this host, which `pgwatchdog-shutdown.service` delays for a switchover.
public final class HostShutdown {
    /// The deadline of the [Preparation], which is half of the unit's `TimeoutStopSec`. Clients still write meanwhile. If the host
    /// is switched off earlier, the failover interrupts them for less time than an unprepared shutdown would.
    public static final Duration PREPARATION_MAX = Duration.ofMinutes(10);

    /// Created by the unit. The daemon cannot ask systemd, because D-Bus is stopped early in a shutdown.
    private static final Path MARKER = Path.of("/run/pgwatchdog-shutdown");

    private HostShutdown() {}

    /// Whether systemd is shutting this host down. That begins before the host can ask for its backends to be taken out of service.
    public static boolean hasBegun() {
        return Files.exists(MARKER);
    }
}
