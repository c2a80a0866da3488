package org.pgwatchdog.core.machine;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.pgwatchdog.core.cluster.ClusterState;
import org.pgwatchdog.core.cluster.RemoteNode;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.model.PoolConfig;

/// Compares a standby's reported configuration with the leader's own. As on native nodes, a difference only causes a
/// warning that names it (protocol v4, 17.4; native `verify_pool_configurations`).
final class PoolConfigComparison {
    /// Keys that must be the same on all nodes, in the native order. The other keys in `Z` may differ, or exist only
    /// for older releases.
    private static final List<String> COMPARED =
            List.of(
                    "num_init_children",
                    "listen_backlog_multiplier",
                    "child_life_time",
                    "connection_life_time",
                    "child_max_connections",
                    "client_idle_limit",
                    "max_pool",
                    "health_check_timeout",
                    "health_check_period",
                    "health_check_max_retries",
                    "health_check_retry_delay",
                    "recovery_timeout",
                    "search_primary_node_timeout",
                    "client_idle_limit_in_recovery",
                    "replication_mode",
                    "enable_pool_hba",
                    "load_balance_mode",
                    "replication_stop_on_mismatch",
                    "allow_clear_text_frontend_auth",
                    "failover_if_affected_tuples_mismatch",
                    "failover_on_backend_error",
                    "replicate_select",
                    "connection_cache",
                    "insert_lock",
                    "memory_cache_enabled",
                    "clear_memqcache_on_escalation",
                    "failover_when_quorum_exists",
                    "failover_require_consensus",
                    "allow_multiple_failover_requests_from_node");

    private static final String NODE_ID = "pgpool_node_id";

    private PoolConfigComparison() {}

    static void report(ClusterState cluster, RemoteNode from, PoolConfig theirs) {
        List<String> differences = differences(cluster.config().poolConfig(), theirs);
        if (!differences.isEmpty()) {
            cluster.out()
                    .warn(
                            NoticeCode.CONFIG_DIFFERS,
                            "configuration of "
                                    + from.quotedName()
                                    + " differs from the leader's: "
                                    + String.join("; ", differences)
                                    + ". Nodes report the configuration that they started with: after a"
                                    + " change, restart pgwatchdog on each host");
        }
    }

    static List<String> differences(PoolConfig ours, PoolConfig theirs) {
        List<String> found = new ArrayList<>();
        for (String key : COMPARED) {
            OptionalInt own = ours.setting(key);
            OptionalInt other = theirs.setting(key);
            if (own.isPresent() && other.isPresent() && own.getAsInt() != other.getAsInt()) {
                found.add(valueDiffers(key, own.getAsInt(), other.getAsInt()));
            }
        }
        compareFailoverCommand(ours, theirs, found);
        if (ours.backends().size() != theirs.backends().size()) {
            found.add(countDiffers("backends", ours.backends().size(), theirs.backends().size()));
        }
        int common = Math.min(ours.backends().size(), theirs.backends().size());
        for (int index = 0; index < common; index++) {
            compareBackend(index, ours.backends().get(index), theirs.backends().get(index), found);
        }
        // Up to 4.1, a node has no ID and lists only the other nodes.
        boolean listsOthers =
                ours.setting(NODE_ID).isPresent() && theirs.setting(NODE_ID).isEmpty();
        int nodes = theirs.nodes().size() + (listsOthers ? 1 : 0);
        if (ours.nodes().size() != nodes) {
            found.add(countDiffers("watchdog nodes", ours.nodes().size(), nodes));
        }
        return found;
    }

    /// The leader runs its own `failover_command`. A node without one would promote nobody.
    private static void compareFailoverCommand(
            PoolConfig ours, PoolConfig theirs, List<String> found) {
        OptionalInt own = ours.setting(PoolConfig.HAS_FAILOVER_COMMAND);
        OptionalInt other = theirs.setting(PoolConfig.HAS_FAILOVER_COMMAND);
        if (own.isPresent() && other.isPresent() && own.getAsInt() != other.getAsInt()) {
            found.add(
                    other.getAsInt() == 0
                            ? "it has no failover_command, so as the leader it would promote no standby"
                            : "it has a failover_command, but this node has none, so this leader"
                                    + " promotes no standby");
        }
    }

    private static void compareBackend(
            int index, PoolConfig.Backend ours, PoolConfig.Backend theirs, List<String> found) {
        if (!ours.host().equalsIgnoreCase(theirs.host())) {
            found.add(valueDiffers("backend_hostname" + index, ours.host(), theirs.host()));
        }
        if (ours.port() != theirs.port()) {
            found.add(valueDiffers("backend_port" + index, ours.port(), theirs.port()));
        }
    }

    private static String valueDiffers(String key, Object ours, Object theirs) {
        return key + " is " + theirs + ", but the leader has " + ours;
    }

    private static String countDiffers(String things, int ours, int theirs) {
        return "it has " + theirs + " " + things + ", but the leader has " + ours;
    }
}
