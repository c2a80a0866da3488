package org.pgwatchdog.core.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.message.GuardedDatabases;
import org.pgwatchdog.core.message.PrimaryRole;
import org.pgwatchdog.core.model.WatchdogState;

/// What the leader knows about the primaries from the reports of the nodes, including its own. A node is *present* if it
/// has joined this leader and is reachable. Only the reports of such nodes are current.
final class ReportedPrimaries {
    private final ClusterState cluster;

    ReportedPrimaries(ClusterState cluster) {
        this.cluster = cluster;
    }

    /// The reports of the nodes that are present.
    List<GuardedDatabases> current() {
        List<GuardedDatabases> all = new ArrayList<>();
        cluster.guard().report().ifPresent(all::add);
        for (RemoteNode node : cluster.remotes()) {
            if (isPresent(node)) {
                node.databases().ifPresent(all::add);
            }
        }
        return all;
    }

    boolean isPresent(RemoteNode node) {
        return node.isReachable()
                && node.state() == WatchdogState.STANDBY
                && cluster.standbys().contains(node.id());
    }

    /// Whether a node that is present reports this backend as a running primary.
    boolean runsAsPrimary(int backend) {
        return current().stream().anyMatch(each -> each.hasPrimary(backend));
    }

    /// The backends for which that is so.
    List<Integer> running() {
        List<Integer> backends = new ArrayList<>();
        current().forEach(each -> each.primaries().forEach(role -> backends.add(role.backend())));
        return backends;
    }

    /// Whether no node that is present guards this backend.
    boolean isUnguarded(int backend) {
        return current().stream().noneMatch(each -> each.guarded().contains(backend));
    }

    /// Whether the last report of any node, present or not, shows another backend as a running primary.
    boolean showAnotherPrimary(int backend) {
        return Stream.concat(
                        cluster.guard().report().stream(),
                        cluster.remotes().stream().flatMap(node -> node.databases().stream()))
                .flatMap(said -> said.primaries().stream())
                .anyMatch(role -> role.backend() != backend);
    }

    /// Whether a node that is now absent has reported a primary on a later timeline.
    ///
    /// For example, A runs as a primary on timeline 1. The host of B reported B on timeline 2 and then became
    /// unreachable. If A accepted writes, everything that was written to B would be lost.
    boolean isBehindAbsent(PrimaryRole role) {
        return cluster.remotes().stream()
                .filter(node -> !isPresent(node))
                .flatMap(node -> node.databases().stream())
                .flatMap(ReportedPrimaries::runningOrHeld)
                .anyMatch(other -> other.timeline() > role.timeline());
    }

    /// Returns the primary that was promoted last, whether it is running or held back; null if there is none.
    @Nullable PrimaryRole latest() {
        return onHighestTimeline(current().stream().flatMap(ReportedPrimaries::runningOrHeld));
    }

    /// Returns the running primary that was promoted last, other than this backend; null if there is none.
    @Nullable PrimaryRole latestRunningBesides(int backend) {
        return onHighestTimeline(
                current().stream()
                        .flatMap(each -> each.primaries().stream())
                        .filter(role -> role.backend() != backend));
    }

    private static Stream<PrimaryRole> runningOrHeld(GuardedDatabases said) {
        return Stream.concat(said.primaries().stream(), said.held().stream());
    }

    private static @Nullable PrimaryRole onHighestTimeline(Stream<PrimaryRole> roles) {
        return roles.reduce((one, other) -> one.timeline() < other.timeline() ? other : one)
                .orElse(null);
    }

    /// Whether another backend was promoted after this one, even if that backend is not running now. For example, A on
    /// timeline 1 is outdated if B is held back on timeline 2, because B may have commits that A lacks.
    ///
    /// The result is false if the timeline of this backend is unknown, because a new leader receives messages from some
    /// nodes before they have joined it.
    boolean isOutdated(int backend) {
        PrimaryRole latest = latest();
        int own = 0;
        for (GuardedDatabases each : current()) {
            for (PrimaryRole role : each.primaries()) {
                own = role.backend() == backend ? role.timeline() : own;
            }
        }
        return own > 0 && latest != null && own < latest.timeline();
    }
}
