package org.pgwatchdog.daemon.peer;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.pgwatchdog.core.model.NodeId;

/// The reply that is expected from one node. Thread-safe.
public final class PendingReply<R> {
    private static final Duration LOSS_CHECK = Duration.ofMillis(500);

    private final NodeId node;
    private final CompletableFuture<Result<R>> result;

    /// Is evaluated by the thread that awaits the reply, so that parsing does not delay the connections to the peers.
    interface Result<R> {
        R get() throws RequestFailure;

        static <R> Result<R> failed(RequestFailure failure) {
            return () -> {
                throw failure;
            };
        }
    }

    PendingReply(NodeId node, CompletableFuture<Result<R>> result) {
        this.node = node;
        this.result = result;
    }

    public NodeId node() {
        return node;
    }

    /// Waits for the reply, at most until the request times out. An interrupt ends the wait, and stays set.
    public R await() throws RequestFailure {
        try {
            return result.get().get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RequestFailure(node, RequestFailure.Reason.INTERRUPTED, e);
        } catch (ExecutionException fault) {
            throw new IllegalStateException(
                    "the local handler of a request failed: " + fault.getCause(), fault);
        }
    }

    /// The same, but checks every [#LOSS_CHECK] whether the node is lost.
    public R awaitUnless(Predicate<NodeId> isLost) throws RequestFailure {
        while (!Thread.currentThread().isInterrupted() && !endsWithin(LOSS_CHECK)) {
            if (isLost.test(node)) {
                throw new RequestFailure(node, RequestFailure.Reason.LOST);
            }
        }
        return await();
    }

    /// Waits at most this long, and returns whether [#await] would now return at once. An interrupt does not end the wait.
    public boolean endsWithin(Duration limit) {
        return result.handle((_, _) -> true)
                .completeOnTimeout(false, limit.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }
}
