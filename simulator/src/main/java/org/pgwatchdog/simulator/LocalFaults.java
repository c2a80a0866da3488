package org.pgwatchdog.simulator;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.event.NetworkCondition;
import org.pgwatchdog.core.model.LifecheckStatus;
import org.pgwatchdog.core.model.NodeId;

/// Faults on one host that local monitors report to its process: the network cable, the connection to hosts outside the
/// cluster, the virtual IP, the pgpool beside it. Also the operator's commands.
final class LocalFaults {
    /// How fast the monitors notice a change.
    private static final Duration NOTICED_MIN = Duration.ofMillis(1);

    private static final Duration NOTICED_MAX = Duration.ofMillis(500);

    /// How often the operator looks for nodes that are still paused.
    private static final Duration RESUME_ROUND = Duration.ofSeconds(2);

    private final SimCluster cluster;
    private final Prng prng;
    private final TreeSet<Integer> cablesOut = new TreeSet<>();
    private final TreeSet<Integer> poolsDown = new TreeSet<>();
    private final TreeSet<Integer> cutOff = new TreeSet<>();
    private long lastClient;

    LocalFaults(SimCluster cluster, Prng prng) {
        this.cluster = cluster;
        this.prng = prng;
    }

    void pullCable(SimHost host) {
        if (cablesOut.add(host.id())) {
            cluster.trace.note(host, "cable out");
            cluster.network.cuts.cut(Cuts.between(List.of(host), cluster.hosts));
            reportNetwork(host);
        }
    }

    void plugCable(SimHost host) {
        if (cablesOut.remove(host.id())) {
            cluster.trace.note(host, "cable back");
            List<SimHost> plugged =
                    cluster.hosts.stream()
                            .filter(other -> !cablesOut.contains(other.id()))
                            .toList();
            cluster.network.cuts.heal(Cuts.between(List.of(host), plugged));
            reportNetwork(host);
        }
    }

    /// Removes the address without the daemon.
    void removeAddress(SimHost host) {
        if (cluster.segment.holds(host)) {
            cluster.trace.note(host, "the address vanishes");
            cluster.segment.drop(host);
            reportNetwork(host);
        }
    }

    void killPool(SimHost host) {
        if (poolsDown.add(host.id())) {
            cluster.trace.note(host, "pgpool dies");
            reportPool(host);
        }
    }

    boolean isPoolDown(SimHost host) {
        return poolsDown.contains(host.id());
    }

    /// Whether all cables are connected and all pools run.
    boolean isQuiet() {
        return cablesOut.isEmpty() && poolsDown.isEmpty();
    }

    void startPool(SimHost host) {
        if (poolsDown.remove(host.id())) {
            cluster.trace.note(host, "pgpool is back");
            reportPool(host);
        }
    }

    void loseOutside(SimHost host) {
        if (cutOff.add(host.id())) {
            cluster.trace.note(host, "nothing outside answers");
            reportOutside(host);
        }
    }

    void regainOutside(SimHost host) {
        if (cutOff.remove(host.id())) {
            cluster.trace.note(host, "the outside answers again");
            reportOutside(host);
        }
    }

    /// Reports the current faults to a process that has just started.
    void reportAll(SimHost host) {
        if (cablesOut.contains(host.id())) {
            reportNetwork(host);
        }
        if (poolsDown.contains(host.id())) {
            reportPool(host);
        }
        if (cutOff.contains(host.id())) {
            reportOutside(host);
        }
    }

    void repairAll() {
        for (SimHost host : cluster.hosts) {
            plugCable(host);
            startPool(host);
            regainOutside(host);
        }
    }

    /// Orders the leader to hand over, to a random node or to the best standby.
    void switchOver(SimHost leader) {
        NodeLife life = leader.life().orElse(null);
        if (life == null || leader.frozen()) {
            return;
        }
        Optional<SimHost> to =
                prng.chance(Ratio.percent(50))
                        ? Optional.of(prng.pick(cluster.hosts))
                        : Optional.empty();
        switchOver(leader, life, to);
    }

    /// @param to the wanted successor; empty for the best standby
    void switchOver(SimHost leader, NodeLife life, Optional<SimHost> to) {
        long client = ++lastClient;
        cluster.trace.note(
                leader,
                "asked to hand over to " + to.map(host -> "n" + host.id()).orElse("anyone"));
        life.askOperator(
                client,
                new Event.SwitchoverRequested(
                        client, to.map(host -> life.config.nodes().get(host.id()).id())));
    }

    /// Reports a node as dead before its deadtime is over, like a life check that is too fast.
    void declareDead(SimHost host, SimHost dead) {
        later(
                host,
                () ->
                        new Event.LifecheckReported(
                                NodeId.of(dead.id()),
                                LifecheckStatus.DEAD,
                                "declared dead too early, on purpose"));
    }

    /// Asks a node to pause or resume the cluster.
    void pause(SimHost host, boolean pause) {
        NodeLife life = host.life().orElse(null);
        if (life == null || host.frozen()) {
            return;
        }
        long client = ++lastClient;
        cluster.trace.note(host, pause ? "asked to pause" : "asked to resume");
        life.askOperator(client, new Event.PauseRequested(client, pause));
    }

    /// Resumes all paused nodes, and repeats that until the end of the run.
    void resumeAll() {
        for (SimHost host : cluster.hosts) {
            if (host.isPaused()) {
                pause(host, false);
            }
        }
        cluster.timeline.after(RESUME_ROUND, this::resumeAll);
    }

    private void reportNetwork(SimHost host) {
        later(
                host,
                () ->
                        new Event.NetworkReported(
                                cablesOut.contains(host.id())
                                        ? NetworkCondition.NO_MONITORED_INTERFACE
                                        : NetworkCondition.USABLE,
                                false,
                                cluster.segment.holds(host)));
    }

    private void reportPool(SimHost host) {
        later(
                host,
                () -> new Event.LocalPgpoolReported(!poolsDown.contains(host.id()), "simulated"));
    }

    private void reportOutside(SimHost host) {
        later(
                host,
                () -> new Event.OutsideReported(!cutOff.contains(host.id()), "simulated targets"));
    }

    /// Reports a change after a delay. The report contains the state at that moment, not the one at the time of the
    /// change.
    private void later(SimHost host, Supplier<Event> report) {
        cluster.timeline.after(
                prng.between(NOTICED_MIN, NOTICED_MAX), () -> host.offer(report.get()));
    }
}
