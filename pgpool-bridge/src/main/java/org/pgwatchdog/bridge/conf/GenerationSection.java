package org.pgwatchdog.bridge.conf;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.pgwatchdog.bridge.conf.WatchdogSettings.Heartbeat;
import org.pgwatchdog.bridge.conf.WatchdogSettings.LifecheckMethod;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.core.model.NodeId;

/// Checks whether the names and values match `watchdog_protocol`, and numbers the nodes as that protocol generation
/// does.
record GenerationSection(ConfigValues configValues) {
    private static final String CONVERT =
            "the names of 4.2 and later, which 'pgwatchdog convert-config FILE' writes, or"
                    + " watchdog_protocol = '3'";

    /// With a shorter deadtime, natives of that generation would count as dead between two checks.
    private static final Duration DEADTIME_MIN = Duration.ofMillis(500);

    /// Whether this node is identified by its number: not with the names of 3.x, nor where both kinds of names are
    /// mixed.
    boolean hasNodeId() {
        return !configValues.isLegacy()
                || (!configValues.todaysNodeKeys().isEmpty() && oldKeys().isEmpty());
    }

    /// Reports names of the other generation.
    void judgeNames() {
        if (configValues.isLegacy()) {
            judgeLegacyNames();
            return;
        }
        boolean isComplete = !configValues.indexes("hostname").isEmpty();
        for (String key : oldKeys()) {
            if (isComplete && !key.equals(NodeKey.WD_PORT.own())) {
                configValues.warning(
                        key,
                        "is a parameter of Pgpool-II 3.2 to 4.1; it is ignored, because"
                                + " the file also has the parameters of 4.2 and later",
                        "nothing: the line can be removed");
            } else if (isComplete) {
                configValues.warning(
                        key,
                        "is ignored, because the file also has the parameters of 4.2 and"
                                + " later; Pgpool-II 4.2 and later does not start with it",
                        "nothing: the line can be removed");
            } else {
                configValues.problem(key, "is a parameter of Pgpool-II 3.2 to 4.1", CONVERT);
            }
        }
        for (Parameter parameter : LegacyParameters.POOL) {
            if (configValues.isWritten(parameter.name())) {
                configValues.warning(
                        parameter.name(),
                        "is a parameter of Pgpool-II 3.2 to 4.1, and is ignored",
                        "backend_clustering_mode");
            }
        }
    }

    /// Reports values that the old generation does not support.
    ///
    /// @param nodes all of them; empty after a problem
    void judgeLegacyValues(List<NodeAddress> nodes) {
        if (nodes.size() == 1) {
            configValues.problem(
                    configValues.key(NodeKey.HOST, 1),
                    "no other node is configured",
                    "another node's name, with its pgpool port and its watchdog port");
        }
        for (NodeAddress node : nodes) {
            if (node.host().length() > LegacyParameters.HOST_LENGTH_MAX) {
                configValues.problem(
                        "hostname" + node.id(),
                        "is too long for watchdog_protocol = '3'",
                        "at most " + LegacyParameters.HOST_LENGTH_MAX + " characters");
            }
        }
        LifecheckMethod method = LifecheckSection.method(configValues);
        if (method == LifecheckMethod.EXTERNAL) {
            configValues.problem(
                    "wd_lifecheck_method",
                    "does not exist with watchdog_protocol = '3'",
                    "'heartbeat' or 'query'");
        }
        if (LifecheckSection.deadtime(configValues).compareTo(DEADTIME_MIN) < 0) {
            configValues.problem(
                    method == LifecheckMethod.QUERY ? "wd_interval" : "wd_heartbeat_deadtime",
                    "results in too short a deadtime (the time until a node is considered dead)",
                    "a deadtime of at least " + ValueText.shown(DEADTIME_MIN));
        }
        judgePool();
    }

    /// Warns of the features that a pool with its own replication lacks.
    private void judgePool() {
        boolean replicates = BridgeSection.clusteringMode(configValues).isReplicatedByPgpool();
        if (replicates && configValues.flag("local_pgpool")) {
            configValues.warning(
                    configValues.isWritten("replication_mode")
                            ? "replication_mode"
                            : "backend_clustering_mode",
                    "needs two settings for the second stage of online recovery. Without the first,"
                            + " this node refuses the recoveries of other nodes; without the second, their"
                            + " clients keep writing during a recovery here",
                    "bridge_recovery_begin_command, and \"pgwatchdog recovery begin\" in"
                            + " recovery_2nd_stage_command (docs/pgpool/online-recovery.md)");
        }
    }

    /// The nodes as natives of 3.x number them: they list themselves first.
    static List<NodeAddress> ownFirst(List<NodeAddress> nodes, NodeId local) {
        return nodes.stream()
                .map(node -> renumbered(node, local))
                .sorted(Comparator.comparingInt(node -> node.id().value()))
                .toList();
    }

    /// The heartbeat settings with the same numbers.
    static Heartbeat ownFirst(Heartbeat heartbeat, NodeId local) {
        List<Heartbeat.Destination> destinations = new ArrayList<>();
        for (Heartbeat.Destination path : heartbeat.destinations()) {
            destinations.add(
                    new Heartbeat.Destination(
                            number(path.node(), local), path.host(), path.port(), path.device()));
        }
        return new Heartbeat(
                heartbeat.port(),
                heartbeat.listeners(),
                destinations,
                heartbeat.keepalive(),
                heartbeat.deadtime());
    }

    private static NodeAddress renumbered(NodeAddress node, NodeId local) {
        return new NodeAddress(
                number(node.id(), local), node.host(), node.wdPort(), node.pgpoolPort());
    }

    private static NodeId number(NodeId id, NodeId local) {
        if (id.equals(local)) {
            return NodeId.of(0);
        }
        return id.value() < local.value() ? NodeId.of(id.value() + 1) : id;
    }

    private void judgeLegacyNames() {
        List<String> old = oldKeys();
        List<String> modern = configValues.todaysNodeKeys();
        if (!old.isEmpty() && !modern.isEmpty()) {
            configValues.problem(
                    modern.getFirst(),
                    "cannot be combined with " + old.getFirst() + place(old.getFirst()),
                    "the names of 3.2 to 3.4 for all nodes, or those of 4.2 and later for all");
        }
        for (String key : LegacyParameters.WITHOUT_EFFECT) {
            if (configValues.isWritten(key)) {
                configValues.warning(
                        key,
                        "has no effect with watchdog_protocol = '3'",
                        "nothing: that protocol has neither priorities nor votes about backends");
            }
        }
        for (String key : List.of("if_up_cmd", "if_down_cmd")) {
            if (configValues.text(key).startsWith("/") && configValues.isWritten("if_cmd_path")) {
                configValues.warning(
                        key,
                        "begins with '/' and is used as an absolute path; the built-in"
                                + " watchdog of 3.2 to 3.4 looks for it in ifconfig_path",
                        "a command without a directory");
            }
        }
    }

    private String place(String key) {
        return configValues.source(key).map(source -> " of " + source).orElse("");
    }

    private List<String> oldKeys() {
        List<String> keys = new ArrayList<>();
        for (Parameter parameter : LegacyParameters.NODES) {
            keys.addAll(configValues.keys(parameter.name()));
        }
        if (configValues.isWritten(NodeKey.WD_PORT.own())) {
            keys.add(NodeKey.WD_PORT.own());
        }
        return keys;
    }
}
