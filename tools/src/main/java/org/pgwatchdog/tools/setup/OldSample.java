package org.pgwatchdog.tools.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.pgwatchdog.bridge.conf.ConfEdit;
import org.pgwatchdog.bridge.conf.PgpoolConf;

/// The pgpool.conf that the packages of Pgpool-II 4.1 and earlier install. It selects raw mode, and states every default, whereas later
/// samples have only comments. For a new cluster, these lines are not taken for the operator's choices.
final class OldSample {
    /// The lines that select streaming replication, as `backend_clustering_mode` does in later releases.
    static final Map<String, String> STREAMING =
            new TreeMap<>(
                    Map.of(
                            "master_slave_mode",
                            "on",
                            "master_slave_sub_mode",
                            "stream",
                            "sr_check_period",
                            "10"));

    /// The sample's values of the parameters that `setup` chooses for a new cluster.
    private static final Set<String> DEFAULTS =
            Set.of(
                    "connection_cache=on",
                    "num_init_children=32",
                    "reserved_connections=0",
                    "ssl=off",
                    "search_primary_node_timeout=300",
                    "connect_timeout=10000",
                    "serialize_accept=off",
                    "child_life_time=300",
                    "enable_pool_hba=off",
                    "delay_threshold=0",
                    "sr_check_user=nobody",
                    "health_check_user=nobody",
                    "sr_check_password=",
                    "health_check_password=",
                    "health_check_timeout=20",
                    "health_check_max_retries=0");

    private OldSample() {}

    /// Whether the file is such a sample, in which neither a mode nor a second backend has been configured.
    static boolean isIn(Configuration conf) {
        return conf.converted().isPresent()
                && conf.text("backend_hostname1").isEmpty()
                && Stream.of("master_slave_mode", "replication_mode")
                        .allMatch(mode ->
                                conf.original().value(mode).filter(PgpoolConf::isOff).isPresent());
    }

    /// Returns the configuration as if it had the lines [#STREAMING], and lacked the defaults. No file is changed.
    static Configuration forNewCluster(Configuration conf) throws SetupRefusal, IOException {
        var edit = new ConfEdit(conf.poolFile(), Files.readAllBytes(conf.poolFile()));
        STREAMING.forEach(edit::set);
        return new Configuration(
                conf.poolFile(),
                withoutDefaults(conf.original()),
                withoutDefaults(conf.pool()),
                conf.release(),
                Optional.of(conf.convert(edit.content())),
                conf.ownFile(),
                conf.own(),
                conf.program(),
                conf.inherited());
    }

    private static PgpoolConf withoutDefaults(PgpoolConf file) {
        return file.withEntries(
                file.entries().stream()
                        .filter(one ->
                                !one.key().equals("backend_clustering_mode")
                                        && !DEFAULTS.contains(one.key() + "=" + one.value()))
                        .toList());
    }
}
