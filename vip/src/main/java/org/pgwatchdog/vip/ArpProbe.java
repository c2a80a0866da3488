package org.pgwatchdog.vip;

import java.io.IOException;
import java.net.Inet4Address;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import org.pgwatchdog.vip.linux.ArpExchange;
import org.pgwatchdog.vip.linux.HostInterfaces;
import org.pgwatchdog.vip.linux.InterfaceTable;
import org.pgwatchdog.vip.linux.Link;
import org.pgwatchdog.vip.linux.LocalAddress;

/// Duplicate address detection for the virtual IP: finds the other machines on its network that answer ARP for an
/// address. A probe claims no address and changes nothing on this host. Thread-safe.
public final class ArpProbe {
    /// How long replies are collected after each probe if all machines must be found.
    private static final Duration THOROUGH = Duration.ofMillis(250);

    /// Long enough for a reply on a local network, where the kernel of the other machine answers.
    private static final Duration QUICK = Duration.ofMillis(50);

    private ArpProbe() {}

    /// Whether another machine answers for the virtual IP. Blocks for about a tenth of a second.
    ///
    /// @throws IOException as [#repliers] does
    public static boolean isAnswered(Inet4Address vip) throws IOException {
        return !repliers(vip, vip, QUICK).isEmpty();
    }

    /// The MAC addresses of the other machines that answer for `target`. Blocks for about half a second.
    ///
    /// @param vip the virtual IP, which selects the interface
    /// @throws IOException if no interface with ARP is on the virtual IP's network, or if CAP_NET_RAW is missing
    public static Set<String> repliers(Inet4Address vip, Inet4Address target) throws IOException {
        return repliers(vip, target, THOROUGH);
    }

    private static Set<String> repliers(Inet4Address vip, Inet4Address target, Duration wait)
            throws IOException {
        InterfaceTable table = HostInterfaces.read();
        Link link =
                linkOf(vip, table)
                        .orElseThrow(() ->
                                new IOException(
                                        "no interface with ARP is on the network of "
                                                + vip.getHostAddress()));
        Set<String> found = ArpExchange.repliers(link, target, wait);
        // A second interface of this host on the same network also replies.
        found.removeIf(mac ->
                table.links().stream()
                        .anyMatch(own -> own.hardware().equals(mac.replace(":", ""))));
        return found;
    }

    /// The interface that has the address, or else the one with the smallest network that contains it.
    private static Optional<Link> linkOf(Inet4Address vip, InterfaceTable table) {
        return table.addresses().stream()
                .filter(own -> own.covers(vip))
                .sorted(
                        Comparator.comparing((LocalAddress own) -> own.address().equals(vip))
                                .thenComparingInt(LocalAddress::prefixLength)
                                .reversed())
                .flatMap(own -> table.links().stream().filter(link -> link.index() == own.index()))
                .filter(link -> link.hasNeighbours() && link.carries())
                .findFirst();
    }
}
