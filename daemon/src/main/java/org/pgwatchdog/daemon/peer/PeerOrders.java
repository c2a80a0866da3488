package org.pgwatchdog.daemon.peer;

import java.net.ConnectException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.pgwatchdog.core.model.NodeId;

/// The way by which nodes send each other orders for their databases. Thread-safe.
public interface PeerOrders {
    /// For a protocol that has none.
    PeerOrders NONE =
            new PeerOrders() {
                @Override
                public CompletableFuture<byte[]> order(NodeId peer, byte[] order, Duration limit) {
                    return CompletableFuture.failedFuture(new ConnectException("not connected"));
                }

                @Override
                public void answerBy(BiFunction<NodeId, byte[], byte[]> replies) {}
            };

    /// Sends one. Without a reply in time it fails with an [java.io.IOException], which is a [ConnectException] if the
    /// order has not left.
    CompletableFuture<byte[]> order(NodeId peer, byte[] order, Duration limit);

    /// Whether every connection with this peer must use TLS, so that an order to it may contain a secret.
    default boolean isSecure(NodeId peer) {
        return false;
    }

    /// Has the orders of peers answered, each on a thread of its own. Until then each gets an empty reply.
    void answerBy(BiFunction<NodeId, byte[], byte[]> replies);
}
