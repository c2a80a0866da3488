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
record LifecheckSection(ConfigValues configValues) {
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

    Lifecheck lifecheck() {
        return new Lifecheck(
                method(configValues),
                configValues.time("wd_interval"),
                configValues.whole("wd_life_point"),
                configValues.text("wd_lifecheck_query"),
                configValues.text("wd_lifecheck_dbname"),
                configValues.text("wd_lifecheck_user"),
                Secret.of(configValues.text("wd_lifecheck_password")),
                configValues.optionalPath("pool_passwd"),
                configValues.list("trusted_servers", ','),
                configValues.text("trusted_server_command"));
    }

    Heartbeat heartbeat(NodeId local, List<NodeAddress> nodes) {
        boolean used = method(configValues) == LifecheckMethod.HEARTBEAT;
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
        if (configValues.hasOldNames()) {
            LegacyNodes old = new LegacyNodes(configValues);
            List<Heartbeat.Destination> destinations = used ? old.destinations(nodes) : List.of();
            return heartbeat(
                    configValues.whole(NodeKey.HEARTBEAT_PORT.own()),
                    old.devices(destinations),
                    destinations);
        }
        int port = configValues.whole("wd_heartbeat_listen_port");
        return heartbeat(
                port == 0 ? port(local.value()) : port,
                devices(local.value()),
                used ? destinations(local, nodes) : List.of());
    }

    private Heartbeat heartbeat(
            int port, List<String> devices, List<Heartbeat.Destination> destinations) {
        return new Heartbeat(
                port,
                listeners(devices),
                destinations,
                configValues.time("wd_heartbeat_keepalive"),
                configValues.time("wd_heartbeat_deadtime"));
    }

    static LifecheckMethod method(ConfigValues configValues) {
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

    /// The addresses of `wd_heartbeat_listen_addresses`, otherwise every address; each with the device at the same
    /// position in `devices`.
    private List<Heartbeat.Listener> listeners(List<String> devices) {
        List<String> addresses = configValues.list("wd_heartbeat_listen_addresses", ';');
        int count = Math.max(1, addresses.isEmpty() ? devices.size() : addresses.size());
        List<Heartbeat.Listener> listeners = new ArrayList<>();
        for (int index = 0; index < count; index++) {
            listeners.add(
                    new Heartbeat.Listener(
                            at(addresses, index).filter(address -> !address.equals("*")),
                            at(devices, index)));
        }
        return listeners;
    }

    private List<Heartbeat.Destination> destinations(NodeId local, List<NodeAddress> nodes) {
        for (int index : configValues.indexes("heartbeat_hostname")) {
            if (ClusterSection.find(nodes, index).isEmpty()
                    && !configValues.text("heartbeat_hostname" + index).isEmpty()) {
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
            List<String> hosts = configValues.list("heartbeat_hostname" + index, ';');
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
        if (destinations.size() > ConfLimits.HEARTBEAT_LINKS_MAX) {
            configValues.problem(
                    "heartbeat_hostname0",
                    "there are " + destinations.size() + " heartbeat destinations",
                    "at most " + ConfLimits.HEARTBEAT_LINKS_MAX);
        }
        return destinations;
    }

    private int port(int index) {
        return configValues.whole("heartbeat_port" + index);
    }

    private List<String> devices(int index) {
        return configValues.list("heartbeat_device" + index, ';');
    }

    private static Optional<String> at(List<String> list, int index) {
        return index < list.size() ? Optional.of(list.get(index)) : Optional.empty();
    }
}
