package org.pgwatchdog.simulator;

import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.message.NodeInfo;
import org.pgwatchdog.core.message.PeerExtension;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.message.PeerMessageType;
import org.pgwatchdog.core.message.PrimaryPermit;
import org.pgwatchdog.core.message.Standing;
import org.pgwatchdog.wire.peer.PeerMessageCodec;
import org.pgwatchdog.wire.peer.PeerPacketDecoder;

/// Caches a node's messages as their receivers decode them, to save time. A new message is encoded and decoded once by
/// the real codecs and framing. A node without changes repeats the same messages with only their ages changed, and ages
/// are plain numbers in a packet. Such a message is derived from the cached one by replacing the ages.
final class MessageCache {
    private final PeerMessageCodec codec;
    private final Map<PeerMessageType, Phrase> phrases = new EnumMap<>(PeerMessageType.class);

    /// The beacons for the primary's node, which alternate with those for the other nodes.
    private final Map<PeerMessageType, Phrase> permitting = new EnumMap<>(PeerMessageType.class);

    MessageCache(PeerMessageCodec codec) {
        this.codec = codec;
    }

    private Map<PeerMessageType, Phrase> cacheFor(PeerMessage message) {
        PrimaryPermit permit = permitOf(message);
        return (permit == null || permit.allowed().isEmpty()) ? phrases : permitting;
    }

    /// A message and its decoded form.
    ///
    /// @param length the size of its packet in bytes
    private record Phrase(PeerMessage said, PeerMessage heard, int length, long fingerprint) {}

    /// The ages in a message: seconds since the sender's start, and since its last change of state.
    ///
    /// @param millis the time since the start in milliseconds; -1 if the message does not contain it
    private record Moment(int sinceStartup, int sinceState, long millis) {
        int digits() {
            return MessageCache.digits(sinceStartup)
                    + MessageCache.digits(sinceState)
                    + (millis < 0 ? 0 : MessageCache.digits(millis));
        }

        long fingerprint() {
            return ((long) sinceStartup << 32) + sinceState + millis * 31;
        }
    }

    /// The packet for `message`.
    SimPacket packet(int commandId, PeerMessage message) {
        PrimaryPermit permit = permitOf(message);
        if (permit == null) {
            return withCurrentAges(commandId, message);
        }
        // Each permit refers to another beacon, and has another length. These are plain numbers
        // too.
        SimPacket plain = withCurrentAges(commandId, renewed(message, 0, Duration.ZERO));
        long millis = permit.rest().toMillis();
        int moreDigits = Integer.toString(permit.answered()).length() + digits(millis) - 2;
        return new SimPacket(
                commandId,
                plain.length() + moreDigits,
                plain.fingerprint() + permit.answered() * 31L + millis,
                renewed(plain.heard(), permit.answered(), Duration.ofMillis(millis)));
    }

    private static @Nullable PrimaryPermit permitOf(PeerMessage message) {
        return message instanceof PeerMessage.IAmLeader beacon
                ? beacon.extension().flatMap(PeerExtension::permit).orElse(null)
                : null;
    }

    private static PeerMessage renewed(PeerMessage message, int answered, Duration rest) {
        var beacon = (PeerMessage.IAmLeader) message;
        PrimaryPermit old = Objects.requireNonNull(permitOf(beacon));
        var permit =
                new PrimaryPermit(
                        answered, rest, old.allowed(), old.ending(), old.orderly(), old.resuming());
        return new PeerMessage.IAmLeader(
                beacon.state(),
                beacon.standing(),
                beacon.extension().map(said -> said.permitting(permit)));
    }

    private SimPacket withCurrentAges(int commandId, PeerMessage message) {
        Phrase phrase = cacheFor(message).get(message.type());
        if (phrase == null || !at(moment(phrase.said()), message).equals(phrase.said())) {
            phrase = learn(commandId, message);
        }
        Moment now = moment(message);
        Moment then = moment(phrase.said());
        if (now == null || then == null) {
            return new SimPacket(commandId, phrase.length(), phrase.fingerprint(), phrase.heard());
        }
        return new SimPacket(
                commandId,
                phrase.length() + now.digits() - then.digits(),
                phrase.fingerprint() + now.fingerprint(),
                at(now, phrase.heard()));
    }

    private Phrase learn(int commandId, PeerMessage message) {
        byte[] bytes = PacketStream.write(codec.encode(commandId, message));
        PeerMessage heard = codec.decode(new PacketStream().read(bytes).getFirst());
        Phrase phrase =
                new Phrase(
                        message,
                        heard,
                        bytes.length,
                        Trace.fingerprint(bytes, PeerPacketDecoder.HEADER_LENGTH));
        cacheFor(message).put(message.type(), phrase);
        return phrase;
    }

    private static @Nullable Moment moment(PeerMessage message) {
        return switch (message) {
            case PeerMessage.NodeInformation(var info) ->
                    info.standing()
                            .map(standing -> moment(standing, info.extension()))
                            .orElse(null);
            case PeerMessage.IAmLeader beacon -> moment(beacon.standing(), beacon.extension());
            default -> null;
        };
    }

    private static Moment moment(Standing standing, Optional<PeerExtension> extension) {
        return new Moment(
                standing.secondsSinceStartup(),
                standing.secondsSinceCurrentState(),
                extension.flatMap(PeerExtension::age).map(Duration::toMillis).orElse(-1L));
    }

    /// The message with its ages replaced by those of `moment`.
    private static PeerMessage at(@Nullable Moment moment, PeerMessage message) {
        Moment own = moment(message);
        if (own == null || moment == null || own.equals(moment)) {
            return message;
        }
        return switch (message) {
            case PeerMessage.NodeInformation(NodeInfo info) ->
                    new PeerMessage.NodeInformation(
                            info.standing(
                                    at(moment, info.standing().orElseThrow()),
                                    at(moment, info.extension())));
            case PeerMessage.IAmLeader beacon ->
                    new PeerMessage.IAmLeader(
                            beacon.state(),
                            at(moment, beacon.standing()),
                            at(moment, beacon.extension()));
            default -> message;
        };
    }

    private static Standing at(Moment moment, Standing standing) {
        return new Standing(
                moment.sinceStartup(),
                moment.sinceState(),
                standing.quorum(),
                standing.standbyCount(),
                standing.escalated());
    }

    private static Optional<PeerExtension> at(Moment moment, Optional<PeerExtension> extension) {
        return moment.millis() < 0
                ? extension
                : extension.map(said -> said.aged(Duration.ofMillis(moment.millis())));
    }

    private static int digits(long number) {
        int count = 1;
        for (long rest = number / 10; rest > 0; rest /= 10) {
            count++;
        }
        return count;
    }
}
