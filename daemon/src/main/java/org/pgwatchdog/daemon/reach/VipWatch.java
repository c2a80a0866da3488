package org.pgwatchdog.daemon.reach;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.time.PeriodicWatch;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.Durations;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.core.model.VipReach;
import org.pgwatchdog.daemon.status.ReachReport;
import org.pgwatchdog.daemon.status.SiteView;
import org.pgwatchdog.lifecheck.LifecheckLimits;
import org.pgwatchdog.lifecheck.detect.VipReachability;
import org.pgwatchdog.lifecheck.detect.VipSight;
import org.pgwatchdog.lifecheck.probe.VipProbe;

/// Tests on every node except the leader whether a client would reach pgpool through the virtual IP. Runs once per
/// `vip_check_interval`, for the first time one interval after the start. The leader cannot test this, because its own
/// packets to the address never leave the host.
///
/// It reports when the address becomes unreachable although a leader claims it, and when it is reachable again. It does
/// not act, because the cause may be the network between this node and the leader. The peers get the result too; the
/// holder of the address evaluates their reports instead ([PeersViews]). One thread.
final class VipWatch implements AutoCloseable {
    private final List<VipEndpoint> endpoints;
    private final WatchedNode node;
    private final Function<String, Optional<String>> elasticIp;
    private final BiPredicate<String, VipSight> counts;
    private final VipProbe probe;
    private final VipReachability detector = new VipReachability(LifecheckLimits.VIP_MISSES);
    private final PeersViews peers;
    private final StrayAddress stray;
    private final PeriodicWatch watch =
            new PeriodicWatch("vip-watch", this::checkIfDue, this::untilDue);
    private volatile Duration interval;
    private volatile ReachReport.@Nullable Vip view;

    /// The number of failed attempts in a row.
    private int missed;

    /// When the last check began, or the watch itself; by [System#nanoTime].
    private volatile long lastCheck;

    /// @param interval `vip_check_interval`
    /// @param elasticIp returns the public address for an allocation id; empty while unknown
    /// @param counts whether the result for a host says anything about clients
    VipWatch(
            List<VipEndpoint> endpoints,
            Duration interval,
            WatchedNode node,
            Function<String, Optional<String>> elasticIp,
            BiPredicate<String, VipSight> counts) {
        this.counts = counts;
        this.endpoints = endpoints;
        this.interval = interval;
        this.node = node;
        this.peers = new PeersViews(node.peerReports(), node.notices());
        this.stray = new StrayAddress(node);
        this.elasticIp = elasticIp;
        this.probe = new VipProbe(LifecheckLimits.VIP_PROBE_MAX);
    }

    /// Starts the thread and returns at once. Does nothing without a virtual IP.
    void start() {
        lastCheck = System.nanoTime();
        watch.runIf(!endpoints.isEmpty());
    }

    void use(Duration newInterval) {
        interval = newInterval;
        watch.lookNow();
    }

    /// The last result; empty if this node cannot test the address.
    Optional<ReachReport.Vip> view() {
        return Optional.ofNullable(view);
    }

    @Override
    public void close() {
        watch.close();
    }

    private Duration untilDue() {
        return interval.minusNanos(System.nanoTime() - lastCheck);
    }

    private void checkIfDue() {
        if (!untilDue().isPositive()) {
            lastCheck = System.nanoTime();
            check();
        }
    }

    private void check() {
        Optional<ClusterSnapshot> before = node.snapshot();
        if (before.isEmpty()) {
            return;
        }
        Optional<VipSight> sight =
                isHere(before.get()) || SiteView.isLedFromElsewhere(before.get())
                        ? Optional.empty()
                        : look(portOf(before.get()));
        Optional<ClusterSnapshot> after = node.snapshot();
        if (Thread.currentThread().isInterrupted()) {
            return;
        }
        boolean here = node.holdsVip().getAsBoolean();
        if (here) {
            peers.look(after.orElse(before.get()));
        } else {
            peers.forget();
        }
        stray.look(here, after.orElse(before.get()));
        if (sight.isEmpty() || after.isEmpty() || isHere(after.get())) {
            detector.forget();
            view = null;
            missed = 0;
            node.peerReports().say(Optional.empty());
            return;
        }
        ReachReport.Vip seen = reportOf(sight.get());
        view = seen;
        boolean claimed =
                after.get().leader().isPresent()
                        && after.get().leader().equals(before.get().leader())
                        && after.get().quorum().permitsEscalation();
        say(seen, claimed);
        detector.observe(sight.get(), claimed)
                .ifPresent(_ -> tell(sight.get(), leaderOf(after.get())));
    }

    private boolean isHere(ClusterSnapshot cluster) {
        return node.holdsVip().getAsBoolean()
                || cluster.leader().filter(cluster.local()::equals).isPresent();
    }

    /// Tests all endpoints. Returns the first failure, or else the slowest success.
    private Optional<VipSight> look(int port) {
        Optional<VipSight> worst = Optional.empty();
        for (VipEndpoint vipEndpoint : endpoints) {
            Optional<String> host =
                    switch (vipEndpoint) {
                        case VipEndpoint.Named(String name) -> Optional.of(name);
                        case VipEndpoint.ElasticIp(String id) -> elasticIp.apply(id);
                    };
            if (host.isEmpty()) {
                continue;
            }
            VipSight sight = probe.ask(host.get(), port);
            if (!counts.test(host.get(), sight)) {
                continue;
            }
            if (sight instanceof VipSight.Missed) {
                return Optional.of(sight);
            }
            worst = Optional.of(worst.map(other -> slower(other, sight)).orElse(sight));
        }
        return worst;
    }

    private static VipSight slower(VipSight one, VipSight other) {
        return one instanceof VipSight.Answered(Duration first, _)
                        && other instanceof VipSight.Answered(Duration second, _)
                        && first.compareTo(second) < 0
                ? other
                : one;
    }

    /// The pgpool port of the leader; without a leader, that of this node.
    static int portOf(ClusterSnapshot cluster) {
        return leaderOf(cluster).orElse(cluster.localNode()).address().pgpoolPort();
    }

    private static Optional<NodeSnapshot> leaderOf(ClusterSnapshot cluster) {
        return cluster.leader().flatMap(id -> cluster.node(id.value()));
    }

    private ReachReport.Vip reportOf(VipSight sight) {
        Instant now = Instant.now();
        boolean ok = sight instanceof VipSight.Answered;
        ReachReport.Vip old = view;
        Instant since = old != null && old.ok() == ok ? old.since() : now;
        return switch (sight) {
            case VipSight.Answered(Duration took, String by) ->
                    new ReachReport.Vip(
                            true, now, since, Optional.of(took), Optional.of(by), Optional.empty());
            case VipSight.Missed(String why) ->
                    new ReachReport.Vip(
                            false,
                            now,
                            since,
                            Optional.empty(),
                            Optional.empty(),
                            Optional.of(why));
        };
    }

    /// Updates this node's report to its peers. A single failure does not change it. While no leader claims the
    /// address, failures are not reported at all.
    private void say(ReachReport.Vip seen, boolean claimed) {
        missed = seen.ok() || !claimed ? 0 : missed + 1;
        if (!seen.ok() && !claimed) {
            node.peerReports().say(Optional.empty());
        } else if (seen.ok() || missed >= LifecheckLimits.VIP_MISSES) {
            Duration since =
                    Durations.longer(
                            Duration.between(seen.since(), seen.checkedAt()), Duration.ZERO);
            node.peerReports().say(Optional.of(new VipReach(seen.ok(), since, seen.latency())));
        }
    }

    private void tell(VipSight sight, Optional<NodeSnapshot> leader) {
        switch (sight) {
            case VipSight.Answered(Duration took, String by) ->
                    node.notices()
                            .tell(
                                    "VIP_REACHABLE",
                                    NoticeLevel.INFO,
                                    String.format(
                                            Locale.ROOT,
                                            "the virtual IP is reachable from here again: Pgpool-II"
                                                    + " responds at %s in %.1f ms",
                                            by,
                                            took.toNanos() / 1e6));
            case VipSight.Missed(String why) ->
                    node.notices()
                            .tell(
                                    "VIP_UNREACHABLE",
                                    NoticeLevel.WARN,
                                    "the virtual IP is not reachable from here, although "
                                            + leader.map(one ->
                                                            "node " + one.id() + " is the leader")
                                                    .orElse("there is a leader")
                                            + ": "
                                            + why);
        }
    }
}
