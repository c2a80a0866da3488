package org.pgwatchdog.daemon.explain;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.pgwatchdog.core.model.NodeId;

/// Sends each peer one question at a time, because a peer ignores a question that arrives while it is answering the
/// previous one. Thread-safe, never blocks.
public final class QuestionQueue implements TakeoverReport.Peers {
    /// The longest wait for earlier questions. A node of an earlier release never answers some of them.
    private static final Duration WAIT_MAX = Duration.ofMillis(500);

    private final TakeoverReport.Peers peers;
    private final Map<NodeId, CompletableFuture<byte[]>> latest = new HashMap<>();

    public QuestionQueue(TakeoverReport.Peers peers) {
        this.peers = peers;
    }

    @Override
    public synchronized CompletableFuture<byte[]> ask(NodeId peer, byte[] question) {
        CompletableFuture<byte[]> earlier = latest.get(peer);
        CompletableFuture<byte[]> answer =
                earlier == null || earlier.isDone()
                        ? peers.ask(peer, question)
                        : earlier.handle((_, _) -> true)
                                .completeOnTimeout(
                                        false, WAIT_MAX.toMillis(), TimeUnit.MILLISECONDS)
                                .thenCompose(_ -> peers.ask(peer, question));
        latest.put(peer, answer);
        return answer.copy();
    }
}
