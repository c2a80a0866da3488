package org.pgwatchdog.tools.setup;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.session.HostNames;
import org.pgwatchdog.vip.ArpProbe;

/// Who answers at an address that the cluster is to have. The nodes that were set up earlier may have assigned it already.
///
/// @param answers whether this host has the address, or another machine answers ARP or a ping for it
/// @param repliers the MAC addresses that answer ARP for it
record AddressUse(boolean answers, Set<String> repliers, List<Node> nodes) {
    private static final Duration WAIT = Duration.ofMillis(500);
    private static final Duration CONNECT_MAX = Duration.ofSeconds(2);

    /// A node of the cluster.
    ///
    /// @param runs whether its watchdog port accepts connections
    /// @param macs the MAC addresses that answer ARP for its own address
    record Node(boolean isLocal, boolean runs, Set<String> macs) {}

    /// Blocks for half a second if the address is unused, and otherwise for a few seconds. ARP needs the privileges of root.
    static AddressUse probe(InetAddress address, Host host, WatchdogSettings settings) {
        Optional<Set<String>> repliers = arp(address, address);
        boolean answers =
                host.networkOf(address.getHostAddress()).isPresent()
                        || repliers.map(macs -> !macs.isEmpty()).orElseGet(() -> pings(address));
        if (!answers) {
            return new AddressUse(false, Set.of(), List.of());
        }
        List<NodeAddress> nodes = settings.cluster().nodes();
        return new AddressUse(
                true,
                repliers.orElse(Set.of()),
                Task.each(
                        "address-owner",
                        nodes,
                        nodes.size(),
                        node ->
                                new Node(
                                        node.id().equals(settings.cluster().localId()),
                                        runs(node),
                                        macsOf(node, address))));
    }

    /// A conflict is fatal only if the machine is certainly not a node. The reply of a node's MAC address can also be that of an ARP proxy.
    ///
    /// @param name the address with its purpose
    /// @param key its parameter
    /// @param mayRefuse whether an option has introduced the address
    Optional<Conflict> conflict(String name, String key, boolean mayRefuse) {
        Set<String> foreign = new TreeSet<>(repliers);
        nodes.forEach(node -> foreign.removeAll(node.macs()));
        if (!foreign.isEmpty()
                && nodes.stream()
                        .noneMatch(
                                node -> node.runs() && !node.isLocal() && node.macs().isEmpty())) {
            return Optional.of(
                    new Conflict(
                            name
                                    + " is in use by the machine with the MAC address "
                                    + String.join(", ", foreign)
                                    + ". Choose an unused address"
                                    + (mayRefuse
                                            ? ". If you will remove it there before you start pgwatchdog, write "
                                                    + key
                                                    + " into pgwatchdog.conf yourself"
                                            : ""),
                            mayRefuse));
        }
        return answers && nodes.stream().noneMatch(Node::runs)
                ? Optional.of(
                        new Conflict(
                                name
                                        + " answers, although no node of this cluster is running. Make sure that it is unused before you start pgwatchdog",
                                false))
                : Optional.empty();
    }

    /// Empty if ARP cannot be used.
    private static Optional<Set<String>> arp(InetAddress network, InetAddress target) {
        try {
            return network instanceof Inet4Address on && target instanceof Inet4Address wanted
                    ? Optional.of(ArpProbe.repliers(on, wanted))
                    : Optional.empty();
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    private static boolean pings(InetAddress address) {
        try {
            return address.isReachable((int) WAIT.toMillis());
        } catch (IOException _) {
            return false;
        }
    }

    private static Set<String> macsOf(NodeAddress node, InetAddress network) {
        try {
            return HostNames.resolve(node.host(), CONNECT_MAX).stream()
                    .filter(own -> !own.isLoopbackAddress())
                    .flatMap(own -> arp(network, own).orElse(Set.of()).stream())
                    .collect(Collectors.toSet());
        } catch (UnknownHostException _) {
            return Set.of();
        }
    }

    private static boolean runs(NodeAddress node) {
        try (var socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(node.host(), node.wdPort()),
                    (int) CONNECT_MAX.toMillis());
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}
