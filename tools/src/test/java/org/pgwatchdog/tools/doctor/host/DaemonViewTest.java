package org.pgwatchdog.tools.doctor.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.json.JsonOut;
import org.pgwatchdog.tools.client.LocalDaemon;
import org.pgwatchdog.tools.client.LocalDaemon.State;
import org.pgwatchdog.tools.client.Status;

class DaemonViewTest {
    private static final Duration RUN = Duration.ofMinutes(1);

    @Test
    void allChecksGetTheSameAnswer(@TempDir Path directory) throws IOException {
        Path socket = directory.resolve("socket");
        DaemonView view = DaemonView.asking(new LocalDaemon(socket), RUN);
        try (var daemon = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            daemon.bind(UnixDomainSocketAddress.of(socket));
            var first = CompletableFuture.supplyAsync(view::state);
            try (SocketChannel client = daemon.accept()) {
                var answer = ControlAnswer.of(new JsonOut().put("paused", true).tree());
                client.write(StandardCharsets.UTF_8.encode(answer.toJson() + "\n"));
                assertThat(first.join()).isEqualTo(State.RUNS);
            }
        }
        // A second request would find the socket closed.
        assertThat(view.state()).isEqualTo(State.RUNS);
        assertThat(view.status().map(Status::paused)).contains(true);
    }

    @Test
    void theDaemonNeverReportsItselfAsSilent() {
        DaemonView late = DaemonView.inside(new CompletableFuture<>(), Duration.ofMillis(10));
        DaemonView failed =
                DaemonView.inside(CompletableFuture.failedFuture(new TimeoutException()), RUN);
        assertThat(late.state()).isEqualTo(State.RUNS);
        assertThat(failed.state()).isEqualTo(State.RUNS);
        assertThat(failed.status()).isEmpty();
    }

    @Test
    void theDaemonUsesItsOwnStatusWithoutTheSocket() {
        var status = CompletableFuture.completedFuture("{\"paused\": true}");
        assertThat(DaemonView.inside(status, RUN).status().map(Status::paused)).contains(true);
    }
}
