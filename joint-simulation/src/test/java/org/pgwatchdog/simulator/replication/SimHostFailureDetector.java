package org.pgwatchdog.simulator.replication;

import java.time.Duration;
import java.util.Optional;
import org.pgwatchdog.bridge.engine.BridgeEvent;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.core.model.WatchdogState;
import org.pgwatchdog.simulator.CoreCluster;

/// Probes the hosts whose watchdog is silent, as `HostFailureDetector` does, but with a fixed period. Times are milliseconds.
final class SimHostFailureDetector {
    private static final long PERIOD = 1000;
    private static final long ANSWER_MAX = 1200;
    private static final int SELDOM = 10;
    private static final Duration FRESH = Duration.ofSeconds(10);
    private static final Duration SILENCE = Duration.ofMillis(1800);
    private static final Duration RESTART_MAX = Duration.ofSeconds(4);

    private final World world;
    private final SimDaemon daemon;
    private final CoreCluster.Node core;
    private final SimBridgedPool bridge;
    private int looks;

    SimHostFailureDetector(
            World world, SimDaemon daemon, CoreCluster.Node core, SimBridgedPool bridge) {
        this.world = world;
        this.daemon = daemon;
        this.core = core;
        this.bridge = bridge;
        daemon.after(PERIOD, this::look);
    }

    private boolean hasMajority() {
        return core.state().leader().isPresent() && core.state().quorum().permitsEscalation();
    }

    private void look() {
        looks++;
        daemon.after(PERIOD, this::look);
        if (!hasMajority()) {
            return;
        }
        ClusterSnapshot now = core.snapshot();
        boolean leads = now.leader().equals(Optional.of(now.local()));
        for (NodeSnapshot node : now.nodes()) {
            boolean silent =
                    leads
                            && node.joined()
                            && node.lastHeard()
                                    .filter(age -> age.compareTo(SILENCE) >= 0)
                                    .isPresent();
            boolean lost = node.state() == WatchdogState.LOST;
            boolean gone =
                    (lost || node.state() == WatchdogState.DEAD)
                            && !node.reachable()
                            && (node.inState().compareTo(FRESH) < 0 || looks % SELDOM == 0);
            if (!node.id().equals(now.local()) && (silent || gone)) {
                probe(node.id().value(), lost, lost && node.inState().compareTo(RESTART_MAX) >= 0);
            }
        }
    }

    /// Another node has reported a failure.
    void lookEverywhere() {
        if (hasMajority()) {
            world.databases.forEach(database -> probe(database.id, true, false));
        }
    }

    /// @param reportsRefusal whether a closed port counts as the death of the server
    /// @param needsServer whether PostgreSQL itself has to answer; for a suspended server only the kernel does
    private void probe(int backend, boolean reportsRefusal, boolean needsServer) {
        SimPostgres database = world.databases.get(backend);
        daemon.after(
                world.latency(),
                () ->
                        daemon.await(
                                ANSWER_MAX,
                                () ->
                                        daemon.host.reaches(database.host)
                                                && !(needsServer && database.isSuspended()),
                                answers -> {
                                    if (!answers) {
                                        bridge.offer(new BridgeEvent.HostSilent(backend));
                                    } else if (reportsRefusal
                                            && database.phase != SimPostgres.Phase.RUNNING) {
                                        bridge.serverDied(backend);
                                    }
                                }));
    }
}
