package org.pgwatchdog.daemon.peer;

import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.message.PeerMessageType;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.wire.peer.PeerMessageCodec;
import org.pgwatchdog.wire.peer.PeerPacket;

/// Decides whether an authenticated connection from a new address belongs to a peer or to a clone of its host. Runs on the
/// mesh's event loop.
///
/// A clone has the key and the node ID, and the clone of a running machine even has the same process. The address alone
/// proves nothing either, because of NAT and hosts with several addresses. So this node sends REQUEST INFO to the established
/// peer. Every watchdog, including the built-in one, answers on the connection that it has opened last. If the answer
/// arrives on the new connection, that connection is the peer's. If it arrives elsewhere, there are two hosts.
final class IdentityChallenges {
    /// How long the established peer may take to answer. After that, it is assumed to have moved to the new address.
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(1);

    /// The number of connections that are held, and of the packets of each. One more closes the connection.
    private static final int HELD_MAX = 128;

    /// The same for the payloads of one connection, in bytes.
    private static final int HELD_BYTES_MAX = 1 << 20;

    private final EventLoop loop;
    private final SafeExecutor guarded;
    private final DuplicateHosts duplicates;
    private final Map<PeerConnection, Challenge> challenges = new LinkedHashMap<>();

    /// A connection that has introduced itself as the peer of `link`.
    ///
    /// @param admit receives the packets that have arrived since the introduction
    record Candidate(
            PeerConnection connection,
            PeerLink link,
            Consumer<List<PeerPacket>> admit,
            Runnable refuse) {
        NodeId node() {
            return link.address().id();
        }

        String source() {
            return connection.remoteAddress();
        }
    }

    private record Challenge(int id, Candidate candidate, List<PeerPacket> held) {}

    IdentityChallenges(EventLoop loop, SafeExecutor guarded, DuplicateHosts duplicates) {
        this.loop = loop;
        this.guarded = guarded;
        this.duplicates = duplicates;
    }

    /// Admits or refuses the candidate, at once unless it comes from a new address while the peer is connected.
    void check(Candidate candidate, PeerMessageCodec codec) {
        var challenge =
                new Challenge(
                        ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE),
                        candidate,
                        new ArrayList<>());
        Optional<PeerConnection> established = established(candidate);
        if (candidate.link().isKnownAt(candidate.source())) {
            decide(challenge, true);
        } else if (established.isEmpty()) {
            decideWithoutAnswer(challenge);
        } else if (challenges.size() >= HELD_MAX) {
            candidate.connection().close("too many connections come from new addresses");
        } else {
            challenges.put(candidate.connection(), challenge);
            Runnable expire =
                    () ->
                            guarded.run(() ->
                                    Optional.ofNullable(challenges.get(candidate.connection()))
                                            .ifPresent(this::decideWithoutAnswer));
            var _ = loop.schedule(expire, ANSWER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            established
                    .get()
                    .write(
                            codec.encode(
                                    challenge.id(),
                                    new PeerMessage.Plain(PeerMessageType.REQUEST_INFO)),
                            expire);
        }
    }

    /// A connection with the host to which the peer's configured name leads. A peer that has not been heard yet is not asked
    /// about a newcomer, because two nodes behind NAT would wait for each other.
    private Optional<PeerConnection> established(Candidate candidate) {
        PeerLink link = candidate.link();
        boolean mayAsk =
                link.isStamped()
                        || link.inbound().isPresent()
                        || duplicates.contains(candidate.node(), candidate.source());
        return link.introducedOutbound()
                .filter(_ -> mayAsk)
                .or(() ->
                        link.inbound()
                                .filter(one ->
                                        duplicates.isConfigured(
                                                link.address(), one.remoteAddress())));
    }

    /// Looks at each packet that arrives.
    ///
    /// @return true if it belongs to a candidate, so that the caller must not deliver it
    boolean intercepts(PeerConnection connection, PeerPacket packet) {
        if (challenges.isEmpty()) {
            return false;
        }
        Challenge own = challenges.get(connection);
        if (own != null) {
            hold(own, packet);
        }
        if (packet.typeCode() == PeerMessageType.NODE_INFO.code()) {
            Optional<NodeId> sender =
                    own != null
                            ? Optional.of(own.candidate().node())
                            : connection
                                    .peer()
                                    .filter(_ -> connection.trust() != PeerConnection.Trust.NONE);
            challenges.values().stream()
                    .filter(one -> one.id() == packet.commandId())
                    .filter(one -> sender.equals(Optional.of(one.candidate().node())))
                    .findFirst()
                    .ifPresent(one ->
                            decide(
                                    one,
                                    one.candidate().source().equals(connection.remoteAddress())));
        }
        return own != null;
    }

    private static void hold(Challenge challenge, PeerPacket packet) {
        List<PeerPacket> held = challenge.held();
        held.add(packet);
        if (held.size() > HELD_MAX
                || held.stream().mapToInt(one -> one.payload().length).sum() > HELD_BYTES_MAX) {
            challenge.candidate().connection().close("it sends too much before it is admitted");
        }
    }

    private void decideWithoutAnswer(Challenge challenge) {
        Candidate candidate = challenge.candidate();
        decide(
                challenge,
                !duplicates.contains(candidate.node(), candidate.source())
                        || duplicates.isConfigured(candidate.link().address(), candidate.source()));
    }

    private void decide(Challenge challenge, boolean isPeer) {
        Candidate candidate = challenge.candidate();
        challenges.remove(candidate.connection());
        if (!candidate.connection().isUp()) {
            return;
        }
        if (isPeer) {
            duplicates.remove(candidate.node(), candidate.source());
            candidate.admit().accept(challenge.held());
        } else {
            duplicates.add(candidate.node(), candidate.source());
            candidate.refuse().run();
        }
    }
}
