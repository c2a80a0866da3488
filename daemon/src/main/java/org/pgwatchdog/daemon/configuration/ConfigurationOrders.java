package org.pgwatchdog.daemon.configuration;

import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.daemon.failover.OrderJson;
import org.pgwatchdog.daemon.loop.CoreAnswers;
import org.pgwatchdog.daemon.peer.PeerOrders;
import org.pgwatchdog.replication.ConfigurationChange;
import org.pgwatchdog.replication.ConfigurationChange.Outcome;
import org.pgwatchdog.replication.ServerConfigurator;

/// Sends and answers the requests for a [ConfigurationChange], and passes all other orders through. Thread-safe.
///
/// A request between nodes is limited to 1 kB, but a reply is not. The sender therefore names only a ticket, and the receiver
/// fetches the change with it. A change can make PostgreSQL run commands, so both ends insist on TLS.
public final class ConfigurationOrders implements PeerOrders {
    /// Begins each request and reply. The reply of an earlier release lacks it.
    private static final String PREFIX = "configuration ";

    private static final String CHECK = "check";
    private static final String APPLY = "apply";
    private static final String FETCH = "fetch";

    /// How long a peer may take for its servers. After that they count as skipped, although the change may still be made.
    private static final Duration STEP_MAX = Duration.ofSeconds(45);

    private static final Duration FETCH_MAX = Duration.ofSeconds(10);

    private final PeerOrders peers;
    private final Map<String, ConfigurationChange> offered = new ConcurrentHashMap<>();
    private volatile List<ServerConfigurator> servers = List.of();

    private record Outcomes(List<Outcome> outcomes) {
        Outcomes {
            outcomes = List.copyOf(outcomes);
        }
    }

    public ConfigurationOrders(PeerOrders peers) {
        this.peers = peers;
    }

    /// Answers from now on for these servers.
    public void manage(List<ServerConfigurator> local) {
        servers = List.copyOf(local);
    }

    List<ServerConfigurator> servers() {
        return servers;
    }

    /// Checks or applies the change on the servers of this host.
    List<Outcome> runHere(ConfigurationChange change, boolean apply) {
        return servers.stream().map(server -> server.run(change, apply)).toList();
    }

    /// The same on the servers of a peer. Blocks, with a limit.
    ///
    /// @throws IOException with the reason why the peer has reported no result
    List<Outcome> runOn(NodeId peer, ConfigurationChange change, boolean apply) throws IOException {
        String ticket = UUID.randomUUID().toString();
        offered.put(ticket, change);
        try {
            return ask(peer, (apply ? APPLY : CHECK) + " " + ticket, STEP_MAX, Outcomes.class)
                    .outcomes();
        } finally {
            offered.remove(ticket);
        }
    }

    private <T> T ask(NodeId peer, String request, Duration limit, Class<T> type)
            throws IOException {
        if (!isSecure(peer)) {
            throw new IOException(
                    "node "
                            + peer
                            + " may connect without TLS; upgrade it, and do not set peer_tls = 'optional'");
        }
        String reply =
                CoreAnswers.await(order(peer, bytes(PREFIX + request), limit), limit)
                        .map(bytes -> new String(bytes, StandardCharsets.UTF_8))
                        .orElseThrow(() -> new IOException("node " + peer + " does not answer"));
        try {
            if (reply.startsWith(PREFIX)) {
                return OrderJson.read(
                        JsonParser.parseString(reply.substring(PREFIX.length())), type);
            }
        } catch (JsonParseException | IllegalArgumentException e) {
            throw new IOException(
                    "the reply of node " + peer + " is not understood; upgrade all nodes", e);
        }
        throw new IOException(
                "node "
                        + peer
                        + " is starting, runs an earlier release, or has peer_tls = 'optional'");
    }

    @Override
    public void answerBy(BiFunction<NodeId, byte[], byte[]> others) {
        peers.answerBy((peer, order) -> {
            String text = new String(order, StandardCharsets.UTF_8);
            return text.startsWith(PREFIX)
                    ? reply(peer, text.split(" ", -1))
                            .map(it -> bytes(PREFIX + OrderJson.text(it)))
                            .orElse(new byte[0])
                    : others.apply(peer, order);
        });
    }

    private Optional<Record> reply(NodeId peer, String[] words) {
        if (words.length != 3 || !isSecure(peer)) {
            return Optional.empty();
        }
        try {
            return switch (words[1]) {
                case FETCH -> Optional.ofNullable(offered.get(words[2]));
                case CHECK, APPLY -> {
                    var change =
                            ask(peer, FETCH + " " + words[2], FETCH_MAX, ConfigurationChange.class);
                    yield Optional.of(new Outcomes(runHere(change, words[1].equals(APPLY))));
                }
                default -> Optional.empty();
            };
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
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
