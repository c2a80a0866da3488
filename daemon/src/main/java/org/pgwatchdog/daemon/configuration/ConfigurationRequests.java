package org.pgwatchdog.daemon.configuration;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.daemon.failover.OrderJson;
import org.pgwatchdog.daemon.peer.PeerRequests;
import org.pgwatchdog.daemon.peer.RequestFailure;
import org.pgwatchdog.daemon.peer.RequestFailure.Reason;
import org.pgwatchdog.daemon.peer.RequestType;
import org.pgwatchdog.daemon.peer.RequestType.Codec;
import org.pgwatchdog.daemon.peer.RequestType.Tls;
import org.pgwatchdog.replication.ConfigurationChange;
import org.pgwatchdog.replication.ConfigurationChange.Outcome;
import org.pgwatchdog.replication.ServerConfigurator;

/// Sends and answers the requests for a [ConfigurationChange]. Thread-safe.
///
/// A request between nodes is limited to 1 kB, but a reply is not. The sender therefore names only a ticket, and the receiver
/// fetches the change with it. A change can make PostgreSQL run commands, so both requests need TLS.
public final class ConfigurationRequests {
    private static final String PREFIX = "configuration ";
    private static final String CHECK = "check";
    private static final String APPLY = "apply";

    /// [#CHECK] or [#APPLY], and a ticket. After the timeout, the peer's servers count as skipped, although the change may
    /// still be made.
    private static final RequestType<String, Outcomes> STEP =
            type(PREFIX, Outcomes.class, Duration.ofSeconds(45));

    private static final RequestType<String, ConfigurationChange> FETCH =
            type(PREFIX + "fetch ", ConfigurationChange.class, Duration.ofSeconds(10));

    private final PeerRequests peers;
    private final List<ServerConfigurator> servers;
    private final Map<String, ConfigurationChange> offered = new ConcurrentHashMap<>();

    private record Outcomes(List<Outcome> outcomes) {
        Outcomes {
            outcomes = List.copyOf(outcomes);
        }
    }

    /// @param servers the servers of this host
    public ConfigurationRequests(PeerRequests peers, List<ServerConfigurator> servers) {
        this.peers = peers;
        this.servers = List.copyOf(servers);
        peers.register(STEP, this::answer);
        peers.register(FETCH, (_, ticket) -> Optional.ofNullable(offered.get(ticket)));
    }

    private static <R extends Record> RequestType<String, R> type(
            String prefix, Class<R> reply, Duration timeout) {
        return new RequestType<>(
                prefix,
                Codec.TEXT,
                OrderJson.codec(reply).withPrefix(PREFIX),
                _ -> "",
                _ -> timeout,
                Tls.REQUIRED);
    }

    /// Checks or applies the change on the servers of these nodes, all at the same time. Blocks, with a limit.
    ///
    /// @param skipped returns the outcomes for a node that has reported none, given the reason
    List<Outcome> run(
            List<NodeId> nodes,
            ConfigurationChange change,
            boolean apply,
            BiFunction<NodeId, String, List<Outcome>> skipped) {
        String ticket = UUID.randomUUID().toString();
        offered.put(ticket, change);
        try {
            List<Outcome> outcomes = new ArrayList<>();
            for (var reply : peers.askAll(nodes, STEP, (apply ? APPLY : CHECK) + " " + ticket)) {
                try {
                    outcomes.addAll(reply.await().outcomes());
                } catch (RequestFailure e) {
                    outcomes.addAll(skipped.apply(reply.node(), describe(reply.node(), e)));
                }
            }
            return outcomes;
        } finally {
            offered.remove(ticket);
        }
    }

    private static String describe(NodeId node, RequestFailure failure) {
        return failure.reason() == Reason.EMPTY_REPLY
                ? "node "
                        + node
                        + " is starting, runs an earlier release, or has peer_tls = 'optional'"
                : String.valueOf(failure.getMessage());
    }

    private Optional<Outcomes> answer(NodeId sender, String request) throws RequestFailure {
        String[] words = request.split(" ", -1);
        if (words.length != 2 || !List.of(CHECK, APPLY).contains(words[0])) {
            return Optional.empty();
        }
        ConfigurationChange change = peers.ask(sender, FETCH, words[1]);
        boolean apply = words[0].equals(APPLY);
        return Optional.of(
                new Outcomes(servers.stream().map(server -> server.run(change, apply)).toList()));
    }
}
