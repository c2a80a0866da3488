package org.pgwatchdog.daemon.doctor.host;

import java.nio.file.Path;
import java.util.List;
import org.pgwatchdog.bridge.conf.ConfProblem;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.daemon.wiring.VipWiring;

/// What the checks of this host need to know.
///
/// @param settings the configuration
/// @param vip the configured virtual IP; not in use
/// @param warnings the warnings from reading the configuration
/// @param files the configuration files, as named on the command line
/// @param pcpPassfile the user's `.pcppass`
public record NodeSubject(
        WatchdogSettings settings,
        VipWiring vip,
        List<ConfProblem> warnings,
        List<Path> files,
        Path pcpPassfile) {
    public NodeSubject {
        warnings = List.copyOf(warnings);
        files = List.copyOf(files);
    }
}
