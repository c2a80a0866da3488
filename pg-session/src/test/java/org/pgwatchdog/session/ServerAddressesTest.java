package org.pgwatchdog.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.session.ServerAddresses.Unreached;

/// A name with two addresses of this host. At the first nobody answers, as behind a firewall that drops packets.
@Tag("slow")
class ServerAddressesTest {
    private static final Duration LIMIT = Duration.ofSeconds(4);

    private final InetAddress silent = address("127.0.0.2");
    private final InetAddress second = address("127.0.0.3");
    private final List<Socket> waiting = new ArrayList<>();

    @AfterEach
    void close() throws IOException {
        for (Socket one : waiting) {
            one.close();
        }
    }

    @Test
    void silentAddressLeavesTimeForTheNextWhichThenComesFirst() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 50, second);
                ServerSocket _ = full(server.getLocalPort())) {
            int port = server.getLocalPort();
            try (Socket socket = connect("two-addresses", port)) {
                assertThat(socket.getInetAddress()).isEqualTo(second);
            }
            assertThat(ServerAddresses.inOrder("two-addresses", port, List.of(silent, second)))
                    .containsExactly(second, silent);
            assertThat(ServerAddresses.inOrder("two-addresses", 1, List.of(silent, second)))
                    .containsExactly(second, silent);
            assertThat(ServerAddresses.inOrder("another", port, List.of(silent, second)))
                    .containsExactly(silent, second);
        }
    }

    @Test
    void refusalSaysMoreThanSilence() throws IOException {
        int port = freePort();
        try (ServerSocket _ = full(port)) {
            assertThatThrownBy(() -> connect("ended", port))
                    .isInstanceOfSatisfying(
                            Unreached.class,
                            e -> {
                                assertThat(e.failure()).isInstanceOf(ConnectException.class);
                                assertThat(e.kind()).isEqualTo(FailureKind.DOWN);
                            });
        }
    }

    @Test
    void addressThatWorkedBeforeSaysMost() throws IOException {
        int port = freePort();
        try (ServerSocket _ = full(port)) {
            ServerAddresses.worked("busy", port, silent);
            assertThatThrownBy(() -> connect("busy", port))
                    .isInstanceOfSatisfying(
                            Unreached.class,
                            e ->
                                    assertThat(e.failure())
                                            .isInstanceOf(SocketTimeoutException.class));
        }
    }

    private Socket connect(String host, int port) throws IOException {
        List<InetAddress> addresses = ServerAddresses.inOrder(host, port, List.of(silent, second));
        return ServerAddresses.connect(host, port, addresses, LIMIT);
    }

    /// Listens on the first address, with a queue that is full: the kernel drops what else comes.
    private ServerSocket full(int port) throws IOException {
        ServerSocket server = new ServerSocket(port, 1, silent);
        while (true) {
            Socket one = new Socket();
            waiting.add(one);
            try {
                one.connect(new InetSocketAddress(silent, port), 500);
            } catch (SocketTimeoutException _) {
                return server;
            }
        }
    }

    private int freePort() throws IOException {
        try (ServerSocket free = new ServerSocket(0, 1, second)) {
            return free.getLocalPort();
        }
    }

    private static InetAddress address(String text) {
        try {
            return InetAddress.getByName(text);
        } catch (UnknownHostException e) {
            throw new IllegalStateException(e);
        }
    }
}
