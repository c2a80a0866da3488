package org.pgwatchdog.daemon.pool;

import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.pgwatchdog.bridge.access.PoolTraces;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.lifecheck.probe.GreetingProbe;

/// Finds out whether load explains why the local Pgpool-II admits no client. Blocks, with a limit for each backend.
public record FullPool(WatchdogSettings settings) implements BooleanSupplier {
    private static final Duration GREETING_MAX = Duration.ofSeconds(1);

    @Override
    public boolean getAsBoolean() {
        List<Boolean> occupancy = PoolTraces.of(settings.local()).occupancy();
        return !occupancy.isEmpty() && !PoolDefects.isMostlyIdle(occupancy, 0) && reachesABackend();
    }

    /// The processes also fill up with waiting clients if this host is cut off from the backends.
    private boolean reachesABackend() {
        var probe = new GreetingProbe(GREETING_MAX);
        return settings.bridge().backends().stream()
                .filter(one -> one.isUsed())
                .anyMatch(one ->
                        one.host().startsWith("/") || probe.ask(one.host(), one.port()).answered());
    }
}
