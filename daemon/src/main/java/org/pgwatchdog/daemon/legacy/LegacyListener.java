package org.pgwatchdog.daemon.legacy;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.legacy.LegacyEvent;
import org.pgwatchdog.daemon.peer.PeerSockets;
import org.pgwatchdog.daemon.peer.ProtocolMismatch;
import org.pgwatchdog.wire.ProtocolException;
import org.pgwatchdog.wire.legacy.LegacyGeneration;

/// Accepts the connections of peers. Each connection carries one request. They are served independently, so that a
/// silent or slow peer delays no other. Everything except [#bind] runs on the event loop.
final class LegacyListener {
    /// Maximum number of open inbound connections. One more closes the oldest one whose request is incomplete. If there
    /// is none, the new one is refused.
    private static final int CONNECTIONS_MAX = 256;

    /// How often the time limits are checked.
    private static final Duration SWEEP = Duration.ofMillis(250);

    private final EventLoop loop;
    private final LegacyGeneration generation;
    private final LegacyGate gate;
    private final Predicate<LegacyEvent> core;
    private final Duration answerLimit;
    private final Map<Long, InboundRequest> open = new LinkedHashMap<>();
    private long lastExchange;
    private @Nullable Channel listener;

    /// @param core takes requests; false if it refuses one
    /// @param answerLimit how long the core may take to answer
    LegacyListener(
            EventLoop loop,
            LegacyGeneration generation,
            LegacyGate gate,
            Predicate<LegacyEvent> core,
            Duration answerLimit) {
        this.loop = loop;
        this.generation = generation;
        this.gate = gate;
        this.core = core;
        this.answerLimit = answerLimit;
    }

    /// Opens the listener.
    ///
    /// @return the bound address, with the actual port if port 0 was requested
    /// @throws IOException naming the address that cannot be bound
    InetSocketAddress bind(InetSocketAddress address, ProtocolMismatch mismatch)
            throws IOException {
        Channel bound =
                PeerSockets.listen(
                        loop,
                        address,
                        pipeline -> {
                            new InboundRequest(++lastExchange, this).install(pipeline, generation);
                            mismatch.watch(pipeline);
                        });
        listener = bound;
        var _ =
                loop.scheduleAtFixedRate(
                        this::sweep, SWEEP.toMillis(), SWEEP.toMillis(), TimeUnit.MILLISECONDS);
        return (InetSocketAddress) bound.localAddress();
    }

    /// The connection of a request that waits for its answer; empty if it is closed.
    Optional<InboundRequest> find(long exchange) {
        return Optional.ofNullable(open.get(exchange));
    }

    int size() {
        return open.size();
    }

    /// Accepts no more connections and closes those whose request is unanswered.
    void close() {
        Channel bound = listener;
        if (bound != null) {
            var _ = bound.close();
        }
        for (InboundRequest one : List.copyOf(open.values())) {
            if (one.phase() != InboundRequest.Phase.DONE) {
                one.close("this node is stopping");
            }
        }
    }

    void opened(InboundRequest request) {
        if (open.size() >= CONNECTIONS_MAX) {
            open.values().stream()
                    .filter(one -> one.phase() == InboundRequest.Phase.READING)
                    .findFirst()
                    .orElse(request)
                    .close("more than " + CONNECTIONS_MAX + " connections");
        }
        if (request.phase() == InboundRequest.Phase.READING) {
            open.put(request.exchange(), request);
        }
    }

    void received(InboundRequest request, byte[] packet) {
        try {
            gate.judge(
                    request.exchange(),
                    packet,
                    request.source(),
                    event -> {
                        if (!core.test(event)) {
                            request.close("this node cannot keep up with its events");
                        }
                    });
        } catch (ProtocolException violation) {
            request.close("protocol violation: " + violation.getMessage());
        }
    }

    void closed(InboundRequest request) {
        open.remove(request.exchange());
    }

    private void sweep() {
        long now = System.nanoTime();
        for (InboundRequest one : List.copyOf(open.values())) {
            one.sweep(now, answerLimit.toNanos());
        }
    }
}
