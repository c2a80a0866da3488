package org.pgwatchdog.tools.doctor.host;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.pgwatchdog.bridge.conf.BridgeSettings;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.daemon.wiring.VipGuards;
import org.pgwatchdog.tools.doctor.check.Check;

/// The checks of this host and of the servers it talks to, except AWS.
public final class HostChecks {
    private static final String WITNESS = "local_pgpool is off: there is no pgpool here";

    private HostChecks() {}

    /// All checks, in the order of the report.
    public static List<Check> of(NodeSubject subject, DaemonView daemon) {
        WatchdogSettings settings = subject.settings();
        var network = new NetworkChecks(settings, new SuspendedServers(settings));
        var local = new LocalPrerequisites(settings);
        List<Check> checks = new ArrayList<>(host(subject, network, daemon));
        checks.addAll(databases(subject, network, daemon, local));
        if (settings.primaryAddressName().isPresent()) {
            var primary = new PrimaryAddressCheck(settings, daemon, local);
            checks.add(new Check("primary-address", network.suspended().orElse(primary::look)));
        }
        return checks;
    }

    private static List<Check> host(NodeSubject subject, NetworkChecks network, DaemonView daemon) {
        WatchdogSettings settings = subject.settings();
        var node = new NodeChecks(subject);
        var address = new LocalAddressChecks(subject);
        var names = new WrittenNames(subject);
        var pool = new PoolChecks(subject);
        boolean present = settings.local().present();
        BridgeSettings bridge = settings.bridge();
        return List.of(
                new Check("configuration", _ -> node.configuration()),
                new Check("node-id", _ -> node.identity()),
                new Check("authkey", _ -> node.key()),
                new Check("directories", _ -> node.directories()),
                new Check("commands", _ -> new CommandsCheck(subject).look()),
                Check.when(
                        address.isNeeded(),
                        "the virtual IP is not assigned to an interface of this host",
                        "vip-interface",
                        _ -> address.device().alone()),
                new Check("devices", _ -> new DevicesCheck(subject).look()),
                new Check("privileges", _ -> address.privileges()),
                new Check("sandbox", _ -> new SandboxCheck(subject).look()),
                Check.when(
                        subject.vip().address().isPresent(),
                        "delegate_ip is empty",
                        "guard",
                        _ -> new GuardCheck(subject, VipGuards.ofThisProcess()).look().alone()),
                new Check("own-ports", _ -> new OwnPortsCheck(settings, names, daemon).look()),
                new Check("peers", _ -> network.peers(daemon.status())),
                EncryptionCheck.of(settings, daemon),
                HeartbeatsCheck.of(settings, daemon),
                new Check("delegate-ip", _ -> new DelegateIpCheck(settings, daemon).look()),
                ParametersCheck.of(settings, daemon),
                WitnessCheck.of(settings),
                new Check("pause", _ -> PauseCheck.finding(daemon.status()).alone()),
                new Check("releases", _ -> new ReleasesCheck(subject, daemon).look()),
                Check.when(
                        !settings.lifecheck().trustedServers().isEmpty(),
                        "trusted_servers is empty",
                        "trusted-servers",
                        _ -> network.trustedServers()),
                Check.when(
                        !settings.partition().targets().isEmpty(),
                        "np_targets is empty",
                        "np-targets",
                        _ -> network.partitionTargets()),
                Check.when(present, WITNESS, "local-pgpool", _ -> pool.running().alone()),
                Check.when(present, WITNESS, "use-watchdog", _ -> pool.ownWatchdog().alone()),
                Check.when(
                        present && !bridge.pcpUser().isEmpty(),
                        present ? "bridge_pcp_user is empty" : WITNESS,
                        "pcp",
                        _ -> pool.pcp().alone()),
                Check.when(
                        present && bridge.mode() == BridgeSettings.Mode.RELAY,
                        present ? "bridge_mode is not 'relay'" : WITNESS,
                        "hooks",
                        _ -> pool.hooks().alone()));
    }

    private static List<Check> databases(
            NodeSubject subject,
            NetworkChecks network,
            DaemonView daemon,
            LocalPrerequisites local) {
        WatchdogSettings settings = subject.settings();
        BridgeSettings bridge = settings.bridge();
        SuspendedServers suspended = network.suspended();
        var sightings = LoginsCheck.survey(settings);
        boolean hasBackends = bridge.backends().stream().anyMatch(BridgeSettings.Backend::isUsed);
        return List.of(
                Check.when(
                        hasBackends,
                        "no backend is configured",
                        "backends",
                        _ -> network.backends()),
                Check.when(
                        bridge.mode() != BridgeSettings.Mode.OFF && hasBackends,
                        "bridge_mode is off, or no backend is configured",
                        "backend-logins",
                        suspended.orElse(_ -> new LoginsCheck(settings, sightings).look())),
                Check.when(
                        bridge.mode() != BridgeSettings.Mode.OFF
                                && bridge.clusteringMode()
                                        == BridgeSettings.ClusteringMode.STREAMING_REPLICATION,
                        "bridge_mode is off, or the backends do not use streaming replication",
                        "backend-status",
                        _ -> new BackendStatusCheck(settings, daemon, sightings).look()),
                Check.when(
                        bridge.primaryFencing(),
                        "primary_fencing is off",
                        "primary-fencing",
                        _ -> new FencingCheck(settings, Path.of("/")).look()),
                ifManaged(
                        settings,
                        "replication",
                        suspended.orElse(
                                new ManagedReplicationCheck(settings, daemon, local)::look)),
                ifManaged(
                        settings,
                        "standby-host",
                        suspended.orElse(new StandbyHostCheck(settings)::look)),
                ifManaged(
                        settings, "roles", suspended.orElse(new RolesCheck(settings, local)::look)),
                ifManaged(
                        settings,
                        "access-rules",
                        suspended.orElse(_ -> new AccessRulesCheck(subject).look())),
                ifManaged(settings, "updates", _ -> new UpdatesCheck(settings).look()),
                ifManaged(
                        settings,
                        "failover",
                        _ ->
                                FailoverCheck.findings(
                                        daemon.status(),
                                        settings.failoverLimits(),
                                        settings.synchronous())));
    }

    private static Check ifManaged(WatchdogSettings settings, String id, Check.Body body) {
        return Check.when(settings.replication().managed(), "manage_replication is off", id, body);
    }
}
