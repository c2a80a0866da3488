package org.pgwatchdog.daemon.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.pgwatchdog.core.model.NodeId;

/// A channel to a peer whose replies a test supplies. It records each request with its timeout.
public final class ScriptedChannel implements RequestChannel {
    public static final NodeId LOCAL = NodeId.of(0);
    public static final NodeId PEER = NodeId.of(1);

    private final List<Sent> sent = new CopyOnWriteArrayList<>();
    private Function<String, CompletableFuture<String>> replies = _ -> new CompletableFuture<>();
    private BiFunction<NodeId, byte[], byte[]> handler = (_, _) -> new byte[0];
    private boolean secure = true;

    public record Sent(String text, Duration timeout) {}

    /// Creates and starts the requests of the local node on this channel.
    public PeerRequests connect() {
        var peers = new PeerRequests(LOCAL, () -> this);
        peers.start();
        return peers;
    }

    public void replyWith(Function<String, String> texts) {
        replies = texts.andThen(CompletableFuture::completedFuture);
    }

    public void failWith(IOException failure) {
        replies = _ -> CompletableFuture.failedFuture(failure);
    }

    public void allowPlaintext() {
        secure = false;
    }

    public List<Sent> sent() {
        return sent;
    }

    /// Delivers a request of the peer, and returns the reply.
    public String receive(String request) {
        return new String(handler.apply(PEER, request.getBytes(UTF_8)), UTF_8);
    }

    @Override
    public CompletableFuture<byte[]> request(NodeId peer, byte[] request, Duration timeout) {
        String text = new String(request, UTF_8);
        sent.add(new Sent(text, timeout));
        return replies.apply(text).thenApply(reply -> reply.getBytes(UTF_8));
    }

    @Override
    public boolean isSecure(NodeId peer) {
        return secure;
    }

    @Override
    public void answerBy(BiFunction<NodeId, byte[], byte[]> answers) {
        handler = answers;
    }
}
