package org.pgwatchdog.daemon.replication;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.pgwatchdog.bridge.conf.BridgeSettings;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.daemon.placement.BackendHosts;

/// Remembers which nodes run on the host of each backend, so that a status never waits for a name server. Thread-safe.
final class BackendNodes {
    /// A question after this time causes the names to be resolved again in the background.
    private static final Duration AGE_MAX = Duration.ofMinutes(1);

    private final WatchdogSettings settings;
    private final Map<Integer, Set<NodeId>> known = new ConcurrentHashMap<>();
    private volatile long refreshedAt = System.nanoTime();

    BackendNodes(WatchdogSettings settings) {
        this.settings = settings;
    }

    /// The nodes on the host of this backend; empty if there are none, or if its name has never been resolved.
    Set<NodeId> beside(int backend) {
        if (System.nanoTime() - refreshedAt > AGE_MAX.toNanos()) {
            refresh();
        }
        return known.getOrDefault(backend, Set.of());
    }

    /// Begins to resolve the names of all backends. Returns at once.
    void refresh() {
        refreshedAt = System.nanoTime();
        for (BridgeSettings.Backend backend : settings.bridge().backends()) {
            if (backend.isUsed()) {
                Thread.ofVirtual().name("backend-host").start(() -> resolve(backend));
            }
        }
    }

    private void resolve(BridgeSettings.Backend backend) {
        Set<NodeId> nodes = BackendHosts.nodesBeside(backend, settings);
        if (!nodes.isEmpty()) {
            known.put(backend.id(), nodes);
        }
    }
}
