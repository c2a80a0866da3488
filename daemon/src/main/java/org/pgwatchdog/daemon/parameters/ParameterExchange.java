package org.pgwatchdog.daemon.parameters;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.daemon.peer.PeerRequests;
import org.pgwatchdog.daemon.peer.PendingReply;
import org.pgwatchdog.daemon.peer.RequestFailure;
import org.pgwatchdog.daemon.peer.RequestType;
import org.pgwatchdog.daemon.peer.RequestType.Codec;
import org.pgwatchdog.daemon.peer.RequestType.Tls;

/// Keeps the parameters of the other nodes up to date. A node asks a peer when it has connected to it, and when either of them has
/// new values, so an idle cluster exchanges nothing.
///
/// The values of a lost node are kept. Otherwise, after the loss of A, the correct host B and the wrong host C would have equal weight.
final class ParameterExchange {
    private static final String PREFIX = "parameters ";

    /// The receiver should ask back, because the sender's values may have changed.
    private static final String EXCHANGE = "exchange";

    private static final String FETCH = "fetch";
    private static final RequestType<String, NodeParameters> REQUEST =
            new RequestType<>(
                    PREFIX,
                    Codec.TEXT,
                    NodeParameters.CODEC.withPrefix(PREFIX),
                    _ -> "",
                    _ -> Duration.ofSeconds(3),
                    Tls.OPTIONAL);

    private final PeerRequests peers;
    private final Map<Integer, NodeParameters> known = new HashMap<>();

    /// The local values of which each peer has been notified.
    private final Map<NodeId, NodeParameters> announced = new HashMap<>();

    private final Set<NodeId> outdated = ConcurrentHashMap.newKeySet();

    /// @param onChange is called when a peer may have new values; must not block
    ParameterExchange(PeerRequests peers, Supplier<NodeParameters> own, Runnable onChange) {
        this.peers = peers;
        peers.register(
                REQUEST,
                (sender, request) -> {
                    if (request.equals(EXCHANGE)) {
                        outdated.add(sender);
                        onChange.run();
                    }
                    return Optional.of(
                            peers.isSecure(sender) ? own.get() : own.get().withoutConfidential());
                });
    }

    /// Returns the last known parameters of the other nodes. Blocks; for one thread.
    Map<Integer, NodeParameters> refresh(NodeParameters own, List<NodeId> connected) {
        announced.keySet().retainAll(connected);
        List<PendingReply<NodeParameters>> replies = new ArrayList<>();
        for (NodeId peer : connected) {
            boolean isNew = !own.equals(announced.put(peer, own));
            if (outdated.remove(peer) || isNew) {
                replies.add(peers.send(peer, REQUEST, isNew ? EXCHANGE : FETCH));
            }
        }
        for (PendingReply<NodeParameters> reply : replies) {
            try {
                known.put(reply.node().value(), reply.await());
            } catch (RequestFailure failure) {
                switch (failure.reason()) {
                    // The peer runs an earlier release, or is starting and will ask this node.
                    case EMPTY_REPLY, MALFORMED -> known.remove(reply.node().value());
                    default -> announced.remove(reply.node());
                }
            }
        }
        return Map.copyOf(known);
    }
}
