package org.pgwatchdog.tools.setup;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.pgwatchdog.bridge.conf.Endpoint;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.command.CommandOutcome;
import org.pgwatchdog.tools.client.NodePort;

/// Finds other programs that listen on the ports of Pgpool-II or pgwatchdog. A test with `bind` could not tell them from a running
/// Pgpool-II, its built-in watchdog or the daemon, so this class reads /proc. A socket whose owner is not visible is ignored.
///
/// @param isFirstRun if false, a conflict is only a warning, because `setup` must remain usable on a member of a cluster
record PortConflicts(Path proc, boolean isFirstRun) {
    /// The names of Pgpool-II, and of the programs that forward a port into its container.
    private static final Pattern POOL =
            Pattern.compile("pgpool.*|docker-proxy|conmon|rootlessport|pasta.*|slirp4netns");

    private static final Pattern DAEMON =
            Pattern.compile("pgwatchdog-program\\.jar|org\\.pgwatchdog\\.daemon\\.Main");

    /// The states in /proc/net of a listening TCP socket and of an unconnected UDP socket.
    private static final Map<String, String> LISTENING = Map.of("TCP", "0A", "UDP", "07");

    /// The ports of both programs.
    ///
    /// @param poolListensEverywhere whether `setup` changes `listen_addresses` to `*`
    static List<NodePort> portsOf(WatchdogSettings settings, boolean poolListensEverywhere) {
        int id = settings.cluster().localId().value();
        List<NodePort> ports =
                new ArrayList<>(NodePort.ofDaemon(settings, "wd_port" + id, "heartbeat_port" + id));
        if (settings.local().present()) {
            for (String host :
                    poolListensEverywhere ? List.of("*") : settings.local().listenAddresses()) {
                ports.add(
                        new NodePort(
                                "port in pgpool.conf",
                                "TCP",
                                Optional.of(host).filter(name -> !name.equals("*")),
                                settings.local().port(),
                                true));
            }
            Endpoint pcp = settings.bridge().pcp();
            if (!pcp.host().startsWith("/")) {
                ports.add(
                        new NodePort("pcp_port", "TCP", Optional.of(pcp.host()), pcp.port(), true));
            }
        }
        return ports;
    }

    List<Conflict> find(List<NodePort> ports) throws IOException {
        Map<String, NodePort> sockets = new HashMap<>();
        for (NodePort port : ports) {
            socketsAt(port).forEach(socket -> sockets.put(socket, port));
        }
        List<Path> processes = HostScan.list(proc, "[0-9]*");
        // A script can inherit a socket of Pgpool-II, so the expected owners are examined first.
        for (Path process : processes) {
            if (!sockets.isEmpty() && isExpected(process)) {
                openFiles(process).forEach(sockets::remove);
            }
        }
        List<Conflict> found = new ArrayList<>();
        for (Path process : processes) {
            for (String file : sockets.isEmpty() ? List.<String>of() : openFiles(process)) {
                NodePort port = sockets.remove(file);
                if (port != null) {
                    found.add(conflict(port, process));
                }
            }
        }
        return found.stream().distinct().toList();
    }

    private Conflict conflict(NodePort port, Path process) {
        return new Conflict(
                "%s is in use by %s (process %s). Stop that program, or choose another port; see docs/operate/ports.md"
                        .formatted(
                                port.text(),
                                CommandOutcome.printable(read(process, "comm")),
                                process.getFileName()),
                isFirstRun && port.isNeeded());
    }

    /// The sockets, as the links in /proc/PID/fd name them.
    private List<String> socketsAt(NodePort port) throws IOException {
        List<String> sockets = new ArrayList<>();
        String number = ":%04X".formatted(port.number());
        for (String version : List.of("", "6")) {
            Path table = proc.resolve("net/" + port.protocol().toLowerCase(Locale.ROOT) + version);
            if (Files.isReadable(table)) {
                try (Stream<String> lines = Files.lines(table)) {
                    lines.filter(line -> line.contains(number))
                            .map(line -> line.strip().split(" +", -1))
                            .filter(row ->
                                    row[1].endsWith(number)
                                            && row[3].equals(LISTENING.get(port.protocol()))
                                            && overlaps(port, row[1].replace(number, "")))
                            .forEach(row -> sockets.add("socket:[" + row[9] + "]"));
                }
            }
        }
        return sockets;
    }

    /// @param hex an address as words of 32 bits in the host's byte order
    private static boolean overlaps(NodePort port, String hex) {
        ByteBuffer bytes = ByteBuffer.allocate(hex.length() / 2).order(ByteOrder.nativeOrder());
        for (int at = 0; at < hex.length(); at += 8) {
            bytes.putInt(HexFormat.fromHexDigits(hex, at, at + 8));
        }
        try {
            InetAddress bound = InetAddress.getByAddress(bytes.array());
            return bound.isAnyLocalAddress()
                    || port.host().isEmpty()
                    || Stream.of(InetAddress.getAllByName(port.host().get()))
                            .anyMatch(own -> own.isAnyLocalAddress() || own.equals(bound));
        } catch (UnknownHostException _) {
            return false;
        }
    }

    private static boolean isExpected(Path process) {
        return POOL.matcher(read(process, "comm")).matches()
                || DAEMON.matcher(read(process, "cmdline")).find();
    }

    private static String read(Path process, String name) {
        try {
            return FileChange.read(process.resolve(name)).strip();
        } catch (IOException _) {
            return ""; // The process has exited.
        }
    }

    private static List<String> openFiles(Path process) {
        List<String> files = new ArrayList<>();
        for (Path link : HostScan.list(process.resolve("fd"), "*")) {
            try {
                files.add(Files.readSymbolicLink(link).toString());
            } catch (IOException _) {
                // The file was closed.
            }
        }
        return files;
    }
}
