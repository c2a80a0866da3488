package org.pgwatchdog.vip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// What clients that only wait notice of an address that leaves, in a private network.
public final class ConnectionCases {
    private static final InetAddress VIP6 = InetAddress.ofLiteral("fd00::100");
    private static final InetAddress OWN = InetAddress.ofLiteral("10.77.0.11");
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private ConnectionCases() {}

    public static void main(String[] arguments) {
        try {
            if (arguments.length > 0) {
                acceptAndSayNothing(arguments[0]);
            }
            waitingClientsAreReset();
            whoHasLostItsLeaseResetsNobody();
            whoWasFrozenForgetsItsClients(NamespaceCases.address(NamespaceCases.VIP, 32));
            whoWasFrozenForgetsItsClients(byScripts());
            waitingClientsOfTheNextHolderAreReset();
            onlyAnAttemptToConnectIsAborted();
            System.exit(0);
        } catch (Throwable e) {
            e.printStackTrace();
            System.exit(1);
        }
    }

    private static void waitingClientsAreReset() throws Exception {
        try (Server other = new Server(StandardProtocolFamily.INET, OWN)) {
            // The second has addresses of the older family on sockets of the newer one.
            resetOf(StandardProtocolFamily.INET, NamespaceCases.VIP);
            resetOf(StandardProtocolFamily.INET6, NamespaceCases.VIP);
            resetOf(StandardProtocolFamily.INET6, VIP6);
            other.say("still here\n");
            await().atMost(PATIENCE).until(() -> other.heard().contains("still here"));
            assertThat(other.client.isAlive()).isTrue();
        }
    }

    private static void resetOf(StandardProtocolFamily family, InetAddress ip) throws Exception {
        AddressVirtualIp vip = NamespaceCases.address(ip, ip.getAddress().length * 8);
        assertThat(vip.acquire(NamespaceCases.LIMIT).succeeded()).isTrue();
        try (Server server = new Server(family, ip)) {
            assertThat(vip.release(NamespaceCases.LIMIT).succeeded()).isTrue();
            assertThat(server.client.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                    .as("the client of %s, waiting on a socket of %s, ends", ip, family)
                    .isTrue();
            assertThat(server.heard()).contains("Connection reset by peer");
        }
    }

    /// The lease may come back before anybody else takes the address, and the connections go on.
    private static void whoHasLostItsLeaseResetsNobody() throws Exception {
        AddressVirtualIp vip = NamespaceCases.address(NamespaceCases.VIP, 32);
        VipLease ample = new VipLease.Remaining(Duration.ofMinutes(1));
        assertThat(vip.acquire(NamespaceCases.LIMIT, ample).succeeded()).isTrue();
        try (Server server = new Server(StandardProtocolFamily.INET, NamespaceCases.VIP)) {
            vip.renew(new VipLease.Remaining(Duration.ofNanos(1)));
            assertThat(vip.release(NamespaceCases.LIMIT).succeeded()).isTrue();
            server.accepted.configureBlocking(false);
            assertThat(server.accepted.read(ByteBuffer.allocate(1))).isZero();
        }
    }

    /// Another node has the address by now: the clients are gone, and the server must not wait for them.
    private static void whoWasFrozenForgetsItsClients(VirtualIp vip) throws Exception {
        VipLease ample = new VipLease.Remaining(Duration.ofMinutes(1));
        assertThat(vip.acquire(NamespaceCases.LIMIT, ample).succeeded()).isTrue();
        try (Server server = new Server(StandardProtocolFamily.INET, NamespaceCases.VIP)) {
            vip.renew(new VipLease.Remaining(Duration.ofNanos(1)));
            Thread.sleep(Duration.ofMillis(3500));
            assertThat(vip.release(NamespaceCases.LIMIT).succeeded()).isTrue();
            assertThatIOException().isThrownBy(() -> server.accepted.read(ByteBuffer.allocate(1)));
        }
    }

    private static VirtualIp byScripts() throws IOException {
        Path script = NamespaceCases.script("address.sh", "exec ip addr $1 $2/32 dev eth0");
        return NamespaceCases.command(
                NamespaceCases.VIP,
                script + " add $_IP_$",
                script + " del $_IP_$",
                "",
                NamespaceCases.LIMIT);
    }

    /// The kernel of the next holder drops what the former one still sends, even a reset.
    private static void waitingClientsOfTheNextHolderAreReset() throws Exception {
        try (Server within = new Server(StandardProtocolFamily.INET, OWN)) {
            clientOfTheNextHolderIsReset(NamespaceCases.VIP);
            clientOfTheNextHolderIsReset(VIP6);
            assertThat(within.client.isAlive()).isTrue();
        }
    }

    private static void clientOfTheNextHolderIsReset(InetAddress ip) throws Exception {
        int bits = ip.getAddress().length * 8;
        String onPeer = " " + ip.getHostAddress() + "/" + bits + " dev eth1";
        NamespaceCases.sh("ip -n peer addr add" + onPeer + (bits == 128 ? " nodad" : ""));
        Process former = formerHolder(ip);
        AddressVirtualIp vip = NamespaceCases.address(ip, bits);
        try (Socket client = connected(ip)) {
            assertThat(vip.acquire(NamespaceCases.LIMIT).succeeded()).isTrue();
            client.setSoTimeout((int) PATIENCE.toMillis());
            assertThatExceptionOfType(SocketException.class)
                    .isThrownBy(() -> client.getInputStream().read());
        } finally {
            former.destroyForcibly().waitFor();
            assertThat(vip.release(NamespaceCases.LIMIT).succeeded()).isTrue();
            NamespaceCases.sh("ip -n peer addr del" + onPeer);
        }
    }

    /// A listener whose queue is full drops further attempts, as a silent host does.
    private static void onlyAnAttemptToConnectIsAborted() throws Exception {
        try (var listener = new ServerSocket(0, 1, OWN);
                Socket first = new Socket(OWN, listener.getLocalPort());
                Socket _ = new Socket(OWN, listener.getLocalPort());
                SocketChannel waiting = SocketChannel.open(StandardProtocolFamily.INET)) {
            var remote = new InetSocketAddress(OWN, listener.getLocalPort());
            waiting.configureBlocking(false);
            assertThat(waiting.connect(remote)).isFalse();

            assertThat(SystemCalls.abortConnecting(remote, Set.of())).isZero();
            assertThat(SystemCalls.abortConnecting(remote, ownSockets())).isOne();

            assertThatIOException().isThrownBy(waiting::finishConnect);
            first.getOutputStream().write(1);
        }
    }

    private static Set<Long> ownSockets() throws IOException {
        Set<Long> sockets = new TreeSet<>();
        try (var open = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
            for (Path descriptor : open) {
                if (Files.exists(descriptor)) {
                    sockets.add((Long) Files.getAttribute(descriptor, "unix:ino"));
                }
            }
        }
        return sockets;
    }

    private static Socket connected(InetAddress ip) {
        return await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> new Socket(ip, Server.PORT), Socket::isConnected);
    }

    /// A process in the other namespace that accepts clients and says nothing.
    private static Process formerHolder(InetAddress ip) throws IOException {
        return new ProcessBuilder(
                        "ip",
                        "netns",
                        "exec",
                        "peer",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        ConnectionCases.class.getName(),
                        ip.getHostAddress())
                .inheritIO()
                .start();
    }

    private static void acceptAndSayNothing(String ip) throws IOException {
        try (var listener = new ServerSocket(Server.PORT, 1, InetAddress.ofLiteral(ip));
                Socket _ = listener.accept()) {
            LockSupport.park();
        }
    }

    /// A server with one client, in the other namespace, that waits for what it says.
    private static final class Server implements AutoCloseable {
        private static final int PORT = 5432;

        private final Path words = Files.createTempFile("client", ".out");
        private final ServerSocketChannel listener;
        private final SocketChannel accepted;
        private final Process client;

        Server(StandardProtocolFamily family, InetAddress ip) throws IOException {
            listener = ServerSocketChannel.open(family);
            listener.bind(new InetSocketAddress(ip, PORT));
            String open = "exec 3<>/dev/tcp/" + ip.getHostAddress() + "/" + PORT + "; exec cat <&3";
            client =
                    new ProcessBuilder("ip", "netns", "exec", "peer", "bash", "-c", open)
                            .redirectErrorStream(true)
                            .redirectOutput(words.toFile())
                            .start();
            accepted = listener.accept();
        }

        void say(String text) throws IOException {
            accepted.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
        }

        String heard() throws IOException {
            return Files.readString(words);
        }

        @Override
        public void close() throws IOException {
            client.destroyForcibly();
            accepted.close();
            listener.close();
            Files.delete(words);
        }
    }
}
