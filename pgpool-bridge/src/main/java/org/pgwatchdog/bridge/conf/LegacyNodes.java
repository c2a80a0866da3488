package org.pgwatchdog.bridge.conf;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.pgwatchdog.bridge.conf.BridgeSettings.ClusteringMode;
import org.pgwatchdog.bridge.conf.WatchdogSettings.Heartbeat;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.core.model.NodeId;

/// Reads the cluster and its heartbeat from the parameters of Pgpool-II 3.x: this node first, then the others in the order of their
/// numbers, as natives list them (protocol v3, 8.1).
record LegacyNodes(ConfigValues configValues) {
    /// One path of the heartbeat.
    ///
    /// @param index the number N of `heartbeat_destination<N>`; not a node's number
    /// @param device `heartbeat_device<N>`
    /// @param node the node that it leads to; empty if there is no other node
    /// @param guessed whether the node was derived from the order, because no node has that host
    record HeartbeatPath(
            int index,
            String host,
            int port,
            Optional<String> device,
            Optional<NodeId> node,
            boolean guessed) {
        String hostKey() {
            return NodeKey.HEARTBEAT_HOST.other() + index;
        }

        String portKey() {
            return NodeKey.HEARTBEAT_PORT.other() + index;
        }

        private HeartbeatPath to(NodeId target, boolean isGuess) {
            return new HeartbeatPath(index, host, port, device, Optional.of(target), isGuess);
        }
    }

    /// The nodes: this one with the id 0, peer N with the id N + 1; empty after a problem.
    List<NodeAddress> nodes() {
        List<NodeAddress> nodes = new ArrayList<>();
        nodes.add(
                new NodeAddress(
                        NodeId.of(0),
                        configValues
                                .optional(NodeKey.HOST.own())
                                .orElseGet(() -> ClusterSection.kernel("hostname")),
                        configValues.whole(NodeKey.WD_PORT.own()),
                        configValues.whole(NodeKey.PGPOOL_PORT.own())));
        for (int index : indexes(NodeKey.HOST, NodeKey.WD_PORT, NodeKey.PGPOOL_PORT)) {
            int id = index + 1;
            if (nodes.size() != id || id >= ConfLimits.NODES_MAX) {
                NodeKey written =
                        configValues.isWritten(NodeKey.HOST.old(id))
                                ? NodeKey.HOST
                                : NodeKey.WD_PORT;
                configValues.problem(
                        written.old(id),
                        "leaves a gap in the numbering, or exceeds the maximum number of nodes",
                        "other nodes 0, 1, 2, … without gaps, at most "
                                + (ConfLimits.NODES_MAX - 1));
                return List.of();
            }
            nodes.add(new ClusterSection(configValues).node(id));
        }
        return nodes;
    }

    /// One destination per path.
    List<Heartbeat.Destination> destinations(List<NodeAddress> nodes) {
        List<Heartbeat.Destination> destinations = new ArrayList<>();
        for (HeartbeatPath path : heartbeatPaths(nodes)) {
            if (path.node().isPresent()) {
                destinations.add(
                        new Heartbeat.Destination(
                                path.node().get(), path.host(), path.port(), path.device()));
            }
        }
        if (destinations.isEmpty()) {
            configValues.problem(
                    NodeKey.HEARTBEAT_HOST.other() + 0,
                    "is not set, and wd_lifecheck_method is 'heartbeat'",
                    "a host for each other node, with heartbeat_destination_port0, …; or"
                            + " wd_lifecheck_method = 'query'");
            return destinations;
        }
        for (NodeAddress node : nodes.subList(1, nodes.size())) {
            if (destinations.stream().noneMatch(path -> path.node().equals(node.id()))) {
                configValues.warning(
                        NodeKey.HOST.old(node.id().value()),
                        "has no heartbeat_destinationN: built-in watchdogs never start"
                                + " their life check in that case",
                        "a heartbeat_destinationN for each other node");
            }
        }
        return destinations;
    }

    /// The devices to listen on: those of all paths, if each path has one. The answer to a path without a device may arrive
    /// on any device.
    List<String> devices(List<Heartbeat.Destination> destinations) {
        boolean isAny =
                !configValues.list("wd_heartbeat_listen_addresses", ';').isEmpty()
                        || destinations.stream().anyMatch(path -> path.device().isEmpty());
        return isAny
                ? List.of()
                : destinations.stream().flatMap(path -> path.device().stream()).distinct().toList();
    }

    /// The paths by number.
    ///
    /// A path leads to the node with its host. If several pools run on that host, it leads to the one with matching
    /// ports if all paths match one, otherwise to each in turn. A path with another host belongs to a separate network.
    /// If that network has a path for each node, the paths are in the order of the nodes. Otherwise the path leads to
    /// the first node that has none yet, or to the node of the previous path.
    List<HeartbeatPath> heartbeatPaths(List<NodeAddress> nodes) {
        List<NodeAddress> others = nodes.subList(1, nodes.size());
        ClusterSection cluster = new ClusterSection(configValues);
        List<HeartbeatPath> paths = new ArrayList<>();
        for (int index : indexes(NodeKey.HEARTBEAT_HOST, NodeKey.HEARTBEAT_PORT)) {
            paths.add(
                    new HeartbeatPath(
                            index,
                            cluster.host(NodeKey.HEARTBEAT_HOST.other() + index),
                            cluster.port(NodeKey.HEARTBEAT_PORT.other() + index),
                            configValues.list("heartbeat_device" + index, ';').stream().findFirst(),
                            Optional.empty(),
                            false));
        }
        paths.replaceAll(path -> toNodeOfItsHost(path, paths, others));
        List<HeartbeatPath> foreign = paths.stream().filter(path -> path.node().isEmpty()).toList();
        for (int place = 0; place < paths.size(); place++) {
            HeartbeatPath path = paths.get(place);
            if (path.node().isEmpty() && !others.isEmpty()) {
                List<HeartbeatPath> network =
                        foreign.stream().filter(one -> network(one).equals(network(path))).toList();
                NodeId node =
                        network.size() == others.size()
                                ? others.get(network.indexOf(path)).id()
                                : likelyNode(place, paths, others);
                paths.set(place, path.to(node, others.size() > 1));
            }
        }
        return paths;
    }

    private static HeartbeatPath toNodeOfItsHost(
            HeartbeatPath path, List<HeartbeatPath> paths, List<NodeAddress> others) {
        List<NodeAddress> there =
                others.stream().filter(node -> node.host().equals(path.host())).toList();
        if (there.isEmpty()) {
            return path;
        }
        List<Integer> ports =
                paths.stream()
                        .filter(one -> one.host().equals(path.host()))
                        .map(HeartbeatPath::port)
                        .distinct()
                        .toList();
        int place = ports.indexOf(path.port()) % there.size();
        int distance = ports.stream().sorted().findFirst().orElseThrow() - lowestPort(there);
        NodeAddress node =
                there.stream()
                        .filter(one -> path.port() - one.wdPort() == distance)
                        .findFirst()
                        .filter(_ -> isRegular(there, ports, distance))
                        .orElse(there.get(place));
        return path.to(node.id(), there.size() > 1);
    }

    /// Whether the ports of all pools on a host have the same distance.
    private static boolean isRegular(List<NodeAddress> there, List<Integer> ports, int distance) {
        return there.stream().allMatch(node -> ports.contains(node.wdPort() + distance));
    }

    private static int lowestPort(List<NodeAddress> nodes) {
        return nodes.stream().mapToInt(NodeAddress::wdPort).min().orElseThrow();
    }

    /// Distinguishes networks: by the device, otherwise by the address without its last part.
    private static String network(HeartbeatPath path) {
        String host = path.host();
        int end = Math.max(host.lastIndexOf('.'), host.lastIndexOf(':'));
        boolean isAddress = Validators.isAddress(host);
        return path.device().orElse(isAddress ? host.substring(0, end) : "");
    }

    /// The pool's mode, which 4.2 and later call `backend_clustering_mode`.
    static ClusteringMode clusteringMode(ConfigValues configValues) {
        if (configValues.flag("replication_mode")) {
            return ClusteringMode.NATIVE_REPLICATION;
        }
        if (!configValues.flag("master_slave_mode")) {
            return ClusteringMode.RAW;
        }
        return switch (configValues.text("master_slave_sub_mode")) {
            case "stream" -> ClusteringMode.STREAMING_REPLICATION;
            case "logical" -> ClusteringMode.LOGICAL_REPLICATION;
            default -> ClusteringMode.SLONY;
        };
    }

    private static NodeId likelyNode(
            int place, List<HeartbeatPath> paths, List<NodeAddress> others) {
        for (NodeAddress node : others) {
            if (paths.stream().noneMatch(path -> path.node().equals(Optional.of(node.id())))) {
                return node.id();
            }
        }
        Optional<NodeId> before = place == 0 ? Optional.empty() : paths.get(place - 1).node();
        return before.orElse(others.getFirst().id());
    }

    /// The indexes of the other nodes or paths for which any of these keys is written.
    private Set<Integer> indexes(NodeKey... keys) {
        Set<Integer> indexes = new TreeSet<>();
        for (NodeKey key : keys) {
            indexes.addAll(configValues.indexes(key.other()));
        }
        return indexes;
    }
}
