package org.pgwatchdog.bridge.conf;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.pgwatchdog.bridge.conf.WatchdogSettings.Auth;
import org.pgwatchdog.bridge.conf.WatchdogSettings.Control;
import org.pgwatchdog.bridge.conf.WatchdogSettings.Ipc;
import org.pgwatchdog.bridge.conf.WatchdogSettings.Local;
import org.pgwatchdog.bridge.conf.WatchdogSettings.Log;
import org.pgwatchdog.bridge.conf.WatchdogSettings.LogFormat;
import org.pgwatchdog.bridge.conf.WatchdogSettings.LogLevel;
import org.pgwatchdog.bridge.conf.WatchdogSettings.Partition;
import org.pgwatchdog.bridge.conf.WatchdogSettings.PartitionAction;
import org.pgwatchdog.bridge.ipc.IpcLimits;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.wire.auth.AuthMethod;
import org.pgwatchdog.wire.auth.WatchdogKey;

/// Defines, reads and checks the parameters of this host: its pgpool, the sockets, the log, and the cluster's key.
record LocalSection(ConfigValues configValues) {
    private static final String ACCEPTED = "wd_authkey_accepted";

    /// The parameters of Pgpool-II.
    static final List<Parameter> NATIVE =
            List.of(
                    Parameter.text("wd_authkey", "").hidden(),
                    directory("wd_ipc_socket_dir"),
                    Parameter.text("listen_addresses", "localhost"),
                    Parameter.port("port", 9999),
                    Parameter.text("unix_socket_directories", ""),
                    Parameter.text("pid_file_name", ""),
                    Parameter.text("work_dir", ""));

    /// The parameters that only pgwatchdog has.
    static final List<OwnParameter> OWN =
            List.of(
                    Parameter.text(ACCEPTED, "").hidden().appliedByReload().perHost(),
                    Parameter.choice("wd_auth_method", "hmac-sha256", "md5").clusterWide(),
                    Parameter.flag("local_pgpool", true).perHost(),
                    directory("control_socket_dir").perHost(),
                    directory("state_dir").perHost(),
                    Parameter.matching(
                                    "control_socket_group",
                                    "[A-Za-z_][A-Za-z0-9_.-]*",
                                    "the name of a group")
                            .perHost(),
                    Parameter.of(
                                    "http_listen",
                                    new Kind.Text(
                                            text -> text.isEmpty() || Validators.isEndpoint(text),
                                            "host:port, or '' for off"),
                                    "127.0.0.1:9900")
                            .perHost(),
                    Parameter.shaped(
                                    "leader_listen",
                                    Validators::isEndpoint,
                                    "host:port, or '' for off")
                            .perHost(),
                    Parameter.choice("wd_log_format", "text", "json").perHost(),
                    Parameter.choice("wd_log_level", "info", "error", "warn", "debug")
                            .appliedByReload()
                            .perHost(),
                    Parameter.text("on_event_command", "").perHost(),
                    Parameter.matching(
                                    "on_event_codes",
                                    "[A-Za-z_]+(\\s*,\\s*[A-Za-z_]+)*",
                                    "codes as 'pgwatchdog events' names them, separated by commas, or 'all'")
                            .perHost(),
                    Parameter.shaped(
                                    "np_targets",
                                    text -> NetworkTargets.parse(text).isPresent(),
                                    "ping:HOST or tcp:HOST:PORT, separated by commas, at most "
                                            + NetworkTargets.TARGETS_MAX)
                            .appliedByReload()
                            .perHost(),
                    Parameter.choice("np_action", "warn", "step-down").appliedByReload().perHost());

    Auth auth() {
        WatchdogKey key = key("wd_authkey");
        WatchdogKey accepted = key(ACCEPTED);
        if (key.isEmpty() && !accepted.isEmpty()) {
            configValues.problem(
                    ACCEPTED,
                    "is set, but wd_authkey is not",
                    "wd_authkey too: to add a key to a cluster that has none, you must"
                            + " stop the cluster");
        }
        return new Auth(key, accepted, configValues.choice("wd_auth_method", AuthMethod.class));
    }

    private WatchdogKey key(String name) {
        try {
            return WatchdogKey.of(configValues.text(name));
        } catch (IllegalArgumentException tooLong) {
            configValues.problem(name, "is too long", "a shorter key, the same on all nodes");
            return WatchdogKey.NONE;
        }
    }

    Ipc ipc(NodeAddress self) {
        Ipc ipc = new Ipc(socketDirectory(), self.wdPort());
        int length = ipc.socket().toString().getBytes(StandardCharsets.UTF_8).length;
        if (length > IpcLimits.PATH_BYTES_MAX) {
            configValues.problem(
                    "wd_ipc_socket_dir",
                    "is too long for a socket's path",
                    "a directory whose socket has at most " + IpcLimits.PATH_BYTES_MAX + " bytes");
        }
        return ipc;
    }

    Local local(NodeAddress self) {
        boolean present = configValues.flag("local_pgpool");
        int port = configValues.whole("port");
        if (present && port != self.pgpoolPort()) {
            configValues.warning(
                    "port",
                    "differs from this node's pgpool_port, "
                            + self.pgpoolPort()
                            + ": the local Pgpool-II is expected on port "
                            + port,
                    "the same port");
        }
        Path run = StandardFiles.socketDirectory();
        Path debianLog = Path.of("/var/log/postgresql");
        Path work = Files.isDirectory(debianLog) ? debianLog : Path.of("/tmp");
        List<String> sockets = configValues.list("unix_socket_directories", ',');
        return new Local(
                present,
                port,
                configValues.list("listen_addresses", ','),
                sockets.isEmpty() ? List.of(run.toString()) : sockets,
                configValues.path("pid_file_name", pidFile(Path.of("/var/run"))),
                configValues.path("work_dir", work));
    }

    /// Where a pgpool writes its process id by default: Pgpool-II's own place, whose directory pgpool does not create, or
    /// that of Debian's package. RHEL has both directories: there the file tells.
    static Path pidFile(Path run) {
        Path own = run.resolve("pgpool");
        Path debian = run.resolve("postgresql");
        String name = "pgpool.pid";
        boolean isDebian =
                Files.isDirectory(own)
                        ? Files.exists(debian.resolve(name)) && !Files.exists(own.resolve(name))
                        : Files.isDirectory(debian);
        return (isDebian ? debian : own).resolve(name);
    }

    Control control() {
        Path state = Path.of(StandardFiles.STATE_DIRECTORY);
        Path directory = configValues.path("control_socket_dir", socketDirectory());
        return new Control(
                directory,
                configValues.optional("control_socket_group"),
                configValues.optional("http_listen").flatMap(Validators::endpoint),
                configValues.optional("leader_listen").flatMap(Validators::endpoint),
                configValues.path("state_dir", Files.isWritable(state) ? state : directory));
    }

    Partition partition() {
        List<Partition.Target> targets =
                NetworkTargets.parse(configValues.text("np_targets")).orElseThrow();
        return new Partition(targets, configValues.choice("np_action", PartitionAction.class));
    }

    Log log() {
        return new Log(
                configValues.choice("wd_log_format", LogFormat.class),
                configValues.choice("wd_log_level", LogLevel.class),
                configValues.text("on_event_command"),
                configValues.list("on_event_codes", ',').stream()
                        .map(code -> code.toUpperCase(Locale.ROOT))
                        .toList());
    }

    private Path socketDirectory() {
        return configValues.path("wd_ipc_socket_dir", StandardFiles.socketDirectory());
    }

    private static Parameter directory(String name) {
        return Parameter.shaped(name, text -> text.startsWith("/"), "an absolute directory");
    }
}
