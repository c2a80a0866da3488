package org.pgwatchdog.daemon.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.daemon.FreePorts;

final class BackendAnswersTest {
    @Test
    void attachedBackendsAreAskedForAnAnswer() throws Exception {
        try (ServerSocket living = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            Thread.ofVirtual().start(() -> greet(living));
            JsonArray backends = new JsonArray();
            backends.add(backend("waiting", "127.0.0.1", living.getLocalPort()));
            backends.add(backend("up", "127.0.0.1", FreePorts.next()));
            backends.add(backend("down", "127.0.0.1", FreePorts.next()));
            backends.add(backend("up", "/var/run/postgresql", 5432));
            JsonObject status = new JsonObject();
            status.add("backends", backends);

            BackendAnswers.addTo(status);

            assertThat(StreamSupport.stream(backends.spliterator(), false))
                    .extracting(one -> String.valueOf(one.getAsJsonObject().get("answers")))
                    .containsExactly("true", "false", "null", "null");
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

    private static JsonObject backend(String status, String host, int port) {
        JsonObject backend = new JsonObject();
        backend.addProperty("status", status);
        backend.addProperty("host", host);
        backend.addProperty("port", port);
        return backend;
    }
}
