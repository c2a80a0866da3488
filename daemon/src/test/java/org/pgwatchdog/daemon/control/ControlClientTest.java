package org.pgwatchdog.daemon.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ControlClientTest {
    @TempDir Path directory;

    @Test
    void anAnswerCannotControlTheTerminal() throws IOException {
        Path socket = directory.resolve("socket");
        String text = "a\033[2J\rb\u009b\n\tc\\r\\u001b";
        try (var server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            server.bind(UnixDomainSocketAddress.of(socket));
            try (ControlClient client = ControlClient.ask(socket, new ControlRequest.Status());
                    SocketChannel peer = server.accept()) {
                peer.write(StandardCharsets.UTF_8.encode(ControlAnswer.done(text).toJson() + "\n"));

                assertThat(client.answer(Duration.ofSeconds(60)).text())
                        .isEqualTo("a?[2J?b?\n\tc\\r\\u001b");
            }
        }
    }
}
