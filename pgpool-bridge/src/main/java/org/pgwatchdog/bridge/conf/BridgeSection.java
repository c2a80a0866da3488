package org.pgwatchdog.bridge.conf;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.pgwatchdog.bridge.conf.BridgeSettings.Backend;
import org.pgwatchdog.bridge.conf.BridgeSettings.ClusteringMode;
import org.pgwatchdog.bridge.conf.BridgeSettings.Commands;
import org.pgwatchdog.bridge.conf.BridgeSettings.Failover;
import org.pgwatchdog.bridge.conf.BridgeSettings.Login;
import org.pgwatchdog.bridge.conf.BridgeSettings.Mode;
import org.pgwatchdog.bridge.conf.BridgeSettings.ReplicationCheck;

/// Defines and reads the parameters of the bridge, and checks whether they suffice for its mode.
record BridgeSection(ConfigValues configValues) {
    static final String DEAD_CLIENT_TIMEOUT = "bridge_dead_client_timeout";

    static final String PCP_CONF = "pcp.conf";

    private static final List<String> COMMANDS =
            List.of("failover_command", "failback_command", "follow_primary_command");

    private static final String FENCING = "primary_fencing";
    private static final String FOLLOWS_PRIMARY = "leader_follows_primary";
    private static final String AT_PROMOTION = "at_promotion";
    private static final String RECOVERY_BEGIN = "bridge_recovery_begin_command";
    private static final String RECOVERY_END = "bridge_recovery_end_command";

    /// The parameters of Pgpool-II.
    static final List<Parameter> NATIVE =
            List.of(
                    Parameter.port("pcp_port", 9898),
                    Parameter.text("failover_command", ""),
                    Parameter.text("failback_command", ""),
                    Parameter.text("follow_primary_command", ""),
                    Parameter.seconds("search_primary_node_timeout", "5min"),
                    Parameter.flag("failover_on_backend_error", true),
                    Parameter.flag("failover_on_backend_shutdown", false),
                    Parameter.flag("detach_false_primary", false),
                    Parameter.flag("auto_failback", false),
                    Parameter.seconds("auto_failback_interval", "1min"),
                    Parameter.seconds("sr_check_period", "10s"),
                    Parameter.text("sr_check_user", "nobody"),
                    Parameter.text("sr_check_password", "").hidden(),
                    Parameter.text("sr_check_database", "postgres"),
                    Parameter.bytes("delay_threshold", 0),
                    Parameter.milliseconds("delay_threshold_by_time", "0ms"),
                    Parameter.choice(
                            "backend_clustering_mode",
                            "streaming_replication",
                            "native_replication",
                            "logical_replication",
                            "raw",
                            "snapshot_isolation",
                            "slony"),
                    Parameter.seconds("recovery_timeout", "90s").appliedByReload());

    /// The parameters that only pgwatchdog has.
    static final List<OwnParameter> OWN =
            List.of(
                    Parameter.choice("bridge_mode", "relay", "off", "managed").clusterWide(),
                    Parameter.of(FOLLOWS_PRIMARY, new Kind.FlagOr(AT_PROMOTION), "off")
                            .appliedByReload()
                            .clusterWide(),
                    Parameter.flag(FENCING, false).clusterWide(),
                    Parameter.limitedTime(DEAD_CLIENT_TIMEOUT, Duration.ZERO, "0s").perHost(),
                    Parameter.shaped(
                                    "bridge_pcp_host",
                                    BridgeSection::isPcpHost,
                                    "a host or directory")
                            .perHost(),
                    Parameter.text("bridge_pcp_user", "").perHost(),
                    Parameter.text("bridge_pcp_passfile", "").perHost(),
                    Parameter.shaped("bridge_pcp_listen", Validators::isEndpoint, "host:port")
                            .perHost(),
                    bridgeLimit("bridge_command_timeout", "1min").clusterWide(),
                    bridgeLimit("bridge_follow_primary_timeout", "30min").clusterWide(),
                    Parameter.text(RECOVERY_BEGIN, "").perHost(),
                    Parameter.text(RECOVERY_END, "").perHost(),
                    Parameter.time(
                                    "bridge_poll_interval",
                                    Duration.ofMillis(100),
                                    Duration.ofSeconds(10),
                                    "1s")
                            .perHost());

    BridgeSettings bridge() {
        Path directory = configValues.effective().directory();
        BridgeSettings bridge =
                new BridgeSettings(
                        configValues.choice("bridge_mode", Mode.class),
                        new Endpoint(
                                configValues.optional("bridge_pcp_host").orElse("localhost"),
                                configValues.whole("pcp_port")),
                        configValues.text("bridge_pcp_user"),
                        configValues.optionalPath("bridge_pcp_passfile"),
                        configValues.optional("bridge_pcp_listen").flatMap(Validators::endpoint),
                        directory.resolve(PCP_CONF),
                        configValues.time("bridge_poll_interval"),
                        clusteringMode(configValues),
                        new BackendSection(configValues).backends(),
                        configValues.optionalPath("pool_passwd"),
                        replication(),
                        failover(),
                        commands(),
                        configValues.flag(FOLLOWS_PRIMARY),
                        configValues.flag(
                                configValues.isWritten(FENCING)
                                        ? FENCING
                                        : ReplicationSettings.MANAGE));
        judge(bridge);
        return bridge;
    }

    static ClusteringMode clusteringMode(ConfigValues configValues) {
        return configValues.isLegacy() && !configValues.isWritten("backend_clustering_mode")
                ? LegacyNodes.clusteringMode(configValues)
                : configValues.choice("backend_clustering_mode", ClusteringMode.class);
    }

    /// The effective `failover_when_quorum_exists`. Always off where pgpool itself writes to all backends, because one that
    /// is quarantined on some pools only would miss writes. Natives refuse the parameter together with `replication_mode =
    /// on`, and document that it is switched off.
    static boolean whenQuorumExists(ConfigValues configValues) {
        boolean wanted = configValues.flag("failover_when_quorum_exists");
        boolean replicates =
                configValues.flag("replication_mode")
                        || clusteringMode(configValues).isReplicatedByPgpool();
        if (wanted && replicates && configValues.isWritten("failover_when_quorum_exists")) {
            configValues.warning(
                    "failover_when_quorum_exists",
                    "is off, but Pgpool-II itself replicates: if only some Pgpool-II"
                            + " instances detach a backend, that backend misses their writes",
                    "off");
        }
        return wanted && !replicates;
    }

    private ReplicationCheck replication() {
        return new ReplicationCheck(
                configValues.time("sr_check_period"),
                new Login(
                        configValues.text("sr_check_user"),
                        Secret.of(configValues.text("sr_check_password")),
                        configValues.text("sr_check_database")),
                Long.parseLong(configValues.text("delay_threshold")),
                configValues.time("delay_threshold_by_time"));
    }

    private Failover failover() {
        return new Failover(
                configValues.flag("failover_on_backend_error"),
                configValues.flag("failover_on_backend_shutdown"),
                configValues.time("search_primary_node_timeout"),
                configValues.flag("detach_false_primary"),
                configValues.flag("auto_failback"),
                configValues.time("auto_failback_interval"),
                configValues.time("recovery_timeout"));
    }

    private Commands commands() {
        return new Commands(
                configValues.text("failover_command"),
                configValues.text("failback_command"),
                configValues.text("follow_primary_command"),
                configValues.time("bridge_command_timeout"),
                configValues.time("bridge_follow_primary_timeout"),
                configValues.text(RECOVERY_BEGIN),
                configValues.text(RECOVERY_END));
    }

    private void judge(BridgeSettings bridge) {
        judgeRecovery(bridge.commands());
        judgePrimary(bridge);
        ReplicationSettings.judge(configValues, bridge);
        FailoverLimitSettings.judge(configValues);
        FailoverPriorities.judge(configValues);
        RebuildSettings.judge(configValues);
        SynchronousSetting.judge(configValues);
        DatabaseCheckSetting.judge(configValues);
        PrimaryOnlySetting.judge(configValues, bridge);
        PeerTlsMode.judge(configValues);
        if (bridge.mode() == Mode.OFF) {
            return;
        }
        judgeCommands();
        if (bridge.pcpUser().isEmpty() && configValues.flag("local_pgpool")) {
            reportNoPcpUser(bridge.mode());
        }
        if (bridge.mode() == Mode.MANAGED) {
            judgeHealthChecks(bridge.backends());
        }
    }

    /// False if `leader_follows_primary` has this value, but no effect.
    static boolean followsAtPromotion(ConfigValues values, BridgeSettings bridge) {
        return values.text(FOLLOWS_PRIMARY).equals(AT_PROMOTION)
                && PrimaryOnlySetting.of(values, bridge)
                && !values.isLegacy();
    }

    /// What needs a primary that the cluster knows, and has none.
    private void judgePrimary(BridgeSettings bridge) {
        if (configValues.text(FOLLOWS_PRIMARY).equals(AT_PROMOTION)
                && !followsAtPromotion(configValues, bridge)) {
            configValues.warning(
                    FOLLOWS_PRIMARY,
                    "has no effect, because bridge_primary_only is not in effect",
                    "on or off");
        }
        for (String key : List.of(FOLLOWS_PRIMARY, FENCING)) {
            if (!configValues.flag(key)) {
                continue;
            }
            if (bridge.mode() == Mode.OFF) {
                configValues.warning(
                        key,
                        "has no effect with bridge_mode = 'off': pgwatchdog does not know the primary then",
                        "bridge_mode = 'relay' or 'managed'");
            } else if (!bridge.clusteringMode().isPrimaryKnown()) {
                configValues.warning(
                        key,
                        "has no effect: without streaming replication there is no primary",
                        "off");
            } else if (configValues.isLegacy()) {
                configValues.warning(key, "has no effect with watchdog_protocol = '3'", "off");
            }
        }
    }

    private void judgeRecovery(Commands commands) {
        boolean begins = !commands.recoveryBegin().isEmpty();
        if (begins == commands.recoveryEnd().isEmpty()) {
            configValues.problem(
                    begins ? RECOVERY_END : RECOVERY_BEGIN,
                    "is not set, but " + (begins ? RECOVERY_BEGIN : RECOVERY_END) + " is",
                    "a command, or '' for both");
        }
    }

    /// Refuses commands that call pgwatchdog itself: pgpool's file may contain them as hooks, but pgwatchdog must run
    /// the operator's own commands.
    private void judgeCommands() {
        for (String key : COMMANDS) {
            if (Commands.isHook(configValues.text(key))) {
                configValues.problem(
                        key,
                        "is pgwatchdog's own hook, which would call itself",
                        "your own command, or '', in the last configuration file; leave"
                                + " the notify line in pgpool.conf");
            }
        }
    }

    private void reportNoPcpUser(Mode mode) {
        String valid = "a user in the pcp.conf of the local Pgpool-II";
        if (mode == Mode.MANAGED) {
            configValues.problem(
                    "bridge_pcp_user",
                    "is not set, and bridge_mode is 'managed': pgwatchdog could not"
                            + " attach or detach backends in Pgpool-II",
                    valid);
        } else {
            configValues.warning(
                    "bridge_pcp_user",
                    "is not set: the decisions of other nodes are not applied to the"
                            + " local Pgpool-II, and only the hooks work",
                    valid);
        }
    }

    private void judgeHealthChecks(List<Backend> backends) {
        if (backends.isEmpty()) {
            configValues.problem(
                    "backend_hostname0",
                    "no backend is configured, and bridge_mode is 'managed'",
                    "backend_hostname0, backend_port0, …");
            return;
        }
        if (backends.stream().noneMatch(backend -> backend.isUsed() && backend.healthCheck().isOn())
                && !configValues.isRejected("health_check_period")) {
            configValues.problem(
                    "health_check_period",
                    "is 0 for all backends, and bridge_mode is 'managed': no failure would be noticed",
                    "a time above 0, such as 5s, in the last configuration file; leave it"
                            + " at 0 in pgpool.conf");
        }
        for (Backend backend : backends) {
            if (backend.isUsed()
                    && backend.healthCheck().isOn()
                    && backend.healthCheck().login().user().isEmpty()) {
                String own = "health_check_user" + backend.id();
                configValues.problem(
                        configValues.isWritten(own) ? own : "health_check_user",
                        "is empty, and bridge_mode is 'managed': backend "
                                + backend.id()
                                + " could not be checked",
                        "a PostgreSQL user, such as 'nobody'");
            }
        }
    }

    /// Also accepts a directory, as natives do, for PCP's Unix-domain socket.
    private static boolean isPcpHost(String text) {
        return Validators.isHost(text) || text.startsWith("/");
    }

    private static Parameter bridgeLimit(String name, String value) {
        return Parameter.time(name, Duration.ofMillis(100), Duration.ofDays(1), value);
    }
}
