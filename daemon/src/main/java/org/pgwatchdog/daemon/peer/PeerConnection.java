package org.pgwatchdog.daemon.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.DecoderException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.event.LinkSide;
import org.pgwatchdog.core.message.NodeInfo;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.wire.ProtocolException;
import org.pgwatchdog.wire.peer.OrderPackets;
import org.pgwatchdog.wire.peer.PeerPacket;
import org.pgwatchdog.wire.peer.PeerPacketDecoder;
import org.pgwatchdog.wire.peer.PeerPacketEncoder;

/// One TCP connection to or from a peer: framing, the watch over unfinished packets and stuck writes,
/// and its end, which is told exactly once. Lives on the mesh's event loop.
///
/// An outbound connection knows its peer from the start; an inbound one learns it by [#identify].
final class PeerConnection extends SimpleChannelInboundHandler<PeerPacket> {
    /// Bytes before a packet's payload (protocol v4, 3.1).
    private static final int HEADER_LENGTH = 9;

    /// Bytes a peer may leave unread on our side before its connection is closed.
    static final int UNSENT_BYTES_MAX = 1 << 20;

    /// How long a good-bye or a refusal may take to be sent before the connection is cut.
    static final Duration LINGER = Duration.ofSeconds(2);

    /// How long a packet may take from its first byte to its last. Natives give up after 1 s without
    /// a byte, but then stand still for that long; we do not.
    private static final Duration PACKET_TIMEOUT = Duration.ofSeconds(5);

    /// How long the connection and its TLS handshake may take. The kernel accepts connections for a frozen process, too.
    private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(6);

    /// How long the oldest unsent byte may wait.
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(10);

    /// The last packet before a process that keeps running closes a connection. Earlier releases ignore it as an unknown command.
    private static final byte[] CLOSING = "closing".getBytes(StandardCharsets.US_ASCII);

    private final LinkSide side;
    private final Owner owner;
    private final long openedNanos = System.nanoTime();
    private @Nullable NodeId peer;
    private @Nullable Channel channel;
    private String closeReason = "closed by the peer";
    private long unreadBytes;
    private long packetBeganNanos;
    private int pendingWrites;
    private long writeProgressNanos;
    private boolean closing;

    /// Whether a packet has arrived, and the last one was not [#CLOSING].
    private boolean expectsMore;

    private Trust trust = Trust.NONE;
    private @Nullable TlsHandler tls;
    private @Nullable Integer firstSentId;

    /// What the other side may do.
    enum Trust {
        /// Nothing, because it has not proved the key.
        NONE,
        /// What the built-in watchdog of Pgpool-II can do.
        BUILTIN,
        /// Everything, including votes, permits and commands for the databases.
        FULL;

        /// The trust in a peer that has introduced itself without TLS.
        static Trust ofPlaintext(NodeInfo info) {
            return info.extension().isPresent() ? FULL : BUILTIN;
        }
    }

    /// What the mesh does with the happenings of a connection.
    interface Owner {
        void opened(PeerConnection connection);

        void received(PeerConnection connection, PeerPacket packet);

        void closed(PeerConnection connection, String reason);

        /// Whether the peer must be told that the end of this connection is not the exit of this process.
        boolean announcesClosing(PeerConnection connection);
    }

    PeerConnection(LinkSide side, @Nullable NodeId peer, Owner owner) {
        this.side = side;
        this.peer = peer;
        this.owner = owner;
    }

    /// Sets up a new channel's pipeline.
    void install(ChannelPipeline pipeline) {
        pipeline.addLast(new ByteCount(), new PeerPacketDecoder(), new PeerPacketEncoder(), this);
    }

    /// Puts TLS below the packets. No byte may have been read or written yet.
    void encrypt(ChannelPipeline pipeline, TlsHandler handler) {
        tls = handler;
        pipeline.addBefore(pipeline.context(ByteCount.class).name(), null, handler);
    }

    boolean isEncrypted() {
        return tls != null;
    }

    /// The node that has completed the TLS handshake of this connection.
    Optional<NodeId> tlsPeer() {
        return Optional.ofNullable(tls).flatMap(TlsHandler::authenticatedPeer);
    }

    /// Whether the other end has proved the key without claiming to be a node.
    boolean isGuest() {
        return tls != null && tls.isAuthenticatedGuest();
    }

    Trust trust() {
        return trust;
    }

    void trust(Trust earned) {
        trust = earned;
    }

    /// Whether the first packet that this node has sent here had this id.
    boolean wasFirstSent(int commandId) {
        return firstSentId != null && firstSentId == commandId;
    }

    LinkSide side() {
        return side;
    }

    Optional<NodeId> peer() {
        return Optional.ofNullable(peer);
    }

    void identify(NodeId node) {
        peer = node;
    }

    /// True while packets may be written.
    boolean isUp() {
        return channel != null && channel.isActive() && !closing;
    }

    /// The numeric address of the other end, without zone.
    String remoteAddress() {
        if (channel != null && channel.remoteAddress() instanceof InetSocketAddress socket) {
            return textOf(socket.getAddress());
        }
        return "unknown";
    }

    /// An address in the form of [#remoteAddress].
    static String textOf(InetAddress address) {
        String text = address.getHostAddress();
        int zone = text.indexOf('%');
        return zone < 0 ? text : text.substring(0, zone);
    }

    long ageNanos(long nowNanos) {
        return nowNanos - openedNanos;
    }

    /// Writes one packet; `onFailure` is run if it could not be handed to the system.
    void write(PeerPacket packet, Runnable onFailure) {
        if (channel == null || closing) {
            onFailure.run();
            return;
        }
        if (firstSentId == null) {
            firstSentId = packet.commandId();
        }
        if (pendingWrites++ == 0) {
            writeProgressNanos = System.nanoTime();
        }
        channel.writeAndFlush(packet)
                .addListener(future -> {
                    pendingWrites--;
                    writeProgressNanos = System.nanoTime();
                    if (!future.isSuccess()) {
                        close("write failed: " + PeerSockets.reasonOf(future.cause()));
                        onFailure.run();
                    }
                });
    }

    /// Cuts the connection now.
    void close(String reason) {
        if (!closing) {
            closeReason = reason;
            closing = true;
            announceClosing();
        }
        if (channel != null) {
            var _ = channel.close();
        }
    }

    /// Until the kernel has the announcement, closing the socket resets the connection, which proves nothing either.
    private void announceClosing() {
        Channel open = channel;
        if (open == null
                || !open.isActive()
                || firstSentId == null
                || !owner.announcesClosing(this)) {
            return;
        }
        open.config().setOption(ChannelOption.SO_LINGER, 0);
        open.writeAndFlush(new PeerPacket(OrderPackets.ORDER, 0, CLOSING))
                .addListener(written -> {
                    if (written.isSuccess() && open.isOpen()) {
                        open.config().setOption(ChannelOption.SO_LINGER, -1);
                    }
                });
    }

    /// Whether a connection that has ended shows the exit of the peer's process: its kernel has sent a FIN that the process had not
    /// announced. A firewall can reset or refuse a connection, but it does not end one in this way.
    boolean showsExit() {
        return expectsMore && !closing;
    }

    /// Ends the connection once what was written is sent, or after [#LINGER].
    void closeAfterFlush(String reason) {
        if (channel == null || closing) {
            return;
        }
        closeReason = reason;
        closing = true;
        announceClosing();
        Channel ending = channel;
        ending.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        var _ =
                ending.eventLoop()
                        .schedule(
                                () -> {
                                    var _ = ending.close();
                                },
                                LINGER.toMillis(),
                                TimeUnit.MILLISECONDS);
    }

    /// Closes the connection if the TLS handshake, a packet or a write has taken too long.
    void sweep(long nowNanos) {
        if (tls != null
                && ageNanos(nowNanos) > HANDSHAKE_TIMEOUT.toNanos()
                && tls.abandonHandshake()) {
            close("the TLS handshake did not complete");
        } else if (unreadBytes > 0 && nowNanos - packetBeganNanos > PACKET_TIMEOUT.toNanos()) {
            close("a packet was still unfinished after " + PACKET_TIMEOUT.toSeconds() + " s");
        } else if (pendingWrites > 0 && nowNanos - writeProgressNanos > WRITE_TIMEOUT.toNanos()) {
            close(
                    "nothing could be written for "
                            + WRITE_TIMEOUT.toSeconds()
                            + " s: the peer does not read");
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
    protected void channelRead0(ChannelHandlerContext context, PeerPacket packet) {
        unreadBytes -= HEADER_LENGTH + packet.payload().length;
        packetBeganNanos = System.nanoTime();
        expectsMore =
                packet.typeCode() != OrderPackets.ORDER
                        || !Arrays.equals(packet.payload(), CLOSING);
        if (!closing && expectsMore) {
            owner.received(this, packet);
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (!context.channel().isWritable()) {
            close("more than " + UNSENT_BYTES_MAX + " bytes are unsent: the peer does not read");
        }
        context.fireChannelWritabilityChanged();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        owner.closed(this, closeReason);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        Throwable root =
                cause instanceof DecoderException && cause.getCause() != null
                        ? cause.getCause()
                        : cause;
        String what = root instanceof ProtocolException ? "protocol violation: " : "";
        close(what + PeerSockets.reasonOf(root));
    }

    /// Counts what arrives before the decoder sees it: bytes that no packet has taken yet are an
    /// unfinished packet.
    private final class ByteCount extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (message instanceof ByteBuf bytes) {
                if (unreadBytes == 0) {
                    packetBeganNanos = System.nanoTime();
                }
                unreadBytes += bytes.readableBytes();
            }
            context.fireChannelRead(message);
        }
    }
}
