package org.pgwatchdog.bridge.conf;

import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// The releases of Pgpool-II whose parameters have other names or defaults than today, as far as these distinguish them.
public enum OldRelease {
    /// Has a life check by queries only, and no key.
    V3_2("3.2"),
    /// Has heartbeats.
    V3_3("3.3"),
    /// Has the modern log settings.
    V3_4("3.4"),
    /// Has the modern watchdog with the old names.
    V3_5_TO_4_1("3.5 to 4.1"),
    /// Has the names of today with other defaults, so [#of] cannot tell it.
    V4_2("4.2");

    private static final Set<String> FROM_3_5 =
            Set.of(
                    "allow_clear_text_frontend_auth",
                    "allow_multiple_failover_requests_from_node",
                    "auto_failback",
                    "auto_failback_interval",
                    "backend_application_name",
                    "black_query_pattern_list",
                    "detach_false_primary",
                    "disable_load_balance_on_write",
                    "enable_consensus_with_half_votes",
                    "enable_multiple_failover_requests_from_node",
                    "enable_shared_relcache",
                    "failover_on_backend_error",
                    "failover_require_consensus",
                    "failover_when_quorum_exists",
                    "health_check_test",
                    "if_cmd_path",
                    "log_client_messages",
                    "notice_per_node_statement",
                    "relcache_query_target",
                    "reserved_connections",
                    "serialize_accept",
                    "ssl_ca_cert_dir",
                    "ssl_dh_params_file",
                    "ssl_ecdh_curve",
                    "statement_level_load_balance",
                    "wd_de_escalation_command",
                    "wd_ipc_socket_dir",
                    "wd_monitoring_interfaces_list",
                    "wd_priority");

    /// Parameters of 3.5 that operators also add to older files, where they are ignored.
    private static final Set<String> USUALLY_FROM_3_5 =
            Set.of("health_check_database", "sr_check_database");

    private static final Set<String> FROM_3_4 =
            Set.of(
                    "allow_sql_comments",
                    "app_name_redirect_preference_list",
                    "check_unlogged_table",
                    "client_min_messages",
                    "connect_timeout",
                    "database_redirect_preference_list",
                    "listen_backlog_multiplier",
                    "log_error_verbosity",
                    "log_line_prefix",
                    "log_min_messages",
                    "pcp_listen_addresses",
                    "ssl_ciphers",
                    "ssl_prefer_server_ciphers");

    private static final Set<String> FROM_3_3 =
            Set.of(
                    "clear_memqcache_on_escalation",
                    "heartbeat_destination",
                    "heartbeat_destination_port",
                    "heartbeat_device",
                    "search_primary_node_timeout",
                    "wd_authkey",
                    "wd_escalation_command",
                    "wd_heartbeat_deadtime",
                    "wd_heartbeat_keepalive",
                    "wd_heartbeat_port",
                    "wd_lifecheck_dbname",
                    "wd_lifecheck_method",
                    "wd_lifecheck_password",
                    "wd_lifecheck_user");

    private final String text;

    OldRelease(String text) {
        this.text = text;
    }

    /// Parses a release such as `3.4` or `4.1`; empty if it is none of these.
    public static Optional<OldRelease> parse(String text) {
        return switch (text.strip()) {
            case "3.2" -> Optional.of(V3_2);
            case "3.3" -> Optional.of(V3_3);
            case "3.4" -> Optional.of(V3_4);
            case "3.5", "3.6", "3.7", "4.0", "4.1" -> Optional.of(V3_5_TO_4_1);
            case "4.2" -> Optional.of(V4_2);
            default -> Optional.empty();
        };
    }

    /// The oldest release that has all parameters of the configuration. This is a guess, because Pgpool-II ignores the
    /// parameters that it does not know.
    public static OldRelease of(PgpoolConf conf) {
        Set<String> names = names(conf);
        if (hasAny(names, FROM_3_5)
                || (hasAny(names, USUALLY_FROM_3_5) && !names.contains("ifconfig_path"))) {
            return V3_5_TO_4_1;
        }
        if (hasAny(names, FROM_3_4)) {
            return V3_4;
        }
        return hasAny(names, FROM_3_3) ? V3_3 : V3_2;
    }

    /// Whether the configuration has a parameter that only these releases have.
    public static boolean isOld(PgpoolConf conf) {
        return names(conf).stream()
                .anyMatch(name -> LegacyParameters.isOld(name) || name.equals("replication_mode"));
    }

    /// Whether it has such a parameter, and does not name its nodes as today.
    public static boolean needsConversion(PgpoolConf conf) {
        return isOld(conf) && conf.find("hostname0").isEmpty();
    }

    /// The usual name of the release.
    @Override
    public String toString() {
        return text;
    }

    /// The names of all settings without their index. Only `wd_port0` keeps it, because `wd_port` is another parameter.
    private static Set<String> names(PgpoolConf conf) {
        Set<String> names = new TreeSet<>();
        for (ConfEntry entry : conf.entries()) {
            String stem = Parameters.stem(entry.key());
            names.add(stem.equals("wd_port") ? entry.key() : stem);
        }
        return names;
    }

    private static boolean hasAny(Set<String> names, Set<String> some) {
        return some.stream().anyMatch(names::contains);
    }
}
