package org.pgwatchdog.tools.doctor.host;

import static org.pgwatchdog.tools.doctor.check.CheckFinding.fail;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.ok;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.skipped;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.command.CommandLine;
import org.pgwatchdog.command.CommandOutcome;
import org.pgwatchdog.command.CommandRunner;
import org.pgwatchdog.daemon.placement.LocalServers;
import org.pgwatchdog.tools.doctor.check.CheckFinding;

/// `firewall`: firewalld, if it runs, admits the other nodes and the clients. Other firewalls show only in the checks that connect.
public record FirewallCheck(WatchdogSettings settings) {
    private static final Path PROGRAM = Path.of("/usr/bin/firewall-cmd");

    private static final Duration TIME_MAX = Duration.ofSeconds(4);

    /// The exit code of `firewall-cmd` if firewalld is stopped.
    private static final int NOT_RUNNING = 252;

    private static final Pattern RICH_PORT =
            Pattern.compile("port port=\"([\\d-]+)\" protocol=\"(\\w+)\".* accept");
    private static final Pattern RICH_SERVICE =
            Pattern.compile("service name=\"([\\w.-]+)\".* accept");

    /// One zone as `--list-all-zones` prints it.
    ///
    /// @param fields its lines by their labels; the rich rules have the label `rich rules`
    record Zone(String name, boolean active, Map<String, String> fields) {
        List<String> words(String label) {
            return Stream.of(fields.getOrDefault(label, "").split("\\s+", -1))
                    .filter(word -> !word.isEmpty())
                    .toList();
        }

        Stream<String> services() {
            return Stream.concat(
                    words("services").stream(), rich(RICH_SERVICE).map(rule -> rule.group(1)));
        }

        private Stream<MatchResult> rich(Pattern rule) {
            return rule.matcher(fields.getOrDefault("rich rules", "")).results();
        }

        /// @param portsOfService returns entries such as `5432/tcp`
        boolean admits(String port, Function<String, List<String>> portsOfService) {
            return words("target").contains("ACCEPT")
                    || Stream.of(
                                    words("ports").stream(),
                                    rich(RICH_PORT)
                                            .map(rule -> rule.group(1) + "/" + rule.group(2)),
                                    services().map(portsOfService).flatMap(List::stream))
                            .flatMap(Function.identity())
                            .anyMatch(range -> contains(range, port));
        }

        private static boolean contains(String range, String port) {
            String[] open = range.split("[-/]", -1);
            String[] wanted = port.split("/", -1);
            int number = Integer.parseInt(wanted[0]);
            return range.matches("\\d{1,5}(-\\d{1,5})?/" + wanted[1])
                    && number >= Integer.parseInt(open[0])
                    && number <= Integer.parseInt(open[open.length - 2]);
        }
    }

    /// The finding for this host; empty if firewalld is not installed. firewalld shows its zones only to root, so the
    /// command makes this check itself, instead of the daemon.
    public static Optional<CheckFinding> of(WatchdogSettings settings) {
        return Files.isExecutable(PROGRAM)
                ? Optional.of(new FirewallCheck(settings).look().of("firewall"))
                : Optional.empty();
    }

    private CheckFinding look() {
        var command =
                new CommandLine(
                        "firewall-cmd",
                        PROGRAM,
                        List.of("--list-all-zones"),
                        Map.of("LC_ALL", "C"));
        CommandOutcome outcome = new CommandRunner().runQuietly(command, TIME_MAX);
        if (outcome instanceof CommandOutcome.Exited exited && exited.code() == NOT_RUNNING) {
            return skipped("firewalld is not running");
        }
        if (!outcome.succeeded()) {
            return skipped(
                    "firewalld could not be asked ("
                            + outcome.lastLine()
                            + "); run this command as root, or see docs/operate/ports.md");
        }
        return finding(parse(outcome.printed()), neededPorts(), FirewallCheck::portsOf);
    }

    /// Reads the definition of a service, because each call of `firewall-cmd` takes about half a second.
    private static List<String> portsOf(String service) {
        for (String directory : List.of("/etc/firewalld/services", "/usr/lib/firewalld/services")) {
            try {
                return Pattern.compile("<port [^>]*>")
                        .matcher(Files.readString(Path.of(directory, service + ".xml")))
                        .results()
                        .map(tag ->
                                attribute(tag.group(), "port")
                                        + "/"
                                        + attribute(tag.group(), "protocol"))
                        .toList();
            } catch (IOException _) {
                // The service is defined in the next directory, or only root may read it.
            }
        }
        return List.of();
    }

    private static String attribute(String tag, String name) {
        return tag.replaceFirst(".* " + name + "=\"([^\"]*)\".*", "$1");
    }

    /// The ports to which other hosts must connect, in the form `9000/tcp`.
    private List<String> neededPorts() {
        List<String> ports = new ArrayList<>(List.of(settings.peers().listenPort() + "/tcp"));
        if (settings.lifecheck().method() == WatchdogSettings.LifecheckMethod.HEARTBEAT) {
            ports.add(settings.heartbeat().port() + "/udp");
        }
        if (settings.local().present()) {
            ports.add(settings.cluster().localAddress().pgpoolPort() + "/tcp");
        }
        LocalServers.of(settings)
                .forEach(server ->
                        ports.add(
                                settings.bridge().backends().get(server.backend()).port()
                                        + "/tcp"));
        return ports;
    }

    static List<Zone> parse(String printed) {
        List<Zone> zones = new ArrayList<>();
        for (String line : printed.lines().filter(line -> !line.isBlank()).toList()) {
            if (!Character.isWhitespace(line.charAt(0))) {
                zones.add(
                        new Zone(
                                line.split(" ", 2)[0],
                                line.matches(".*\\(.*(active|default).*"),
                                new HashMap<>()));
            } else if (!zones.isEmpty()) {
                String[] field =
                        line.strip().startsWith("rule ")
                                ? new String[] {"rich rules", line}
                                : line.strip().split(":", 2);
                zones.getLast()
                        .fields()
                        .merge(
                                field[0],
                                field[field.length - 1],
                                (first, next) -> first + "\n" + next);
            }
        }
        return zones;
    }

    /// A port counts as open if any zone in use admits it, because the zone of a connection depends on its source. If no zone
    /// is marked, all interfaces are in the default zone, which is normally `public`.
    static CheckFinding finding(
            List<Zone> zones, List<String> ports, Function<String, List<String>> portsOfService) {
        boolean marked = zones.stream().anyMatch(Zone::active);
        List<Zone> used =
                zones.stream()
                        .filter(zone -> zone.active() || (!marked && zone.name().equals("public")))
                        .filter(zone -> !zone.name().matches("docker|libvirt.*|nm-shared"))
                        .toList();
        List<String> closed =
                ports.stream()
                        .filter(port ->
                                used.stream().noneMatch(zone -> zone.admits(port, portsOfService)))
                        .toList();
        if (closed.isEmpty()) {
            return ok("firewalld admits " + String.join(", ", ports));
        }
        String zone =
                used.stream()
                        .filter(one -> !one.words("interfaces").isEmpty())
                        .findFirst()
                        .map(one -> " --zone=" + one.name())
                        .orElse("");
        return fail(
                "firewalld does not admit " + String.join(", ", closed),
                "firewall-cmd --permanent"
                        + zone
                        + closed.stream()
                                .map(port -> " --add-port=" + port)
                                .collect(Collectors.joining())
                        + " && firewall-cmd --reload; docs/operate/ports.md says which sources need each port");
    }
}
