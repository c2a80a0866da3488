package org.pgwatchdog.daemon.doctor.host;

import static org.pgwatchdog.daemon.doctor.check.CheckFinding.fail;
import static org.pgwatchdog.daemon.doctor.check.CheckFinding.ok;
import static org.pgwatchdog.daemon.doctor.check.CheckFinding.okIfNone;
import static org.pgwatchdog.daemon.doctor.check.CheckFinding.skipped;
import static org.pgwatchdog.daemon.doctor.check.CheckFinding.warn;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.bridge.conf.Endpoint;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.daemon.doctor.check.CheckFinding;

/// `own-ports`: the ports that this node listens on are free, or its own daemon uses them.
record OwnPortsCheck(WatchdogSettings settings, WrittenNames names, DaemonView daemon) {
    /// @param isNeeded whether the daemon does not start without it
    private record Port(
            String key, String protocol, Optional<String> host, int number, boolean isNeeded) {
        String text() {
            return protocol + " " + number + " (" + key + ")";
        }
    }

    List<CheckFinding> look() {
        List<Port> ports = ports();
        String all = String.join(", ", ports.stream().map(Port::text).toList());
        String needed =
                String.join(", ", ports.stream().filter(Port::isNeeded).map(Port::text).toList());
        return switch (daemon.state()) {
            case RUNS -> ok("the running daemon listens on " + needed).alone();
            case FORBIDDEN ->
                    skipped(
                                    "a daemon appears to be running, but this user has no permission to query it:"
                                            + " run this as the daemon's user")
                            .alone();
            case SILENT ->
                    skipped(
                                    "a daemon is running on this host, but does not answer; it should listen on "
                                            + needed)
                            .alone();
            case ABSENT -> {
                var findings = new ArrayList<CheckFinding>();
                for (Port port : ports) {
                    taken(port).ifPresent(findings::add);
                }
                yield okIfNone(findings, "free: " + all);
            }
        };
    }

    private List<Port> ports() {
        var ports = new ArrayList<Port>();
        ports.add(
                new Port(
                        names.ownWdPort(),
                        "TCP",
                        settings.peers().listenAddress(),
                        settings.peers().listenPort(),
                        true));
        settings.control().httpListen().ifPresent(at -> ports.add(listening("http_listen", at)));
        settings.control()
                .leaderListen()
                .ifPresent(at -> ports.add(listening("leader_listen", at)));
        settings.databaseCheckListen()
                .ifPresent(at -> ports.add(listening("database_check_listen", at)));
        settings.bridge()
                .pcpListen()
                .ifPresent(at -> ports.add(listening("bridge_pcp_listen", at)));
        if (settings.lifecheck().method() == WatchdogSettings.LifecheckMethod.HEARTBEAT) {
            for (var listener : settings.heartbeat().listeners()) {
                ports.add(
                        new Port(
                                names.ownHeartbeatPort(),
                                "UDP",
                                listener.address(),
                                settings.heartbeat().port(),
                                true));
            }
        }
        return ports;
    }

    private static Port listening(String key, Endpoint at) {
        return new Port(
                key,
                "TCP",
                Optional.of(at.host()).filter(host -> !host.equals("*")),
                at.port(),
                false);
    }

    private static Optional<CheckFinding> taken(Port port) {
        InetSocketAddress address =
                port.host()
                        .map(host -> new InetSocketAddress(host, port.number()))
                        .orElseGet(() -> new InetSocketAddress(port.number()));
        try {
            if (port.protocol().equals("TCP")) {
                try (ServerSocket socket = new ServerSocket()) {
                    socket.setReuseAddress(true);
                    socket.bind(address, 1);
                }
            } else {
                new DatagramSocket(address).close();
            }
            return Optional.empty();
        } catch (IOException taken) {
            String text =
                    "cannot listen on "
                            + port.text()
                            + " at "
                            + address.getHostString()
                            + ": "
                            + taken.getMessage();
            return Optional.of(
                    port.isNeeded()
                            ? fail(
                                    text,
                                    "find the process that uses the port (ss -lunpt); it may be Pgpool-II with"
                                            + " use_watchdog = on, or another pgwatchdog")
                            : warn(
                                    text + "; the daemon works without it",
                                    "set "
                                            + port.key()
                                            + " to another port, or to '' to disable it"));
        }
    }
}
