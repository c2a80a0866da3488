package org.pgwatchdog.daemon.status;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.pgwatchdog.core.model.NodeSnapshot;

/// Detects native watchdogs that put the cluster at risk by their release. A pgpool beside a pgwatchdog node may have any
/// release.
final class ReleaseTroubles {
    /// The first release of each incompatible group. They differ in backend messages, node numbers and
    /// `LifecheckStarted`. Each sends messages that are invalid for the others, which then order the sender to shut down
    /// (native `CLUSTER_NODE_INVALID_VERSION`).
    private static final List<String> GENERATIONS = List.of("3.7", "4.2", "4.8");

    /// Releases that receive heartbeats from their own host only; Debian 13 has 4.6.1.
    private static final Pattern DEAF = Pattern.compile("4\\.6\\.[0-2]");

    private static final Pattern VERSION = Pattern.compile("(\\d)\\.(\\d{1,2}).*");

    private ReleaseTroubles() {}

    /// The problem of this node; empty if none is known.
    ///
    /// @param all the nodes of the cluster
    static Optional<ClusterProblem> of(NodeSnapshot node, List<NodeSnapshot> all) {
        return node.kind() == NodeSnapshot.Kind.NATIVE
                ? endedByNewer(node, all).or(() -> deaf(node))
                : Optional.empty();
    }

    private static Optional<ClusterProblem> endedByNewer(
            NodeSnapshot node, List<NodeSnapshot> all) {
        String newer =
                all.stream()
                        .filter(other -> other.kind() == NodeSnapshot.Kind.NATIVE)
                        .filter(other -> other.state().isActive())
                        .filter(other -> generation(other) > generation(node))
                        .map(other -> other.id() + " (" + other.version() + ")")
                        .collect(Collectors.joining(", "));
        return newer.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        new ClusterProblem(
                                "the built-in watchdog of node "
                                        + newer
                                        + " terminates this Pgpool-II, which runs "
                                        + (node.version().isEmpty()
                                                ? "an earlier release"
                                                : node.version()),
                                "use pgwatchdog on one of these nodes until Pgpool-II is upgraded on all nodes"
                                        + " (docs/operate/upgrade.md)"));
    }

    private static Optional<ClusterProblem> deaf(NodeSnapshot node) {
        return DEAF.matcher(node.version()).matches()
                ? Optional.of(
                        new ClusterProblem(
                                "the built-in watchdog of "
                                        + node.version()
                                        + " receives no heartbeats from other hosts, so it does not detect a"
                                        + " node that stops responding",
                                "use pgwatchdog on this node, or upgrade Pgpool-II to 4.6.3"))
                : Optional.empty();
    }

    /// The group of a node's release. Natives announce their version only from 3.6.19, 3.7.12 and 4.0.7 on.
    private static long generation(NodeSnapshot node) {
        return GENERATIONS.stream()
                .filter(first -> number(node.version()) >= number(first))
                .count();
    }

    private static int number(String version) {
        Matcher matcher = VERSION.matcher(version);
        return matcher.matches()
                ? Integer.parseInt(matcher.group(1)) * 100 + Integer.parseInt(matcher.group(2))
                : 0;
    }
}
