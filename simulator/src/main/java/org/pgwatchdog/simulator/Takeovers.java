package org.pgwatchdog.simulator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.model.NodeSnapshot;

/// Measures how long no host answers for the address after a fault of a settled cluster's leader, and checks that
/// another node takes over in time.
final class Takeovers {
    private static final Duration SAME_START = Duration.ofSeconds(1);

    private final SimCluster cluster;
    private final List<Fault> inOrder = new ArrayList<>();
    private final List<Fault> outOfOrder = new ArrayList<>();
    private @Nullable Fault fault;
    private @Nullable SimHost victim;
    private long struckAt;
    private long gapSince;
    private long gap;

    Takeovers(SimCluster cluster) {
        this.cluster = cluster;
    }

    /// Whether the last takeover is over and the cluster has settled. That includes the connections between standbys,
    /// which TCP may delay for a long time after a cut.
    boolean mayStrike() {
        return fault == null
                && cluster.localFaults.isQuiet()
                && !cluster.network.cuts.any()
                && !cluster.network.anythingHeldBack()
                && cluster.hosts.stream().allMatch(Takeovers::reachesAll)
                && FinalChecker.complaints(cluster).isEmpty();
    }

    private static boolean reachesAll(SimHost host) {
        return host.life()
                .map(life -> life.snapshot().nodes().stream().allMatch(NodeSnapshot::reachable))
                .orElse(false);
    }

    /// Records a fault that now hits the holder of the address.
    void struck(Fault what) {
        if (cluster.hosts.size() < 3) {
            return;
        }
        fault = what;
        victim = holder();
        struckAt = cluster.timeline.now();
        gapSince = -1;
        gap = 0;
    }

    /// Ignores the fault if it left no majority without the victim, which is possible in a cluster with an even number
    /// of nodes. No node may take over then.
    void expectOnlyWhatCanBe() {
        if (cluster.hosts.stream().noneMatch(this::hasMajority)) {
            fault = null;
        }
    }

    private boolean hasMajority(SimHost host) {
        return host != victim && cluster.peersOf(host) >= cluster.plan.standbysNeeded();
    }

    void end() {
        fault = null;
    }

    /// Measures the outage; called after every event.
    void check() {
        Fault what = fault;
        if (what == null) {
            return;
        }
        long now = cluster.timeline.now();
        SimHost holder = holder();
        if (holder == null || (holder == victim && !serves(holder))) {
            gapSince = gapSince < 0 ? now : gapSince;
        } else if (gapSince >= 0) {
            gap += now - gapSince;
            gapSince = -1;
        }
        if (holder != null && holder != victim) {
            long millis = gap / 1_000_000;
            cluster.trace.note("", "takeover after " + what + ": " + millis + " ms without it");
            judgeOrder(what, holder);
            fault = null;
            requireSwift(what, Duration.ofNanos(gap));
        } else if (holder != null && serves(holder) && now - struckAt > bound(what).toNanos()) {
            // The fault ended before any node noticed it, or the order was refused, so the leader
            // has kept the address.
            fault = null;
        } else if (now - struckAt > bound(what).toNanos()) {
            throw Violation.liveness(
                    "%s: nobody else holds the address after %s s"
                            .formatted(what, bound(what).toMillis() / 1000.0));
        }
    }

    /// Checks which node took over. Among equal priorities it should be the one that started first. Runs with clocks
    /// that are 1 % wrong are ignored, because nodes then misjudge their age, and so are switchovers, because an
    /// operator may choose another node.
    private void judgeOrder(Fault what, SimHost successor) {
        boolean trueClocks =
                cluster.plan.ratesPpm().stream().allMatch(rate -> Math.abs(rate) <= 100);
        if (!trueClocks || what == Fault.SWITCH_OVER) {
            return;
        }
        long since = started(successor);
        boolean first =
                cluster.hosts.stream()
                        .filter(host -> host != victim && host.running())
                        .filter(host -> !cluster.localFaults.isPoolDown(host))
                        .allMatch(host -> started(host) + SAME_START.toNanos() > since);
        (first ? inOrder : outOfOrder).add(what);
    }

    private static long started(SimHost host) {
        return host.life().map(NodeLife::started).orElse(Long.MAX_VALUE / 2);
    }

    /// The faults after which the node that had started first took over, or one that had started within a second of it.
    List<Fault> inOrder() {
        return inOrder;
    }

    /// The faults after which another node took over.
    List<Fault> outOfOrder() {
        return outOfOrder;
    }

    private @Nullable SimHost holder() {
        SimHost found = null;
        for (SimHost host : cluster.hosts) {
            if (cluster.segment.holds(host) && (found == null || host != victim)) {
                found = host;
            }
        }
        return found;
    }

    /// Whether clients can reach a pgpool on this host.
    private boolean serves(SimHost host) {
        return host.running()
                && !cluster.localFaults.isPoolDown(host)
                && cluster.hosts.stream().anyMatch(other -> cluster.network.joined(host, other));
    }

    /// Checks the outage after faults that the others learn of at once, without waiting for a lease or a deadtime. Only
    /// late packets and stalls may then cost time, and at most three in a row.
    private void requireSwift(Fault what, Duration without) {
        boolean knownAtOnce =
                switch (what) {
                    case KILL_LEADER, STOP_LEADER, SWITCH_OVER -> true;
                    default -> false;
                };
        Duration most = hop().multipliedBy(3).plus(candidacies()).plus(raise());
        if (knownAtOnce && without.compareTo(most) > 0) {
            throw Violation.liveness(
                    "%s: the address was nowhere for %d ms, not %d at most"
                            .formatted(what, without.toMillis(), most.toMillis()));
        }
    }

    /// The maximum time of one message: it may be repeated once, and the receiving process may stall once.
    private static Duration hop() {
        return NetworkTimes.LATENCY_TAIL_MAX.plus(NetworkTimes.TURN_STALL_MAX);
    }

    /// How long the last candidate waits for better ones.
    private Duration candidacies() {
        return Duration.ofMillis(100 + 200L * cluster.plan.nodes());
    }

    private Duration raise() {
        return cluster.vipConduct().slowest().multipliedBy(2);
    }

    /// The maximum duration of the takeover: the sum of all its steps in the worst case.
    private Duration bound(Fault what) {
        ClusterPlan plan = cluster.plan;
        // The messages of an election: report of the loss, its confirmation, node information,
        // vote, declaration, join, beacon.
        Duration election = hop().multipliedBy(12).plus(candidacies());
        Duration known =
                switch (what) {
                    case KILL_LEADER, STOP_LEADER, SWITCH_OVER, KILL_LEADERS_POOL ->
                            Duration.ofMillis(1500);
                    default ->
                            plan.deadtime()
                                    .plus(plan.keepalive().multipliedBy(3))
                                    .plus(NetworkTimes.DATAGRAM_LATE_MAX);
                };
        return known.plus(election).plus(raise());
    }
}
