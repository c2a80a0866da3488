package org.pgwatchdog.bridge.conf;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.pgwatchdog.bridge.conf.Parameter.Index;
import org.pgwatchdog.core.model.Durations;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.PoolConfig;
import org.pgwatchdog.core.model.VoteLifetime;
import org.pgwatchdog.core.model.WatchdogConfig;

/// Defines, reads and checks the parameters of the core: the nodes, which of them is this one, and how the cluster decides.
record ClusterSection(ConfigValues configValues) {
    /// The version that this build announces: the newest release whose protocol it speaks. Natives show it, cut to 9
    /// characters.
    static final String ANNOUNCED_VERSION = "4.7.2";

    /// How long natives wait for a running escalation (`wd_escalation.c`).
    private static final Duration ESCALATION_PATIENCE_MIN = Duration.ofSeconds(5);

    /// Replaces an invalid value, so that the other settings can be checked.
    private static final String PLACEHOLDER_HOST = "invalid";

    private static final int PLACEHOLDER_PORT = 1024;

    /// The parameters of Pgpool-II.
    static final List<Parameter> NATIVE =
            List.of(
                    Parameter.shaped(
                                    "hostname",
                                    Validators::isHost,
                                    "a host name or address, at most 253 characters")
                            .indexed(Index.REQUIRED),
                    Parameter.port("wd_port", 0).indexed(Index.REQUIRED),
                    Parameter.port("pgpool_port", 0).indexed(Index.REQUIRED),
                    Parameter.shaped(
                            "wd_listen_address", Validators::isListenAddress, "an address or '*'"),
                    Parameter.port("wd_listen_port", 0),
                    Parameter.whole("wd_priority", 0, 1),
                    Parameter.flag("failover_when_quorum_exists", true),
                    Parameter.flag("failover_require_consensus", true),
                    Parameter.flag("allow_multiple_failover_requests_from_node", false),
                    Parameter.flag("enable_consensus_with_half_votes", false),
                    Parameter.flag("wd_remove_shutdown_nodes", false).appliedByReload(),
                    Parameter.seconds("wd_lost_node_removal_timeout", "0s").appliedByReload(),
                    Parameter.seconds("wd_no_show_node_removal_timeout", "0s").appliedByReload());

    /// Whether the lists of nodes and backends are only a copy of the members that the cluster stores.
    static final String STORED_MEMBERS = "watchdog_stored_members";

    /// The parameters that only pgwatchdog has.
    static final List<OwnParameter> OWN =
            List.of(
                    Parameter.choice("watchdog_protocol", "4", "3").clusterWide(),
                    Parameter.flag("watchdog_minority_may_lead", false).clusterWide(),
                    Parameter.flag(STORED_MEMBERS, false).perHost(),
                    Parameter.shaped(
                                    WitnessSettings.KEY,
                                    text ->
                                            WitnessSettings.parse(text, Optional.empty())
                                                    .isPresent(),
                                    "s3://BUCKET/FOLDER, or the absolute path of a directory that both hosts mount")
                            .clusterWide(),
                    Parameter.limitedTime("leader_deadtime", Duration.ofMillis(500), "")
                            .clusterWide(),
                    TimeoutFactor.PARAMETER.clusterWide());

    /// The configured nodes; empty after a problem.
    List<NodeAddress> nodes() {
        List<NodeAddress> nodes =
                configValues.hasOldNames() ? new LegacyNodes(configValues).nodes() : modernNodes();
        if (nodes.size() == 1 && !configValues.flag(STORED_MEMBERS)) {
            configValues.warning(
                    "hostname0",
                    "is the only node",
                    "two nodes or more; the built-in watchdog does not accept a" + " single node");
        }
        Set<String> seen = new HashSet<>();
        for (NodeAddress node : nodes) {
            boolean fresh = seen.add(node.host() + " wd " + node.wdPort());
            fresh &= seen.add(node.host() + " pgpool " + node.pgpoolPort());
            if (!fresh && !node.host().equals(PLACEHOLDER_HOST)) {
                configValues.problem(
                        configValues.key(NodeKey.HOST, node.id().value()),
                        "has the same host and port as another node",
                        "nodes that differ in host or in both ports");
            }
        }
        return nodes;
    }

    /// This node's id; empty after a problem.
    Optional<NodeId> localId(List<NodeAddress> nodes) {
        int id = configValues.effective().nodeId();
        if (id < 0 || nodes.isEmpty()) {
            return Optional.empty();
        }
        if (find(nodes, id).isEmpty()) {
            configValues.problem(
                    "hostname" + id,
                    "is not set, but this node has the id " + id,
                    "a node id from " + nodes.getFirst().id() + " to " + nodes.getLast().id());
            return Optional.empty();
        }
        return Optional.of(NodeId.of(id));
    }

    /// The node with this number.
    static Optional<NodeAddress> find(List<NodeAddress> nodes, int id) {
        return nodes.stream().filter(node -> node.id().value() == id).findFirst();
    }

    /// The core's configuration; called when there are no problems.
    ///
    /// @param vipLease zero for none
    WatchdogConfig config(
            NodeId local, List<NodeAddress> nodes, BridgeSettings bridge, Duration vipLease) {
        boolean witnessStore = !configValues.text(WitnessSettings.KEY).isEmpty();
        if (witnessStore) {
            judgeWitnessStore(nodes, vipLease);
        } else if (!configValues.flag(STORED_MEMBERS)) {
            warnOfNoMajority(nodes);
        }
        int priority = configValues.whole("wd_priority");
        NodeAddress self = find(nodes, local.value()).orElseThrow();
        PoolConfig poolConfig =
                new PoolSection(configValues).config(local, nodes, bridge.backends());
        return new WatchdogConfig(
                local,
                nodes,
                priority,
                configValues.flag("local_pgpool") || priority > 0,
                configValues.text("delegate_ip"),
                nodeName(self),
                ANNOUNCED_VERSION,
                configValues.flag("enable_consensus_with_half_votes"),
                new WatchdogConfig.Membership(
                        configValues.flag("wd_remove_shutdown_nodes"),
                        configValues.time("wd_lost_node_removal_timeout"),
                        configValues.time("wd_no_show_node_removal_timeout"),
                        witnessStore),
                new WatchdogConfig.Failover(
                        BridgeSection.whenQuorumExists(configValues),
                        configValues.flag("failover_require_consensus"),
                        configValues.flag("allow_multiple_failover_requests_from_node"),
                        bridge.mode() != BridgeSettings.Mode.OFF,
                        bridge.clusteringMode().isReplicatedByPgpool(),
                        VoteLifetime.of(poolConfig),
                        SynchronousSetting.isInEffect(configValues),
                        PrimaryAddressSettings.name(configValues).isPresent(),
                        configValues.flag(ReplicationSettings.MANAGE)),
                poolConfig,
                Durations.longer(ESCALATION_PATIENCE_MIN, VipSection.raisingTimeout(configValues)),
                Optional.of(vipLease)
                        .filter(length -> !length.isZero() && !configValues.hasProblems())
                        .map(new LeaseTimes(configValues)::withLength));
    }

    private void judgeWitnessStore(List<NodeAddress> nodes, Duration vipLease) {
        String key = WitnessSettings.KEY;
        if (nodes.size() != 2) {
            configValues.problem(
                    key,
                    "is set, but the cluster has " + nodes.size() + " nodes",
                    "two nodes, or ''");
        } else if (configValues.isLegacy()) {
            configValues.problem(
                    key, "is set, but watchdog_protocol is '3'", "protocol '4', or ''");
        } else if (vipLease.isZero()) {
            configValues.problem(key, "is set, but vip_lease is 0", "a lease, or ''");
        } else if (configValues.flag("enable_consensus_with_half_votes")) {
            configValues.warning(
                    "enable_consensus_with_half_votes",
                    "is on, but has no effect with witness_store",
                    "off on both nodes");
        }
    }

    /// Warns of two nodes that need each other: one of two is no majority.
    private void warnOfNoMajority(List<NodeAddress> nodes) {
        if (nodes.size() == 2 && !configValues.flag("enable_consensus_with_half_votes")) {
            configValues.warning(
                    "enable_consensus_with_half_votes",
                    "is off, and there are two nodes: when one fails, the other releases"
                            + " the virtual IP",
                    "a third node, which needs no database; witness_store"
                            + " (docs/failover/two-hosts.md); or on, in which case a network partition can"
                            + " result in two leaders");
        }
    }

    /// Where the local node listens for peers.
    WatchdogSettings.Peers peers(NodeAddress self) {
        int port = configValues.whole("wd_listen_port");
        return new WatchdogSettings.Peers(
                configValues.isLegacy()
                        ? WatchdogSettings.Protocol.V3
                        : WatchdogSettings.Protocol.V4,
                configValues.optional("wd_listen_address").filter(address -> !address.equals("*")),
                port == 0 ? self.wdPort() : port,
                configValues.flag("watchdog_minority_may_lead"));
    }

    private List<NodeAddress> modernNodes() {
        TreeSet<Integer> indexes = new TreeSet<>();
        for (int index : configValues.indexes("hostname")) {
            if (configValues.isRejected("hostname" + index)
                    || !configValues.text("hostname" + index).isEmpty()) {
                indexes.add(index);
            }
        }
        indexes.addAll(configValues.indexes("wd_port"));
        if (indexes.isEmpty()) {
            configValues.problem(
                    "hostname0",
                    "no watchdog node is configured",
                    "hostname0, wd_port0, … for each node; 'pgwatchdog setup' writes them");
            return List.of();
        }
        if (indexes.getLast() != indexes.size() - 1 && !configValues.flag(STORED_MEMBERS)) {
            int missing = 0;
            while (indexes.contains(missing)) {
                missing++;
            }
            configValues.problem(
                    "hostname" + missing,
                    "is not set, but there is a node " + indexes.getLast(),
                    "nodes 0, 1, 2, … without gaps");
            return List.of();
        }
        return indexes.stream().map(this::node).toList();
    }

    /// A node whose host and ports must be written.
    NodeAddress node(int id) {
        return new NodeAddress(
                NodeId.of(id),
                host(configValues.key(NodeKey.HOST, id)),
                port(configValues.key(NodeKey.WD_PORT, id)),
                port(configValues.key(NodeKey.PGPOOL_PORT, id)));
    }

    /// A host that must be written, or a placeholder after a problem.
    String host(String key) {
        if (configValues.isMissing(key)) {
            configValues.problem(key, "is not set", Parameters.of(key).kind().valid());
        }
        return configValues.optional(key).orElse(PLACEHOLDER_HOST);
    }

    /// A port that must be written, or a placeholder after a problem.
    int port(String key) {
        int port = configValues.whole(key);
        if (port == 0 && !configValues.isRejected(key)) {
            long min = ((Kind.Whole) Parameters.of(key).kind()).min();
            configValues.problem(key, "is not set", "a port from " + min + " to 65535");
        }
        return port == 0 ? PLACEHOLDER_PORT : port;
    }

    /// `<host>:<pgpool port> <sysname> <nodename>` (protocol v4, 17.3).
    private static String nodeName(NodeAddress self) {
        return self.host()
                + ":"
                + self.pgpoolPort()
                + " "
                + kernel("ostype")
                + " "
                + kernel("hostname");
    }

    /// A name that the kernel provides: `hostname` or `ostype`.
    static String kernel(String what) {
        try {
            String text = Files.readString(Path.of("/proc/sys/kernel", what)).strip();
            return text.isEmpty() ? "unknown" : text;
        } catch (IOException noProc) {
            return what.equals("ostype") ? "Linux" : "localhost";
        }
    }
}
