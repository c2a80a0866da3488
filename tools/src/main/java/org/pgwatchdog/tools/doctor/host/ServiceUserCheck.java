package org.pgwatchdog.tools.doctor.host;

import static org.pgwatchdog.tools.doctor.check.CheckFinding.warn;

import java.util.Optional;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.daemon.placement.LocalServers;
import org.pgwatchdog.tools.doctor.check.CheckFinding;

/// Part of `privileges`: a daemon that runs as root does not work in a data directory, whose owner could mislead it by links.
final class ServiceUserCheck {
    private ServiceUserCheck() {}

    /// @param isRoot whether the checks run as root
    static Optional<CheckFinding> finding(WatchdogSettings settings, boolean isRoot) {
        if (!isRoot || !settings.bridge().primaryFencing()) {
            return Optional.empty();
        }
        return LocalServers.of(settings).stream()
                .findFirst()
                .map(server ->
                        warn(
                                "pgwatchdog changes files in "
                                        + server.dataDirectory()
                                        + " as root, so the owner of that directory could gain the"
                                        + " privileges of root",
                                "run pgwatchdog and Pgpool-II as the user of PostgreSQL"
                                        + " (docs/operate/security.md)"));
    }
}
