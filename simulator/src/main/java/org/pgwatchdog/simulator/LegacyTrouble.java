package org.pgwatchdog.simulator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.core.event.Event;

/// The faults of a legacy cluster: processes are killed, stopped, frozen and cut off, heartbeats are lost, switchovers
/// ordered, backends reported dead. The harsh variant adds faults that no single failure causes: packets take seconds,
/// the cluster is cut in two, and several nodes restart at once and forget what they have sent, possibly while the
/// active node is cut off. Its faults may overlap.
final class LegacyTrouble {
    /// How long the effects of a fault may last after its end: detection, election, rejoining.
    private static final Duration TRACES = Duration.ofSeconds(30);

    private static final Duration STOPPING = Duration.ofSeconds(8);

    /// The maximum delay of packets. An answer still arrives before the sender of the request gives up.
    private static final Duration SLOWEST = Duration.ofMillis(2_500);

    /// The number that stands for a backend event, which is not a fault.
    private static final int BACKEND = 9;

    /// The number of different faults in the harsh variant.
    private static final int HARSH = 16;

    private final LegacySimulation cluster;
    private final Trace trace;
    private final Prng prng;
    private final boolean harsh;
    private boolean over;

    LegacyTrouble(LegacySimulation cluster, Trace trace, Prng prng, boolean harsh) {
        this.cluster = cluster;
        this.trace = trace;
        this.prng = prng;
        this.harsh = harsh;
    }

    void begin() {
        for (LegacySimHost host : cluster.hosts) {
            cluster.after(prng.between(Duration.ZERO, Duration.ofSeconds(3)), host::start);
        }
        cluster.interlock.troubleUntil(cluster.now().plus(TRACES));
        cluster.after(Duration.ofSeconds(5), this::harm);
    }

    /// Ends the faults and repairs everything.
    void end() {
        over = true;
        trace.note("all", "repaired");
        cluster.interlock.troubleUntil(cluster.now().plus(TRACES));
        cluster.network.heal();
        for (LegacySimHost host : cluster.hosts) {
            host.thaw();
            host.start();
        }
    }

    private void harm() {
        if (over) {
            return;
        }
        LegacySimHost host = prng.pick(cluster.hosts);
        Duration howLong = prng.between(Duration.ofMillis(200), Duration.ofSeconds(14));
        int what = prng.below(harsh ? HARSH : BACKEND + 1);
        if (what != BACKEND) {
            cluster.interlock.troubleUntil(cluster.now().plus(howLong).plus(STOPPING).plus(TRACES));
        }
        switch (what) {
            case 0, 1 -> killed(host, howLong);
            case 2 -> stopped(host, howLong);
            case 3, 4 -> frozen(host, howLong);
            case 5 -> isolated(host, howLong);
            case 6 -> cut(host, prng.pick(cluster.hosts), howLong);
            case 7 -> {
                trace.note("all", "heartbeats are lost");
                cluster.network.lose(Ratio.percent(prng.between(10, 60)));
                cluster.after(howLong, () -> cluster.network.lose(Ratio.NEVER));
            }
            case 8 -> {
                trace.note(host, "is to hand over");
                host.deliver(new Event.SwitchoverRequested(cluster.nextTicket(), Optional.empty()));
            }
            case BACKEND -> cluster.changeBackend(prng, Ratio.percent(60));
            case 10, 11 -> splitInTwo(howLong);
            case 12, 13 -> {
                trace.note("all", "packets are slow");
                cluster.network.delay(prng.between(Duration.ofMillis(100), SLOWEST));
                cluster.after(howLong, () -> cluster.network.delay(Duration.ZERO));
            }
            case 14 -> {
                LegacySimHost active = active();
                isolated(active, howLong);
                forget(active);
            }
            default -> forget(active());
        }
        Duration pause = harsh ? Duration.ofSeconds(8) : Duration.ofSeconds(20);
        cluster.after(prng.between(Duration.ofMillis(300), pause), this::harm);
    }

    /// The host with the address, or else a random one.
    private LegacySimHost active() {
        return cluster.segment.holders().stream()
                .findFirst()
                .orElseGet(() -> prng.pick(cluster.hosts));
    }

    /// Kills all processes except one and restarts them at once.
    private void forget(LegacySimHost spared) {
        for (LegacySimHost host : cluster.hosts) {
            if (host != spared) {
                cluster.after(
                        prng.between(Duration.ZERO, Duration.ofSeconds(1)),
                        () -> killed(host, prng.between(Duration.ZERO, Duration.ofMillis(300))));
            }
        }
    }

    private void splitInTwo(Duration howLong) {
        List<LegacySimHost> rest = new ArrayList<>(cluster.hosts);
        List<LegacySimHost> apart = new ArrayList<>();
        while (apart.size() < cluster.hosts.size() / 2) {
            LegacySimHost next = prng.pick(rest);
            rest.remove(next);
            apart.add(next);
        }
        trace.note("all", "falls in two: " + apart.stream().map(SimulatedHost::id).toList());
        cutFor(howLong, Cuts.between(apart, rest));
    }

    private void killed(LegacySimHost host, Duration howLong) {
        trace.note(host, "killed");
        host.kill();
        cluster.network.died(host);
        cluster.after(howLong, host::start);
    }

    private void stopped(LegacySimHost host, Duration howLong) {
        trace.note(host, "stopped in order");
        host.deliver(new Event.ShutdownRequested("stop"));
        cluster.after(howLong.plus(STOPPING), host::start);
    }

    private void frozen(LegacySimHost host, Duration howLong) {
        trace.note(host, "frozen");
        host.freeze();
        cluster.after(howLong, host::thaw);
    }

    private void isolated(LegacySimHost host, Duration howLong) {
        trace.note(host, "cut off");
        cutFor(howLong, Cuts.between(List.of(host), cluster.hosts));
    }

    private void cut(LegacySimHost one, LegacySimHost other, Duration howLong) {
        if (one == other) {
            return;
        }
        boolean oneWay = prng.chance(Ratio.percent(40));
        trace.note(one, (oneWay ? "not heard by n" : "cut from n") + other.id());
        cutFor(
                howLong,
                oneWay
                        ? List.of(new Cuts.Link(one.id(), other.id()))
                        : Cuts.between(List.of(one), List.of(other)));
    }

    /// Cuts the links, and heals the whole network after that time.
    private void cutFor(Duration howLong, List<Cuts.Link> links) {
        cluster.network.cuts.cut(links);
        cluster.after(
                howLong,
                () -> {
                    cluster.network.heal();
                    trace.note("all", "healed");
                });
    }
}
