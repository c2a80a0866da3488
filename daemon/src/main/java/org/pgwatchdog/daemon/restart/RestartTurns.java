package org.pgwatchdog.daemon.restart;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.daemon.peer.PeerRequests;
import org.pgwatchdog.daemon.peer.PendingReply;
import org.pgwatchdog.daemon.peer.RequestFailure;
import org.pgwatchdog.daemon.peer.RequestType;
import org.pgwatchdog.daemon.peer.RequestType.Codec;
import org.pgwatchdog.daemon.peer.RequestType.Tls;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets the nodes restart one at a time, so that simultaneous upgrades keep the quorum. Thread-safe.
///
/// A node first marks itself as busy, and then asks the others. Of two nodes that do so at the same time, at least one therefore sees
/// the other and tries again later. The node that has the turn announces it before it exits, because it cannot answer afterwards.
public final class RestartTurns {
    private static final Logger LOG = LoggerFactory.getLogger(RestartTurns.class);

    /// The longest wait. Together with the time for the stop, it must stay below `TimeoutStopSec` of the unit.
    public static final Duration LIMIT = Duration.ofSeconds(40);

    /// How long the others wait for a node that has announced its restart and does not answer.
    private static final Duration ABSENCE = Duration.ofSeconds(20);

    private static final Duration ANSWER_MAX = Duration.ofSeconds(2);
    private static final int PAUSE_MILLIS = 100;
    private static final String PREFIX = "restart-turn ";

    /// The request says whether the sender takes the turn, and the reply whether the receiver is busy.
    private static final RequestType<Boolean, Boolean> TURN =
            new RequestType<>(
                    PREFIX,
                    new Codec<>(takes -> takes ? "take" : "ask", "take"::equals),
                    new Codec<Boolean>(busy -> busy ? "busy" : "idle", "busy"::equals)
                            .withPrefix(PREFIX),
                    _ -> "",
                    _ -> ANSWER_MAX,
                    Tls.OPTIONAL);

    private final PeerRequests peers;
    private final Supplier<List<NodeId>> reachable;
    private final Map<NodeId, TimeLimit> announced = new ConcurrentHashMap<>();
    private volatile boolean joining = true;
    private volatile boolean claiming;

    /// @param reachable returns the other nodes that can get requests now
    public RestartTurns(PeerRequests peers, Supplier<List<NodeId>> reachable) {
        this.peers = peers;
        this.reachable = reachable;
        peers.register(
                TURN,
                (sender, takes) -> {
                    if (takes) {
                        announced.put(sender, new TimeLimit(ABSENCE));
                    }
                    return Optional.of(joining || claiming);
                });
    }

    /// Ends the turn of the previous process, because this one has joined the cluster.
    public void joined() {
        joining = false;
    }

    /// Waits until no other node is restarting, and takes the turn. After the limit, it takes the turn in any case.
    ///
    /// @return whether no other node is restarting
    public boolean take(Duration limit) {
        var time = new TimeLimit(limit);
        Set<NodeId> ahead = claim();
        if (!ahead.isEmpty()) {
            LOG.info(
                    "the restart waits for at most {} s, because nodes {} are restarting",
                    limit.toSeconds(),
                    ahead);
        }
        while (!ahead.isEmpty() && !time.spent() && standBack()) {
            ahead = claim();
        }
        if (!ahead.isEmpty()) {
            LOG.warn("restarting although nodes {} have not joined the cluster again", ahead);
        }
        var _ = askAll(true);
        return ahead.isEmpty();
    }

    private boolean standBack() {
        claiming = false;
        return Waits.sleep(
                Duration.ofMillis(
                        ThreadLocalRandom.current().nextLong(PAUSE_MILLIS, 4L * PAUSE_MILLIS)));
    }

    /// Returns the nodes for which this one has to wait.
    private Set<NodeId> claim() {
        claiming = true;
        Set<NodeId> ahead = new TreeSet<>();
        askAll(false)
                .forEach((node, busy) -> {
                    if (busy) {
                        ahead.add(node);
                    } else {
                        announced.remove(node);
                    }
                });
        announced.values().removeIf(TimeLimit::spent);
        ahead.addAll(announced.keySet());
        return ahead;
    }

    private Map<NodeId, Boolean> askAll(boolean takes) {
        Map<NodeId, Boolean> answers = new TreeMap<>();
        for (PendingReply<Boolean> reply : peers.askAll(reachable.get(), TURN, takes)) {
            try {
                answers.put(reply.node(), reply.await());
            } catch (RequestFailure e) {
                LOG.debug(
                        "node {} is absent or runs an earlier release: {}",
                        reply.node(),
                        e.getMessage());
            }
        }
        return answers;
    }
}
