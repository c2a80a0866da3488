package org.pgwatchdog.vip.linux;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/// Reads and changes the addresses of this host through the kernel's route netlink socket.
///
/// Each call opens its own socket, so calls are independent and thread-safe. Reading needs no privilege, changing needs
/// CAP_NET_ADMIN. A call fails if the kernel does not answer within [#ANSWER_LIMIT].
public final class RouteNetlink {
    /// The most time for a single answer.
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(2);

    /// How often a list is read because it changed meanwhile; then the last one is used.
    private static final int DUMP_TRIES_MAX = 4;

    private static final int LINK_FIXED_BYTES = 16;
    private static final int ADDRESS_FIXED_BYTES = 8;
    private static final int IFLA_ADDRESS = 1;
    private static final int IFLA_IFNAME = 3;
    private static final int IFA_ADDRESS = 1;
    private static final int IFA_LOCAL = 2;
    private static final int IFA_LABEL = 3;
    private static final int IFA_BROADCAST = 4;
    private static final int IFA_CACHEINFO = 6;
    private static final int IFA_FLAGS = 8;
    private static final int IFA_F_NODAD = 0x02;

    /// Most bytes of a list of the kernel; a longer one is an error.
    public static final int LIST_BYTES_MAX = 8 * 1024 * 1024;

    /// A lifetime without end.
    public static final int FOREVER = -1;

    private static final int IFLA_AF_SPEC = 26;
    private static final int IFLA_INET_CONF = 1;
    private static final int IFLA_PROP_LIST = 52;
    private static final int IFLA_ALT_IFNAME = 53;

    /// `linux/ip.h IPV4_DEVCONF_PROMOTE_SECONDARIES`.
    private static final int PROMOTE_SECONDARIES = 20;

    private RouteNetlink() {}

    /// The current interfaces and addresses.
    public static InterfaceTable read() throws IOException {
        var links = new ArrayList<Link>();
        for (NetlinkMessage message : dump(NetlinkMessage.GET_LINK, LINK_FIXED_BYTES)) {
            if (message.type() == NetlinkMessage.NEW_LINK
                    && message.body().length >= LINK_FIXED_BYTES) {
                links.add(link(message));
            }
        }
        return new InterfaceTable(
                links, addresses(dump(NetlinkMessage.GET_ADDRESS, ADDRESS_FIXED_BYTES)));
    }

    /// The addresses that these messages describe as present.
    static List<LocalAddress> addresses(List<NetlinkMessage> messages) throws IOException {
        var addresses = new ArrayList<LocalAddress>();
        for (NetlinkMessage message : messages) {
            if (message.type() == NetlinkMessage.NEW_ADDRESS
                    && message.body().length >= ADDRESS_FIXED_BYTES) {
                address(message, addresses);
            }
        }
        return addresses;
    }

    /// Adds an address to an interface.
    ///
    /// An IPv6 address is usable at once (no duplicate address detection). It is never chosen as the source of outgoing
    /// connections, because its preferred lifetime is over.
    ///
    /// @param seconds its lifetime, or [#FOREVER]
    /// @throws SystemCallException EEXIST if it is there with this prefix already
    public static void add(LocalAddress wanted, int seconds) throws IOException {
        byte[] bytes = wanted.address().getAddress();
        ByteArrayOutputStream body = described(wanted);
        if (bytes.length == 4) {
            if (wanted.prefixLength() < 31) {
                NetlinkMessage.putAttribute(
                        body, IFA_BROADCAST, broadcast(bytes, wanted.prefixLength()));
            }
            if (!wanted.label().isEmpty()) {
                byte[] label = (wanted.label() + "\0").getBytes(StandardCharsets.UTF_8);
                NetlinkMessage.putAttribute(body, IFA_LABEL, label);
            }
        }
        putLifetime(body, bytes.length == 4 ? seconds : 0, seconds);
        change(
                NetlinkMessage.NEW_ADDRESS,
                NetlinkMessage.CREATE | NetlinkMessage.EXCLUSIVE,
                body.toByteArray());
    }

    /// Sets the lifetime of an address, from now. If the address has vanished meanwhile, the kernel adds it again
    /// (`net/ipv4/devinet.c inet_rtm_newaddr` does not require the flag CREATE).
    ///
    /// @param seconds 1 or more
    public static void limit(LocalAddress present, int seconds) throws IOException {
        ByteArrayOutputStream body = described(present);
        putLifetime(body, present.address().getAddress().length == 4 ? seconds : 0, seconds);
        change(NetlinkMessage.NEW_ADDRESS, NetlinkMessage.REPLACE, body.toByteArray());
    }

    /// Makes the kernel keep the other IPv4 addresses of a network when the first one is removed from the interface by
    /// anybody (`net.ipv4.conf.*.promote_secondaries`). Set through netlink, because `/proc/sys` is read-only for many
    /// services.
    public static void promoteSecondaries(int index) throws IOException {
        var setting = new ByteArrayOutputStream();
        NetlinkMessage.putAttribute(
                setting,
                PROMOTE_SECONDARIES,
                NetlinkMessage.bytes(NetlinkMessage.buffer(4).putInt(1)));
        var ofIpv4 = new ByteArrayOutputStream();
        NetlinkMessage.putAttribute(ofIpv4, IFLA_INET_CONF, setting.toByteArray());
        var families = new ByteArrayOutputStream();
        NetlinkMessage.putAttribute(families, Libc.AF_INET, ofIpv4.toByteArray());
        var body = new ByteArrayOutputStream();
        body.writeBytes(
                NetlinkMessage.bytes(
                        NetlinkMessage.buffer(LINK_FIXED_BYTES)
                                .putInt(0)
                                .putInt(index)
                                .putLong(0)));
        NetlinkMessage.putAttribute(body, IFLA_AF_SPEC, families.toByteArray());
        change(NetlinkMessage.SET_LINK, 0, body.toByteArray());
    }

    private static ByteArrayOutputStream described(LocalAddress address) {
        var body = new ByteArrayOutputStream();
        body.writeBytes(addressHeader(address));
        byte[] bytes = address.address().getAddress();
        NetlinkMessage.putAttribute(body, IFA_LOCAL, bytes);
        NetlinkMessage.putAttribute(body, IFA_ADDRESS, bytes);
        if (bytes.length != 4) {
            int flags = IFA_F_NODAD | (address.flags() & LocalAddress.IFA_F_NOPREFIXROUTE);
            NetlinkMessage.putAttribute(
                    body, IFA_FLAGS, NetlinkMessage.bytes(NetlinkMessage.buffer(4).putInt(flags)));
        }
        return body;
    }

    /// `linux/if_addr.h struct ifa_cacheinfo`; the kernel fills the last two fields.
    private static void putLifetime(ByteArrayOutputStream body, int preferred, int valid) {
        ByteBuffer life = NetlinkMessage.buffer(16).putInt(preferred).putInt(valid);
        NetlinkMessage.putAttribute(body, IFA_CACHEINFO, NetlinkMessage.bytes(life));
    }

    /// Removes an address from an interface.
    ///
    /// @throws SystemCallException EADDRNOTAVAIL if it is not there
    public static void delete(LocalAddress present) throws IOException {
        change(NetlinkMessage.DELETE_ADDRESS, 0, described(present).toByteArray());
    }

    private static byte[] addressHeader(LocalAddress address) {
        boolean ipv4 = address.address().getAddress().length == 4;
        ByteBuffer header = NetlinkMessage.buffer(ADDRESS_FIXED_BYTES);
        header.put((byte) (ipv4 ? Libc.AF_INET : Libc.AF_INET6));
        header.put((byte) address.prefixLength());
        header.putShort((short) 0);
        return NetlinkMessage.bytes(header.putInt(address.index()));
    }

    private static byte[] broadcast(byte[] address, int prefixLength) {
        int number = ByteBuffer.wrap(address).getInt();
        int hostBits = prefixLength == 0 ? -1 : -1 >>> prefixLength;
        return ByteBuffer.allocate(4).putInt(number | hostBits).array();
    }

    private static Link link(NetlinkMessage message) {
        ByteBuffer in = message.reader().position(4);
        int index = in.getInt();
        int flags = in.getInt();
        String name = message.text(LINK_FIXED_BYTES, IFLA_IFNAME).orElse("#" + index);
        String hardware =
                message.attribute(LINK_FIXED_BYTES, IFLA_ADDRESS)
                        .map(HexFormat.of()::formatHex)
                        .orElse("");
        List<String> otherNames =
                message.attribute(LINK_FIXED_BYTES, IFLA_PROP_LIST | NetlinkMessage.NESTED)
                        .or(() -> message.attribute(LINK_FIXED_BYTES, IFLA_PROP_LIST))
                        .map(list -> NetlinkMessage.texts(list, IFLA_ALT_IFNAME))
                        .orElse(List.of());
        return new Link(index, name, flags, hardware, otherNames);
    }

    private static void address(NetlinkMessage message, List<LocalAddress> addresses)
            throws IOException {
        ByteBuffer in = message.reader();
        int family = in.get();
        int prefixLength = Byte.toUnsignedInt(in.get());
        int shortFlags = Byte.toUnsignedInt(in.get());
        in.get();
        int index = in.getInt();
        if (family != Libc.AF_INET && family != Libc.AF_INET6) {
            return;
        }
        int flags =
                message.attribute(ADDRESS_FIXED_BYTES, IFA_FLAGS)
                        .filter(value -> value.length == 4)
                        .map(value -> NetlinkMessage.buffer(4).put(value).getInt(0))
                        .orElse(shortFlags);
        // On point-to-point links IFA_ADDRESS is the address of the other end.
        var bytes =
                message.attribute(ADDRESS_FIXED_BYTES, IFA_LOCAL)
                        .or(() -> message.attribute(ADDRESS_FIXED_BYTES, IFA_ADDRESS));
        if (bytes.isPresent()) {
            addresses.add(
                    new LocalAddress(
                            index,
                            InetAddress.getByAddress(bytes.get()),
                            prefixLength,
                            flags,
                            message.text(ADDRESS_FIXED_BYTES, IFA_LABEL).orElse("")));
        }
    }

    private static void change(int type, int flags, byte[] body) throws IOException {
        try (NetlinkSocket socket = NetlinkSocket.open(0)) {
            int all = flags | NetlinkMessage.REQUEST | NetlinkMessage.ACK;
            socket.send(new NetlinkMessage(type, all, 1, body));
            byte[] datagram = new byte[NetlinkSocket.DATAGRAM_BYTES_MAX];
            long end = System.nanoTime() + ANSWER_LIMIT.toNanos();
            while (System.nanoTime() - end < 0) {
                int length = socket.receive(datagram, ANSWER_LIMIT);
                for (NetlinkMessage answer : NetlinkMessage.decode(datagram, length)) {
                    if (answer.type() == NetlinkMessage.ERROR && answer.sequence() == 1) {
                        answer.throwIfRefused(
                                switch (type) {
                                    case NetlinkMessage.NEW_ADDRESS -> "adding an address";
                                    case NetlinkMessage.SET_LINK -> "setting up an interface";
                                    default -> "deleting an address";
                                });
                        return;
                    }
                }
            }
            throw new IOException("the kernel did not answer within " + ANSWER_LIMIT);
        }
    }

    private static List<NetlinkMessage> dump(int type, int fixedBytes) throws IOException {
        List<NetlinkMessage> messages = List.of();
        for (int attempt = 0; attempt < DUMP_TRIES_MAX; attempt++) {
            messages = dumpOnce(type, fixedBytes);
            if (messages.stream()
                    .noneMatch(m -> (m.flags() & NetlinkMessage.DUMP_INTERRUPTED) != 0)) {
                break;
            }
        }
        return messages;
    }

    private static List<NetlinkMessage> dumpOnce(int type, int fixedBytes) throws IOException {
        int flags = NetlinkMessage.REQUEST | NetlinkMessage.DUMP;
        var question = new NetlinkMessage(type, flags, 1, new byte[fixedBytes]);
        try (NetlinkSocket socket = NetlinkSocket.open(0)) {
            List<NetlinkMessage> messages =
                    socket.list(question, ANSWER_LIMIT, "the kernel's table");
            for (NetlinkMessage message : messages) {
                message.throwIfRefused("reading the interfaces");
            }
            return messages;
        }
    }
}
