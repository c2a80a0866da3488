package org.pgwatchdog.daemon.peer;

import java.net.ConnectException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.pgwatchdog.core.model.NodeId;

/// Transports the bytes of [PeerRequests] between nodes. Thread-safe.
public interface RequestChannel {
    /// For a protocol without such requests.
    RequestChannel NONE =
            new RequestChannel() {
                @Override
                public CompletableFuture<byte[]> request(
                        NodeId peer, byte[] request, Duration timeout) {
                    return CompletableFuture.failedFuture(new ConnectException("not connected"));
                }

                @Override
                public void answerBy(BiFunction<NodeId, byte[], byte[]> replies) {}
            };

    /// Sends a request. The result fails if no reply arrives in time, and with a [ConnectException] if the request was not sent.
    CompletableFuture<byte[]> request(NodeId peer, byte[] request, Duration timeout);

    /// Whether every connection with this peer must use TLS, so that a request or reply may contain a secret.
    default boolean isSecure(NodeId peer) {
        return false;
    }

    /// Sets the function that answers [GuestRequests], each on its own thread. Until then, they get an empty reply.
    default void answerGuestsBy(UnaryOperator<String> replies) {}

    /// Sets the function that answers requests, each on its own thread. Until then, each request gets an empty reply.
    void answerBy(BiFunction<NodeId, byte[], byte[]> replies);
}
