package org.pgwatchdog.vip;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Set;
import org.pgwatchdog.vip.linux.HostInterfaces;
import org.pgwatchdog.vip.linux.LocalDatagram;
import org.pgwatchdog.vip.linux.TcpConnections;

/// Links this module's system calls before their first use, and offers some of them to other modules.
///
/// Linking takes tens of milliseconds, which a starting process should not spend on its main thread. Logs nothing, so
/// that it may run before logging is set up.
public final class SystemCalls {
    private SystemCalls() {}

    /// Reads this host's interfaces once, only to link the system calls. Any thread. An error is ignored here, because
    /// it appears again where the result is needed.
    @SuppressWarnings("EmptyCatch") // Appears again where the result is needed.
    public static void linkAhead() {
        try {
            var _ = HostInterfaces.read();
        } catch (IOException _) {
            // Reported by the first caller that needs the interfaces.
        }
    }

    /// Sends one datagram to a local socket without waiting for buffer space. The JDK has no class for that.
    ///
    /// @param address a path, or `@` and a name in the abstract namespace
    /// @throws IOException naming the system call that failed
    public static void sendToLocalSocket(String address, String text) throws IOException {
        LocalDatagram.send(address, text);
    }

    /// Resets those of these TCP sockets of this host that are connected to `remote`. Needs CAP_NET_ADMIN and a kernel
    /// with `CONFIG_INET_DIAG_DESTROY`.
    ///
    /// @param sockets their numbers, as in `/proc/PID/fd`
    /// @return how many were connected to it
    /// @throws IOException if there are some, and they could not be reset
    public static int resetConnections(InetSocketAddress remote, Set<Long> sockets)
            throws IOException {
        return new TcpConnections().reset(remote, sockets);
    }

    /// Resets the connections of a local port whose other end has not acknowledged this many retransmissions, and returns their number.
    public static int resetUnacknowledged(int localPort, int retransmissions) throws IOException {
        return new TcpConnections().resetUnacknowledged(localPort, retransmissions);
    }

    /// Makes those of these sockets fail that are still connecting to `remote`.
    ///
    /// @return the number of sockets
    /// @throws IOException if the kernel or a missing privilege does not allow it
    public static int abortConnecting(InetSocketAddress remote, Set<Long> sockets)
            throws IOException {
        return new TcpConnections().abortConnecting(remote, sockets);
    }
}
