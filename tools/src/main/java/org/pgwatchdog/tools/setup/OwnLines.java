package org.pgwatchdog.tools.setup;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.pgwatchdog.bridge.conf.BridgeSettings.Commands;
import org.pgwatchdog.bridge.conf.FormerDefaults;
import org.pgwatchdog.bridge.conf.OldRelease;
import org.pgwatchdog.bridge.conf.PgpoolConf;
import org.pgwatchdog.bridge.conf.StandardFiles;
import org.pgwatchdog.daemon.wiring.PoolProgram;

/// The lines that `/etc/pgwatchdog/pgwatchdog.conf` needs in addition to pgpool.conf.
record OwnLines(Configuration conf, OwnFile own) {
    private static final String FAILBACK = "failback_command";

    private static final List<String> COMMANDS =
            List.of("failover_command", FAILBACK, Configuration.FOLLOW_PRIMARY);

    /// The hosts of the cluster: those of `--nodes`, which are added to the file, or else the configured ones.
    List<String> nodes(List<String> asked) throws SetupRefusal {
        if (conf.storesMembers()) {
            List<String> members = Configuration.withoutGaps(conf.nodes());
            if (!asked.isEmpty() && !Set.copyOf(asked).equals(Set.copyOf(members))) {
                throw new SetupRefusal(
                        "the cluster stores its members, which are "
                                + String.join(",", members)
                                + ". Leave --nodes out. To change them, use setup --join --via on a new host, or pgwatchdog node remove (docs/operate/hosts.md)");
            }
            return conf.nodes();
        }
        List<String> configured = conf.nodes().size() > 1 ? conf.nodes() : List.of();
        if (asked.isEmpty() || asked.equals(configured)) {
            if (configured.isEmpty()) {
                throw new SetupRefusal(
                        conf.poolFile()
                                + " names no watchdog nodes: give --nodes HOST,HOST,HOST and --vip"
                                + " ADDRESS, the same on all hosts");
            }
            return configured;
        }
        if (!configured.isEmpty() && conf.ownValue("hostname0").isEmpty()) {
            throw new SetupRefusal(
                    conf.poolFile()
                            + " already lists the nodes: "
                            + String.join(", ", configured)
                            + "; leave --nodes out, or change them there");
        }
        if (asked.size() < 2) {
            throw new SetupRefusal(
                    "--nodes names one host, but a cluster needs at least two, and three are recommended");
        }
        String port = conf.text("port").orElse("9999");
        for (int id = 0; id < asked.size(); id++) {
            String host = asked.get(id);
            own.require("hostname" + id, host, "node " + id + ", as --nodes says");
            own.require("wd_port" + id, ownPort("wd_port", id, "9000"), "");
            own.require("pgpool_port" + id, port, "");
            own.put(
                    "heartbeat_hostname" + id,
                    host,
                    "",
                    !conf.ownValue("hostname" + id).equals(Optional.of(host)));
            own.require("heartbeat_port" + id, ownPort("heartbeat_port", id, "9694"), "");
        }
        if (asked.size() < configured.size()) {
            throw new SetupRefusal(
                    "--nodes cannot remove a host; see \"Remove a host\" in docs/operate/hosts.md");
        }
        return asked;
    }

    /// The port that the operator has chosen for this node, or else for node 0.
    private String ownPort(String name, int id, String usual) {
        return conf.ownValue(name + id).or(() -> conf.ownValue(name + 0)).orElse(usual);
    }

    /// Moves pgpool's failover commands to pgwatchdog's file. pgpool's own file calls the hook instead, and pgwatchdog
    /// runs the commands once in the cluster.
    void commands() throws SetupRefusal {
        for (String key : COMMANDS) {
            Optional<String> now = conf.poolValue(key).filter(command -> !command.isEmpty());
            boolean isHook = now.filter(Commands::isHook).isPresent();
            boolean isSet = now.isPresent() && !isHook;
            boolean isKept = !isSet && conf.ownValue(key).isPresent();
            if (isKept || (now.isEmpty() && key.equals(Configuration.FOLLOW_PRIMARY))) {
                continue;
            }
            Optional<String> yours = isHook ? conf.replaced(key) : now;
            // The hook for a failback is always there, the others only beside a command of the
            // operator.
            if (isHook && yours.isEmpty() && !key.equals(FAILBACK)) {
                throw new SetupRefusal(unknown(key));
            }
            own.add(
                    key,
                    yours.orElse(""),
                    yours.isPresent()
                            ? "your command from pgpool.conf; the leader runs it once for the whole cluster"
                            : "no command, because pgpool.conf uses this parameter for pgwatchdog's hook");
        }
    }

    /// A pgpool.conf that was copied from another host has the hook already.
    private String unknown(String key) {
        return conf.poolFile()
                + " calls pgwatchdog in "
                + key
                + ", as on a host that is already set up. But "
                + conf.ownFile()
                + " does not define the command that the leader should run: copy this file from such a host, or write "
                + key
                + " into it ('' if another tool promotes)";
    }

    /// Adds the lines that the release and the build of Pgpool-II require.
    ///
    /// @return a note if the protocol of this node is not that of its Pgpool-II
    Optional<String> release(SetupRequest request) {
        boolean usesMd5 = conf.program().filter(program -> !program.hasHmac()).isPresent();
        if (isNative()
                && usesMd5
                && conf.text("wd_authkey").isPresent()
                && conf.poolValue("wd_auth_method").isEmpty()) {
            own.add(
                    "wd_auth_method",
                    "md5",
                    "the built-in watchdog of this Pgpool-II was built without HMAC-SHA-256");
        }
        if (conf.isLegacy()) {
            own.add(
                    Configuration.PROTOCOL,
                    "3",
                    "the other nodes are built-in watchdogs of Pgpool-II 3.3 or 3.4");
        } else if (conf.converted().isPresent()) {
            String passwords = conf.text("pool_passwd").orElse("pool_passwd");
            own.add(
                    "pool_passwd",
                    request.inHost(conf.poolFile().resolveSibling(passwords)),
                    "where pgpool has it");
        } else if (isNative()
                && conf.program().filter(program -> program.is(OldRelease.V4_2)).isPresent()) {
            // Or the rule for failovers would change with the leader.
            FormerDefaults.missingIn(conf.pool())
                    .forEach((key, value) ->
                            own.add(
                                    key,
                                    value,
                                    "the default of the built-in watchdog in Pgpool-II 4.2; it changed in 4.3"));
        }
        return otherProtocol();
    }

    /// An earlier `setup` may have guessed the wrong protocol, but the nodes may also use it on purpose.
    private Optional<String> otherProtocol() {
        Optional<OldRelease> installed = conf.program().flatMap(PoolProgram::release);
        boolean isOld =
                installed.equals(Optional.of(OldRelease.V3_3))
                        || installed.equals(Optional.of(OldRelease.V3_4));
        if (isOld && conf.converted().isPresent()) {
            return Optional.of(
                    "this node uses the watchdog protocol of 3.5 and later, but its Pgpool-II is of release "
                            + installed.get()
                            + ". To join built-in watchdogs of that release, delete "
                            + conf.readFile()
                            + " and run setup again");
        }
        return Optional.empty();
    }

    /// Whether this node has been a native watchdog until now.
    private boolean isNative() {
        return conf.poolValue("use_watchdog").filter(text -> !PgpoolConf.isOff(text)).isPresent();
    }

    /// Adds the address of pgpool's PCP port, unless it is localhost.
    void pcpHost() {
        Optional<String> addresses = conf.poolValue("pcp_listen_addresses").map(String::strip);
        if (addresses.isEmpty()
                || addresses.get().matches(".*(\\*|localhost|127\\.|0\\.0\\.0\\.0).*")) {
            return;
        }
        String first = addresses.get().replaceAll("[ ,].*", "");
        String sockets = StandardFiles.socketDirectory().toString();
        String directory = conf.text("pcp_socket_dir").orElse(sockets).replaceAll("[ ,].*", "");
        own.add(
                "bridge_pcp_host",
                first.isEmpty() ? directory : first,
                "the PCP address of the local Pgpool-II");
    }

    /// Adds a health check for managed mode, in which pgpool no longer checks the backends.
    void healthCheck() {
        if (conf.ownValue("health_check_period").isPresent()) {
            return;
        }
        String period =
                conf.poolValue("health_check_period")
                        .filter(text -> !text.matches("0+[a-z]*"))
                        .orElse("5");
        own.add(
                "health_check_period",
                period,
                "pgwatchdog runs the health checks instead of Pgpool-II");
    }

    /// Adds the time limit for the leader's search for a primary. Pgpool's own limit becomes short
    /// ([PoolChanges]).
    void search() {
        String key = "search_primary_node_timeout";
        if (conf.ownValue(key).isEmpty()) {
            boolean isShortened =
                    conf.poolValue("failover_command").filter(Commands::isHook).isPresent();
            own.add(
                    key,
                    (isShortened ? conf.replaced(key) : conf.poolValue(key)).orElse("300"),
                    "how long the leader searches for the primary after a failover; Pgpool-II's own search is short");
        }
    }
}
