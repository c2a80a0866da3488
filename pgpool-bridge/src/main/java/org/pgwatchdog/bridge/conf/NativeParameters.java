package org.pgwatchdog.bridge.conf;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// The parameters of Pgpool-II that pgwatchdog reads, with the native names, defaults and ranges of 4.2 to 4.7
/// (`pool_config_variables.c`). Where releases differ, the newer default applies, except for `wd_lifecheck_user`,
/// `health_check_user` and `sr_check_user`: the older `nobody` works in more places than the empty name. Each is
/// defined in the class that reads it.
final class NativeParameters {
    /// Other spellings.
    static final Map<String, String> ALIASES =
            Map.of(
                    "wd_initial_node_showup_time", "wd_no_show_node_removal_timeout",
                    "fail_over_on_backend_error", "failover_on_backend_error",
                    "socket_dir", "unix_socket_directories",
                    "logdir", "work_dir");

    /// Parameters of Pgpool-II 4.2 to 4.7 that pgwatchdog ignores.
    static final Set<String> LEFT_ALONE =
            Set.of(
                    ("allow_sql_comments app_name_redirect_preference_list"
                                    + " authentication_timeout cache_safe_memqcache_table_list"
                                    + " cache_unsafe_memqcache_table_list check_temp_table"
                                    + " check_unlogged_table client_min_messages"
                                    + " database_redirect_preference_list"
                                    + " disable_load_balance_on_write"
                                    + " dml_adaptive_object_relationship_list enable_shared_relcache"
                                    + " health_check_test ignore_leading_white_space lobj_lock_table"
                                    + " log_backend_messages log_client_messages log_connections"
                                    + " log_destination log_directory log_disconnections"
                                    + " log_error_verbosity log_file_mode log_filename log_hostname"
                                    + " log_line_prefix log_min_messages log_pcp_processes"
                                    + " log_per_node_statement log_rotation_age log_rotation_size"
                                    + " log_standby_delay log_statement log_truncate_on_rotation"
                                    + " logging_collector memqcache_auto_cache_invalidation"
                                    + " memqcache_cache_block_size memqcache_expire"
                                    + " memqcache_max_num_cache memqcache_maxcache"
                                    + " memqcache_memcached_host memqcache_memcached_port"
                                    + " memqcache_oiddir memqcache_total_size"
                                    + " notice_per_node_statement pcp_listen_addresses pcp_socket_dir"
                                    + " prefer_lower_delay_standby primary_routing_query_pattern_list"
                                    + " read_only_function_list recovery_1st_stage_command"
                                    + " recovery_2nd_stage_command recovery_database recovery_password"
                                    + " recovery_user relcache_expire relcache_query_target relcache_size"
                                    + " replication_delay_source_cmd replication_delay_source_timeout"
                                    + " reserved_connections reset_query_list serialize_accept ssl"
                                    + " ssl_ca_cert ssl_ca_cert_dir ssl_cert ssl_ciphers ssl_crl_file"
                                    + " ssl_dh_params_file ssl_ecdh_curve ssl_key ssl_passphrase_command"
                                    + " ssl_prefer_server_ciphers statement_level_load_balance"
                                    + " syslog_facility syslog_ident"
                                    + " track_table_mutation_cold_start_duration"
                                    + " track_table_mutation_max_staleness"
                                    + " track_table_mutation_table_buckets"
                                    + " track_table_mutation_table_size track_table_mutation_ttl_factor"
                                    + " unix_socket_group unix_socket_permissions use_watchdog"
                                    + " user_redirect_preference_list write_function_list")
                            .split(" "));

    /// Times that natives of 4.2 to 4.7 accept only without a unit, unless their name has an index.
    static final Set<String> WITHOUT_UNIT =
            Set.of(
                    "connect_timeout",
                    "health_check_period",
                    "health_check_retry_delay",
                    "health_check_timeout");

    /// Times that natives accept only from one second on.
    static final Set<String> WHOLE_SECONDS =
            Set.of("wd_heartbeat_deadtime", "wd_heartbeat_keepalive");

    static final List<Parameter> ALL =
            Stream.of(
                            ClusterSection.NATIVE,
                            LifecheckSection.NATIVE,
                            LocalSection.NATIVE,
                            VipSection.NATIVE,
                            BridgeSection.NATIVE,
                            BackendSection.NATIVE,
                            PoolSection.NATIVE)
                    .flatMap(List::stream)
                    .toList();

    /// Whether a name, with its index if it has one, is a parameter of pgpool that pgwatchdog ignores.
    static boolean isLeftAlone(String key) {
        return LEFT_ALONE.contains(key) || LEFT_ALONE.contains(Parameters.stem(key));
    }

    private NativeParameters() {}
}
