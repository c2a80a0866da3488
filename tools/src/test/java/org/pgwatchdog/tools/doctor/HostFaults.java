package org.pgwatchdog.tools.doctor;

import java.io.IOException;
import java.util.List;
import org.pgwatchdog.session.testing.FreePorts;
import org.pgwatchdog.tools.doctor.check.Result;

/// What can be wrong with this host and its neighbours.
final class HostFaults {
    /// One at a time, each with all that is to be found of it.
    static final List<Spoilt> ALL =
            List.of(
                    new Spoilt(
                            "peer filtered",
                            ExaminedNode::filterPeer,
                            "peers",
                            Result.FAIL,
                            0,
                            "does not answer within",
                            "security group"),
                    new Spoilt(
                            "peer not started",
                            node -> {
                                try {
                                    node.closePeer();
                                } catch (IOException e) {
                                    throw new IllegalStateException(e);
                                }
                            },
                            "peers",
                            Result.WARN,
                            0,
                            "refuses connections",
                            "start the watchdog on that node"),
                    new Spoilt(
                            "own port taken",
                            node ->
                                    node.put(
                                            "wd_port0",
                                            Integer.toString(
                                                    node.listen("0.0.0.0").getLocalPort())),
                            "own-ports",
                            Result.FAIL,
                            0,
                            "(wd_port0) at",
                            "ss -lunpt"),
                    new Spoilt(
                            "another host's node id",
                            node -> node.put("hostname0", "192.0.2.1"),
                            "node-id",
                            Result.FAIL,
                            0,
                            "hostname0 = '192.0.2.1' is not an address",
                            "pgpool_node_id"),
                    new Spoilt(
                            "no key",
                            node -> node.put("wd_authkey", ""),
                            "authkey",
                            Result.WARN,
                            0,
                            "wd_authkey is empty",
                            "file:PATH"),
                    new Spoilt(
                            "weak key",
                            node -> node.put("wd_authkey", "k"),
                            "authkey",
                            Result.WARN,
                            0,
                            "wd_authkey is weak",
                            "pgwatchdog change-key"),
                    new Spoilt(
                            "unfinished change of the key",
                            node -> node.put("wd_authkey_accepted", "the other key"),
                            "authkey",
                            Result.WARN,
                            0,
                            "this node accepts two keys",
                            "pgwatchdog change-key"),
                    new Spoilt(
                            "command missing",
                            node -> node.put("wd_escalation_command", "/no/such/script up"),
                            "commands",
                            Result.FAIL,
                            0,
                            "wd_escalation_command: there is no program /no/such/script",
                            "correct the command"),
                    new Spoilt(
                            "program not on the path",
                            node -> node.put("failover_command", "no-such-program-here %d"),
                            "commands",
                            Result.FAIL,
                            0,
                            "failover_command: there is no program no-such-program-here",
                            "install"),
                    new Spoilt(
                            "script not executable",
                            node ->
                                    node.put(
                                            "wd_de_escalation_command",
                                            node.script("rw-r--r--").toString()),
                            "commands",
                            Result.FAIL,
                            0,
                            "is not executable",
                            "chmod +x"),
                    new Spoilt(
                            "script writable by others",
                            node ->
                                    node.put(
                                            "wd_escalation_command",
                                            node.script("rwxr-xrwx").toString()),
                            "commands",
                            Result.WARN,
                            0,
                            "any user can modify",
                            "chmod o-w"),
                    new Spoilt(
                            "pgpool with a watchdog of its own",
                            node -> pool(node).put("use_watchdog", "on"),
                            "use-watchdog",
                            Result.FAIL,
                            0,
                            "use_watchdog = on",
                            "use_watchdog = off"),
                    new Spoilt(
                            "pgpool not started",
                            node -> {
                                String port = Integer.toString(FreePorts.next());
                                pool(node).put("port", port).put("pgpool_port0", port);
                            },
                            "local-pgpool",
                            Result.WARN,
                            0,
                            "does not answer",
                            "start Pgpool-II"),
                    new Spoilt(
                            "interface that is not there",
                            node ->
                                    node.put("vip_method", "address")
                                            .put("delegate_ip", "127.0.7.7")
                                            .put("vip_interface", "nosuch0"),
                            "vip-interface",
                            Result.FAIL,
                            0,
                            "there is no interface nosuch0",
                            "vip_interface"),
                    new Spoilt(
                            "command for an interface that is not there",
                            node ->
                                    node.put("delegate_ip", "127.0.7.7")
                                            .put(
                                                    "if_up_cmd",
                                                    "/bin/true addr add $_IP_$/24 dev nosuch1")
                                            .put("if_down_cmd", "/bin/true $_IP_$ dev lo")
                                            .put("arping_cmd", ""),
                            "devices",
                            Result.FAIL,
                            0,
                            "there is no interface nosuch1 (if_up_cmd)",
                            "ip -brief link"),
                    new Spoilt(
                            "backend not started",
                            node ->
                                    node.put("backend_hostname0", "127.0.0.1")
                                            .put(
                                                    "backend_port0",
                                                    Integer.toString(FreePorts.next())),
                            "backends",
                            Result.WARN,
                            0,
                            "refuses connections",
                            "start PostgreSQL"),
                    new Spoilt(
                            "backend that hangs",
                            node -> {
                                int port = node.listen("127.0.0.1").getLocalPort();
                                node.put("backend_hostname0", "127.0.0.1")
                                        .put("backend_port0", Integer.toString(port));
                            },
                            "backends",
                            Result.FAIL,
                            0,
                            "PostgreSQL does not answer",
                            "check the processes"),
                    new Spoilt(
                            "state_dir that cannot be written to",
                            node -> node.put("state_dir", "/proc"),
                            "directories",
                            Result.FAIL,
                            0,
                            "this node cannot vote",
                            "free some space"),
                    new Spoilt(
                            "nobody outside answers",
                            node ->
                                    node.put("np_targets", "tcp:127.0.0.1:1")
                                            .put("np_action", "step-down"),
                            "np-targets",
                            Result.FAIL,
                            0,
                            "no target of np_targets answers",
                            "list targets that respond"));

    private HostFaults() {}

    /// A pgpool beside the daemon, which leaves it alone.
    private static ExaminedNode pool(ExaminedNode node) {
        String port =
                Integer.toString(AnsweringPort.serve(node.listen("127.0.0.1"), 'N').getLocalPort());
        return node.put("local_pgpool", "on")
                .put("bridge_mode", "off")
                .put("port", port)
                .put("pcp_port", Integer.toString(node.listen("127.0.0.1").getLocalPort()))
                .put("pgpool_port0", port);
    }
}
