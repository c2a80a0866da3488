package org.pgwatchdog.daemon.legacy;

import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.legacy.LegacyEffect;
import org.pgwatchdog.core.legacy.LegacyEvent;
import org.pgwatchdog.core.legacy.message.LegacyMessage;
import org.pgwatchdog.core.legacy.message.MemberIdentity;
import org.pgwatchdog.daemon.peer.ProtocolMismatch;
import org.pgwatchdog.daemon.peer.SafeExecutor;
import org.pgwatchdog.wire.legacy.LegacyPacketCodec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// All TCP connections between this node and its legacy peers (protocol v3, chapter 2). Each connection carries one
/// request, from a peer or from this node.
///
/// One event loop owns all connections and all state. The public methods are thread-safe and only queue work. Nothing
/// blocks the loop, and no peer can delay another.
public final class LegacyPeers implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LegacyPeers.class);

    /// How much longer than `recovery_timeout` a request may wait for the core's answer. Only START_RECOVERY takes that
    /// long.
    private static final Duration ANSWER_SLACK = Duration.ofSeconds(5);

    private final EventLoop loop;
    private final SafeExecutor guarded;
    private final LegacyPacketCodec codec;
    private final LegacySendTimes times = new LegacySendTimes(InstantSource.system());
    private final Predicate<LegacyEvent> core;
    private final LegacyListener listener;
    private final Names names;
    private final Optional<AnswerGate> answers;
    private final Map<MemberIdentity, AskQueue> queues = new TreeMap<>();
    private final List<OutboundExchange> underWay = new ArrayList<>();

    /// The configuration that all nodes must share.
    ///
    /// @param signed whether a key is configured
    /// @param recoveryTimeout `recovery_timeout`: how long an answer may take
    public record Terms(boolean signed, Duration recoveryTimeout) {}

    /// @param core takes events; false if it refuses one
    /// @param keyless is told about a peer whose answers are ignored because it has no key
    /// @param onFault is called if this class fails
    public LegacyPeers(
            EventLoop loop,
            LegacyPacketCodec codec,
            Terms terms,
            Predicate<LegacyEvent> core,
            Consumer<MemberIdentity> keyless,
            Consumer<Throwable> onFault) {
        this.answers =
                terms.signed() && codec.generation().signs()
                        ? Optional.of(new AnswerGate(this::begin, this::tell, keyless))
                        : Optional.empty();
        this.loop = loop;
        this.guarded = new SafeExecutor(loop, onFault);
        this.codec = codec;
        this.core = core;
        this.names = new Names(loop);
        this.listener =
                new LegacyListener(
                        loop,
                        codec.generation(),
                        new LegacyGate(
                                codec,
                                terms.signed(),
                                times,
                                new SignedTimeSearch(codec, guarded::run, System::nanoTime)),
                        core,
                        terms.recoveryTimeout().plus(ANSWER_SLACK));
    }

    /// Starts to listen.
    ///
    /// @return the bound address, with the actual port if port 0 was requested
    /// @throws IOException naming the address that cannot be bound
    public InetSocketAddress listen(InetSocketAddress address, ProtocolMismatch mismatch)
            throws IOException {
        return listener.bind(address, mismatch);
    }

    /// Sends a request to a peer, after the earlier ones to the same peer. The result is an `Answered` or `AskFailed`
    /// event.
    public void ask(LegacyEffect.Ask ask) {
        guarded.run(() -> begin(ask));
    }

    private void begin(LegacyEffect.Ask ask) {
        OutboundExchange exchange = new OutboundExchange(ask, codec, times, this);
        underWay.add(exchange);
        queueOf(ask.to()).add(exchange);
    }

    /// Answers a request and closes its connection.
    public void answer(long exchange, LegacyMessage answer) {
        guarded.run(() -> {
            byte[] packet = codec.encodeAnswer(answer);
            listener.find(exchange).ifPresent(request -> request.answer(packet));
        });
    }

    /// Closes a request's connection without an answer.
    public void close(long exchange) {
        guarded.run(() -> listener.find(exchange).ifPresent(request -> request.close("refused")));
    }

    /// The number of open inbound connections, and of requests in progress to peers.
    public CompletableFuture<Census> census() {
        CompletableFuture<Census> answer = new CompletableFuture<>();
        guarded.run(() -> answer.complete(new Census(listener.size(), underWay.size())));
        return answer;
    }

    /// The number of connections by direction.
    public record Census(int inbound, int outbound) {}

    /// Called when the request is sent.
    void sent(OutboundExchange exchange) {
        queueOf(exchange.ask().to()).sent(exchange);
    }

    void ended(OutboundExchange exchange, LegacyEvent outcome) {
        underWay.remove(exchange);
        answers.ifPresentOrElse(gate -> gate.ended(exchange.ask(), outcome), () -> tell(outcome));
        queueOf(exchange.ask().to()).ended(exchange);
    }

    private void tell(LegacyEvent outcome) {
        if (!core.test(outcome)) {
            LOG.debug("the core did not accept {}", outcome);
        }
    }

    /// Closes the listener and cancels all waiting requests. Answers that are already written are still sent, within
    /// [InboundRequest#LINGER].
    @Override
    public void close() {
        CompletableFuture<@Nullable Void> emptied = new CompletableFuture<>();
        guarded.run(() -> {
            listener.close();
            for (OutboundExchange one : List.copyOf(underWay)) {
                one.fail(LegacyEvent.Failure.UNREACHABLE, "this node is stopping");
            }
            tellWhenEmpty(emptied);
        });
        emptied.orTimeout(InboundRequest.LINGER.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(_ -> null)
                .join();
    }

    private void tellWhenEmpty(CompletableFuture<@Nullable Void> emptied) {
        if (listener.size() == 0 || emptied.isDone()) {
            emptied.complete(null);
        } else {
            var _ = loop.schedule(() -> tellWhenEmpty(emptied), 10, TimeUnit.MILLISECONDS);
        }
    }

    private AskQueue queueOf(MemberIdentity peer) {
        return queues.computeIfAbsent(peer, _ -> new AskQueue(loop, names));
    }
}
