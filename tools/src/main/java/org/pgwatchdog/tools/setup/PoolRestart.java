package org.pgwatchdog.tools.setup;

import java.nio.file.Files;
import java.nio.file.Path;

/// Has systemd restart a Pgpool-II that was killed or has crashed. The packaged units leave it stopped. The file also allows the daemon
/// to request a restart, which is the only way to empty the query cache up to Pgpool-II 4.5.
///
/// Only the main process gets the signal to stop. A child that gets it from both systemd and its parent can deadlock in `exit()`.
/// `packaging/common/service.sh` adds these lines to the file of an earlier release.
///
/// @param unit the unit of Pgpool-II, without `.service`
record PoolRestart(Path root, String unit) {
    private static final String TEXT =
            """
            # Written by pgwatchdog setup.
            [Service]
            Restart=on-failure
            RestartSec=1
            KillMode=mixed
            TimeoutStopSec=10
            """;

    /// The name sorts before `override.conf`, so that `systemctl edit` takes precedence.
    private Path path() {
        return root.resolve("etc/systemd/system/" + unit + ".service.d/10-pgwatchdog.conf");
    }

    /// The line for the report of the plan.
    String report(boolean hasQueryCache) {
        return path()
                + ": systemd restarts Pgpool-II if it fails"
                + (hasQueryCache ? ", and pgwatchdog may restart it to empty its query cache" : "");
    }

    boolean exists() {
        return Files.exists(path());
    }

    FileChange file() {
        return FileChange.open(path(), TEXT);
    }
}
