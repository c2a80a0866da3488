package org.pgwatchdog.daemon.peer;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.pgwatchdog.core.message.NodeInfo;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.message.PeerMessageType;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.wire.peer.PeerMessageCodec;
import org.pgwatchdog.wire.peer.PeerPacket;

/// Holds back what arrives on an outbound connection without TLS until the other side has proved the key. Runs on the
/// mesh's event loop.
///
/// A built-in watchdog does not introduce itself on a connection that it has accepted, but every NODE INFO has a digest.
/// If another packet comes first, this node sends REQUEST INFO, which is answered in every state. The answer may arrive on
/// the peer's own connection. It is then recognized by its random id, which was sent nowhere else.
final class UnverifiedConnections {
    /// How long the answer may take. A built-in watchdog answers late while it runs a command.
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(10);

    /// The number of packets that are held for one connection; one more closes it.
    private static final int HELD_MAX = 64;

    /// The same for their payloads, in bytes.
    private static final int HELD_BYTES_MAX = 1 << 20;

    private final PeerSecurity security;
    private final BiConsumer<PeerConnection, PeerPacket> deliver;
    private final Map<PeerConnection, Challenge> challenges = new LinkedHashMap<>();
    private final SecureRandom random = new SecureRandom();

    private record Challenge(int id, long sentNanos, List<PeerPacket> held) {}

    /// @param deliver receives the packets of a connection once it is verified
    UnverifiedConnections(PeerSecurity security, BiConsumer<PeerConnection, PeerPacket> deliver) {
        this.security = security;
        this.deliver = deliver;
    }

    /// Takes a packet of a connection that is not verified yet.
    void received(
            PeerConnection connection,
            NodeAddress peer,
            PeerPacket packet,
            PeerMessageCodec codec) {
        PeerMessage message = codec.decode(packet);
        if (message instanceof PeerMessage.NodeInformation(NodeInfo info)) {
            if (!codec.isAuthentic(packet)) {
                refuse(connection, PeerSecurity.WRONG_KEY);
            } else if (!info.nodeId().map(peer.id()::equals).orElse(true)) {
                refuse(connection, "it is not node " + peer.id() + "; check its pgpool_node_id");
            } else if (!security.admitsPlaintext(peer, info, connection.remoteAddress())) {
                connection.close("it does not use TLS");
            } else {
                release(connection, PeerConnection.Trust.ofPlaintext(info));
                deliver.accept(connection, packet);
            }
        } else if (packet.typeCode() == PeerMessageType.REJECT.code()
                && connection.wasFirstSent(packet.commandId())) {
            security.refusedBy(peer);
            connection.close("the peer has refused this node");
        } else {
            hold(connection, packet, codec);
        }
    }

    private void hold(PeerConnection connection, PeerPacket packet, PeerMessageCodec codec) {
        Challenge challenge = challenges.get(connection);
        if (challenge == null) {
            int id = 1 + random.nextInt(Integer.MAX_VALUE - 1);
            challenge = new Challenge(id, System.nanoTime(), new ArrayList<>());
            challenges.put(connection, challenge);
            PeerMessage request = new PeerMessage.Plain(PeerMessageType.REQUEST_INFO);
            connection.write(codec.encode(id, request), () -> {});
        }
        List<PeerPacket> held = challenge.held();
        held.add(packet);
        if (held.size() > HELD_MAX
                || held.stream().mapToInt(one -> one.payload().length).sum() > HELD_BYTES_MAX) {
            refuse(connection, "it sends packets without proving wd_authkey");
        }
    }

    /// Checks whether a packet on a verified connection answers the request that was sent on another one.
    void heardOnVerified(PeerConnection verified, PeerPacket packet) {
        if (challenges.isEmpty() || packet.typeCode() != PeerMessageType.NODE_INFO.code()) {
            return;
        }
        Map.copyOf(challenges)
                .forEach((connection, challenge) -> {
                    if (challenge.id() == packet.commandId()
                            && connection.peer().equals(verified.peer())
                            && !verified.isEncrypted()) {
                        release(connection, verified.trust());
                    }
                });
    }

    private void release(PeerConnection connection, PeerConnection.Trust trust) {
        connection.trust(trust);
        Challenge challenge = challenges.remove(connection);
        if (challenge != null) {
            challenge.held().stream()
                    .takeWhile(_ -> connection.isUp())
                    .forEach(packet -> deliver.accept(connection, packet));
        }
    }

    /// Discards what a closed connection has sent.
    void forget(PeerConnection connection) {
        challenges.remove(connection);
    }

    /// Closes the connections whose answer is overdue.
    void sweep(long nowNanos) {
        Map.copyOf(challenges)
                .forEach((connection, challenge) -> {
                    if (nowNanos - challenge.sentNanos() > ANSWER_TIMEOUT.toNanos()) {
                        refuse(connection, "it sends packets without proving wd_authkey");
                    }
                });
    }

    private void refuse(PeerConnection connection, String reason) {
        forget(connection);
        security.failed(connection.remoteAddress(), reason);
        connection.close(reason);
    }
}
