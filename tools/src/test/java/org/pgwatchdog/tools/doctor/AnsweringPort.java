package org.pgwatchdog.tools.doctor;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/// A port on loopback that answers a request for TLS with one byte, as Pgpool-II does.
public final class AnsweringPort {
    private AnsweringPort() {}

    /// @param answer `N` for a Pgpool-II that has a free process, `E` for one that refuses the client
    public static ServerSocket open(char answer) throws IOException {
        return serve(new ServerSocket(0, 50, InetAddress.getLoopbackAddress()), answer);
    }

    /// Answers on this socket until it is closed.
    static ServerSocket serve(ServerSocket server, char answer) {
        Thread.ofPlatform()
                .daemon()
                .start(() -> {
                    while (!server.isClosed()) {
                        try (Socket client = server.accept()) {
                            if (client.getInputStream().readNBytes(8).length == 8) {
                                client.getOutputStream().write(answer);
                            }
                        } catch (IOException _) {
                            // The client or the test has closed its socket.
                        }
                    }
                });
        return server;
    }
}
