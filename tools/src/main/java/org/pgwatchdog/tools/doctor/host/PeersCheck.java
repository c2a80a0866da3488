package org.pgwatchdog.tools.doctor.host;

import static org.pgwatchdog.tools.doctor.check.CheckFinding.fail;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.daemon.status.NoticeLog;
import org.pgwatchdog.tools.client.Status;
import org.pgwatchdog.tools.doctor.check.CheckFinding;

/// `peers`: what the running daemon knows about the other nodes. An open `wd_port` does not show that a node has joined.
final class PeersCheck {
    /// The time that a node may need to join, or the cluster to elect a leader. A built-in watchdog reconnects every 10 s.
    private static final Duration SETTLING = Duration.ofSeconds(20);

    private static final String COMPARE =
            "compare watchdog_protocol, wd_authkey and the list of nodes on both hosts, and read pgwatchdog events";

    private PeersCheck() {}

    /// The lasting problems that the daemon has reported, and a missing quorum.
    static List<CheckFinding> findings(Status status) {
        List<CheckFinding> found = new ArrayList<>();
        List<String> codes = status.problemCodes();
        for (int index = 0; index < status.problems().size(); index++) {
            // A daemon of an earlier release sends no codes.
            found.add(
                    fail(
                            status.problems().get(index),
                            index < codes.size() ? remedyFor(codes.get(index)) : COMPARE));
        }
        boolean isSettled =
                status.nodes().stream()
                        .filter(node -> !node.hasJoined() && !status.isLocal(node))
                        .anyMatch(node -> isSettled(status, node));
        if (!status.quorum().exists() && isSettled) {
            found.add(
                    fail(
                            "this node has no quorum, so it cannot hold the virtual IP or take part in a failover",
                            "start the missing nodes, or correct the problems that keep them from joining"));
        }
        return found;
    }

    /// The finding for a node whose `wd_port` accepts connections, if that node is nevertheless not in the cluster.
    ///
    /// @param where names the node
    static Optional<CheckFinding> unjoined(Status status, String host, int wdPort, String where) {
        return status.nodes().stream()
                .filter(node -> node.host().equals(host) && node.wdPort() == wdPort)
                .filter(node -> !node.hasJoined() && isSettled(status, node))
                .findFirst()
                .map(_ ->
                        fail(
                                where + " accepts connections, but has not joined this node",
                                COMPARE));
    }

    /// A node that was never heard has no time of its own, so that of the daemon counts.
    private static boolean isSettled(Status status, Status.Node node) {
        long absentMs = node.state().equals("DEAD") ? status.local().uptimeMs() : node.inStateMs();
        return absentMs >= SETTLING.toMillis();
    }

    private static String remedyFor(String code) {
        if (code.equals(NoticeLog.CONFIGURATION_INVALID)) {
            return "pgwatchdog reload";
        }
        return switch (code) {
            case NoticeLog.FORMER_MEMBER_WROTE -> "pgwatchdog reload clears this report";
            case NoticeLog.MEMBER_FILES_OUTDATED ->
                    "make that change; the node checks again every minute";
            case NoticeLog.PROTOCOL_MISMATCH -> "use the same watchdog_protocol on all nodes";
            case NoticeLog.DUPLICATE_NODE -> "let only one host run as that node";
            default -> "check wd_authkey first, which must be the same on all nodes";
        };
    }
}
