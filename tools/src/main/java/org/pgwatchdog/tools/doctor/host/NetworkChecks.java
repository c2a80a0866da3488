package org.pgwatchdog.tools.doctor.host;

import static org.pgwatchdog.tools.doctor.check.CheckFinding.fail;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.ok;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.okIfNone;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.warn;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.pgwatchdog.bridge.conf.BridgeSettings;
import org.pgwatchdog.bridge.conf.Endpoint;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.bridge.conf.WatchdogSettings.Partition.Target;
import org.pgwatchdog.bridge.conf.WatchdogSettings.PartitionAction;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.daemon.placement.BackendHosts;
import org.pgwatchdog.daemon.reach.TcpProbe;
import org.pgwatchdog.lifecheck.TrustedServerSettings;
import org.pgwatchdog.lifecheck.probe.GreetingProbe;
import org.pgwatchdog.lifecheck.probe.PingProbe;
import org.pgwatchdog.lifecheck.probe.ProbeOutcome;
import org.pgwatchdog.tools.client.Status;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.tools.doctor.check.CheckLimits;

/// `peers`, `trusted-servers`, `np-targets`, `backends`: this host can reach the servers it needs.
record NetworkChecks(WatchdogSettings settings, SuspendedServers suspended) {
    /// Time limit for a trusted server's answer to a ping.
    private static final Duration PING_MAX = Duration.ofSeconds(5);

    /// @param known the status of the running daemon, which knows who refuses it
    List<CheckFinding> peers(Optional<Status> known) {
        var findings = new ArrayList<>(known.map(PeersCheck::findings).orElse(List.of()));
        List<CheckFinding> each =
                sideBySide(settings.cluster().remotes(), node -> peer(node, known));
        findings.addAll(okIfNone(each, "there are no other nodes"));
        return findings;
    }

    private static CheckFinding peer(NodeAddress node, Optional<Status> known) {
        String where = "node " + node.id() + " at " + new Endpoint(node.host(), node.wdPort());
        return switch (TcpProbe.of(node.host(), node.wdPort(), CheckLimits.CONNECT_MAX)) {
            case TcpProbe.Answered _ ->
                    known.flatMap(status ->
                                    PeersCheck.unjoined(status, node.host(), node.wdPort(), where))
                            .orElse(ok(where + " answers"));
            case TcpProbe.Refused _ ->
                    warn(
                            where
                                    + " refuses connections: its watchdog is not running, or a firewall rejects them",
                            "start the watchdog on that node, or allow TCP port "
                                    + node.wdPort()
                                    + "; if that node has been retired, remove it, because until then it counts for the"
                                    + " quorum (docs/operate/hosts.md)");
            case TcpProbe.Silent(var limit) ->
                    fail(
                            where
                                    + " does not answer within "
                                    + limit.toMillis()
                                    + " ms: the host is down or the packets are filtered",
                            "allow TCP port "
                                    + node.wdPort()
                                    + " and the UDP heartbeat port between the nodes (security"
                                    + " group, firewall)");
            case TcpProbe.Rejected(var reason) ->
                    fail(where + ": " + reason, open(node.wdPort(), "hostname" + node.id()));
            case TcpProbe.Unreachable(var reason) ->
                    fail(
                            where + ": " + reason,
                            "correct hostname" + node.id() + ", DNS or routing");
        };
    }

    private static String open(int port, String parameter) {
        return "if that host answers a ping, open TCP "
                + port
                + " in its firewall (firewall-cmd --permanent --add-port="
                + port
                + "/tcp, then --reload); otherwise correct "
                + parameter
                + " or routing";
    }

    List<CheckFinding> backends() {
        return sideBySide(
                settings.bridge().backends().stream()
                        .filter(BridgeSettings.Backend::isUsed)
                        .toList(),
                one ->
                        isLocal(one)
                                ? suspended.finding(one.id()).orElseGet(() -> backend(one))
                                : backend(one));
    }

    private boolean isLocal(BridgeSettings.Backend backend) {
        return BackendHosts.nodesBeside(backend, settings).contains(settings.cluster().localId());
    }

    private CheckFinding backend(BridgeSettings.Backend backend) {
        String where =
                "backend " + backend.id() + " at " + new Endpoint(backend.host(), backend.port());
        if (backend.host().startsWith("/")) {
            Path socket = Path.of(backend.host(), ".s.PGSQL." + backend.port());
            return Files.exists(socket)
                    ? ok(where + " has its socket")
                    : warn(where + ": there is no socket " + socket, start(backend.id()));
        }
        return switch (TcpProbe.of(backend.host(), backend.port(), CheckLimits.CONNECT_MAX)) {
            case TcpProbe.Answered _ -> greeting(where, backend);
            case TcpProbe.Refused _ -> warn(where + " refuses connections", start(backend.id()));
            case TcpProbe.Silent(var limit) ->
                    fail(
                            where + " does not answer within " + limit.toMillis() + " ms",
                            "allow TCP port "
                                    + backend.port()
                                    + " in the firewall, or start that host");
            case TcpProbe.Rejected(var reason) ->
                    fail(
                            where + ": " + reason,
                            open(backend.port(), "backend_hostname" + backend.id()));
            case TcpProbe.Unreachable(var reason) ->
                    fail(
                            where + ": " + reason,
                            "correct backend_hostname" + backend.id() + ", DNS or routing");
        };
    }

    private String start(int backend) {
        return new BackendRemedies(settings.replication().managed()).stopped(backend);
    }

    /// A server whose processes hang still accepts connections: its kernel does.
    private CheckFinding greeting(String where, BridgeSettings.Backend backend) {
        var time = new TimeLimit(CheckLimits.CONNECT_MAX);
        if (new GreetingProbe(time.limit()).ask(backend.host(), backend.port()).answered()) {
            return ok(where + " answers");
        }
        if (!time.spent()) {
            return fail(
                    where + " accepts connections, but does not answer as PostgreSQL does",
                    "check which program listens on that port (ss -ltnp), and see the server log");
        }
        String silent = where + " accepts connections, but PostgreSQL does not answer";
        return !isLocal(backend)
                        && (settings.bridge().primaryFencing() || settings.replication().managed())
                ? fail(
                        silent + ": fencing has suspended it, or it hangs",
                        "run pgwatchdog doctor on that host, which shows the cause")
                : fail(
                        silent + ": it hangs",
                        "check the processes and the storage on that host; pg_ctl stop -m immediate terminates the server");
    }

    List<CheckFinding> trustedServers() {
        Optional<String> command =
                Optional.of(settings.lifecheck().trustedServerCommand())
                        .filter(text -> !text.isBlank());
        List<String> servers = settings.lifecheck().trustedServers();
        var ping = pinging(command);
        List<CheckFinding> each =
                sideBySide(servers, server -> pinged(server, ping.ask(server), "server"));
        if (each.stream().anyMatch(one -> !one.isBad())) {
            return each;
        }
        return fail(
                        "no trusted server answers, so this node would consider itself isolated: "
                                + String.join("; ", each.stream().map(CheckFinding::text).toList()),
                        "allow ICMP echo requests, or list servers that respond in trusted_servers")
                .alone();
    }

    List<CheckFinding> partitionTargets() {
        List<CheckFinding> each =
                sideBySide(settings.partition().targets(), NetworkChecks::partitionTarget);
        if (each.stream().anyMatch(one -> !one.isBad())) {
            return each;
        }
        String text =
                "no target of np_targets answers: "
                        + String.join("; ", each.stream().map(CheckFinding::text).toList());
        String remedy = "allow this traffic in the firewall, or list targets that respond";
        return (settings.partition().action() == PartitionAction.STEP_DOWN
                        ? fail(text, remedy)
                        : warn(text, remedy))
                .alone();
    }

    private static CheckFinding partitionTarget(Target target) {
        return switch (target) {
            case Target.Ping(var host) ->
                    pinged("ping:" + host, pinging(Optional.empty()).ask(host), "target");
            case Target.Tcp(var host, var port) ->
                    TcpProbe.of(host, port, CheckLimits.CONNECT_MAX) instanceof TcpProbe.Answered
                            ? ok("tcp:" + new Endpoint(host, port) + " answers")
                            : warn(
                                    "tcp:" + new Endpoint(host, port) + " does not answer",
                                    "allow TCP port "
                                            + port
                                            + " in the firewall, or choose another target");
        };
    }

    /// @param kind what the configuration calls it
    private static CheckFinding pinged(String name, ProbeOutcome outcome, String kind) {
        return switch (outcome) {
            case ProbeOutcome.Answered _ -> ok(name + " answers");
            case ProbeOutcome.Failed(var reason, _) ->
                    warn(
                            name + " does not answer: " + reason,
                            "allow ICMP echo requests, or choose another " + kind);
        };
    }

    private static PingProbe pinging(Optional<String> command) {
        return new PingProbe(new TrustedServerSettings(List.of(), command, PING_MAX));
    }

    private static <T> List<CheckFinding> sideBySide(
            List<T> things, Function<T, CheckFinding> look) {
        return Task.each("doctor-network", things, things.size(), look);
    }
}
