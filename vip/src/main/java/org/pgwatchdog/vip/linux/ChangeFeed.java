package org.pgwatchdog.vip.linux;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.pgwatchdog.command.time.TimeLimit;

/// The kernel's notifications that a link or an address has changed. The new state is read with [RouteNetlink#read()]
/// afterwards, so a lost notification does no harm. For one thread at a time, except [#wake()].
public final class ChangeFeed implements AutoCloseable {
    private static final int RTMGRP_LINK = 0x1;
    private static final int RTMGRP_IPV4_IFADDR = 0x10;
    private static final int RTMGRP_IPV6_IFADDR = 0x100;
    private static final int DATAGRAMS_PER_LOOK_MAX = 1000;

    private final NetlinkSocket socket;
    private final byte[] datagram = new byte[64 * 1024];

    private ChangeFeed(NetlinkSocket socket) {
        this.socket = socket;
    }

    public static ChangeFeed open() throws IOException {
        return new ChangeFeed(
                NetlinkSocket.open(RTMGRP_LINK | RTMGRP_IPV4_IFADDR | RTMGRP_IPV6_IFADDR));
    }

    /// Waits for a change and discards all pending notifications.
    ///
    /// @param known addresses for which a new lifetime is not a change; the kernel announces one at each renewal of a lease
    /// @return false if nothing changed within the limit
    public boolean await(Duration limit, List<LocalAddress> known) throws IOException {
        var time = new TimeLimit(limit);
        do {
            if (!socket.awaitReadable(time.asTimeout())) {
                return false;
            }
            if (receiveChanges(known)) {
                return true;
            }
        } while (!time.spent());
        return false;
    }

    /// Receives one renewal, or else all pending notifications. A lost notification counts as a change.
    private boolean receiveChanges(List<LocalAddress> known) throws IOException {
        try {
            if (isRenewal(socket.receiveNow(datagram), known)) {
                return false;
            }
            for (int taken = 0; taken < DATAGRAMS_PER_LOOK_MAX; taken++) {
                socket.receiveNow(datagram);
            }
        } catch (SystemCallException e) {
            if (e.errno() != SystemCallException.EAGAIN
                    && e.errno() != SystemCallException.ENOBUFS) {
                throw e;
            }
        }
        return true;
    }

    private boolean isRenewal(int length, List<LocalAddress> known) throws IOException {
        List<NetlinkMessage> messages = NetlinkMessage.decode(datagram, length);
        List<LocalAddress> announced = RouteNetlink.addresses(messages);
        return !messages.isEmpty()
                && announced.size() == messages.size()
                && known.containsAll(announced);
    }

    /// Ends the wait of another thread, as a change would: the kernel confirms an empty request at once.
    public void wake() throws IOException {
        int confirmed = NetlinkMessage.REQUEST | NetlinkMessage.ACK;
        socket.send(new NetlinkMessage(NetlinkMessage.NOTHING, confirmed, 0, new byte[0]));
    }

    @Override
    public void close() {
        socket.close();
    }
}
