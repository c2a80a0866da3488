package org.pgwatchdog.tools.doctor.host;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pgwatchdog.bridge.conf.BridgeSettings;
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

    /// Whether there is a virtual IP, and the operator's commands raise it.
    boolean raisesByCommand() {
        return vip.address().isPresent()
                && settings.vip().methods().contains(WatchdogSettings.VipMethod.COMMAND);
    }

    /// The commands that move the virtual IP, by parameter; none if they are never run.
    Map<String, String> addressCommands() {
        Map<String, String> all = new LinkedHashMap<>();
        if (raisesByCommand()) {
            all.put("if_up_cmd", settings.vip().commands().ifUpCmd());
            all.put("if_down_cmd", settings.vip().commands().ifDownCmd());
            all.put("arping_cmd", settings.vip().commands().arpingCmd());
        }
        return all;
    }

    /// The commands of a failover, by parameter; none if they are never run.
    ///
    /// @param followPrimary the name to use for `follow_primary_command`
    Map<String, String> backendCommands(String followPrimary) {
        Map<String, String> all = new LinkedHashMap<>();
        if (settings.bridge().mode() != BridgeSettings.Mode.OFF) {
            all.put("failover_command", settings.bridge().commands().failover());
            all.put("failback_command", settings.bridge().commands().failback());
            all.put(followPrimary, settings.bridge().commands().followPrimary());
        }
        return all;
    }
}
