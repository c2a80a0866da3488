package org.pgwatchdog.daemon.placement;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.pgwatchdog.bridge.conf.BridgeSettings.Backend;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.database.PrimaryFence;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The backends that run on this host. Looks names up, so it blocks.
public final class LocalServers {
    private static final Logger LOG = LoggerFactory.getLogger(LocalServers.class);

    private LocalServers() {}

    /// Those that have a data directory in pgpool.conf.
    public static List<PrimaryFence.Server> of(WatchdogSettings settings) {
        return settings.bridge().backends().stream()
                .filter(backend -> backend.isUsed() && !backend.dataDirectory().isEmpty())
                .filter(backend -> isHere(backend, settings))
                .map(backend ->
                        new PrimaryFence.Server(backend.id(), Path.of(backend.dataDirectory())))
                .toList();
    }

    private static boolean isHere(Backend backend, WatchdogSettings settings) {
        Set<NodeId> beside = BackendHosts.nodesBeside(backend, settings);
        if (beside.isEmpty() && BackendHosts.addressesOf(backend.host()).isEmpty()) {
            LOG.warn(
                    "could not resolve {}, so backend {} is assumed to run on another host",
                    backend.host(),
                    backend.id());
        }
        return beside.contains(settings.cluster().localId());
    }
}
