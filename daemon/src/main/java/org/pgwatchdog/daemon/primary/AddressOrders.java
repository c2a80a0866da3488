package org.pgwatchdog.daemon.primary;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.daemon.peer.PeerOrders;

/// Sends and answers the questions about the primary address, and passes all other orders through. Thread-safe.
///
/// A question is the text `primary-address claim` or `primary-address state`. Its answer is `primary-address`, the label of
/// an [AddressState] and the configured address.
public final class AddressOrders implements PeerOrders {
    /// How long a peer may take to answer. After that its state is [AddressState#UNKNOWN].
    private static final Duration ANSWER_MAX = Duration.ofMillis(500);

    /// Begins a question and its answer. The reply of a node without a primary address lacks it.
    private static final String PREFIX = "primary-address ";

    private static final String CLAIM = PREFIX + "claim";
    private static final String STATE = PREFIX + "state";

    private final PeerOrders peers;
    private volatile Function<Boolean, String> answers = _ -> "";

    public AddressOrders(PeerOrders peers) {
        this.peers = peers;
    }

    /// Answers from now on with the state of this keeper.
    public void answerFor(AddressKeeper keeper, String address) {
        answers =
                claim ->
                        PREFIX
                                + (claim ? keeper.claimed() : keeper.state()).label()
                                + " "
                                + address;
    }

    /// Asks these peers at the same time. The result is complete within [#ANSWER_MAX], and never fails.
    ///
    /// @param claim whether this node is about to assign the address
    public CompletableFuture<List<NodeAnswer>> ask(List<NodeId> nodes, boolean claim) {
        List<CompletableFuture<NodeAnswer>> asked =
                nodes.stream().map(node -> ask(node, claim ? CLAIM : STATE)).toList();
        return CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> asked.stream().map(CompletableFuture::join).toList());
    }

    private CompletableFuture<NodeAnswer> ask(NodeId node, String question) {
        return peers.order(node, question.getBytes(StandardCharsets.UTF_8), ANSWER_MAX)
                .thenApply(reply -> decode(node, new String(reply, StandardCharsets.UTF_8)))
                .orTimeout(ANSWER_MAX.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(_ -> new NodeAnswer(node, AddressState.UNKNOWN, ""));
    }

    private static NodeAnswer decode(NodeId node, String reply) {
        if (!reply.startsWith(PREFIX)) {
            return new NodeAnswer(node, AddressState.UNCONFIGURED, "");
        }
        String[] words = reply.substring(PREFIX.length()).split(" ", -1);
        return new NodeAnswer(
                node, AddressState.ofLabel(words[0]), words.length > 1 ? words[1] : "");
    }

    @Override
    public void answerBy(BiFunction<NodeId, byte[], byte[]> others) {
        peers.answerBy((peer, order) -> {
            String text = new String(order, StandardCharsets.UTF_8);
            return text.startsWith(PREFIX)
                    ? answers.apply(text.equals(CLAIM)).getBytes(StandardCharsets.UTF_8)
                    : others.apply(peer, order);
        });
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
