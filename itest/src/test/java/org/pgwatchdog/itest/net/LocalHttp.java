package org.pgwatchdog.itest.net;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;

/// Sends HTTP requests to the loopback address of a test host, without starting a process.
public final class LocalHttp {
    private LocalHttp() {}

    /// Returns the body of the response; empty unless its status is 200.
    ///
    /// @param limit applies to the connection and to each read
    public static Optional<String> get(Netns host, int port, String path, Duration limit) {
        return host.call(limit.multipliedBy(4), () -> get(port, path, (int) limit.toMillis()));
    }

    private static Optional<String> get(int port, String path, int millis) {
        try (Socket socket = new Socket()) {
            socket.setSoTimeout(millis);
            socket.connect(new InetSocketAddress("127.0.0.1", port), millis);
            String request = "GET " + path + " HTTP/1.0\r\nHost: localhost\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            byte[] all = socket.getInputStream().readAllBytes();
            String answer = new String(all, StandardCharsets.UTF_8);
            int body = answer.indexOf("\r\n\r\n");
            return answer.startsWith("HTTP/1.") && answer.startsWith(" 200 ", 8) && body > 0
                    ? Optional.of(answer.substring(body + 4))
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
