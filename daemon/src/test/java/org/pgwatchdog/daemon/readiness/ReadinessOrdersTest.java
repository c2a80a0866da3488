package org.pgwatchdog.daemon.readiness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.daemon.peer.PeerOrders;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.HostFinding;
import org.pgwatchdog.replication.rules.HostFinding.Step;

final class ReadinessOrdersTest {
    private static final NodeId PEER = new NodeId(1);
    private static final HostQuestion QUESTION =
            new HostQuestion(
                    HostQuestion.Kind.RESULTS,
                    new ClusterView(true, false, 0, Set.of(0, 1)),
                    "basis");

    /// A connection without TLS whose two ends are in this process.
    private static final class Loop implements PeerOrders {
        private BiFunction<NodeId, byte[], byte[]> replies = (_, _) -> new byte[0];

        @Override
        public CompletableFuture<byte[]> order(NodeId peer, byte[] order, Duration limit) {
            return CompletableFuture.completedFuture(replies.apply(peer, order));
        }

        @Override
        public void answerBy(BiFunction<NodeId, byte[], byte[]> answers) {
            replies = answers;
        }
    }

    @Test
    void anAnswerWithoutTlsLacksOnlyTheChecksums() throws IOException {
        HostAnswer answer =
                new HostAnswer(
                        "f",
                        Set.of(1),
                        true,
                        List.of(HostFinding.unchecked(Step.FOLLOW, 2, "no answer")),
                        new ClientAccess(true, List.of(), Map.of("app", "12ab")));
        ReadinessOrders orders = new ReadinessOrders(new Loop());
        orders.answerBy((_, order) -> order);
        orders.answerQuestionsBy(
                question -> Optional.of(answer).filter(_ -> question.equals(QUESTION)));

        assertThat(orders.ask(PEER, QUESTION))
                .isEqualTo(answer.withoutPasswords())
                .isNotEqualTo(answer);
    }

    @Test
    void theReplyOfAnotherReleaseIsNoEvidence() {
        for (String reply : List.of("", "{\"failure\":{}}", "readiness {}", "readiness [")) {
            Loop loop = new Loop();
            loop.answerBy((_, _) -> reply.getBytes(StandardCharsets.UTF_8));
            assertThatThrownBy(() -> new ReadinessOrders(loop).ask(PEER, QUESTION))
                    .hasMessageContaining("upgrade all nodes");
        }
    }
}
