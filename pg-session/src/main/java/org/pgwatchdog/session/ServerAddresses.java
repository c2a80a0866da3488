package org.pgwatchdog.session;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// The addresses of servers, in the order in which to try them. A name often has an address that does not work from
/// here: no route leads to it, a firewall drops its packets, or the server does not listen there. So all are tried,
/// each with its share of the time, and the one that worked last comes first. Thread-safe.
public final class ServerAddresses {
    /// Addresses of a name that are tried.
    public static final int TRIED_MAX = 4;

    /// Servers that are remembered; those of a configuration are far fewer.
    private static final int SERVERS_MAX = 1000;

    /// The address that worked last, by host and port.
    private static final Map<String, InetAddress> WORKED = new ConcurrentHashMap<>();

    private ServerAddresses() {}

    /// The addresses of a server's name.
    ///
    /// @param limit see [HostNames#resolve]
    public static List<InetAddress> resolve(String host, int port, Duration limit)
            throws java.net.UnknownHostException {
        return inOrder(host, port, HostNames.resolve(host, limit));
    }

    /// Puts the address that worked last first: at this port, else at another port of the host.
    public static List<InetAddress> inOrder(String host, int port, List<InetAddress> addresses) {
        Optional<InetAddress> first =
                lastWorked(host, port)
                        .filter(addresses::contains)
                        .or(() -> Optional.ofNullable(WORKED.get(host)))
                        .filter(addresses::contains);
        List<InetAddress> ordered = new ArrayList<>(addresses);
        first.ifPresent(address -> {
            ordered.remove(address);
            ordered.addFirst(address);
        });
        return ordered.subList(0, Math.min(ordered.size(), TRIED_MAX));
    }

    /// Remembers that the server accepted a connection at this address.
    public static void worked(String host, int port, InetAddress address) {
        if (WORKED.size() < SERVERS_MAX || WORKED.containsKey(key(host, port))) {
            WORKED.put(key(host, port), address);
            WORKED.put(host, address);
        }
    }

    /// The address at which the server last accepted a connection. If it is refused there now, the server has ended,
    /// whatever comes of its other addresses.
    public static Optional<InetAddress> lastWorked(String host, int port) {
        return Optional.ofNullable(WORKED.get(key(host, port)));
    }

    /// Whether this host has a route to the address, and an interface that is up. If not, a failed connection shows
    /// nothing about the server.
    public static boolean isRouted(InetSocketAddress address) {
        return LocalRouteCheck.isOpen(address);
    }

    /// Connects to a server by the first address that accepts the connection.
    ///
    /// @param limit for connecting, whatever the number of addresses; and for the look-up of the name
    /// @throws java.net.UnknownHostException if the name is not resolved
    /// @throws Unreached if no address accepts the connection
    public static Socket connect(String host, int port, Duration limit) throws IOException {
        return connect(host, port, resolve(host, port, limit), limit);
    }

    /// The same with addresses that the caller has looked up.
    public static Socket connect(String host, int port, List<InetAddress> addresses, Duration limit)
            throws IOException {
        long end = System.nanoTime() + limit.toNanos();
        List<Unreached> failures = new ArrayList<>();
        for (InetAddress address : addresses) {
            InetSocketAddress to = new InetSocketAddress(address, port);
            Duration share = share(end, addresses.size() - failures.size());
            Socket socket = new Socket();
            try {
                socket.connect(to, (int) share.toMillis());
                worked(host, port, address);
                return socket;
            } catch (IOException e) {
                socket.close();
                failures.add(new Unreached(to, e));
            }
        }
        throw mostTelling(failures, lastWorked(host, port));
    }

    /// The time for the next of several addresses, at least a millisecond.
    ///
    /// @param end when the time for all is over, by [System#nanoTime]
    /// @param left how many addresses are still to be tried
    static Duration share(long end, int left) {
        long nanos = (end - System.nanoTime()) / left;
        return Duration.ofMillis(Math.clamp(nanos / 1_000_000, 1, Integer.MAX_VALUE));
    }

    /// The failure where the server worked last. If it never did, a refusal says most, because the host is up, and
    /// silence more than an address to which no route leads.
    private static Unreached mostTelling(List<Unreached> failures, Optional<InetAddress> worked) {
        return failures.stream()
                .filter(one -> worked.filter(one.address.getAddress()::equals).isPresent())
                .findFirst()
                .or(() -> firstOf(failures, ConnectException.class))
                .or(() -> firstOf(failures, SocketTimeoutException.class))
                .orElseGet(failures::getFirst);
    }

    private static Optional<Unreached> firstOf(
            List<Unreached> failures, Class<? extends IOException> kind) {
        return failures.stream().filter(one -> kind.isInstance(one.failure)).findFirst();
    }

    private static String key(String host, int port) {
        return host + " " + port;
    }

    /// No address of a server accepted a connection.
    public static final class Unreached extends IOException {
        @java.io.Serial private static final long serialVersionUID = 1L;

        private final InetSocketAddress address;
        private final IOException failure;

        Unreached(InetSocketAddress address, IOException failure) {
            super(failure.getMessage(), failure);
            this.address = address;
            this.failure = failure;
        }

        /// The failure at the address that tells most.
        public IOException failure() {
            return failure;
        }

        /// What the failure shows about the server.
        public FailureKind kind() {
            return FailureKind.of(failure, address);
        }
    }
}
