package org.pgwatchdog.tools.cli;

import java.util.List;
import java.util.Objects;
import org.pgwatchdog.daemon.members.MemberRequest;
import org.pgwatchdog.tools.client.Status;

/// Decides when a status advises `force-quorum`.
final class LostMajority {
    /// After this time without a majority, the status names the command that continues without it.
    private static final long LASTING_LOSS_MILLIS = 30_000;

    private LostMajority() {}

    /// The nodes that the command would keep; empty unless the majority has been lost for some time.
    static List<Status.Node> survivors(Status status) {
        List<Status.Node> remaining =
                status.nodes().stream()
                        .filter(node -> status.isLocal(node) || node.reachable())
                        .filter(status::isAtThisSite)
                        .toList();
        boolean lasts =
                status.nodes().stream()
                        .filter(node -> !remaining.contains(node) && !"remote".equals(node.stage()))
                        .allMatch(node ->
                                Objects.requireNonNullElse(
                                                node.heardMs(), status.local().uptimeMs())
                                        >= LASTING_LOSS_MILLIS);
        long voters =
                remaining.stream()
                        .filter(node ->
                                !"joining".equals(node.stage()) && !"remote".equals(node.stage()))
                        .count();
        return !status.quorum().exists()
                        && lasts
                        && voters < status.quorum().required()
                        && remaining.stream().allMatch(node -> node.stage() != null)
                ? remaining
                : List.of();
    }

    /// Asks the daemon why it would refuse the command; empty if it would not, or if the status does not advise it.
    static String refusal(Status status, DaemonAddress daemon) throws BadConfiguration {
        List<Integer> kept = survivors(status).stream().map(Status.Node::id).toList();
        if (kept.isEmpty()) {
            return "";
        }
        Preview preview =
                Preview.of(daemon, MemberRequest.of(MemberRequest.Kind.CHECK_FORCE, kept));
        return preview.refusal() + preview.unchecked();
    }
}
