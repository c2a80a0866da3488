package org.pgwatchdog.bridge.conf;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pgwatchdog.bridge.conf.Parameter.Index;

/// The parameters with which Pgpool-II 3.2 to 3.4 describes the cluster and the pool's mode, with the defaults and
/// ranges of 3.4 (`pool_config.l`; protocol v3, chapter 14). They are read with `watchdog_protocol = '3'`. 3.5 to 4.1
/// have the same names, but the modern protocol.
final class LegacyParameters {
    /// The longest host name, by the size of native buffers.
    static final int HOST_LENGTH_MAX = 127;

    /// The plain `wd_port` of those releases: the port of this node, without an index.
    static final Parameter OWN_WD_PORT = anyPort(NodeKey.WD_PORT.own(), 9000);

    /// The parameters for this node, the other nodes, and the destinations of heartbeats.
    static final List<Parameter> NODES =
            List.of(
                    host(NodeKey.HOST.own()),
                    host(NodeKey.HOST.other()).indexed(Index.REQUIRED),
                    anyPort(NodeKey.PGPOOL_PORT.other(), 0).indexed(Index.REQUIRED),
                    anyPort(NodeKey.WD_PORT.other(), 0).indexed(Index.REQUIRED),
                    anyPort(NodeKey.HEARTBEAT_PORT.own(), 9694),
                    host(NodeKey.HEARTBEAT_HOST.other()).indexed(Index.REQUIRED),
                    anyPort(NodeKey.HEARTBEAT_PORT.other(), 0).indexed(Index.REQUIRED));

    /// The parameters that `backend_clustering_mode` replaced in 4.2.
    static final List<Parameter> POOL =
            List.of(
                    Parameter.flag("master_slave_mode", false),
                    Parameter.choice("master_slave_sub_mode", "slony", "stream", "logical"));

    /// Parameters that were renamed without a change of meaning.
    static final Map<String, String> ALIASES =
            Map.of(
                    "ifconfig_path", "if_cmd_path",
                    "follow_master_command", "follow_primary_command");

    /// Defaults that 4.x changed.
    private static final Map<String, String> DEFAULTS =
            Map.of(
                    "if_up_cmd", "ifconfig eth0:0 inet $_IP_$ netmask 255.255.255.0",
                    "if_down_cmd", "ifconfig eth0:0 down",
                    "arping_cmd", "arping -U $_IP_$ -w 1");

    /// Parameters whose empty text means the default in those releases.
    static final Set<String> EMPTY_IS_DEFAULT =
            Set.of(
                    "ping_path",
                    "if_cmd_path",
                    "if_up_cmd",
                    "if_down_cmd",
                    "arping_path",
                    "arping_cmd",
                    "wd_lifecheck_query");

    /// Modern parameters that have no effect with that protocol.
    static final List<String> WITHOUT_EFFECT =
            List.of(
                    "wd_priority",
                    "failover_when_quorum_exists",
                    "failover_require_consensus",
                    "allow_multiple_failover_requests_from_node",
                    "enable_consensus_with_half_votes",
                    "wd_remove_shutdown_nodes",
                    "wd_lost_node_removal_timeout",
                    "wd_no_show_node_removal_timeout");

    /// The error for a configuration that wants to join 3.2.
    static final String OLDEST_WRONG =
            "is not supported: the watchdog of Pgpool-II 3.2 has neither heartbeats nor"
                    + " keys, and no request by which a node could check whether the other nodes"
                    + " still answer it";

    static final String OLDEST_VALID =
            "'3' for 3.3 and 3.4, '4' for 3.5 and newer; upgrade the nodes of 3.2 first";

    private static final String PROTOCOL = "watchdog_protocol";

    /// Whether the configuration selects that protocol.
    static boolean isMeant(PgpoolConf conf) {
        return conf.find(PROTOCOL)
                .filter(entry -> entry.value().strip().equals("3") || isOldest(entry))
                .isPresent();
    }

    /// Whether it selects the protocol of 3.2, whose other settings are then checked like those of 3.4.
    static boolean isOldest(ConfEntry entry) {
        return entry.key().equals(PROTOCOL) && entry.value().strip().equals("3.2");
    }

    /// Whether a name describes the nodes and belongs to 3.2 to 4.1.
    static boolean isNode(String name) {
        return NODES.stream().anyMatch(one -> one.name().equals(name));
    }

    /// Whether a key, with or without its index, is one of these parameters.
    static boolean isOld(String key) {
        String stem = Parameters.stem(key);
        return ALIASES.containsKey(key)
                || key.equals(OWN_WD_PORT.name())
                || isNode(stem)
                || POOL.stream().anyMatch(one -> one.name().equals(stem));
    }

    /// The value of a parameter that is not written.
    static String defaultText(Parameter parameter) {
        return DEFAULTS.getOrDefault(parameter.name(), parameter.defaultText());
    }

    /// A port without a lower limit, because natives accept privileged ports, too.
    private static Parameter anyPort(String name, int value) {
        return Parameter.of(name, new Kind.Whole(1, 65_535, value == 0), Integer.toString(value));
    }

    private static Parameter host(String name) {
        return Parameter.shaped(
                name,
                LegacyParameters::isHost,
                "a host name or address, at most " + HOST_LENGTH_MAX + " characters");
    }

    private static boolean isHost(String text) {
        return text.length() <= HOST_LENGTH_MAX && Validators.isHost(text);
    }

    private LegacyParameters() {}
}
