package org.pgwatchdog.session;

import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.StandardProtocolFamily;
import java.nio.channels.DatagramChannel;

/// Whether this host can send packets to another one: there is a route, and an interface with a link. Otherwise silence
/// shows nothing about the other host. Sends nothing.
final class LocalRouteCheck {
    private LocalRouteCheck() {}

    /// Also false if that cannot be determined, for example because of too many open files.
    static boolean isOpen(InetSocketAddress to) {
        if (to.isUnresolved()) {
            return false;
        }
        var family =
                to.getAddress() instanceof Inet6Address
                        ? StandardProtocolFamily.INET6
                        : StandardProtocolFamily.INET;
        // Connecting a datagram socket only makes the kernel choose route and source address.
        try (DatagramChannel probe = DatagramChannel.open(family)) {
            probe.connect(to);
            var from = (InetSocketAddress) probe.getLocalAddress();
            NetworkInterface device = NetworkInterface.getByInetAddress(from.getAddress());
            return device == null || device.isUp();
        } catch (IOException | UnsupportedOperationException _) {
            return false;
        }
    }
}
