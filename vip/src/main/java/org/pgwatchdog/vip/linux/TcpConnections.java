package org.pgwatchdog.vip.linux;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Lists and resets the TCP connections of this host through the kernel (`linux/inet_diag.h`; `ss -K`). Listing needs
/// no privilege; resetting needs CAP_NET_ADMIN and a kernel with `CONFIG_INET_DIAG_DESTROY`. Thread-safe.
public final class TcpConnections {
    /// The most time for a single answer. The kernel does the work during the request.
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(1);

    /// The number of messages that are sent together.
    private static final int BATCH_MAX = 256;

    private static final int IPPROTO_TCP = 6;

    /// `TCP_ESTABLISHED`, `TCP_FIN_WAIT1`, `TCP_CLOSE_WAIT`: the states in which the other end can still be told.
    private static final int OPEN_STATES = 1 << 1 | 1 << 4 | 1 << 8;

    /// `TCP_SYN_SENT`.
    private static final int CONNECTING = 1 << 2;

    /// `struct inet_diag_req_v2`: four bytes, the states, the socket's identity.
    private static final int REQUEST_BYTES = 56;

    /// `struct inet_diag_sockid`: ports, addresses, interface, cookie.
    private static final int IDENTITY_BYTES = 48;

    private static final int IDENTITY_AT = 4;

    /// Where the identity has the ports and the addresses of this end and of the other one.
    private static final int LOCAL_PORT_AT = 0;

    private static final int REMOTE_PORT_AT = 2;
    private static final int LOCAL_ADDRESS_AT = 4;
    private static final int REMOTE_ADDRESS_AT = 20;

    /// Where `struct inet_diag_msg` has the number that names the socket in `/proc/PID/fd`.
    private static final int INODE_AT = 68;

    /// Where it has the kind of the running timer, followed by the number of times that this timer has expired.
    private static final int TIMER_AT = 2;

    private static final int RETRANSMISSION_TIMER = 1;

    private static final int BYTECODE = 1;
    private static final int LOCAL_IS = 7;
    private static final int REMOTE_IS = 8;

    /// One connection: its family, `struct inet_diag_sockid`, its inode, and how often its oldest data has been sent again.
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Connection(int family, byte[] identity, long inode, int retransmissions) {
        InetSocketAddress local() {
            return socketAddress(LOCAL_ADDRESS_AT, LOCAL_PORT_AT);
        }

        InetSocketAddress remote() {
            return socketAddress(REMOTE_ADDRESS_AT, REMOTE_PORT_AT);
        }

        /// An IPv4 address on a socket of IPv6 comes out as the former.
        private InetSocketAddress socketAddress(int addressAt, int portAt) {
            int length = family == Libc.AF_INET ? 4 : 16;
            byte[] address = Arrays.copyOfRange(identity, addressAt, addressAt + length);
            // Ports and addresses are in network order.
            int port = Short.toUnsignedInt(ByteBuffer.wrap(identity).getShort(portAt));
            try {
                return new InetSocketAddress(InetAddress.getByAddress(address), port);
            } catch (UnknownHostException impossible) {
                throw new AssertionError(impossible);
            }
        }
    }

    /// The two ends of a connection.
    public record Ends(InetSocketAddress local, InetSocketAddress remote) {}

    /// The open connections with this local address, which need not be on this host any more.
    public List<Ends> list(InetAddress local) throws IOException {
        try (NetlinkSocket socket = NetlinkSocket.openForSockets()) {
            return listWhere(LOCAL_IS, local, socket).stream()
                    .map(one -> new Ends(one.local(), one.remote()))
                    .toList();
        }
    }

    /// Resets the open connections with this local address. The other ends get a reset packet, so the address must
    /// still be on this host.
    ///
    /// @return the number of connections
    /// @throws IOException if the kernel or a missing privilege does not allow it
    public int reset(InetAddress local) throws IOException {
        try (NetlinkSocket socket = NetlinkSocket.openForSockets()) {
            return end(socket, listWhere(LOCAL_IS, local, socket));
        }
    }

    /// Resets this host's connections to an address that another host had until now. Nothing that host still sends
    /// arrives: packets that come from outside with an own address count as forged. Connections within this host stay.
    ///
    /// @return the number of connections
    /// @throws IOException if the kernel or a missing privilege does not allow it; never if there is no such connection
    public int resetToFormerHolder(InetAddress server) throws IOException {
        try (NetlinkSocket socket = NetlinkSocket.openForSockets()) {
            List<Connection> open = listWhere(REMOTE_IS, server, socket);
            if (!open.isEmpty()) {
                Set<List<InetSocketAddress>> within = new HashSet<>();
                listWhere(LOCAL_IS, server, socket)
                        .forEach(one -> within.add(List.of(one.remote(), one.local())));
                open.removeIf(one -> within.contains(List.of(one.local(), one.remote())));
            }
            return end(socket, open);
        }
    }

    /// Resets those of these sockets that are connected to this port of another host, or of this one.
    ///
    /// @param inodes the sockets' numbers in `/proc/PID/fd`
    /// @return the number of connections
    /// @throws IOException if the kernel or a missing privilege does not allow it; never if there is no such connection
    public int reset(InetSocketAddress remote, Set<Long> inodes) throws IOException {
        return end(remote, inodes, OPEN_STATES);
    }

    /// The same for those that are still connecting: their `connect` fails.
    public int abortConnecting(InetSocketAddress remote, Set<Long> inodes) throws IOException {
        return end(remote, inodes, CONNECTING);
    }

    /// Resets the connections of a local port whose other end has not acknowledged this many retransmissions in a row. One that
    /// merely does not read is probed with another timer, and stays.
    ///
    /// @return the number of connections
    public int resetUnacknowledged(int localPort, int retransmissions) throws IOException {
        try (NetlinkSocket socket = NetlinkSocket.openForSockets()) {
            List<Connection> open = new ArrayList<>();
            for (int family : List.of(Libc.AF_INET, Libc.AF_INET6)) {
                list(socket, family, OPEN_STATES, Optional.empty(), open);
            }
            open.removeIf(one ->
                    one.retransmissions() < retransmissions || one.local().getPort() != localPort);
            return end(socket, open);
        }
    }

    private int end(InetSocketAddress remote, Set<Long> inodes, int states) throws IOException {
        int family = remote.getAddress() instanceof Inet4Address ? Libc.AF_INET : Libc.AF_INET6;
        try (NetlinkSocket socket = NetlinkSocket.openForSockets()) {
            List<Connection> open = new ArrayList<>();
            list(socket, family, states, Optional.empty(), open);
            open.removeIf(one -> !inodes.contains(one.inode()) || !one.remote().equals(remote));
            return end(socket, open);
        }
    }

    /// The open connections with that address at one end.
    private List<Connection> listWhere(int side, InetAddress address, NetlinkSocket socket)
            throws IOException {
        List<Connection> open = new ArrayList<>();
        Optional<byte[]> condition = Optional.of(condition(side, address));
        if (address instanceof Inet4Address) {
            list(socket, Libc.AF_INET, OPEN_STATES, condition, open);
        }
        // An IPv6 socket may carry IPv4 connections.
        list(socket, Libc.AF_INET6, OPEN_STATES, condition, open);
        return open;
    }

    /// @param condition a filter program for the kernel; empty: all connections
    private void list(
            NetlinkSocket socket,
            int family,
            int states,
            Optional<byte[]> condition,
            List<Connection> connections)
            throws IOException {
        var body = new ByteArrayOutputStream();
        body.writeBytes(request(family, states, new byte[IDENTITY_BYTES]));
        condition.ifPresent(code -> NetlinkMessage.putAttribute(body, BYTECODE, code));
        int flags = NetlinkMessage.REQUEST | NetlinkMessage.DUMP;
        var question =
                new NetlinkMessage(
                        NetlinkMessage.SOCKETS_BY_FAMILY, flags, family, body.toByteArray());
        for (NetlinkMessage message :
                socket.list(question, ANSWER_LIMIT, "the list of connections")) {
            if (message.type() == NetlinkMessage.ERROR) {
                throwIfRefused("listing TCP connections", message);
                return; // This kernel does not support the address family.
            }
            if (message.body().length >= INODE_AT + Integer.BYTES) {
                byte[] identity = new byte[IDENTITY_BYTES];
                message.reader().get(IDENTITY_AT, identity);
                long inode = Integer.toUnsignedLong(message.reader().getInt(INODE_AT));
                byte[] fields = message.body();
                int retransmissions =
                        fields[TIMER_AT] == RETRANSMISSION_TIMER
                                ? Byte.toUnsignedInt(fields[TIMER_AT + 1])
                                : 0;
                connections.add(new Connection(fields[0], identity, inode, retransmissions));
            }
        }
    }

    private static int end(NetlinkSocket socket, List<Connection> open) throws IOException {
        for (int from = 0; from < open.size(); from += BATCH_MAX) {
            endBatch(socket, open.subList(from, Math.min(open.size(), from + BATCH_MAX)));
        }
        return open.size();
    }

    private static void endBatch(NetlinkSocket socket, List<Connection> connections)
            throws IOException {
        var batch = new ByteArrayOutputStream();
        for (Connection one : connections) {
            byte[] body = request(one.family(), 0, one.identity());
            batch.writeBytes(
                    new NetlinkMessage(
                                    NetlinkMessage.DESTROY_SOCKET, NetlinkMessage.REQUEST, 1, body)
                            .encoded());
        }
        socket.send(batch.toByteArray());
        byte[] datagram = new byte[NetlinkSocket.DATAGRAM_BYTES_MAX];
        // The kernel answers only failures, and has finished when the call returns.
        while (socket.awaitReadable(Duration.ZERO)) {
            int length = socket.receiveNow(datagram);
            for (NetlinkMessage message : NetlinkMessage.decode(datagram, length)) {
                throwIfRefused("resetting TCP connections", message);
            }
        }
    }

    private static byte[] request(int family, int states, byte[] identity) {
        ByteBuffer request = NetlinkMessage.buffer(REQUEST_BYTES);
        request.put((byte) family).put((byte) IPPROTO_TCP).putShort((short) 0);
        return NetlinkMessage.bytes(request.putInt(states).put(identity));
    }

    /// A filter program of one instruction for the kernel (`struct inet_diag_bc_op`, `struct inet_diag_hostcond`): any
    /// port at this address. Its lengths are jump offsets: to the end if the address matches, beyond it if not.
    private static byte[] condition(int side, InetAddress at) {
        byte[] address = at.getAddress();
        int length = 12 + address.length;
        ByteBuffer code = NetlinkMessage.buffer(length);
        code.put((byte) side).put((byte) length).putShort((short) (length + 4));
        code.put((byte) (address.length == 4 ? Libc.AF_INET : Libc.AF_INET6));
        code.put((byte) (address.length * 8)).putShort((short) 0).putInt(-1);
        return NetlinkMessage.bytes(code.put(address));
    }

    private static void throwIfRefused(String what, NetlinkMessage answer)
            throws SystemCallException {
        boolean endedMeanwhile = answer.errno() == SystemCallException.ENOENT;
        if (!endedMeanwhile) {
            answer.throwIfRefused(what);
        }
    }
}
