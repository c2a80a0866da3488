package org.pgwatchdog.simulator;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// The wall clocks of all hosts, and the person who sets them. The clocks start up to a minute apart, run at the speed
/// of their host, and keep running when processes end.
///
/// In some runs they are set by up to an hour in both directions at any time, even after all faults are repaired. The
/// cluster must not react. Natives, however, declare a node dead if its time went back, until it has caught up; in a
/// cluster with natives, therefore, only their own clocks are set.
final class WallClocks {
    /// The maximum change of a clock.
    static final Duration STEP_MAX = Duration.ofHours(1);

    private static final Duration GAP_MIN = Duration.ofMillis(20);
    private static final Duration GAP_MAX = Duration.ofSeconds(30);
    private static final Duration TALK_MIN = Duration.ofNanos(300_000);
    private static final Duration TALK_MAX = Duration.ofMillis(50);
    private static final long BEGINNING_MICROS = 1_700_000_000_000_000L;

    private final SimCluster cluster;
    private final Prng prng;
    private final Prng talks;
    private final List<SimHost> setAtTimes;
    private final long[] beginnings;
    private final long[] steps;
    private HeartbeatHabits ours = HeartbeatHabits.STANDARD;
    private boolean areSet;
    private boolean areStamped;

    WallClocks(SimCluster cluster, Seed seed) {
        ClusterPlan plan = cluster.plan;
        this.cluster = cluster;
        this.prng = seed.derive("clocks");
        this.talks = seed.derive("talks");
        this.setAtTimes =
                plan.hasNatives()
                        ? plan.natives().stream().map(cluster::host).toList()
                        : cluster.hosts;
        this.beginnings = new long[plan.nodes()];
        this.steps = new long[plan.nodes()];
        for (int id = 0; id < beginnings.length; id++) {
            beginnings[id] = BEGINNING_MICROS + seed.derive("wall-" + id).below(60_000_000L);
        }
    }

    /// The time on the host's wall clock, in microseconds since 1970.
    long micros(SimHost host) {
        long passed = cluster.timeline.now() / 1000;
        long gained = passed * cluster.plan.ratesPpm().get(host.id()) / 1_000_000;
        return beginnings[host.id()] + steps[host.id()] + passed + gained;
    }

    HeartbeatHabits habits(SimHost host) {
        return cluster.plan.isNative(host.id()) ? HeartbeatHabits.NATIVE : ours;
    }

    /// Changes the behaviour of the pgwatchdog nodes, to test that it matters.
    void breakHabits(HeartbeatHabits habits) {
        ours = habits;
    }

    /// Whether clocks are set in this run. If not, an old time in a heartbeat only means that other heartbeats overtook
    /// it.
    boolean areSet() {
        return areSet;
    }

    /// Whether packets carry hybrid time stamps, as the daemon's do. Such packets are longer, which changes their
    /// delays and thus the run.
    boolean areStamped() {
        return areStamped;
    }

    void stampPackets() {
        areStamped = true;
    }

    /// Starts to set the clocks at random times.
    ///
    /// @param stepMax the maximum change; each clock is wrong by at most half of it
    void begin(Duration stepMax) {
        areSet = true;
        setLater(stepMax.toNanos() / 2000);
    }

    private void setLater(long wrongMax) {
        cluster.timeline.after(
                prng.nanosBetween(GAP_MIN, GAP_MAX),
                () -> {
                    SimHost host = prng.pick(setAtTimes);
                    steps[host.id()] = prng.below(2 * wrongMax + 1) - wrongMax;
                    setLater(wrongMax);
                });
    }

    /// Simulates a question from one host's process to another host's pgpool.
    ///
    /// @param then receives whether the pgpool answered
    void speak(SimHost from, SimHost to, Consumer<Boolean> then) {
        cluster.timeline.after(
                talks.nanosBetween(TALK_MIN, TALK_MAX),
                () -> {
                    boolean answers =
                            to.powered()
                                    && !cluster.localFaults.isPoolDown(to)
                                    && cluster.network.joined(from, to);
                    from.receive(() -> then.accept(answers));
                });
    }
}
