package org.pgwatchdog.lifecheck.probe;

import java.io.IOException;
import java.net.Socket;

/// Probes one Pgpool-II repeatedly without causing log messages. A Pgpool-II that has accepted a request for
/// TLS logs the missing handshake, so it is asked for GSSAPI encryption from then on, which it declines. Thread-safe.
final class QuietGreeting {
    /// Length 8 and request code 80877104 (PostgreSQL frontend protocol, GSSENCRequest).
    private static final byte[] GSSENC_REQUEST = {0, 0, 0, 8, 0x04, (byte) 0xd2, 0x16, 0x30};

    private volatile boolean offersTls;

    /// Sends the request on an open connection.
    ///
    /// @return the first byte of the answer, with `S` for any acceptance; -1 if the connection was closed
    int exchange(Socket socket) throws IOException {
        boolean avoidsTls = offersTls;
        socket.getOutputStream().write(avoidsTls ? GSSENC_REQUEST : GreetingProbe.SSL_REQUEST);
        int answer = socket.getInputStream().read();
        offersTls = answer == (avoidsTls ? 'N' : 'S');
        return avoidsTls && answer == 'G' ? 'S' : answer;
    }
}
