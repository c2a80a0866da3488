package org.pgwatchdog.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.session.testing.FreePorts;
import org.pgwatchdog.tools.client.Status;

final class BackendAnswersTest {
    @Test
    void attachedBackendsAreAskedForAnAnswer() throws Exception {
        try (ServerSocket living = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            Thread.ofVirtual().start(() -> greet(living));
            List<Status.Backend> backends =
                    List.of(
                            backend(0, "waiting", "127.0.0.1", living.getLocalPort()),
                            backend(1, "up", "127.0.0.1", FreePorts.next()),
                            backend(2, "down", "127.0.0.1", FreePorts.next()),
                            backend(3, "up", "/var/run/postgresql", 5432));

            assertThat(BackendAnswers.of(backends).byId()).isEqualTo(Map.of(0, true, 1, false));
        }
    }

    /// As a PostgreSQL without SSL.
    private static void greet(ServerSocket server) {
        try (Socket client = server.accept()) {
            client.getInputStream().readNBytes(8);
            client.getOutputStream().write('N');
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    private static Status.Backend backend(int id, String status, String host, int port) {
        return new Status.Backend(id, host, port, status, "standby", null, null);
    }
}
