package org.pgwatchdog.daemon.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pgwatchdog.daemon.peer.ScriptedChannel.LOCAL;
import static org.pgwatchdog.daemon.peer.ScriptedChannel.PEER;

import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.daemon.peer.RequestFailure.Reason;
import org.pgwatchdog.daemon.peer.RequestType.Codec;
import org.pgwatchdog.daemon.peer.RequestType.Tls;

final class PeerRequestsTest {
    private static final RequestType<String, String> ECHO =
            new RequestType<>(
                    "echo ",
                    Codec.TEXT,
                    Codec.TEXT,
                    _ -> "error",
                    _ -> Duration.ofSeconds(1),
                    Tls.REQUIRED);

    private final ScriptedChannel channel = new ScriptedChannel();
    private final PeerRequests peers = new PeerRequests(LOCAL, () -> channel);

    @BeforeEach
    void register() {
        peers.register(ECHO, (sender, text) -> Optional.of(text + " from " + sender));
    }

    @Test
    void peersAreAnsweredOnlyAfterTheStart() {
        assertThat(channel.receive("echo a")).isEmpty();
        peers.start();
        assertThat(channel.receive("echo a")).isEqualTo("a from 1");
    }

    @Test
    void silentNodeDelaysNoOther() throws IOException {
        List<NodeId> nodes = List.of(NodeId.of(2), PEER, LOCAL);

        List<PendingReply<String>> replies = peers.askAll(nodes, ECHO, "a");

        assertThat(replies).map(PendingReply::node).isEqualTo(nodes);
        assertThat(channel.sent()).hasSize(2);
        assertThat(replies.getLast().await()).isEqualTo("a from 0");
        assertThat(replies.getLast().endsWithin(Duration.ZERO)).isTrue();
        assertThat(replies.getFirst().endsWithin(Duration.ZERO)).isFalse();
    }

    @Test
    void onlyTheLocalNodeNeedsNoTls() throws IOException {
        channel.allowPlaintext();

        assertThat(peers.ask(LOCAL, ECHO, "a")).isEqualTo("a from 0");
        assertFailure(Reason.NO_TLS);
    }

    @Test
    void unsentRequestIsDistinguishedFromAnUnansweredOne() {
        channel.failWith(new ConnectException());
        assertFailure(Reason.NOT_CONNECTED);

        channel.failWith(new IOException("timeout"));
        assertFailure(Reason.NO_REPLY);
    }

    @Test
    void interruptEndsTheWaitAndStaysSet() {
        Thread.currentThread().interrupt();

        assertFailure(Reason.INTERRUPTED);
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void lossOfTheNodeEndsTheWait() {
        assertThatThrownBy(() -> peers.send(PEER, ECHO, "a").awaitUnless(PEER::equals))
                .hasMessageStartingWith("node 1 was lost before it reported the result");
    }

    @Test
    void prefixHasOneHandler() {
        assertThatThrownBy(this::register).isInstanceOf(IllegalStateException.class);
    }

    private void assertFailure(Reason reason) {
        assertThatThrownBy(() -> peers.ask(PEER, ECHO, "a"))
                .isInstanceOfSatisfying(
                        RequestFailure.class,
                        failure -> assertThat(failure.reason()).isEqualTo(reason));
    }
}
