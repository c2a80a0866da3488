package org.pgwatchdog.tools.setup;

import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.tools.setup.DatabaseProcesses.Manager;
import org.pgwatchdog.tools.setup.DatabaseProcesses.Postmaster;

/// Checks that nothing else controls a PostgreSQL server that pgwatchdog is to manage. Two managers could each promote a standby.
record ServerControl(SetupRequest request, Host host, Configuration conf) {
    private static final String PATRONI_AT_BOOT =
            "etc/systemd/system/multi-user.target.wants/patroni.service";

    /// Returns the warnings.
    ///
    /// @throws SetupRefusal if this run would turn on `manage_replication` beside another manager. If it is on already, `setup` must remain usable
    List<String> check() throws SetupRefusal {
        boolean isManaged = conf.managesReplication();
        if (!isManaged && !request.replication().wanted()) {
            return List.of();
        }
        DatabaseProcesses processes = new DatabaseProcesses(request.root());
        Optional<String> rival = processes.manager().map(ServerControl::conflictWith);
        if (rival.isPresent() && !isManaged) {
            throw new SetupRefusal(List.of(rival.get(), "nothing was changed"));
        }
        List<String> warnings = new ArrayList<>(rival.stream().toList());
        if (Files.exists(request.root().resolve(PATRONI_AT_BOOT), LinkOption.NOFOLLOW_LINKS)) {
            warnings.add(
                    "Patroni starts at boot, and could then promote or stop PostgreSQL. Run: systemctl disable patroni");
        }
        if (!isManaged && host.startsServices()) {
            processes.postmasters().stream()
                    .filter(server -> !server.hasOwnUnit())
                    .map(ServerControl::withoutUnit)
                    .forEach(warnings::add);
        }
        return warnings;
    }

    private static String conflictWith(Manager manager) {
        return "%s is running on this host (process %s), and only one program may manage PostgreSQL. %s"
                .formatted(
                        manager.product(),
                        manager.pid(),
                        manager.product().equals(DatabaseProcesses.PATRONI)
                                ? "Stopping Patroni also stops PostgreSQL unless you pause it first; see docs/start/from-patroni.md"
                                : "First stop it on all hosts, and start PostgreSQL with its own systemd unit");
    }

    static String withoutUnit(Postmaster server) {
        return "PostgreSQL is running in %s, but not in a systemd unit of its own%s. pgwatchdog needs that unit to start and fence the server. Stop the server, and start it with your distribution's unit, as in docs/start/from-patroni.md"
                .formatted(
                        server.data(),
                        server.unit().map(unit -> " (it is in " + unit + ")").orElse(""));
    }
}
