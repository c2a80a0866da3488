package org.pgwatchdog.daemon.peer;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.pgwatchdog.bridge.conf.WatchdogSettings.Protocol;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.message.PeerMessageType;
import org.pgwatchdog.daemon.status.NoticeLog;
import org.pgwatchdog.wire.ProtocolException;
import org.pgwatchdog.wire.auth.PeerAuthentication;
import org.pgwatchdog.wire.heartbeat.HeartbeatCodec;
import org.pgwatchdog.wire.legacy.LegacyGeneration;
import org.pgwatchdog.wire.legacy.LegacyHeartbeatCodec;

/// Recognizes and reports the packets of the watchdog protocol that this node does not use. They would otherwise look like
/// those of a node with a wrong key. The report is all that follows, because a stranger can cause it too. Thread-safe.
///
/// @param own this node's `watchdog_protocol`
public record ProtocolMismatch(
        Protocol own, PeerAuthentication authentication, PeerSecurity.Notices notices) {

    /// The bytes before the JSON document in a packet of the current protocol.
    private static final int HEADER_BYTES = 9;

    /// Closes the connection if its first bytes belong to the other protocol. Must be called after all other handlers are added.
    public void watch(ChannelPipeline pipeline) {
        pipeline.addFirst(
                new ChannelInboundHandlerAdapter() {
                    @Override
                    public void channelRead(ChannelHandlerContext context, Object message) {
                        ByteBuf bytes = (ByteBuf) message;
                        if (isForeign(bytes)
                                && context.channel().remoteAddress()
                                        instanceof InetSocketAddress source) {
                            bytes.release();
                            report(source.getAddress());
                            var _ = context.close();
                        } else {
                            context.fireChannelRead(bytes);
                            pipeline.remove(this);
                        }
                    }
                });
    }

    /// A packet of the old protocol has a fixed size and begins with a small number in four bytes. A connection of the current protocol begins
    /// with ADD NODE.
    private boolean isForeign(ByteBuf bytes) {
        int start = bytes.readerIndex();
        return switch (own) {
            case V4 ->
                    bytes.readableBytes() == LegacyGeneration.G2.packetSize()
                            && bytes.getMedium(start) == 0;
            case V3 ->
                    bytes.readableBytes() > HEADER_BYTES
                            && bytes.getByte(start) == PeerMessageType.ADD_NODE.code()
                            && bytes.getByte(start + HEADER_BYTES) == '{';
        };
    }

    /// Reports a heartbeat that this node cannot read, if it is a valid one of the other protocol.
    ///
    /// @return whether it is
    public boolean explains(InetAddress source, byte[] datagram) {
        try {
            switch (own) {
                case V4 -> new LegacyHeartbeatCodec(authentication).decode(datagram);
                case V3 -> new HeartbeatCodec(authentication).decode(datagram);
            }
        } catch (ProtocolException _) {
            return false;
        }
        report(source);
        return true;
    }

    private void report(InetAddress source) {
        String difference =
                switch (own) {
                    case V4 ->
                            "3.3 and 3.4, but this node uses that of 3.5 and later; to join that node, set watchdog_protocol = '3'";
                    case V3 ->
                            "3.5 and later, but this node uses that of 3.3 and 3.4; to join that node, remove watchdog_protocol = '3'";
                };
        notices.tell(
                NoticeLog.PROTOCOL_MISMATCH,
                NoticeLevel.ERROR,
                "the watchdog at %s uses the watchdog protocol of Pgpool-II %s (see docs/pgpool/legacy.md)"
                        .formatted(source.getHostAddress(), difference));
    }
}
