package org.pgwatchdog.bridge.conf;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.bridge.conf.Parameter.Index;
import org.pgwatchdog.bridge.conf.WatchdogSettings.Heartbeat;
import org.pgwatchdog.bridge.conf.WatchdogSettings.Lifecheck;
import org.pgwatchdog.bridge.conf.WatchdogSettings.LifecheckMethod;
import org.pgwatchdog.core.model.Durations;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.core.model.NodeId;

/// Defines, reads and checks the parameters of the life check and the paths of the heartbeat.
final class LifecheckSection {
    /// The parameters of Pgpool-II.
    static final List<Parameter> NATIVE =
            List.of(
                    Parameter.shaped(
                            "trusted_servers",
                            Validators.listOf(',', Validators::isHost),
                            "hosts separated by commas"),
                    Parameter.text("trusted_server_command", "ping -q -c3 %h").appliedByReload(),
                    Parameter.choice("wd_lifecheck_method", "heartbeat", "query", "external"),
                    Parameter.period("wd_interval", "10s"),
                    Parameter.shaped(
                                    "heartbeat_hostname",
                                    Validators.listOf(';', Validators::isHost),
                                    "host names or addresses separated by semicolons")
                            .indexed(Index.REQUIRED),
                    Parameter.port("heartbeat_port", 9694).indexed(Index.REQUIRED),
                    Parameter.shaped(
                                    "heartbeat_device",
                                    Validators.listOf(';', Validators::isDevice),
                                    "network devices separated by semicolons")
                            .indexed(Index.REQUIRED),
                    Parameter.shaped(
                            "wd_heartbeat_listen_addresses",
                            Validators.listOf(';', Validators::isListenAddress),
                            "addresses separated by semicolons, or '*'"),
                    Parameter.port("wd_heartbeat_listen_port", 0),
                    Parameter.period("wd_heartbeat_keepalive", "2s"),
                    Parameter.period("wd_heartbeat_deadtime", "30s"),
                    Parameter.whole("wd_life_point", 1, 3),
                    Parameter.text("wd_lifecheck_query", "SELECT 1"),
                    Parameter.text("wd_lifecheck_dbname", "template1").appliedByReload(),
                    Parameter.text("wd_lifecheck_user", "nobody").appliedByReload(),
                    Parameter.text("wd_lifecheck_password", "").hidden().appliedByReload(),
                    Parameter.text("pool_passwd", "pool_passwd"));

    private final ConfigValues configValues;

    LifecheckSection(ConfigValues configValues) {
        this.configValues = configValues;
    }

    Lifecheck lifecheck() {
        Optional<String> passwd = configValues.optional("pool_passwd");
        return new Lifecheck(
                method(),
                configValues.time("wd_interval"),
                configValues.whole("wd_life_point"),
                configValues.text("wd_lifecheck_query"),
                configValues.text("wd_lifecheck_dbname"),
                configValues.text("wd_lifecheck_user"),
                Secret.of(configValues.text("wd_lifecheck_password")),
                passwd.map(_ ->
                        configValues.path("pool_passwd", configValues.effective().directory())),
                configValues.list("trusted_servers", ','),
                configValues.text("trusted_server_command"));
    }

    Heartbeat heartbeat(NodeId local, List<NodeAddress> nodes) {
        boolean legacy = GenerationSection.hasOldNames(configValues);
        boolean used = method() == LifecheckMethod.HEARTBEAT;
        if (used
                && configValues
                                .time("wd_heartbeat_deadtime")
                                .compareTo(configValues.time("wd_heartbeat_keepalive"))
                        <= 0) {
            configValues.problem(
                    "wd_heartbeat_deadtime",
                    "is not longer than wd_heartbeat_keepalive",
                    "several times wd_heartbeat_keepalive");
        }
        List<Heartbeat.Destination> destinations = List.of();
        if (used) {
            destinations = legacy ? legacyDestinations(nodes) : destinations(local, nodes);
        }
        if (destinations.size() > ConfLimits.HEARTBEAT_LINKS_MAX) {
            configValues.problem(
                    legacy ? "heartbeat_destination0" : "heartbeat_hostname0",
                    "there are " + destinations.size() + " heartbeat destinations",
                    "at most " + ConfLimits.HEARTBEAT_LINKS_MAX);
        }
        return new Heartbeat(
                listenPort(local, legacy),
                legacy ? legacyListeners(destinations) : listeners(local),
                destinations,
                configValues.time("wd_heartbeat_keepalive"),
                configValues.time("wd_heartbeat_deadtime"));
    }

    private LifecheckMethod method() {
        return method(configValues);
    }

    private static LifecheckMethod method(ConfigValues configValues) {
        return configValues.choice("wd_lifecheck_method", LifecheckMethod.class);
    }

    /// The shortest silence after which any node may count as dead. For an external life check, whose time is unknown
    /// here, the heartbeat's time is used.
    static Duration deadtime(ConfigValues configValues) {
        return method(configValues) == LifecheckMethod.QUERY
                ? Durations.times(
                        configValues.time("wd_interval"), configValues.whole("wd_life_point"))
                : configValues.time("wd_heartbeat_deadtime");
    }

    private int listenPort(NodeId local, boolean legacy) {
        if (legacy) {
            return configValues.whole("wd_heartbeat_port");
        }
        int port = configValues.whole("wd_heartbeat_listen_port");
        return port == 0 ? port(local.value()) : port;
    }

    /// The addresses of `wd_heartbeat_listen_addresses`, otherwise every address; each with the device at the same
    /// position in this node's `heartbeat_device<N>`.
    private List<Heartbeat.Listener> listeners(NodeId local) {
        List<String> devices = devices(local.value());
        List<String> addresses = configValues.list("wd_heartbeat_listen_addresses", ';');
        int count = Math.max(1, addresses.isEmpty() ? devices.size() : addresses.size());
        List<Heartbeat.Listener> listeners = new ArrayList<>();
        for (int index = 0; index < count; index++) {
            listeners.add(
                    new Heartbeat.Listener(
                            at(addresses, index).flatMap(LifecheckSection::concrete),
                            at(devices, index)));
        }
        return listeners;
    }

    private List<Heartbeat.Destination> destinations(NodeId local, List<NodeAddress> nodes) {
        for (int index : configValues.indexes("heartbeat_hostname")) {
            if (index >= nodes.size()
                    && !configValues.text("heartbeat_hostname", index).isEmpty()) {
                configValues.warning(
                        "heartbeat_hostname" + index,
                        "there is no node " + index,
                        "nodes 0 to " + (nodes.size() - 1));
            }
        }
        List<Heartbeat.Destination> destinations = new ArrayList<>();
        for (NodeAddress node : nodes) {
            int index = node.id().value();
            if (node.id().equals(local) || configValues.isRejected("heartbeat_hostname" + index)) {
                continue;
            }
            List<String> hosts =
                    ValueText.list(configValues.text("heartbeat_hostname", index), ';');
            if (hosts.isEmpty()) {
                configValues.warning(
                        "heartbeat_hostname" + index,
                        "is not set: heartbeats go to hostname" + index + " '" + node.host() + "'",
                        "the node's address");
                hosts = List.of(node.host());
            }
            List<String> devices = devices(index);
            if (devices.size() > hosts.size()) {
                configValues.warning(
                        "heartbeat_device" + index,
                        "has more entries than heartbeat_hostname" + index,
                        "one device for each address");
            }
            for (int place = 0; place < hosts.size(); place++) {
                destinations.add(
                        new Heartbeat.Destination(
                                node.id(), hosts.get(place), port(index), at(devices, place)));
            }
        }
        return destinations;
    }

    /// One destination per `heartbeat_destination<N>`.
    private List<Heartbeat.Destination> legacyDestinations(List<NodeAddress> nodes) {
        List<Heartbeat.Destination> destinations = new ArrayList<>();
        for (LegacyNodes.HeartbeatPath path : new LegacyNodes(configValues).heartbeatPaths(nodes)) {
            if (path.node().isPresent()) {
                destinations.add(
                        new Heartbeat.Destination(
                                path.node().get(), path.host(), path.port(), path.device()));
            }
        }
        if (destinations.isEmpty()) {
            configValues.problem(
                    "heartbeat_destination0",
                    "is not set, and wd_lifecheck_method is 'heartbeat'",
                    "a host for each other node, with heartbeat_destination_port0, …; or"
                            + " wd_lifecheck_method = 'query'");
            return destinations;
        }
        for (NodeAddress node : nodes.subList(1, nodes.size())) {
            if (destinations.stream().noneMatch(path -> path.node().equals(node.id()))) {
                configValues.warning(
                        "other_pgpool_hostname" + (node.id().value() - 1),
                        "no heartbeat_destinationN leads there: natives never begin their life check",
                        "a heartbeat_destinationN for each other node");
            }
        }
        return destinations;
    }

    /// The devices of all paths, if each path has one. The answer to a path without a device may arrive on any device.
    private List<Heartbeat.Listener> legacyListeners(List<Heartbeat.Destination> destinations) {
        List<String> addresses = configValues.list("wd_heartbeat_listen_addresses", ';');
        if (!addresses.isEmpty()) {
            return addresses.stream()
                    .map(address -> new Heartbeat.Listener(concrete(address), Optional.empty()))
                    .toList();
        }
        List<Optional<String>> devices =
                destinations.stream().map(Heartbeat.Destination::device).distinct().toList();
        return devices.isEmpty() || devices.contains(Optional.<String>empty())
                ? List.of(new Heartbeat.Listener(Optional.empty(), Optional.empty()))
                : devices.stream()
                        .map(device -> new Heartbeat.Listener(Optional.empty(), device))
                        .toList();
    }

    private static Optional<String> concrete(String address) {
        return address.equals("*") ? Optional.empty() : Optional.of(address);
    }

    private int port(int index) {
        return configValues.whole("heartbeat_port", index);
    }

    private List<String> devices(int index) {
        return ValueText.list(configValues.text("heartbeat_device", index), ';');
    }

    private static Optional<String> at(List<String> list, int index) {
        return index < list.size() ? Optional.of(list.get(index)) : Optional.empty();
    }
}
