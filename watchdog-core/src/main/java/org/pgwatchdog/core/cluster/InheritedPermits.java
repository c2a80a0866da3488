package org.pgwatchdog.core.cluster;

import java.time.Duration;
import java.util.Optional;
import java.util.TreeMap;
import org.pgwatchdog.core.message.PeerExtension;
import org.pgwatchdog.core.model.Durations;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.WatchdogConfig;

/// Determines when the permits of earlier leaders have expired (docs/development/leases-and-permits.md, "Why two primaries never accept writes").
///
/// A permit never outlasts the lease of its leader, and that lease never outlasts the promises of a majority. Each node
/// therefore reports how long its promises to other leaders, and the permits that it has granted itself, may still last.
/// Any two majorities have a node in common, so no earlier permit outlasts the reports of a majority.
///
/// For example, the host of the leader A fails, and B and C elect B after their promises to A have expired. Both report
/// that nothing remains, so B need not wait. If A is killed instead, B and C vote at once, and report the rest of their
/// promises. The report of B alone would prove nothing, because A may have renewed its lease through C.
final class InheritedPermits {
    private final ClusterState cluster;

    /// The node that has received this node's last promise; negative if there is none.
    private int supported = -1;

    /// When the promises to that node end, even if it has died or stepped down.
    private MonotonicTime supportedUntil = MonotonicTime.ZERO;

    /// When all other promises of this process end, and the permits that it has granted.
    private MonotonicTime othersUntil = MonotonicTime.ZERO;

    /// The reports that this node has received since its election, including its own.
    private final TreeMap<NodeId, MonotonicTime> reports = new TreeMap<>();

    /// The longest permit that an earlier leader may have granted, in nanoseconds.
    private long longestNanos;

    InheritedPermits(ClusterState cluster) {
        this.cluster = cluster;
    }

    /// Records a promise of this node.
    void promised(NodeId leader, MonotonicTime until) {
        if (leader.value() != supported) {
            othersUntil = othersUntil.laterOf(supportedUntil);
            supported = leader.value();
        }
        supportedUntil = supportedUntil.laterOf(until);
        cluster.findRemote(leader.value())
                .ifPresent(node -> node.permitExpiry().supportUntil(until));
    }

    /// Records that this node, as the leader, has granted a permit.
    void granted(MonotonicTime until) {
        othersUntil = othersUntil.laterOf(until);
    }

    /// What this node reports to the leader that it supports; empty if nothing remains.
    Optional<Duration> remaining() {
        return cluster.now().isBefore(othersUntil)
                ? Optional.of(Duration.ofMillis(othersUntil.since(cluster.now()).toMillis() + 1))
                : Optional.empty();
    }

    /// Begins to collect the reports, because this node has been elected.
    ///
    /// @return when the earlier permits have expired if too few nodes report
    MonotonicTime elected() {
        Duration longest = cluster.rules().inheritedPermit(longestPermit());
        longestNanos = longest.toNanos();
        reports.clear();
        // The voters that supported an earlier leader may have left with the last change of the
        // members.
        MonotonicTime restarted =
                cluster.local().startedAt().laterOf(cluster.electorate().changedAt()).plus(longest);
        reports.put(cluster.localId(), othersUntil.laterOf(supportedUntil).laterOf(restarted));
        return cluster.now().plus(longest);
    }

    /// No permit is longer than the promises to its leader. A pause lengthens the promises but not the permits, so the longest lease
    /// of the configuration replaces such a promise.
    private Duration longestPermit() {
        Duration longest =
                Durations.longer(cluster.lease().asks(), cluster.voter().record().promise());
        for (RemoteNode node : cluster.remotes()) {
            Duration promise =
                    node.lease().map(said -> said.record().promise()).orElse(Duration.ZERO);
            longest = Durations.longer(longest, promise);
        }
        if (longest.compareTo(CoreLimits.PAUSE_PROMISE) < 0) {
            return longest;
        }
        Duration lease = cluster.config().lease().map(WatchdogConfig.Lease::length).orElse(longest);
        return Durations.longer(lease, CoreLimits.RESTART_PROMISE);
    }

    /// Takes the report of a node that has answered a beacon. A node does not know what its previous process has promised or
    /// granted, so the full time applies from its start.
    ///
    /// @return when the earlier permits have expired according to the reports; never if too few nodes have reported
    MonotonicTime answered(RemoteNode from) {
        PeerExtension said = from.extension().filter(this::isReport).orElse(null);
        if (said == null || !reports.containsKey(cluster.localId())) {
            return MonotonicTime.NEVER;
        }
        Duration rest =
                Durations.longer(
                        said.earlierPermits().orElse(Duration.ZERO),
                        Duration.ofNanos(longestNanos).minus(said.age().orElse(Duration.ZERO)));
        reports.merge(
                from.id(),
                cluster.now().plus(cluster.rules().reportedPermit(rest)),
                MonotonicTime::earlierOf);
        // Half of the nodes are not enough, even with half votes or a witness store.
        boolean enough =
                cluster.electorate().isStored()
                        ? cluster.electorate().isMajority(reports::containsKey)
                        : reports.size() * 2 > cluster.config().nodes().size();
        return enough
                ? reports.values().stream().reduce(MonotonicTime.ZERO, MonotonicTime::laterOf)
                : MonotonicTime.NEVER;
    }

    /// Ends the collection, so that the full time applies.
    void forgetReports() {
        reports.clear();
    }

    /// Only after its promise to this leader does a node refuse further promises to the earlier ones.
    private boolean isReport(PeerExtension said) {
        long term = cluster.lease().term();
        return said.level() >= PeerExtension.EARLIER_PERMITS
                && said.lease()
                        .filter(it ->
                                cluster.rules().isPromise(it.record(), cluster.localId(), term))
                        .isPresent();
    }
}
