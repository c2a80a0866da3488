package org.pgwatchdog.daemon.placement;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import org.pgwatchdog.bridge.conf.BridgeSettings.Backend;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.session.HostNames;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the nodes that run on the same host as a backend. Looks names up, so it blocks.
public final class BackendHosts {
    private static final Duration LOOKUP_MAX = Duration.ofSeconds(2);
    private static final Logger LOG = LoggerFactory.getLogger(BackendHosts.class);

    private BackendHosts() {}

    /// The nodes on the host of this backend.
    public static Set<NodeId> nodesBeside(Backend backend, WatchdogSettings settings) {
        Set<NodeId> beside = new TreeSet<>();
        if (backend.host().isEmpty() || backend.host().startsWith("/")) {
            // A Unix-domain socket is on this host.
            beside.add(settings.cluster().localId());
            return beside;
        }
        Set<InetAddress> addresses = addressesOf(backend.host());
        for (NodeAddress node : settings.cluster().nodes()) {
            boolean same =
                    node.host().equalsIgnoreCase(backend.host())
                            || addressesOf(node.host()).stream().anyMatch(addresses::contains);
            if (same) {
                beside.add(node.id());
            }
        }
        if (beside.isEmpty() && addresses.stream().anyMatch(InetAddress::isLoopbackAddress)) {
            beside.add(settings.cluster().localId());
        }
        return beside;
    }

    /// The addresses of a host; empty if its name is not known now.
    public static Set<InetAddress> addressesOf(String host) {
        try {
            return Set.copyOf(HostNames.resolve(host, LOOKUP_MAX));
        } catch (UnknownHostException unknown) {
            LOG.debug("could not resolve {}", host, unknown);
            return Set.of();
        }
    }
}
