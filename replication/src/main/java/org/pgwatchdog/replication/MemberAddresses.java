package org.pgwatchdog.replication;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;

/// Resolves the hosts of the members for the checks of access rules. Blocks.
final class MemberAddresses {
    private MemberAddresses() {}

    /// Returns no address for a socket directory, or for a name that has been withdrawn. Such a host needs no rules, and must not keep
    /// those of the others from being checked.
    static List<InetAddress> of(String host) {
        try {
            return host.startsWith("/") ? List.of() : List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException _) {
            return List.of();
        }
    }
}
