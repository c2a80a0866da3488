package org.pgwatchdog.bridge.conf;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.pgwatchdog.bridge.conf.BridgeSettings.ClusteringMode;

/// Converts single parameters: renamed ones, empty ones, the pool's mode, and removed ones.
record PoolConversion(ConfText text, ConfigValues configValues) {
    private static final String CLUSTERING = "backend_clustering_mode";
    private static final String WAS_EMPTY =
            "an empty value selected the default, which has not changed";

    private static final List<String> MODES =
            List.of(
                    "replication_mode",
                    "master_slave_mode",
                    "master_slave_sub_mode",
                    "parallel_mode");

    /// Renamed parameters, besides [LegacyParameters#ALIASES].
    private static final Map<String, String> RENAMED =
            Map.of(
                    "fail_over_on_backend_error", "failover_on_backend_error",
                    "white_function_list", "read_only_function_list",
                    "black_function_list", "write_function_list",
                    "white_memqcache_table_list", "cache_safe_memqcache_table_list",
                    "black_memqcache_table_list", "cache_unsafe_memqcache_table_list",
                    "black_query_pattern_list", "primary_routing_query_pattern_list");

    private static final List<String> BACKEND =
            List.of(
                    "backend_hostname",
                    "backend_port",
                    "backend_weight",
                    "backend_data_directory",
                    "backend_flag",
                    "backend_application_name");

    private static final Map<String, String> GONE = gone();

    void convert(OldRelease release) {
        for (String key : List.of("ping_path", "arping_path", "wd_lifecheck_query")) {
            if (text.isEmpty(key)) {
                text.commentOut(key, WAS_EMPTY);
            }
        }
        LegacyParameters.ALIASES.forEach(this::rename);
        RENAMED.forEach(this::rename);
        GONE.forEach(text::commentOut);
        BACKEND.forEach(this::giveIndex);
        values();
        if (!text.has(CLUSTERING)) {
            clusteringMode(modeOf(release));
        }
        if (text.has("socket_dir") && !text.has("unix_socket_directories")) {
            text.insertCopy(Optional.of("socket_dir"), "unix_socket_directories", "socket_dir");
        }
    }

    private void rename(String old, String today) {
        if (text.isEmpty(old) && LegacyParameters.EMPTY_IS_DEFAULT.contains(today)) {
            text.commentOut(old, WAS_EMPTY);
        } else if (text.has(old)) {
            text.rename(old, today);
        }
    }

    /// Gives a parameter of backends its index. Without one, releases up to 3.6 took it for backend 0; later ones do not
    /// start.
    private void giveIndex(String key) {
        if (!text.has(key)) {
            return;
        }
        if (text.has(key + "0")) {
            text.commentOut(key, key + "0 is also set, and Pgpool-II now requires an index");
        } else {
            text.rename(key, key + "0");
        }
    }

    /// Converts values that have been renamed.
    private void values() {
        if (text.value("relcache_query_target").filter("master"::equalsIgnoreCase).isPresent()) {
            text.set(
                    "relcache_query_target",
                    "relcache_query_target",
                    "primary",
                    "this value was formerly called master");
        }
        for (int id = 0; id < ConfLimits.NODES_MAX; id++) {
            String key = "backend_flag" + id;
            Optional<String> flag = text.value(key);
            if (flag.filter(words -> words.contains(BackendFlag.OLD_PRIMARY)).isPresent()) {
                String words = flag.get().replace(BackendFlag.OLD_PRIMARY, "ALWAYS_PRIMARY");
                text.set(key, key, "'" + words + "'", "ALWAYS_MASTER was renamed");
            }
        }
    }

    /// Without `master_slave_sub_mode` it was slony up to 3.6, and streaming replication from 3.7 on.
    private ClusteringMode modeOf(OldRelease release) {
        ClusteringMode mode = LegacyNodes.clusteringMode(configValues);
        boolean isDefault = mode == ClusteringMode.SLONY && !text.has("master_slave_sub_mode");
        return isDefault && release == OldRelease.V3_5_TO_4_1
                ? ClusteringMode.STREAMING_REPLICATION
                : mode;
    }

    private void clusteringMode(ClusteringMode mode) {
        String value = "'" + mode.name().toLowerCase(Locale.ROOT) + "'";
        String switchOfMode =
                mode == ClusteringMode.NATIVE_REPLICATION
                        ? "replication_mode"
                        : "master_slave_mode";
        Optional<String> place =
                Optional.of(switchOfMode).filter(text::has).or(() -> text.firstOf(MODES));
        for (String key : MODES) {
            if (text.has(key) && !place.equals(Optional.of(key))) {
                text.commentOut(
                        key,
                        key.equals("parallel_mode")
                                ? "parallel mode no longer exists"
                                : CLUSTERING + " has replaced it");
            }
        }
        if (place.isPresent()) {
            text.set(place.get(), CLUSTERING, value, "it is " + value);
        } else {
            text.insert(
                    Optional.empty(), CLUSTERING + " = " + value, "the default of the old release");
        }
        if (mode == ClusteringMode.SLONY) {
            text.remark(CLUSTERING, "4.7 no longer has slony mode, and does not start with it");
        }
    }

    private static Map<String, String> gone() {
        Map<String, String> gone = new TreeMap<>();
        String parallel = "parallel mode no longer exists";
        for (String key : List.of("dbname", "hostname", "password", "port", "schema", "user")) {
            gone.put("system_db_" + key, parallel);
        }
        gone.put("pgpool2_hostname", parallel);
        gone.put("enable_query_cache", "memory_cache_enabled has replaced it");
        gone.put("print_timestamp", "log_line_prefix with %t has replaced it");
        gone.put("print_user", "log_line_prefix with %u has replaced it");
        gone.put("debug_level", "log_min_messages has replaced it");
        gone.put("pcp_timeout", "this limit no longer exists");
        gone.put("backend_socket_dir", "backend_hostnameN names the directory now");
        gone.put("allow_inet_domain_socket", "listen_addresses has replaced it");
        return gone;
    }
}
