package org.pgwatchdog.daemon.readiness;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.pgwatchdog.bridge.conf.BridgeSettings;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.core.model.WatchdogConfig;
import org.pgwatchdog.daemon.service.BootUnits;
import org.pgwatchdog.daemon.service.PostgresUnit;
import org.pgwatchdog.daemon.status.KnownProblem;
import org.pgwatchdog.daemon.wiring.LifecheckWiring;
import org.pgwatchdog.lifecheck.detect.ProcessSight;
import org.pgwatchdog.lifecheck.probe.LocalPgpoolProbe;
import org.pgwatchdog.replication.fitness.FindingKind;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.HostFinding;

/// What the running node knows about itself without a login. Thread-safe.
///
/// @param poolDown whether the life check has found the local Pgpool-II stopped
/// @param ineligible the other reason for which this node must not lead
/// @param address why this node could not assign the virtual IP
/// @param unwritable why the votes and the cluster record could not be stored
/// @param quarantined the backends that only this node cannot reach
public record NodeCondition(
        BooleanSupplier poolDown,
        Supplier<Optional<String>> ineligible,
        Supplier<List<KnownProblem>> address,
        Supplier<Optional<String>> unwritable,
        Supplier<List<Integer>> quarantined) {
    private static final Path ROOT = Path.of("/");

    /// What keeps this node from leading. Returns at once.
    List<HostFinding> leadership(WatchdogSettings settings) {
        String node = "node " + settings.cluster().localId();
        List<HostFinding> found = new ArrayList<>();
        if (settings.cluster().mayLead()) {
            if (poolDown.getAsBoolean() && !settings.cluster().failover().leadsWithoutPool()) {
                found.add(
                        FindingKind.POOL_STOPPED.onHost(
                                "Pgpool-II does not run on " + node, "start it"));
            }
            String doctor = "run pgwatchdog doctor on its host";
            ineligible
                    .get()
                    .ifPresent(why ->
                            found.add(
                                    FindingKind.STANDS_ASIDE.onHost(
                                            node + " must not lead, because " + why, doctor)));
            address.get().stream()
                    .findFirst()
                    .ifPresent(problem ->
                            found.add(
                                    FindingKind.VIP_UNASSIGNABLE.onHost(
                                            node
                                                    + " could not assign the virtual IP: "
                                                    + problem.text(),
                                            doctor)));
        }
        return found;
    }

    /// What keeps this node from voting, or from returning after a power failure. Reads files.
    ///
    /// @param backends the servers of this host
    List<HostFinding> findings(WatchdogSettings settings, Set<Integer> backends, ClusterView view) {
        String node = "node " + settings.cluster().localId();
        List<HostFinding> found = new ArrayList<>();
        unwritable
                .get()
                .ifPresent(why ->
                        found.add(
                                FindingKind.STATE_UNWRITABLE.onHost(
                                        node + " cannot write to its state_dir: " + why,
                                        "free some space on that disk, and make sure that it is writable")));
        abstention(settings, view).ifPresent(found::add);
        List<String> units = units(settings, backends);
        if (!units.isEmpty()) {
            BootUnits boot = new BootUnits(ROOT);
            for (String unit : units) {
                boot.remedy(unit)
                        .ifPresent(command ->
                                found.add(
                                        FindingKind.NOT_ENABLED.onHost(
                                                unit
                                                        + " would not start after a power failure of "
                                                        + node,
                                                "on its host, run: " + command)));
            }
        }
        return found;
    }

    /// Without a Pgpool-II, only the health check of the managed mode can find that a backend has failed. A node that reaches no
    /// other backend does not vote against the primary, because it may itself be cut off.
    private Optional<HostFinding> abstention(WatchdogSettings settings, ClusterView view) {
        WatchdogConfig.Failover rules = settings.cluster().failover();
        if (settings.local().present() || !rules.whenQuorumExists() || !rules.requireConsensus()) {
            return Optional.empty();
        }
        String witness = "node " + settings.cluster().localId() + " is a witness that ";
        if (settings.bridge().mode() != BridgeSettings.Mode.MANAGED) {
            return Optional.of(
                    FindingKind.WITNESS_ABSTAINS.onHost(
                            witness + "does not check the backends",
                            "on its host, list the backends and set bridge_mode = 'managed'; see docs/start/install.md"));
        }
        List<Integer> standbys =
                view.attached().stream().filter(id -> id != view.primary()).toList();
        return !standbys.isEmpty() && quarantined.get().containsAll(standbys)
                ? Optional.of(
                        FindingKind.WITNESS_ABSTAINS.onHost(
                                witness + "cannot reach any standby",
                                "check backend_hostnameN and backend_portN on its host, and let it connect to PostgreSQL on all database hosts"))
                : Optional.empty();
    }

    /// None unless systemd runs pgwatchdog, because something else then starts the services, such as a container engine.
    private static List<String> units(WatchdogSettings settings, Set<Integer> backends) {
        Optional<String> own =
                BootUnits.ofProcess(ROOT, ProcessHandle.current().pid())
                        .filter(unit -> unit.startsWith("pgwatchdog"));
        if (own.isEmpty()) {
            return List.of();
        }
        List<String> units = new ArrayList<>(List.of(own.get()));
        if (new LocalPgpoolProbe(LifecheckWiring.localOf(settings)).process()
                instanceof ProcessSight.Running(long pid)) {
            BootUnits.ofProcess(ROOT, pid)
                    .filter(unit -> unit.contains("pgpool"))
                    .ifPresent(units::add);
        }
        settings.bridge().backends().stream()
                .filter(one -> backends.contains(one.id()))
                .forEach(one ->
                        PostgresUnit.of(ROOT, Path.of(one.dataDirectory())).ifPresent(units::add));
        return units;
    }
}
