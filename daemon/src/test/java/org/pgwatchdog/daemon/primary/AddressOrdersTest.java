package org.pgwatchdog.daemon.primary;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.daemon.peer.PeerOrders;

final class AddressOrdersTest {
    private static final NodeId PEER = NodeId.of(1);

    private record Replying(CompletableFuture<byte[]> reply) implements PeerOrders {
        @Override
        public CompletableFuture<byte[]> order(NodeId peer, byte[] order, Duration limit) {
            return reply;
        }

        @Override
        public void answerBy(BiFunction<NodeId, byte[], byte[]> replies) {}
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    primary-address held 192.0.2.9   | HELD         | 192.0.2.9
                    primary-address absent 192.0.2.8 | ABSENT       | 192.0.2.8
                    primary-address of-a-later-kind  | ASSIGNING    | ''
                    {"failure":"not understood"}     | UNCONFIGURED | ''
                    ''                               | UNCONFIGURED | ''
                    """)
    void repliesOfAllReleasesAreUnderstood(String reply, AddressState state, String address) {
        assertThat(ask(CompletableFuture.completedFuture(reply.getBytes(StandardCharsets.UTF_8))))
                .isEqualTo(new NodeAnswer(PEER, state, address));
    }

    @Test
    void nodeThatDoesNotAnswerMayHaveTheAddress() {
        assertThat(ask(CompletableFuture.failedFuture(new ConnectException())).state())
                .isEqualTo(AddressState.UNKNOWN);
        assertThat(ask(new CompletableFuture<>()).state()).isEqualTo(AddressState.UNKNOWN);
    }

    private static NodeAnswer ask(CompletableFuture<byte[]> reply) {
        return new AddressOrders(new Replying(reply)).ask(List.of(PEER), true).join().getFirst();
    }
}
