package org.pgwatchdog.daemon.key;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.json.JsonIn;
import org.pgwatchdog.daemon.json.JsonOut;
import org.pgwatchdog.daemon.peer.PeerOrders;

/// Sends and answers the steps of a key change, and passes all other orders through. Steps and their replies contain keys, so
/// they are exchanged only with peers whose connections are encrypted. Thread-safe.
public final class KeyOrders implements PeerOrders {
    /// Distinguishes a step from an order for a database, which is a JSON object.
    private static final String PREFIX = "key ";

    /// How long a peer may take for one step. After that the change stops, and can be resumed.
    private static final Duration STEP_MAX = Duration.ofSeconds(45);

    private final Supplier<PeerOrders> peers;
    private final LocalKey local;
    private volatile BiFunction<NodeId, byte[], byte[]> otherOrders = (_, _) -> new byte[0];

    /// @param peers asked for only from [#start] on
    public KeyOrders(Supplier<PeerOrders> peers, LocalKey local) {
        this.peers = peers;
        this.local = local;
    }

    /// Begins to answer.
    public void start() {
        peers.get().answerBy(this::reply);
    }

    @Override
    public CompletableFuture<byte[]> order(NodeId peer, byte[] order, Duration limit) {
        return peers.get().order(peer, order, limit);
    }

    @Override
    public void answerBy(BiFunction<NodeId, byte[], byte[]> replies) {
        otherOrders = replies;
    }

    @Override
    public boolean isSecure(NodeId peer) {
        return peers.get().isSecure(peer);
    }

    /// Has a peer take a step. Blocks, with a limit.
    KeyState send(NodeId peer, KeyStep step, String key) throws IOException {
        if (!isSecure(peer)) {
            throw new IOException("it may connect without TLS");
        }
        String order = PREFIX + new JsonOut().put("step", step.name()).put("key", key);
        try {
            byte[] reply = order(peer, order.getBytes(StandardCharsets.UTF_8), STEP_MAX).get();
            if (reply.length == 0) {
                throw new IOException("it is starting, or its pgwatchdog cannot change the key");
            }
            ControlAnswer answer = ControlAnswer.parse(new String(reply, StandardCharsets.UTF_8));
            if (!answer.done()) {
                throw new IOException(answer.text());
            }
            return KeyState.of(JsonIn.of(answer.data()));
        } catch (ExecutionException failed) {
            throw new IOException("it does not answer", failed);
        } catch (IllegalArgumentException unreadable) {
            throw new IOException("its reply is not understood; upgrade all nodes", unreadable);
        } catch (InterruptedException ending) {
            Thread.currentThread().interrupt();
            throw new IOException("the local daemon is stopping", ending);
        }
    }

    private byte[] reply(NodeId peer, byte[] order) {
        String text = new String(order, StandardCharsets.UTF_8);
        return text.startsWith(PREFIX)
                ? answer(peer, text.substring(PREFIX.length()))
                        .toJson()
                        .getBytes(StandardCharsets.UTF_8)
                : otherOrders.apply(peer, order);
    }

    private ControlAnswer answer(NodeId peer, String order) {
        if (!isSecure(peer)) {
            return ControlAnswer.failed(
                    "it allows connections without TLS; do not set peer_tls = 'optional' there");
        }
        try {
            JsonIn json = JsonIn.parse(order);
            return ControlAnswer.of(
                    local.take(KeyStep.valueOf(json.text("step")), json.text("key")).toJson());
        } catch (IOException failed) {
            return ControlAnswer.failed(String.valueOf(failed.getMessage()));
        } catch (IllegalArgumentException _) {
            return ControlAnswer.failed("it does not understand the request; upgrade all nodes");
        }
    }
}
