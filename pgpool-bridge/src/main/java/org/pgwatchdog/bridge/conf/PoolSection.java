package org.pgwatchdog.bridge.conf;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.pgwatchdog.bridge.conf.BridgeSettings.Backend;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.PoolConfig;
import org.pgwatchdog.wire.peer.PoolConfigKeys;

/// Defines and reads the parameters of pgpool that a node sends to its leader. A native leader gets the same values as
/// its own parser would read from the same file (protocol v4, 17.4).
record PoolSection(ConfigValues configValues) {
    /// The parameters that the leader compares, and the place of the query cache.
    static final List<Parameter> NATIVE =
            List.of(
                    Parameter.whole("num_init_children", 1, 32).appliedByReload(),
                    Parameter.whole("listen_backlog_multiplier", 1, 2).appliedByReload(),
                    Parameter.seconds("child_life_time", "5min").appliedByReload(),
                    Parameter.seconds("connection_life_time", "0s").appliedByReload(),
                    Parameter.whole("child_max_connections", 0, 0).appliedByReload(),
                    Parameter.seconds("client_idle_limit", "0s").appliedByReload(),
                    Parameter.whole("max_pool", 0, 4).appliedByReload(),
                    Parameter.whole("min_spare_children", 1, 5).appliedByReload(),
                    Parameter.whole("max_spare_children", 1, 10).appliedByReload(),
                    Parameter.choice("process_management_mode", "static", "dynamic")
                            .appliedByReload(),
                    Parameter.choice("process_management_strategy", "gentle", "aggressive", "lazy")
                            .appliedByReload(),
                    Parameter.flag("replication_mode", false).appliedByReload(),
                    Parameter.flag("enable_pool_hba", false).appliedByReload(),
                    Parameter.flag("load_balance_mode", true).appliedByReload(),
                    Parameter.flag("allow_clear_text_frontend_auth", false).appliedByReload(),
                    Parameter.flag("replication_stop_on_mismatch", false).appliedByReload(),
                    Parameter.flag("failover_if_affected_tuples_mismatch", false).appliedByReload(),
                    Parameter.flag("replicate_select", false).appliedByReload(),
                    Parameter.flag("connection_cache", true).appliedByReload(),
                    Parameter.time(
                                    "client_idle_limit_in_recovery",
                                    Duration.ofSeconds(-1),
                                    Duration.ofSeconds(Integer.MAX_VALUE),
                                    "0s")
                            .appliedByReload(),
                    Parameter.flag("insert_lock", true).appliedByReload(),
                    Parameter.flag("memory_cache_enabled", false).appliedByReload(),
                    Parameter.choice("memqcache_method", "shmem", "memcached").appliedByReload());

    PoolConfig config(NodeId local, List<NodeAddress> nodes, List<Backend> backends) {
        List<PoolConfig.Setting> settings = new ArrayList<>();
        for (String key : PoolConfigKeys.SCALARS) {
            int value =
                    switch (key) {
                        case "use_watchdog" -> 1;
                        case "pgpool_node_id" -> local.value();
                        default -> scalar(key);
                    };
            settings.add(new PoolConfig.Setting(key, value));
        }
        settings.add(
                new PoolConfig.Setting(
                        PoolConfig.HAS_FAILOVER_COMMAND,
                        configValues.text("failover_command").isBlank() ? 0 : 1));
        addOldKeys(settings, ClusterSection.find(nodes, local.value()).orElseThrow());
        return new PoolConfig(
                settings,
                backends.stream().map(backend -> healthCheck(backend.healthCheck())).toList(),
                backends.stream()
                        .map(backend -> new PoolConfig.Backend(backend.host(), backend.port()))
                        .toList(),
                nodes.stream()
                        .map(node ->
                                new PoolConfig.Node(node.host(), node.wdPort(), node.pgpoolPort()))
                        .toList());
    }

    private static PoolConfig.HealthCheck healthCheck(BridgeSettings.HealthCheck check) {
        return new PoolConfig.HealthCheck(
                seconds(check.timeout()),
                seconds(check.period()),
                check.maxRetries(),
                seconds(check.retryDelay()),
                (int) check.connectTimeout().toMillis());
    }

    private int scalar(String key) {
        return switch (Parameters.get(key).kind()) {
            case Kind.Flag _, Kind.FlagOr _ -> configValues.flag(key) ? 1 : 0;
            case Kind.Whole _ -> configValues.whole(key);
            case Kind.Time _ -> seconds(configValues.time(key));
            case Kind.Choice _ -> choiceCode(configValues.text(key));
            case Kind.Real _, Kind.Bytes _, Kind.DiskSpace _, Kind.Text _ ->
                    throw new IllegalStateException(key + " is not sent as a number");
        };
    }

    /// The values of the native enumerations (`pool_config.h`).
    private static int choiceCode(String word) {
        return switch (word) {
            case "static", "aggressive" -> 1;
            case "dynamic", "gentle" -> 2;
            case "lazy" -> 3;
            default -> throw new IllegalStateException("no code for " + word);
        };
    }

    /// Adds the settings that releases up to 4.1 expect under other names.
    private void addOldKeys(List<PoolConfig.Setting> settings, NodeAddress self) {
        BridgeSettings.ClusteringMode mode = BridgeSection.clusteringMode(configValues);
        int subMode =
                switch (mode) {
                    case SLONY -> 1;
                    case LOGICAL_REPLICATION -> 3;
                    case STREAMING_REPLICATION, NATIVE_REPLICATION, RAW, SNAPSHOT_ISOLATION -> 2;
                };
        settings.add(new PoolConfig.Setting("wd_port", self.wdPort()));
        settings.add(new PoolConfig.Setting("master_slave_mode", mode.hasPrimary() ? 1 : 0));
        settings.add(new PoolConfig.Setting("master_slave_sub_mode", subMode));
        settings.add(
                new PoolConfig.Setting(
                        "fail_over_on_backend_error", scalar("failover_on_backend_error")));
    }

    /// Whole seconds. Halves are rounded to even, as natives do when they read the file.
    private static int seconds(Duration time) {
        Duration rest = time.minusSeconds(time.toSeconds());
        int half = rest.compareTo(Duration.ofMillis(500));
        boolean up = half > 0 || (half == 0 && time.toSeconds() % 2 != 0);
        return Math.toIntExact(time.toSeconds() + (up ? 1 : 0));
    }
}
