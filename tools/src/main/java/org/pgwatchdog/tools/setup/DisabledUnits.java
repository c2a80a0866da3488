package org.pgwatchdog.tools.setup;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.daemon.failover.ReplicationWiring;
import org.pgwatchdog.daemon.service.BootUnits;
import org.pgwatchdog.daemon.service.PostgresUnit;

/// Finds the units that a host needs after a power failure, but that systemd would not start.
final class DisabledUnits {
    private DisabledUnits() {}

    /// Their names without `.service`. PostgreSQL counts only with `manage_replication`, because otherwise another tool may
    /// have to start it.
    ///
    /// @param pool the installed unit of Pgpool-II, without `.service`
    static List<String> of(Path root, WatchdogSettings settings, Optional<String> pool) {
        List<String> units = new ArrayList<>();
        if (settings.replication().managed()) {
            ReplicationWiring.serversOf(settings)
                    .values()
                    .forEach(server ->
                            PostgresUnit.of(root, server.data().path()).ifPresent(units::add));
        }
        pool.filter(_ -> settings.local().present())
                .ifPresent(name -> units.add(name + ".service"));
        BootUnits boot = new BootUnits(root);
        return units.stream()
                .filter(unit -> boot.remedy(unit).isPresent())
                .map(unit -> unit.replaceFirst("\\.service$", ""))
                .toList();
    }
}
