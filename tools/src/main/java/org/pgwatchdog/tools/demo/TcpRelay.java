package org.pgwatchdog.tools.demo;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// A TCP listener on loopback that forwards each connection to the current target, or closes it if there is none. Uses
/// two virtual threads per connection.
final class TcpRelay implements AutoCloseable {
    private static final int CONNECT_TIMEOUT_MILLIS = 1_000;
    private static final int CONNECTIONS_MAX = 256;

    private final ServerSocket listener;
    private final Supplier<Optional<Integer>> target;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

    /// @param port 0 lets the system choose
    /// @param target the loopback port for a new connection
    TcpRelay(int port, Supplier<Optional<Integer>> target) throws IOException {
        this.target = target;
        this.listener = new ServerSocket();
        listener.setReuseAddress(true);
        listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        Thread.ofVirtual().name("relay").start(this::accept);
    }

    int port() {
        return listener.getLocalPort();
    }

    /// Closes all current connections, as the move of an address does.
    void cutConnections() {
        for (Socket socket : sockets) {
            close(socket);
        }
    }

    @Override
    public void close() {
        close(listener);
        cutConnections();
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Socket client = listener.accept();
                if (sockets.size() > CONNECTIONS_MAX) {
                    close(client);
                } else {
                    Thread.ofVirtual().name("relay client").start(() -> serve(client));
                }
            } catch (IOException _) {
                // The listener was closed, or a client disconnected before it was accepted.
            }
        }
    }

    private void serve(Socket client) {
        sockets.add(client);
        try (client) {
            Optional<Integer> port = target.get();
            if (port.isEmpty()) {
                return;
            }
            try (Socket server = new Socket()) {
                server.connect(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), port.get()),
                        CONNECT_TIMEOUT_MILLIS);
                sockets.add(server);
                server.setTcpNoDelay(true);
                client.setTcpNoDelay(true);
                Thread back =
                        Thread.ofVirtual().name("relay back").start(() -> copy(server, client));
                copy(client, server);
                back.join();
                sockets.remove(server);
            }
        } catch (IOException _) {
            // The server is gone; closing the client's connection tells it.
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            sockets.remove(client);
        }
    }

    private static void copy(Socket from, Socket to) {
        try {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException _) {
            // One side has disconnected.
        } finally {
            close(from);
            close(to);
        }
    }

    private static void close(Closeable socket) {
        try {
            socket.close();
        } catch (IOException _) {
            // Closing failed, but there is nothing left to do.
        }
    }
}
