package org.pgwatchdog.replication.hba;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.List;
import java.util.stream.Stream;

/// The address 127.0.1.1, which Debian's /etc/hosts gives to the host's own name. No connection ever comes from it, so no access
/// rule needs to admit it.
public final class OwnHostAlias {
    public static final InetAddress ADDRESS = InetAddress.ofLiteral("127.0.1.1");

    private static final InetAddress SOURCE = InetAddress.ofLiteral("127.0.0.1");

    private OwnHostAlias() {}

    /// The address from which the local server sees the connections of the host that has this address.
    public static InetAddress sourceOf(InetAddress host) {
        return host.equals(ADDRESS) ? SOURCE : host;
    }

    /// The addresses by which the rules of any server may name the host that has this address.
    public static List<InetAddress> expand(InetAddress host) {
        try {
            return host.equals(ADDRESS)
                    ? Stream.concat(
                                    Stream.of(host),
                                    NetworkInterface.networkInterfaces()
                                            .flatMap(NetworkInterface::inetAddresses)
                                            .filter(one -> !one.isLoopbackAddress()))
                            .toList()
                    : List.of(host);
        } catch (SocketException _) {
            return List.of(host);
        }
    }
}
