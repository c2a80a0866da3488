package org.pgwatchdog.daemon.legacy;

import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.legacy.LegacyEvent.Failure;
import org.pgwatchdog.core.legacy.message.LegacyMessage;
import org.pgwatchdog.core.legacy.message.PacketKind;

/// The requests to one peer, sent one after the other, because natives serve them that way. START_RECOVERY, whose
/// answer may take minutes, delays the next request only until it is sent. Used on the event loop only.
final class AskQueue {
    private final ArrayDeque<OutboundExchange> waiting = new ArrayDeque<>();
    private final EventLoop loop;
    private final Names names;
    private @Nullable OutboundExchange current;

    /// Whether the current request had to wait. If it times out, that says little about the peer.
    private boolean late;

    /// Whether the peer accepted the connection of the last request that had enough time.
    private boolean taken;

    AskQueue(EventLoop loop, Names names) {
        this.loop = loop;
        this.names = names;
    }

    void add(OutboundExchange exchange) {
        waiting.addLast(exchange);
        exchange.limitTime(loop, () -> expired(exchange));
        next(false);
    }

    /// Handles a time-out. A request that was never sent, or had almost no time left, gets the result of the one before
    /// it.
    private void expired(OutboundExchange exchange) {
        if (exchange == current && !late) {
            taken = exchange.isConnected();
        }
        exchange.fail(
                taken ? Failure.SILENT : Failure.UNREACHABLE,
                "no response within " + exchange.ask().limit().toMillis() + " ms");
    }

    /// Handles a sent request. If its answer may take long, the next request does not wait for it.
    void sent(OutboundExchange exchange) {
        taken = true;
        boolean slow =
                exchange.ask().request() instanceof LegacyMessage.Plain(PacketKind kind)
                        && kind == PacketKind.START_RECOVERY;
        if (slow) {
            ended(exchange);
        }
    }

    void ended(OutboundExchange exchange) {
        if (current == exchange) {
            current = null;
            next(true);
        }
    }

    private void next(boolean waited) {
        while (current == null && !waiting.isEmpty()) {
            OutboundExchange exchange = waiting.removeFirst();
            if (!exchange.isEnded()) {
                current = exchange;
                late = waited;
                taken &= waited;
                String host = exchange.ask().to().host();
                names.resolve(
                        host,
                        address -> exchange.connect(loop, address),
                        () ->
                                exchange.fail(
                                        Failure.UNREACHABLE,
                                        "host name \"" + host + "\" is unknown"));
            }
        }
    }
}
