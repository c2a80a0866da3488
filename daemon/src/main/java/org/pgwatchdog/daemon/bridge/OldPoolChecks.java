package org.pgwatchdog.daemon.bridge;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.pgwatchdog.bridge.engine.BridgeEvent;
import org.pgwatchdog.bridge.health.BackendHealth;
import org.pgwatchdog.bridge.health.BackendTarget;
import org.pgwatchdog.bridge.health.HealthCheck;
import org.pgwatchdog.bridge.health.HealthCheckTimes;
import org.pgwatchdog.bridge.health.HealthListener;
import org.pgwatchdog.bridge.health.ProbeOutcome;

/// Checks the backends just as the local pgpool does, for a pool that does not tell why it detaches one. What this finds
/// tells a failure of the pool's own check from an operator's order, and has no other effect.
final class OldPoolChecks implements HealthListener, AutoCloseable {
    private final Consumer<BridgeEvent> bridge;
    private final HealthCheck check;

    /// The backends that have answered. A login that is always rejected here may work for pgpool, but a server that does not answer at
    /// all fails its check too.
    private final Set<Integer> known = ConcurrentHashMap.newKeySet();

    /// @param wanted called before each check with the backend's number
    OldPoolChecks(List<BackendTarget> targets, IntPredicate wanted, Consumer<BridgeEvent> bridge) {
        this.bridge = bridge;
        this.check =
                new HealthCheck(targets.stream().map(OldPoolChecks::sooner).toList(), wanted, this);
    }

    /// With one retry less: the pool's check may have begun a little earlier.
    private static BackendTarget sooner(BackendTarget target) {
        HealthCheckTimes times = target.times();
        return new BackendTarget(
                target.id(),
                target.host(),
                target.port(),
                target.applicationName(),
                target.login(),
                new HealthCheckTimes(
                        times.period(),
                        times.timeout(),
                        Math.max(0, times.maxRetries() - 1),
                        times.retryDelay(),
                        times.connectTimeout()));
    }

    void start() {
        check.start();
    }

    @Override
    public void changed(BackendHealth health) {
        // checked() reports each result.
    }

    @Override
    public void checked(BackendHealth health) {
        switch (health) {
            case BackendHealth.Healthy(int id, _) -> known.add(id);
            case BackendHealth.Failing(int id, _, _) ->
                    bridge.accept(new BridgeEvent.PoolMayGiveUp(id));
        }
    }

    @Override
    public void undecided(int id, ProbeOutcome.Failed failure) {
        if (known.contains(id)) {
            bridge.accept(new BridgeEvent.PoolMayGiveUp(id));
        }
    }

    @Override
    public void close() {
        check.close();
    }
}
