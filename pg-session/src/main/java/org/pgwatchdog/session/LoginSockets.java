package org.pgwatchdog.session;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;

/// The sockets of one login: for several addresses, with and without TLS. The driver opens them one after the other and
/// does not expose them; this class can close them nevertheless. Thread-safe.
final class LoginSockets {
    /// The sockets of the login that the calling thread is making.
    static final ScopedValue<LoginSockets> CURRENT = ScopedValue.newInstance();

    private final List<Socket> sockets = new ArrayList<>();
    private boolean over;
    private boolean connected;
    private FailureKind failure = FailureKind.UNSEEN;

    /// @throws SocketTimeoutException after [#cut], so that the driver does not try another way
    synchronized void add(Socket socket) throws SocketTimeoutException {
        if (over) {
            throw new SocketTimeoutException("the time limit for the login has expired");
        }
        sockets.add(socket);
    }

    /// Records that a socket reached a server.
    synchronized void connected() {
        connected = true;
    }

    /// Records that a socket did not reach a server.
    synchronized void failed(FailureKind kind) {
        failure = kind == FailureKind.DOWN ? kind : failure;
    }

    synchronized boolean haveConnected() {
        return connected;
    }

    /// What all failures to connect show together: one [FailureKind#DOWN] is enough.
    synchronized FailureKind failure() {
        return failure;
    }

    /// Closes all sockets and refuses further ones.
    void cut() {
        List<Socket> cut;
        synchronized (this) {
            over = true;
            cut = List.copyOf(sockets);
        }
        for (Socket socket : cut) {
            closeQuietly(socket);
        }
    }

    static void closeQuietly(Socket socket) {
        try {
            socket.close();
        } catch (IOException _) {
            // It is closed anyway.
        }
    }
}
