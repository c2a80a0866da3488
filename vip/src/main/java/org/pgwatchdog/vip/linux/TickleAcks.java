package org.pgwatchdog.vip.linux;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Collection;

/// Sends "tickle ACKs": empty TCP segments with a wrong sequence number, on behalf of connections whose local address has left
/// this host.
///
/// The other end must answer such a segment with an acknowledgment (RFC 9293, 3.10.7.4). If another host has the address by
/// now, that host knows no such connection and replies with a reset. If no host has it, the connection is not affected. Needs
/// CAP_NET_RAW. Thread-safe.
public final class TickleAcks {
    /// A raw socket of this protocol only sends, and takes packets with their IP header.
    private static final int IPPROTO_RAW = 255;

    private static final byte IPPROTO_TCP = 6;
    private static final byte HOPS = 64;
    private static final short TCP_HEADER_BYTES = 20;
    private static final int TCP_CHECKSUM_AT = 16;

    /// A header of five words, and the flag ACK.
    private static final short OFFSET_AND_FLAGS = 0x5010;

    private static final short WINDOW = 1024;

    private TickleAcks() {}

    /// Sends one segment for each connection. All must have the same address family.
    ///
    /// @throws IOException if no raw socket can be opened, or if no segment could be sent
    public static void send(Collection<TcpConnections.Ends> connections) throws IOException {
        if (connections.isEmpty()) {
            return;
        }
        boolean ipv4 = bytes(connections.iterator().next().local()).length == 4;
        int fd = Libc.socket(ipv4 ? Libc.AF_INET : Libc.AF_INET6, Libc.SOCK_RAW, IPPROTO_RAW);
        try {
            int failures = 0;
            for (TcpConnections.Ends one : connections) {
                try {
                    Libc.send(fd, packet(one), socketAddress(bytes(one.remote())));
                } catch (SystemCallException e) {
                    if (++failures == connections.size()) {
                        throw e;
                    }
                }
            }
        } finally {
            Libc.close(fd);
        }
    }

    /// The IP packet. The kernel fills in the checksum of an IPv4 header.
    static byte[] packet(TcpConnections.Ends ends) {
        byte[] from = bytes(ends.local());
        byte[] to = bytes(ends.remote());
        ByteBuffer packet = ByteBuffer.allocate((from.length == 4 ? 20 : 40) + TCP_HEADER_BYTES);
        if (from.length == 4) {
            packet.putShort((short) 0x4500).putShort((short) packet.capacity()).putInt(0);
            packet.put(HOPS).put(IPPROTO_TCP).putShort((short) 0);
        } else {
            packet.putInt(0x6000_0000).putShort(TCP_HEADER_BYTES).put(IPPROTO_TCP).put(HOPS);
        }
        int addressesAt = packet.position();
        packet.put(from).put(to);
        int segmentAt = packet.position();
        packet.putShort((short) ends.local().getPort()).putShort((short) ends.remote().getPort());
        packet.putInt(0).putInt(0).putShort(OFFSET_AND_FLAGS).putShort(WINDOW).putInt(0);
        return packet.putShort(segmentAt + TCP_CHECKSUM_AT, checksum(packet, addressesAt)).array();
    }

    /// Both pseudo headers consist of the addresses, the protocol and the length of the segment.
    private static short checksum(ByteBuffer packet, int addressesAt) {
        int sum = IPPROTO_TCP + TCP_HEADER_BYTES;
        for (int at = addressesAt; at < packet.capacity(); at += Short.BYTES) {
            sum += Short.toUnsignedInt(packet.getShort(at));
        }
        while (sum > 0xffff) {
            sum = (sum & 0xffff) + (sum >>> 16);
        }
        return (short) ~sum;
    }

    /// `struct sockaddr_in` or `struct sockaddr_in6`, without a port.
    private static byte[] socketAddress(byte[] address) {
        boolean ipv4 = address.length == 4;
        ByteBuffer out = ByteBuffer.allocate(ipv4 ? 16 : 28).order(ByteOrder.nativeOrder());
        out.putShort((short) (ipv4 ? Libc.AF_INET : Libc.AF_INET6));
        return out.put(ipv4 ? 4 : 8, address).array();
    }

    private static byte[] bytes(InetSocketAddress end) {
        return end.getAddress().getAddress();
    }
}
