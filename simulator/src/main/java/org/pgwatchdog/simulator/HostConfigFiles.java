package org.pgwatchdog.simulator;

import static org.pgwatchdog.core.model.Durations.longer;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.WatchdogConfig;

/// The configuration files of all hosts, and the operator who edits them while the cluster runs.
///
/// A process reads its host's file at the start. A reload applies only what can change at run time, as in the daemon
/// (`SettingsDiff`): when absent nodes stop counting, and how long an operation on the address may run. Priorities,
/// leases, keepalive, deadtime and half votes need a restart. Nodes with different settings therefore run together
/// until the operator, or a crash, has restarted all of them. The set of nodes never changes.
///
/// The operator respects one rule: no keepalive is longer than a third of any node's deadtime.
final class HostConfigFiles {
    /// The pause between the restart of one node and the stop of the next.
    private static final Duration NEXT_MIN = Duration.ofMillis(500);

    private static final Duration NEXT_MAX = Duration.ofSeconds(25);

    /// How often the operator checks whether a stopping node has ended.
    private static final Duration LOOK = Duration.ofSeconds(1);

    private static final List<Duration> KEEPALIVES =
            List.of(Duration.ofMillis(500), Duration.ofSeconds(1), Duration.ofSeconds(2));

    /// Minimum lease. A question and its answer must fit into it with the worst normal delay; otherwise single late
    /// packets would end the lease.
    private static final Duration LEASE_MIN = Duration.ofMillis(1200);

    /// The number of heartbeats that must fit into every node's deadtime.
    private static final int BEATS_MIN = 3;

    private final SimCluster cluster;
    private final Prng prng;
    private final List<NodeSettings> files = new ArrayList<>();
    private final List<NodeSettings> inForce;
    private final List<Former> former = new ArrayList<>();
    private final boolean letsAbsentNodesGo;
    private boolean fixedMembership;
    private AddressBounds bounds;
    private int mixtures;
    private boolean rolling;
    private boolean over;

    /// Settings that were in force until recently. Operations that they slowed down may still be in progress.
    private record Former(NodeSettings.Waits waits, long until) {}

    HostConfigFiles(SimCluster cluster, Prng prng) {
        ClusterPlan plan = cluster.plan;
        this.cluster = cluster;
        this.prng = prng;
        for (WatchdogConfig config : plan.configs()) {
            files.add(new NodeSettings(config, plan.keepalive(), plan.deadtime()));
        }
        this.inForce = new ArrayList<>(files);
        this.letsAbsentNodesGo = prng.chance(Ratio.percent(20));
        this.fixedMembership = plan.fixedMembership();
        this.bounds = AddressBounds.of(slowest());
    }

    /// Whether absent nodes have always counted during this run, so that two sides could never both have a majority.
    boolean fixedMembership() {
        return fixedMembership;
    }

    /// The settings that a process reads when it starts on this host.
    NodeSettings read(SimHost host) {
        NodeSettings next = files.get(host.id());
        mixtures += inForce.stream().anyMatch(other -> differ(other, next)) ? 1 : 0;
        NodeSettings.Waits before = inForce.set(host.id(), next).waits();
        if (!before.equals(next.waits())) {
            changed(before);
        }
        return next;
    }

    private static boolean differ(NodeSettings one, NodeSettings other) {
        return !one.waits().equals(other.waits())
                || !one.config().lease().equals(other.config().lease());
    }

    /// How often a process has started while another node had other times.
    int mixtures() {
        return mixtures;
    }

    private void changed(NodeSettings.Waits before) {
        Duration traces = bounds.splitBrain();
        former.add(new Former(before, cluster.timeline.now() + traces.toNanos()));
        bounds = AddressBounds.of(slowest());
        cluster.timeline.after(traces, () -> bounds = AddressBounds.of(slowest()));
    }

    /// The longest of each wait that is in force, or was until recently.
    NodeSettings.Waits slowest() {
        former.removeIf(one -> one.until() <= cluster.timeline.now());
        NodeSettings.Waits all = inForce.getFirst().waits();
        for (NodeSettings each : inForce) {
            all = all.atLeast(each.waits());
        }
        for (Former each : former) {
            all = all.atLeast(each.waits());
        }
        return all;
    }

    /// The limits for the address that follow from these settings.
    AddressBounds bounds() {
        return bounds;
    }

    /// Ends the operator's work. Files that no process has read yet take effect with the next start.
    void end() {
        over = true;
    }

    // The operator's actions.

    /// Changes settings that need a restart, in some or all files, and restarts all nodes one after the other.
    void reconfigure() {
        if (rolling) {
            return;
        }
        Duration keepalive = prng.pick(fitting());
        Duration deadtime =
                longer(
                        keepalive.multipliedBy(prng.between(BEATS_MIN, 8)),
                        Collections.max(ofAll(NodeSettings::keepalive)).multipliedBy(BEATS_MIN));
        boolean halfVotes = files.size() % 2 == 1 && prng.chance(Ratio.percent(50));
        Optional<WatchdogConfig.Lease> lease = lease(deadtime);
        boolean forgetful = prng.chance(Ratio.percent(20));
        for (int id = 0; id < files.size(); id++) {
            int priority = prng.between(1, 4);
            if (!forgetful || prng.chance(Ratio.percent(50))) {
                WatchdogConfig old = files.get(id).config();
                WatchdogConfig next =
                        edited(
                                old,
                                priority,
                                halfVotes,
                                old.membership(),
                                old.escalationPatience(),
                                lease);
                files.set(id, new NodeSettings(next, keepalive, deadtime));
            }
        }
        cluster.trace.note(
                "",
                "new configuration: keepalive %d ms, deadtime %d ms, lease %d ms"
                        .formatted(
                                keepalive.toMillis(),
                                deadtime.toMillis(),
                                lease.map(one -> one.length().toMillis()).orElse(0L)));
        rolling = true;
        restart(new ArrayList<>(cluster.hosts));
    }

    private Optional<WatchdogConfig.Lease> lease(Duration deadtime) {
        if (!cluster.plan.leased()) {
            return Optional.empty();
        }
        // A short lease, the default, or a tight one.
        int percent = prng.pick(List.of(20, 67, 90));
        Duration length = longer(deadtime.multipliedBy(percent).dividedBy(100), LEASE_MIN);
        return Optional.of(new WatchdogConfig.Lease(length, deadtime));
    }

    private void restart(List<SimHost> rest) {
        if (over || rest.isEmpty()) {
            rolling = false;
            return;
        }
        SimHost host = rest.remove(prng.below(rest.size()));
        cluster.stop(host);
        startWhenGone(host, rest);
    }

    private void startWhenGone(SimHost host, List<SimHost> rest) {
        boolean gone = host.life().isEmpty();
        if (gone && !over) {
            cluster.start(host);
        }
        cluster.timeline.after(
                gone ? prng.between(NEXT_MIN, NEXT_MAX) : LOOK,
                () -> {
                    if (gone || over) {
                        restart(rest);
                    } else {
                        startWhenGone(host, rest);
                    }
                });
    }

    /// Changes settings that a reload applies, in all files. Some nodes reload at once; the others read them at their
    /// next start.
    void reload() {
        Duration patience = Duration.ofSeconds(prng.pick(List.of(5, 7, 10)));
        WatchdogConfig.Membership membership =
                letsAbsentNodesGo ? membership() : WatchdogConfig.Membership.FIXED;
        fixedMembership &= membership.equals(WatchdogConfig.Membership.FIXED);
        for (SimHost host : cluster.hosts) {
            int id = host.id();
            files.set(id, reloaded(files.get(id), patience, membership));
            if (host.life().isPresent() && prng.chance(Ratio.percent(70))) {
                reload(host, patience, membership);
            }
        }
    }

    private void reload(SimHost host, Duration patience, WatchdogConfig.Membership membership) {
        NodeSettings next = reloaded(inForce.get(host.id()), patience, membership);
        NodeSettings.Waits before = inForce.set(host.id(), next).waits();
        cluster.trace.note(
                host, "reloads: patience %d s, %s".formatted(patience.toSeconds(), membership));
        changed(before);
        host.offer(new Event.ConfigReloaded(next.config()));
    }

    private WatchdogConfig.Membership membership() {
        return prng.chance(Ratio.percent(50))
                ? WatchdogConfig.Membership.FIXED
                : new WatchdogConfig.Membership(
                        prng.chance(Ratio.percent(50)),
                        Duration.ofSeconds(prng.pick(List.of(0, 20))),
                        Duration.ofSeconds(prng.pick(List.of(0, 30))));
    }

    // Compatible times.

    private List<Duration> fitting() {
        Duration shortest = Collections.min(ofAll(NodeSettings::deadtime));
        Duration most = shortest.dividedBy(BEATS_MIN);
        return KEEPALIVES.stream().filter(each -> each.compareTo(most) <= 0).toList();
    }

    /// One setting of all files and all processes.
    private List<Duration> ofAll(Function<NodeSettings, Duration> setting) {
        return Stream.concat(files.stream(), inForce.stream()).map(setting).toList();
    }

    private static WatchdogConfig edited(
            WatchdogConfig old,
            int priority,
            boolean halfVotes,
            WatchdogConfig.Membership membership,
            Duration patience,
            Optional<WatchdogConfig.Lease> lease) {
        return new WatchdogConfig(
                old.localId(),
                old.nodes(),
                priority,
                old.mayLead(),
                old.delegateIp(),
                old.nodeName(),
                old.pgpoolVersion(),
                halfVotes,
                membership,
                old.failover(),
                old.poolConfig(),
                patience,
                lease);
    }

    private static NodeSettings reloaded(
            NodeSettings old, Duration patience, WatchdogConfig.Membership membership) {
        WatchdogConfig config = old.config();
        WatchdogConfig next =
                edited(
                        config,
                        config.priority(),
                        config.halfVotes(),
                        membership,
                        patience,
                        config.lease());
        return new NodeSettings(next, old.keepalive(), old.deadtime());
    }
}
