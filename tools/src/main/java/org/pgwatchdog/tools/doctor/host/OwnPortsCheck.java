package org.pgwatchdog.tools.doctor.host;

import static org.pgwatchdog.tools.doctor.check.CheckFinding.fail;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.ok;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.okIfNone;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.skipped;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.warn;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.tools.client.NodePort;
import org.pgwatchdog.tools.doctor.check.CheckFinding;

/// `own-ports`: the ports that this node listens on are free, or its own daemon uses them.
record OwnPortsCheck(WatchdogSettings settings, WrittenNames names, DaemonView daemon) {
    List<CheckFinding> look() {
        List<NodePort> ports =
                NodePort.ofDaemon(settings, names.ownWdPort(), names.ownHeartbeatPort());
        String all = String.join(", ", ports.stream().map(NodePort::text).toList());
        String needed =
                String.join(
                        ", ",
                        ports.stream().filter(NodePort::isNeeded).map(NodePort::text).toList());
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
                for (NodePort port : ports) {
                    taken(port).ifPresent(findings::add);
                }
                yield okIfNone(findings, "free: " + all);
            }
        };
    }

    private static Optional<CheckFinding> taken(NodePort port) {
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
