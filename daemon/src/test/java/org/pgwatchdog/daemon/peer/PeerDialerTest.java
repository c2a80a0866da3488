package org.pgwatchdog.daemon.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.bridge.conf.PeerTlsMode;
import org.pgwatchdog.core.event.LinkSide;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.daemon.peer.PeerDialer.Outcome;
import org.pgwatchdog.wire.auth.PeerAuthentication;
import org.pgwatchdog.wire.peer.PeerPacket;

/// A name with two addresses of this host.
final class PeerDialerTest {
    private final MultiThreadIoEventLoopGroup group =
            new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final LinkedBlockingQueue<Outcome> outcomes = new LinkedBlockingQueue<>();

    private final PeerDialer dialer = newDialer();
    private List<InetAddress> addresses = List.of(address("127.0.0.2"), address("127.0.0.3"));

    @AfterEach
    void endLoop() {
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    @Test
    void watchdogThatListensOnTheSecondAddressIsReached() throws Exception {
        try (ServerSocket second = new ServerSocket(0, 5, address("127.0.0.3"))) {
            assertThat(dial(second.getLocalPort())).isInstanceOf(Outcome.Opened.class);
        }
    }

    @Test
    void onlyIfAllAddressesRefuseTheWatchdogIsDead() throws Exception {
        int free;
        try (ServerSocket port = new ServerSocket(0, 5, address("127.0.0.3"))) {
            free = port.getLocalPort();
        }
        assertThat(dial(free))
                .isInstanceOfSatisfying(
                        Outcome.Failed.class, failed -> assertThat(failed.refused()).isTrue());
    }

    @Test
    void addressWithoutARouteDoesNotHideADeath() throws Exception {
        int free;
        try (ServerSocket port = new ServerSocket(0, 5, address("127.0.0.3"))) {
            free = port.getLocalPort();
        }
        addresses = List.of(address("127.0.0.3"), address("fe80::1"));
        assertThat(isDead(dial(free))).isTrue();
    }

    @Test
    void silentAddressHidesADeathOnlyIfTheWatchdogWasNeverConnected() throws Exception {
        addresses = List.of(address("127.0.0.2"), address("127.0.0.3"));
        try (ServerSocket silent = new ServerSocket(0, 1, address("127.0.0.2"))) {
            int port = silent.getLocalPort();
            List<Socket> waiting = fill(silent);
            assertThat(isDead(dial(port))).isFalse();
            try (ServerSocket _ = new ServerSocket(port, 5, address("127.0.0.3"))) {
                assertThat(dial(port)).isInstanceOf(Outcome.Opened.class);
            }
            assertThat(isDead(dial(port))).isTrue();
            assertThat(isDead(dial(port))).isTrue();
            for (Socket one : waiting) {
                one.close();
            }
        }
    }

    /// Connects until the kernel drops what else comes.
    private static List<Socket> fill(ServerSocket server) throws IOException {
        List<Socket> waiting = new ArrayList<>();
        while (true) {
            Socket one = new Socket();
            waiting.add(one);
            try {
                one.connect(server.getLocalSocketAddress(), 500);
            } catch (SocketTimeoutException _) {
                return waiting;
            }
        }
    }

    private static boolean isDead(Outcome outcome) {
        return outcome instanceof Outcome.Failed(boolean refused, var _) && refused;
    }

    private Outcome dial(int port) throws InterruptedException {
        dialer.dial(new NodeAddress(NodeId.of(1), "db", port, 9999), outcomes::add);
        Outcome outcome = outcomes.poll(20, TimeUnit.SECONDS);
        assertThat(outcome).isNotNull();
        return outcome;
    }

    private PeerDialer newDialer() {
        EventLoop loop = group.next();
        return new PeerDialer(
                loop,
                new SafeExecutor(
                        loop,
                        fault -> {
                            throw new AssertionError(fault);
                        }),
                _ -> addresses,
                peer -> new PeerConnection(LinkSide.OUTBOUND, peer, new NoOwner()),
                new PeerSecurity(
                        PeerAuthentication.DISABLED,
                        NodeId.of(0),
                        PeerTlsMode.AUTO,
                        KnownPeers.read(Path.of("/nonexistent"), 1),
                        (_, _, _) -> {}));
    }

    private static InetAddress address(String text) {
        try {
            return InetAddress.getByName(text);
        } catch (UnknownHostException e) {
            throw new AssertionError(e);
        }
    }

    private static final class NoOwner implements PeerConnection.Owner {
        @Override
        public boolean announcesClosing(PeerConnection connection) {
            return false;
        }

        @Override
        public void opened(PeerConnection connection) {}

        @Override
        public void received(PeerConnection connection, PeerPacket packet) {}

        @Override
        public void closed(PeerConnection connection, String reason) {}
    }
}
