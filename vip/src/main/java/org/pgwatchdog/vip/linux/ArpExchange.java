package org.pgwatchdog.vip.linux;

import java.io.IOException;
import java.net.Inet4Address;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import org.pgwatchdog.command.time.TimeLimit;

/// Sends ARP probes for an address and collects the replies. Needs CAP_NET_RAW. Thread-safe; blocks.
public final class ArpExchange {
    /// A probe is repeated because a frame can be lost.
    private static final int PROBES = 2;

    /// The maximum number of MAC addresses in a result. Further ones are ignored.
    private static final int REPLIERS_MAX = 16;

    private ArpExchange() {}

    /// The MAC addresses that reply, such as `02:00:00:00:00:01`.
    ///
    /// @param link one with [Link#hasNeighbours()]
    /// @param wait how long replies are collected after each probe
    public static Set<String> repliers(Link link, Inet4Address address, Duration wait)
            throws IOException {
        byte[] ipv4 = address.getAddress();
        byte[] local =
                NeighbourAnnouncement.packetAddress(link.index(), NeighbourFrames.ETHERTYPE_ARP);
        byte[] frame = new byte[64];
        Set<String> found = new TreeSet<>();
        // With protocol 0, the socket receives nothing until it is bound to the interface.
        int fd = Libc.socket(Libc.AF_PACKET, Libc.SOCK_RAW, 0);
        try {
            Libc.bind(fd, local);
            for (int sent = 0; sent < PROBES; sent++) {
                Libc.send(fd, NeighbourFrames.probe(link.mac(), ipv4), local);
                var time = new TimeLimit(wait);
                while (!time.spent()
                        && found.size() < REPLIERS_MAX
                        && Libc.readable(fd, time.asTimeout())) {
                    NeighbourFrames.replier(frame, Libc.receive(fd, frame), ipv4)
                            .ifPresent(found::add);
                }
            }
            return found;
        } finally {
            Libc.close(fd);
        }
    }
}
