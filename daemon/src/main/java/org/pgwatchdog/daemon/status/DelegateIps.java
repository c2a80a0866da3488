package org.pgwatchdog.daemon.status;

import java.net.InetAddress;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.NodeSnapshot;

/// Checks that all nodes announce the same `delegate_ip`. If one differs, clients lose their address as soon as that
/// node leads.
public final class DelegateIps {
    private DelegateIps() {}

    /// The different addresses with their nodes, the most common one first, and the remedy. Empty if all nodes agree.
    /// Inactive nodes are ignored.
    public static Optional<ClusterProblem> disagreement(ClusterSnapshot cluster) {
        Map<String, List<NodeSnapshot>> byAddress =
                cluster.nodes().stream()
                        .filter(node ->
                                node.id().equals(cluster.local()) || node.state().isActive())
                        .collect(
                                Collectors.groupingBy(
                                        node -> normal(node.delegateIp()),
                                        LinkedHashMap::new,
                                        Collectors.toList()));
        if (byAddress.size() < 2) {
            return Optional.empty();
        }
        String named =
                byAddress.entrySet().stream()
                        .sorted(Comparator.comparingInt(same -> -same.getValue().size()))
                        .map(same -> nameOf(same.getKey()) + " on " + nodes(same.getValue()))
                        .collect(Collectors.joining(", "));
        return Optional.of(
                new ClusterProblem(
                        "delegate_ip is not the same on all nodes: " + named,
                        "correct the wrong configuration file and restart the watchdog on that node"));
    }

    private static String nodes(List<NodeSnapshot> nodes) {
        return (nodes.size() == 1 ? "node " : "nodes ")
                + nodes.stream()
                        .map(node -> node.id().toString())
                        .collect(Collectors.joining(", "));
    }

    private static String nameOf(String address) {
        return address.isEmpty() ? "none" : address;
    }

    /// The canonical text of an address, so that different spellings compare equal.
    private static String normal(String written) {
        String text = written.strip();
        try {
            return text.isEmpty() ? "" : InetAddress.ofLiteral(text).getHostAddress();
        } catch (IllegalArgumentException _) {
            return text.toLowerCase(Locale.ROOT);
        }
    }

    /// The problem that machines with these MAC addresses answer ARP for the virtual IP besides the leader.
    public static ClusterProblem duplicate(String address, List<String> macs) {
        return new ClusterProblem(
                "another machine also answers for the virtual IP "
                        + address
                        + " (MAC address "
                        + String.join(", ", macs)
                        + "), so clients may connect to the wrong machine",
                "remove the address from that machine, or set delegate_ip to an unused address on all nodes");
    }
}
