package org.pgwatchdog.session;

import java.io.IOException;
import java.net.Socket;
import java.time.Duration;

/// A connection on which nothing is sent. PostgreSQL starts a process for it, closes it, and logs no error. This shows that the
/// port is reachable and that the postmaster works, at a small part of the cost of a login.
public final class EmptyConnection {
    private EmptyConnection() {}

    /// Connects, and waits until the server has closed the connection.
    ///
    /// @param limit for everything together
    /// @throws SessionException of the kind [FailureKind#UNSEEN], because only a login can tell the cause
    public static void make(String host, int port, Duration limit) throws SessionException {
        long end = System.nanoTime() + limit.toNanos();
        try (Socket socket = ServerAddresses.connect(host, port, limit)) {
            socket.setSoTimeout(
                    (int) Math.max(1, Duration.ofNanos(end - System.nanoTime()).toMillis()));
            socket.shutdownOutput();
            int _ = socket.getInputStream().read();
        } catch (ServerAddresses.Unreached e) {
            throw SessionException.of(e.failure(), FailureKind.UNSEEN);
        } catch (IOException e) {
            throw SessionException.of(e, FailureKind.UNSEEN);
        }
    }
}
