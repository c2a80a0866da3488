package org.pgwatchdog.daemon.wiring;

import java.util.Optional;
import org.pgwatchdog.bridge.conf.WatchdogSettings;

/// A cluster without a key, in which any host may take part.
public final class OpenCluster {
    private OpenCluster() {}

    /// What to say of it; empty if there is a key, or if the node is alone.
    public static Optional<String> warning(WatchdogSettings settings) {
        return settings.auth().key().isEmpty() && settings.cluster().nodes().size() > 1
                ? Optional.of(
                        "wd_authkey is empty: any host that reaches wd_port can join the cluster,"
                                + " become the leader and take the virtual IP; set the same key on all nodes"
                                + " while they are stopped, or block untrusted hosts from the port")
                : Optional.empty();
    }
}
