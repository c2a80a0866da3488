package org.pgwatchdog.daemon.legacy;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.daemon.peer.PeerSockets;
import org.pgwatchdog.wire.legacy.LegacyGeneration;
import org.pgwatchdog.wire.legacy.LegacyPacketDecoder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One connection of a peer, which sends one request and gets one answer. Used on the event loop only.
final class InboundRequest extends SimpleChannelInboundHandler<byte[]> {
    private static final Logger LOG = LoggerFactory.getLogger(InboundRequest.class);

    /// Time limit from the connection to the last byte of the request. Natives send it at once.
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);

    /// How long the connection stays open for the peer to read the answer.
    static final Duration LINGER = Duration.ofSeconds(2);

    private final long exchange;
    private final LegacyListener owner;
    private final long openedNanos = System.nanoTime();
    private long doneNanos;
    private Phase phase = Phase.READING;
    private @Nullable Channel channel;

    /// The progress of the request.
    enum Phase {
        /// The request is not complete yet.
        READING,
        /// The request was passed to the core.
        ASKED,
        /// The request was answered, or the connection is about to close.
        DONE
    }

    InboundRequest(long exchange, LegacyListener owner) {
        this.exchange = exchange;
        this.owner = owner;
    }

    void install(ChannelPipeline pipeline, LegacyGeneration generation) {
        pipeline.addLast(new LegacyPacketDecoder(generation), this);
    }

    long exchange() {
        return exchange;
    }

    Phase phase() {
        return phase;
    }

    /// The peer's numeric address without the port, so that a problem is reported once per host.
    String source() {
        return channel != null && channel.remoteAddress() instanceof InetSocketAddress socket
                ? socket.getAddress().getHostAddress()
                : "unknown";
    }

    /// Sends the answer and closes the connection.
    void answer(byte[] packet) {
        finish();
        Channel open = channel;
        if (open != null) {
            open.writeAndFlush(Unpooled.wrappedBuffer(packet))
                    .addListener(ChannelFutureListener.CLOSE);
        }
    }

    void close(String reason) {
        LOG.debug("connection from {} is closed: {}", source(), reason);
        finish();
        Channel open = channel;
        if (open != null) {
            var _ = open.close();
        }
    }

    private void finish() {
        phase = Phase.DONE;
        doneNanos = System.nanoTime();
    }

    /// Closes the connection if its time limit is over.
    ///
    /// @param answerNanos how long the core may take to answer
    void sweep(long nowNanos, long answerNanos) {
        switch (phase) {
            case READING -> {
                if (nowNanos - openedNanos > REQUEST_TIMEOUT.toNanos()) {
                    close("timed out waiting for a complete request");
                }
            }
            case ASKED -> {
                if (nowNanos - openedNanos > answerNanos) {
                    close("timed out waiting for the response");
                }
            }
            case DONE -> {
                if (nowNanos - doneNanos > LINGER.toNanos()) {
                    close("the peer does not read the response");
                }
            }
        }
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        channel = context.channel();
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        owner.opened(this);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, byte[] packet) {
        if (phase == Phase.READING) {
            phase = Phase.ASKED;
            owner.received(this, packet);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        owner.closed(this);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        close(PeerSockets.reasonOf(cause));
    }
}
