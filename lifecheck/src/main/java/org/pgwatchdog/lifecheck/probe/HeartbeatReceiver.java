package org.pgwatchdog.lifecheck.probe;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramPacket;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiPredicate;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.lifecheck.HeartbeatDestination;
import org.pgwatchdog.lifecheck.HeartbeatDialect;
import org.pgwatchdog.lifecheck.HeartbeatSettings;
import org.pgwatchdog.lifecheck.LifecheckLimits;
import org.pgwatchdog.lifecheck.TimeSource;
import org.pgwatchdog.wire.ProtocolException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Receives heartbeats. It checks each datagram, finds the sending node, and passes the heartbeat on with its time of
/// arrival. Invalid datagrams are counted and logged at limited intervals. Runs on the heartbeat event loop.
public final class HeartbeatReceiver implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HeartbeatReceiver.class);

    private final CopyOnWriteArrayList<NodeAddress> peers;
    private final HeartbeatDialect dialect;
    private final TimeSource time;
    private final HeartbeatCounters counters;
    private final Sink sink;
    private final Complaints complaints;
    private final List<Channel> channels = new ArrayList<>();
    private volatile BiPredicate<InetAddress, byte[]> explainer = (_, _) -> false;
    private volatile BiPredicate<NodeId, InetAddress> ignored = (_, _) -> false;

    public HeartbeatReceiver(
            HeartbeatSettings settings,
            List<NodeAddress> peers,
            TimeSource time,
            HeartbeatCounters counters,
            Sink sink) {
        this.peers = new CopyOnWriteArrayList<>(peers);
        this.dialect = settings.dialect();
        this.time = time;
        this.counters = counters;
        this.sink = sink;
        this.complaints = new Complaints(time, LifecheckLimits.LOG_REPEAT);
    }

    /// Opens a socket for each address; an empty host or `*` binds every local address.
    ///
    /// @throws IOException if one cannot be opened; [#close] closes those opened before
    public void open(DatagramSockets sockets, List<HeartbeatDestination> listen)
            throws IOException {
        for (HeartbeatDestination place : listen) {
            boolean any = place.host().isEmpty() || place.host().equals("*");
            InetSocketAddress address =
                    any
                            ? new InetSocketAddress(place.port())
                            : new InetSocketAddress(place.host(), place.port());
            if (address.isUnresolved()) {
                throw new UnknownHostException(
                        "cannot listen for heartbeats on '" + place.host() + "': unknown host");
            }
            channels.add(sockets.receiver(address, place.device(), new Reader()));
        }
    }

    /// Discards the heartbeats that certain addresses send in the name of a node. Thread-safe.
    public void ignore(BiPredicate<NodeId, InetAddress> senders) {
        ignored = senders;
    }

    /// Passes each datagram that cannot be decoded to `given`, which returns true if it has reported the cause. Thread-safe.
    public void explainRejected(BiPredicate<InetAddress, byte[]> given) {
        explainer = given;
    }

    /// Adds a peer. Thread-safe.
    public void add(NodeAddress peer) {
        peers.addIfAbsent(peer);
    }

    /// Removes a peer. Thread-safe.
    public void remove(NodeAddress peer) {
        peers.remove(peer);
    }

    /// The local addresses of the sockets, in the order of the settings.
    public List<InetSocketAddress> addresses() {
        return channels.stream()
                .map(channel -> (InetSocketAddress) channel.localAddress())
                .toList();
    }

    @Override
    public void close() {
        channels.forEach(channel -> channel.close().awaitUninterruptibly());
        channels.clear();
    }

    private void read(ByteBuf content, InetSocketAddress source, MonotonicTime now) {
        byte[] datagram = ByteBufUtil.getBytes(content);
        if (!dialect.hasSize(datagram.length)) {
            rejectUndecoded(RejectReason.SIZE, source, datagram, datagram.length + " bytes");
            return;
        }
        HeartbeatDialect.Sign heartbeat;
        try {
            heartbeat = dialect.decode(datagram);
        } catch (ProtocolException e) {
            rejectUndecoded(reasonOf(datagram), source, datagram, String.valueOf(e.getMessage()));
            return;
        }
        Optional<NodeId> peer = peerOf(heartbeat, source);
        if (peer.isEmpty()) {
            reject(
                    RejectReason.UNKNOWN_SENDER,
                    source,
                    "no node has host name '"
                            + heartbeat.from()
                            + "' or this address with pgpool port "
                            + heartbeat.pgpoolPort());
            return;
        }
        if (ignored.test(peer.get(), source.getAddress())) {
            counters.countRejected(RejectReason.UNKNOWN_SENDER);
            return;
        }
        dialect.heard(peer.get(), heartbeat);
        dialect.heardAt(source.getAddress(), datagram.length);
        if (heartbeat.alive() && !sink.accept(peer.get(), heartbeat.sendMicros(), now)) {
            reject(RejectReason.OVERLOAD, source, "the life check is overloaded");
        }
    }

    /// The reason for a datagram whose decoding failed. If its fields are readable, it was signed with another key;
    /// otherwise it is malformed.
    private RejectReason reasonOf(byte[] datagram) {
        return dialect.isReadable(datagram) ? RejectReason.AUTHENTICATION : RejectReason.MALFORMED;
    }

    private Optional<NodeId> peerOf(HeartbeatDialect.Sign heartbeat, InetSocketAddress source) {
        String address = NetUtil.toAddressString(source.getAddress());
        for (NodeAddress peer : peers) {
            if (dialect.isFrom(peer, heartbeat, address)) {
                return Optional.of(peer.id());
            }
        }
        return Optional.empty();
    }

    private void rejectUndecoded(
            RejectReason reason, InetSocketAddress source, byte[] datagram, String why) {
        if (explainer.test(source.getAddress(), datagram)) {
            counters.countRejected(RejectReason.MALFORMED);
        } else {
            reject(reason, source, why);
        }
    }

    private void reject(RejectReason reason, InetSocketAddress source, String why) {
        counters.countRejected(reason);
        complaints
                .mayLog(reason.name())
                .ifPresent(omitted ->
                        LOG.warn(
                                "heartbeat rejected reason={} source={} why=\"{}\"" + " omitted={}",
                                reason,
                                source,
                                why,
                                omitted));
    }

    /// Receives the valid heartbeats on the event loop; must not block.
    public interface Sink {
        /// Handles an authentic heartbeat of a known peer.
        ///
        /// @param sendMicros the sender's time in microseconds since 1970
        /// @return false if the queue is full
        boolean accept(NodeId peer, long sendMicros, MonotonicTime receivedAt);
    }

    @ChannelHandler.Sharable
    private final class Reader extends SimpleChannelInboundHandler<DatagramPacket> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, DatagramPacket packet) {
            read(packet.content(), packet.sender(), time.now());
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            complaints
                    .mayLog("socket")
                    .ifPresent(_ -> LOG.warn("an operation on the heartbeat socket failed", cause));
        }
    }
}
