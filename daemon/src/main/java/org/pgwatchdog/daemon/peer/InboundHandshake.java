package org.pgwatchdog.daemon.peer;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.pgwatchdog.core.PeerAdmission;
import org.pgwatchdog.core.message.NodeInfo;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.message.PeerMessageType;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.WatchdogConfig;
import org.pgwatchdog.daemon.logging.RepeatLimit;
import org.pgwatchdog.wire.peer.PeerMessageCodec;
import org.pgwatchdog.wire.peer.PeerPacket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Judges the first packet of each inbound connection (protocol v4, 3.6). Lives on the mesh's event
/// loop.
final class InboundHandshake {
    private static final Logger LOG = LoggerFactory.getLogger(InboundHandshake.class);

    private final UnidentifiedConnections gate = new UnidentifiedConnections();
    private final RepeatLimit repeats;
    private final PeerSecurity security;
    private final RepeatLimit lasting =
            RepeatLimit.ofLasting(Duration.ofHours(1), Duration.ofMinutes(3));
    private WatchdogConfig config;

    sealed interface Verdict {}

    /// @param opened its ADD NODE with what it says beside
    record Welcome(NodeId peer, NodeInfo info, PeerMessageCodec.Opened opened) implements Verdict {}

    /// Left open and unserved.
    record Ignored() implements Verdict {}

    /// To be closed.
    ///
    /// @param answer whether REJECT goes out first
    record TurnedAway(String reason, boolean answer) implements Verdict {}

    InboundHandshake(WatchdogConfig config, RepeatLimit repeats, PeerSecurity security) {
        this.security = security;
        this.config = config;
        this.repeats = repeats;
    }

    UnidentifiedConnections gate() {
        return gate;
    }

    void reconfigure(WatchdogConfig newConfig) {
        config = newConfig;
    }

    /// Sets up the pipeline of an accepted connection, whose first byte shows whether it uses TLS.
    void install(PeerConnection connection, ChannelPipeline pipeline) {
        connection.install(pipeline);
        if (!security.hasKey()) {
            return;
        }
        pipeline.addFirst(
                new ChannelInboundHandlerAdapter() {
                    @Override
                    public void channelRead(ChannelHandlerContext context, Object message) {
                        ByteBuf bytes = (ByteBuf) message;
                        if (bytes.getByte(bytes.readerIndex()) == PeerTls.HANDSHAKE_RECORD) {
                            connection.encrypt(pipeline, serverFor(connection));
                        }
                        context.fireChannelRead(bytes);
                        pipeline.remove(this);
                    }
                });
    }

    /// A TLS client that does not claim to be a node, such as a port scanner, is not reported.
    private TlsHandler serverFor(PeerConnection connection) {
        PeerTls.Session session = security.tls().server();
        return new TlsHandler(
                session,
                result -> {
                    if (result instanceof TlsHandler.Failed(var reason)
                            && (session.peer().isPresent() || session.isGuest())) {
                        security.failed(connection.remoteAddress(), reason);
                    }
                });
    }

    Verdict judge(PeerConnection connection, PeerPacket packet, PeerMessageCodec codec) {
        if (!gate.isUnidentified(connection)) {
            return new Ignored(); // It announced our own id before.
        }
        String source = connection.remoteAddress();
        if (packet.typeCode() != PeerMessageType.ADD_NODE.code()) {
            return turnAway(source, "its first packet is not ADD NODE", false);
        }
        PeerMessageCodec.Opened opened = codec.open(packet);
        if (!(opened.message() instanceof PeerMessage.AddNode(NodeInfo info))) {
            return turnAway(source, "its ADD NODE is malformed", true);
        }
        boolean authentic = codec.isAuthentic(packet);
        return switch (PeerAdmission.decide(config, source, info, authentic)) {
            case PeerAdmission.Admit(NodeId peer) ->
                    admit(connection, new Welcome(peer, info, opened));
            case PeerAdmission.OwnId(String reason) -> {
                gate.announcedOwnId(connection);
                warn(source, reason);
                yield new Ignored();
            }
            case PeerAdmission.Refuse(String reason) when !authentic -> {
                security.failed(source, PeerSecurity.WRONG_KEY);
                yield new TurnedAway(reason, true);
            }
            case PeerAdmission.Refuse(String reason) ->
                    turnAway(
                            source,
                            reason
                                    + "; if it belongs to this cluster, give both nodes the"
                                    + " same hostnameN, wd_portN and pgpool_portN for it",
                            true);
        };
    }

    private Verdict admit(PeerConnection connection, Welcome welcome) {
        String source = connection.remoteAddress();
        if (connection.isEncrypted() && !connection.tlsPeer().equals(Optional.of(welcome.peer()))) {
            return turnAway(
                    source, "its TLS handshake and its ADD NODE name different nodes", true);
        }
        NodeAddress peer =
                config.remotes().stream()
                        .filter(node -> node.id().equals(welcome.peer()))
                        .findFirst()
                        .orElseThrow();
        if (!connection.isEncrypted() && !security.admitsPlaintext(peer, welcome.info(), source)) {
            // A built-in watchdog that receives REJECT while it starts exits together with its
            // Pgpool-II.
            return new TurnedAway("it does not use TLS", false);
        }
        connection.trust(
                connection.isEncrypted() || !security.hasKey()
                        ? PeerConnection.Trust.FULL
                        : PeerConnection.Trust.ofPlaintext(welcome.info()));
        gate.identified(connection);
        return welcome;
    }

    private Verdict turnAway(String source, String reason, boolean answer) {
        warn(source, "refused a connection from " + source + ": " + reason);
        return new TurnedAway(reason, answer);
    }

    /// One line per source and minute, whatever it says: what a stranger sends must not fill the log. The
    /// same line again once an hour while it lasts: a refused node tries every few seconds.
    private void warn(String source, String line) {
        if (repeats.admit(source).isEmpty()) {
            return;
        }
        OptionalLong heldBack = lasting.admit(line);
        if (heldBack.isEmpty()) {
            return;
        }
        if (heldBack.getAsLong() > 0) {
            LOG.warn("{} (repeated since the last message)", line);
        } else {
            LOG.warn("{}", line);
        }
    }
}
