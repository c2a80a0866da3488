package org.pgwatchdog.tools.doctor.host;

import static org.pgwatchdog.tools.doctor.check.CheckFinding.fail;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.okIfNone;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.warn;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pgwatchdog.bridge.conf.BridgeSettings;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.daemon.failover.ReplicationWiring;
import org.pgwatchdog.daemon.readiness.ServiceFindings;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.replication.inspection.PrerequisiteFindings;
import org.pgwatchdog.replication.rules.HostFinding;
import org.pgwatchdog.tools.client.Status;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.tools.doctor.check.CheckRun;
import org.pgwatchdog.vip.TimeBudget;

/// `primary-address`: all nodes have the same primary address, a node has assigned it, and the PostgreSQL server of this host
/// would accept connections there.
record PrimaryAddressCheck(WatchdogSettings settings, DaemonView daemon, LocalPrerequisites local) {
    List<CheckFinding> look(TimeBudget time) {
        String address = settings.primaryAddressName().orElseThrow();
        List<CheckFinding> findings = new ArrayList<>();
        Map<Integer, LocalServer> servers = ReplicationWiring.serversOf(settings);
        if (servers.size() > 1) {
            findings.add(
                    fail(
                            "this host has several backends, so it never gets the primary address",
                            "run each backend on a host of its own"));
        }
        if (hasSeveralPorts()) {
            findings.add(
                    warn(
                            "the backends use different ports, so the port at the primary address changes in a failover",
                            "use the same port for all PostgreSQL servers"));
        }
        settings.primaryIp()
                .filter(_ -> servers.size() == 1)
                .map(ip -> CheckRun.querying("primary-address", time, () -> ofServer(ip, servers)))
                .ifPresent(findings::addAll);
        Optional<Status> status = daemon.status();
        status.ifPresent(known -> findings.addAll(ofCluster(address, known)));
        return okIfNone(
                findings,
                status.map(Status::primaryAddress)
                        .map(known -> address + " is on node " + known.holder())
                        .orElse("this host is ready for " + address));
    }

    private boolean hasSeveralPorts() {
        return settings.bridge().backends().stream()
                        .filter(BridgeSettings.Backend::isUsed)
                        .map(BridgeSettings.Backend::port)
                        .distinct()
                        .count()
                > 1;
    }

    /// The check `replication` reports a server that cannot be queried.
    List<CheckFinding> ofServer(String ip, Map<Integer, LocalServer> servers) {
        Map.Entry<Integer, LocalServer> server = servers.entrySet().iterator().next();
        try {
            Optional<HostFinding> now =
                    ServiceFindings.ofServerAddresses(
                            server.getKey(),
                            ip,
                            local.of(server.getKey(), server.getValue()).listenAddresses());
            if (now.isPresent() && listensAfterRestart(server.getKey(), ip, server.getValue())) {
                return warn(
                                "PostgreSQL needs a restart to accept connections to " + ip,
                                PrerequisiteFindings.RESTART)
                        .alone();
            }
            return now.stream().map(CheckFinding::from).toList();
        } catch (IOException _) {
            return List.of();
        }
    }

    private static boolean listensAfterRestart(int backend, String ip, LocalServer server) {
        try {
            return ServiceFindings.ofServerAddresses(
                            backend, ip, server.configuredValue("listen_addresses"))
                    .isEmpty();
        } catch (IOException _) {
            return false; // The server would not start with these files.
        }
    }

    /// @param address the primary address in the configuration files
    static List<CheckFinding> ofCluster(String address, Status status) {
        Status.PrimaryAddress known = status.primaryAddress();
        if (known == null || !known.address().equals(address)) {
            return warn(
                            "the configuration files have the primary address "
                                    + address
                                    + ", but the running daemon does not use it",
                            "restart pgwatchdog")
                    .alone();
        }
        List<CheckFinding> findings = new ArrayList<>();
        known.disagreements()
                .forEach(one ->
                        findings.add(
                                warn(
                                        one,
                                        "set the same primary address on that node, and restart its pgwatchdog")));
        if (known.holder() != null && known.outage() != null) {
            findings.add(
                    fail(
                            "clients are not served at " + address + ": " + known.outage(),
                            "run pgwatchdog status and pgwatchdog events on the primary's host"));
        }
        if (known.holder() == null) {
            findings.add(
                    fail(
                            address + " is not assigned: " + known.whyUnassigned(),
                            "run pgwatchdog status and pgwatchdog events on the primary's host"));
        }
        return findings;
    }
}
