package org.pgwatchdog.daemon.readiness;

import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.daemon.failover.OrderJson;
import org.pgwatchdog.daemon.loop.CoreAnswers;
import org.pgwatchdog.daemon.peer.PeerOrders;

/// Sends and answers each [HostQuestion], and passes all other orders through. Thread-safe.
public final class ReadinessOrders implements PeerOrders {
    /// Begins a question and its answer. The reply of an earlier release lacks it.
    private static final String PREFIX = "readiness ";

    private final PeerOrders peers;
    private volatile Function<HostQuestion, Optional<HostAnswer>> host = _ -> Optional.empty();

    public ReadinessOrders(PeerOrders peers) {
        this.peers = peers;
    }

    void answerQuestionsBy(Function<HostQuestion, Optional<HostAnswer>> answers) {
        host = answers;
    }

    /// Sends a question without waiting for the reply.
    CompletableFuture<byte[]> post(NodeId peer, HostQuestion question) {
        return peers.order(peer, encode(question), question.kind().limit());
    }

    /// Asks a peer, and waits for its answer.
    ///
    /// @throws IOException with the reason why there is none
    HostAnswer ask(NodeId peer, HostQuestion question) throws IOException {
        String reply =
                CoreAnswers.await(post(peer, question), question.kind().limit())
                        .map(bytes -> new String(bytes, StandardCharsets.UTF_8))
                        .orElse(PREFIX);
        if (reply.equals(PREFIX)) {
            throw new IOException("it has not answered in time");
        }
        return decode(reply, HostAnswer.class)
                .orElseThrow(() ->
                        new IOException(
                                "it runs another release of pgwatchdog; upgrade all nodes"));
    }

    @Override
    public void answerBy(BiFunction<NodeId, byte[], byte[]> others) {
        peers.answerBy((peer, order) -> {
            String text = new String(order, StandardCharsets.UTF_8);
            return text.startsWith(PREFIX) ? reply(peer, text) : others.apply(peer, order);
        });
    }

    private byte[] reply(NodeId peer, String question) {
        return decode(question, HostQuestion.class)
                .flatMap(host)
                .map(answer -> encode(isSecure(peer) ? answer : answer.withoutPasswords()))
                .orElseGet(() -> PREFIX.getBytes(StandardCharsets.UTF_8));
    }

    private static byte[] encode(Record message) {
        return (PREFIX + OrderJson.text(message)).getBytes(StandardCharsets.UTF_8);
    }

    private static <T> Optional<T> decode(String text, Class<T> type) {
        try {
            return text.startsWith(PREFIX)
                    ? Optional.of(
                            OrderJson.read(
                                    JsonParser.parseString(text.substring(PREFIX.length())), type))
                    : Optional.empty();
        } catch (JsonParseException | IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    @Override
    public CompletableFuture<byte[]> order(NodeId peer, byte[] order, Duration limit) {
        return peers.order(peer, order, limit);
    }

    @Override
    public boolean isSecure(NodeId peer) {
        return peers.isSecure(peer);
    }
}
