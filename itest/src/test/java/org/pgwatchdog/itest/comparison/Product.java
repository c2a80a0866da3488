package org.pgwatchdog.itest.comparison;

import java.util.List;
import java.util.Optional;
import org.pgwatchdog.itest.systemd.SystemdHost;

/// The software that makes a cluster of three hosts, with the virtual IP and [Site#PORT] for its clients.
interface Product {
    /// Configures and starts it on a new host. It is called for all hosts at the same time.
    void install(Site site, int host);

    boolean isSynchronous();

    /// Why it is not ready for a failover, according to its own status command; empty if it is.
    Optional<String> problem(SystemdHost primary);

    /// The command that moves the primary to this host.
    String switchover(int successor);

    /// Lets the application log in without TLS, at the virtual IP and at each server.
    ///
    /// @return the further address that leads to the primary without a proxy, if the product has one
    Optional<String> openAllWays(Site site);

    /// The systemd units whose idle cost is measured.
    List<String> units();
}
