package org.pgwatchdog.bridge.conf;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.pgwatchdog.bridge.conf.LegacyNodes.HeartbeatPath;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.core.model.NodeId;

/// Converts the paths of the heartbeat. Old releases have a list of destinations; since 4.2 each node has addresses,
/// devices and one port.
///
/// @param nodes this node, then the others
record HeartbeatConversion(
        ConfText text, List<NodeAddress> nodes, NodeConversion numbers, List<HeartbeatPath> paths) {
    /// Converts all paths.
    ///
    /// @param ownPort `wd_heartbeat_port`
    void convert(int ownPort) {
        convertSelf();
        for (HeartbeatPath path : paths) {
            if (path.node().isEmpty()) {
                drop(path, "does not belong to any other node");
            }
        }
        for (NodeAddress node : nodes.subList(1, nodes.size())) {
            List<HeartbeatPath> own =
                    paths.stream().filter(path -> leadsTo(path, node.id())).toList();
            if (own.isEmpty()) {
                addMissing(node, ownPort);
            } else {
                merge(numbers.number(node.id()), own);
            }
        }
    }

    private void convertSelf() {
        int own = numbers.number(NodeId.of(0));
        Optional<String> place =
                Optional.of(NodeKey.HEARTBEAT_PORT.own()).filter(text::has).or(numbers::place);
        numbers.convertOwnPort(NodeKey.HEARTBEAT_PORT, place);
        text.insert(
                place,
                "heartbeat_hostname" + own + " = '" + nodes.getFirst().host() + "'",
                "the address at which the other nodes reach this node; add its addresses"
                        + " in other networks");
    }

    /// Adds a path to a node without one. Old natives never start the life check without a path to each node; since 4.2
    /// such a node would not be monitored at all.
    private void addMissing(NodeAddress node, int port) {
        int number = numbers.number(node.id());
        Optional<String> place = Optional.of(NodeKey.WD_PORT.old(node.id().value()));
        text.insert(
                place,
                "heartbeat_hostname" + number + " = '" + node.host() + "'",
                "no heartbeat_destination belonged to this node");
        text.insert(place, "heartbeat_port" + number + " = " + port, "the same as this node's");
    }

    /// Merges the paths to one node into one list. Those with a device come first, because devices are assigned to
    /// addresses by their position.
    private void merge(int number, List<HeartbeatPath> own) {
        HeartbeatPath first = own.getFirst();
        List<HeartbeatPath> merged = new ArrayList<>();
        for (HeartbeatPath path : own) {
            if (path.port() == first.port()) {
                merged.add(path);
            } else {
                drop(path, "4.2 and later have one port for each node, " + first.port() + " here");
            }
        }
        merged.sort(Comparator.comparing(path -> path.device().isEmpty()));
        String hostname = "heartbeat_hostname" + number;
        if (merged.size() == 1) {
            text.rename(first.hostKey(), hostname);
        } else {
            text.set(
                    first.hostKey(),
                    hostname,
                    merged.stream()
                            .map(HeartbeatPath::host)
                            .collect(Collectors.joining(";", "'", "'")),
                    "all destinations of one node in one list");
        }
        text.rename(first.portKey(), "heartbeat_port" + number);
        devices(number, first, merged);
        for (HeartbeatPath path : merged) {
            if (path.index() != first.index()) {
                drop(path, "merged into " + hostname);
            }
            if (path.guessed()) {
                text.remark(
                        path.hostKey(),
                        path.hostKey()
                                + " '"
                                + path.host()
                                + "' is assumed to be an address of node "
                                + number
                                + " because of its position in the file: check this");
            }
        }
    }

    private void devices(int number, HeartbeatPath first, List<HeartbeatPath> merged) {
        String key = "heartbeat_device" + first.index();
        String devices =
                merged.stream()
                        .flatMap(path -> path.device().stream())
                        .collect(Collectors.joining(";", "'", "'"));
        if (text.has(key) && merged.size() == 1) {
            text.rename(key, "heartbeat_device" + number);
        } else if (text.has(key)) {
            text.set(key, "heartbeat_device" + number, devices, "one device for each address");
        } else if (!devices.equals("''")) {
            text.insert(
                    Optional.of(first.portKey()),
                    "heartbeat_device" + number + " = " + devices,
                    "one device for each address");
        }
    }

    private void drop(HeartbeatPath path, String reason) {
        text.commentOut(path.hostKey(), reason);
        text.commentOut(path.portKey(), reason);
        text.commentOut("heartbeat_device" + path.index(), reason);
    }

    private static boolean leadsTo(HeartbeatPath path, NodeId node) {
        return path.node().equals(Optional.of(node));
    }
}
