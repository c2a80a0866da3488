package org.pgwatchdog.wire.legacy;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.core.legacy.message.InterlockLock;
import org.pgwatchdog.core.legacy.message.LegacyMessage;
import org.pgwatchdog.core.legacy.message.LegacyStatus;
import org.pgwatchdog.core.legacy.message.MemberIdentity;
import org.pgwatchdog.core.legacy.message.NodeRecord;
import org.pgwatchdog.core.legacy.message.PacketKind;
import org.pgwatchdog.core.legacy.message.WallTime;
import org.pgwatchdog.wire.ProtocolException;
import org.pgwatchdog.wire.ProtocolLimits;
import org.pgwatchdog.wire.auth.PeerAuthentication;

/// Encodes and decodes [LegacyMessage]s as packets of fixed size (protocol v3, chapters 3, 5 and 7; offsets in
/// `LegacyLayout`). Immutable; any thread.
///
/// The packets are byte for byte those of native nodes, with one exception: a G1 packet does not contain the inner hash
/// of the key. Native nodes append it after the digest, and it is all that is needed to forge packets.
public final class LegacyPacketCodec {
    private static final WallTime UNSIGNED = WallTime.NONE;

    /// A hash that is valid with no key, because it is not hexadecimal.
    private static final String KEY_CHECK_HASH = "pgwatchdog-key-check";

    private static final long MICROS = 1_000_000;

    /// The number of correct digits that prove the key. A mixture of two HMAC-SHA-256 hashes has at least that many of one of
    /// them, and a guess has them with a probability below 10^-20. An MD5 hash has no more digits, so it must match completely.
    private static final int PROVING_DIGITS = 32;

    private final LegacyGeneration generation;
    private final PeerAuthentication authentication;

    public LegacyPacketCodec(LegacyGeneration generation, PeerAuthentication authentication) {
        this.generation = generation;
        this.authentication = authentication;
    }

    public LegacyGeneration generation() {
        return generation;
    }

    /// Encodes a request. Each copy must get its own send time: native nodes sign one packet in several threads, and
    /// thereby corrupt it (protocol v3, 7.6).
    ///
    /// @param sent this node's wall clock now; not on the wire in 3.2
    /// @throws IllegalArgumentException for messages that are never sent, or unknown to this generation
    public byte[] encodeRequest(LegacyMessage message, WallTime sent) {
        byte[] bytes = encodeAnswer(message);
        if (generation.signs()) {
            ByteBuffer packet = ByteBuffer.wrap(bytes);
            LegacyLayout.putTime(packet, LegacyLayout.SENT_SECONDS, sent);
            if (authentication.enabled()) {
                long number = LegacyLayout.number(packet, LegacyLayout.NUMBER);
                String digest = authentication.digest(LegacyPacket.signedText(number, sent));
                packet.put(LegacyLayout.HASH, digest.getBytes(StandardCharsets.US_ASCII));
            }
        }
        return bytes;
    }

    /// Encodes a request with an invalid hash, which a peer refuses if it has a key and serves if it has none. Only for a
    /// generation that signs.
    public byte[] encodeKeyCheck(LegacyMessage message, WallTime sent) {
        ByteBuffer packet = ByteBuffer.wrap(encodeAnswer(message));
        LegacyLayout.putTime(packet, LegacyLayout.SENT_SECONDS, sent);
        return packet.put(LegacyLayout.HASH, KEY_CHECK_HASH.getBytes(StandardCharsets.US_ASCII))
                .array();
    }

    /// Whether a request was made by [#encodeKeyCheck].
    public boolean isKeyCheck(LegacyPacket request) {
        return request.hash().equals(KEY_CHECK_HASH);
    }

    /// Encodes an answer: without time and hash, even if there is a key.
    ///
    /// @throws IllegalArgumentException for messages that are never sent, or unknown to this generation
    public byte[] encodeAnswer(LegacyMessage message) {
        byte[] bytes = new byte[generation.packetSize()];
        put(message, ByteBuffer.wrap(bytes));
        return bytes;
    }

    /// Decodes a packet. Unknown packet numbers become [LegacyMessage.Unknown], invalid bodies
    /// [LegacyMessage.Malformed].
    ///
    /// @throws ProtocolException if the size is wrong
    public LegacyPacket decode(byte[] packet) {
        if (packet.length != generation.packetSize()) {
            throw new ProtocolException(
                    "legacy packet of "
                            + packet.length
                            + " bytes, not "
                            + generation.packetSize()
                            + " as in "
                            + generation);
        }
        ByteBuffer buffer = ByteBuffer.wrap(packet);
        long number = LegacyLayout.number(buffer, LegacyLayout.NUMBER);
        WallTime sent =
                generation.signs()
                        ? LegacyLayout.time(buffer, LegacyLayout.SENT_SECONDS)
                        : UNSIGNED;
        Optional<PacketKind> kind = generation.kind(number);
        LegacyMessage message =
                kind.map(known -> message(known, packet))
                        .orElseGet(() -> new LegacyMessage.Unknown(number));
        return new LegacyPacket(number, message, sent, hash(packet));
    }

    /// Checks whether the sender of a request has the key. Only for requests: answers are never signed.
    public LegacySignature check(LegacyPacket request) {
        if (!authentication.enabled() || !generation.signs()) {
            return LegacySignature.GENUINE;
        }
        if (request.hash().isEmpty()) {
            return LegacySignature.MISSING;
        }
        if (authentication.matches(request.signedText(), request.hash())) {
            return LegacySignature.GENUINE;
        }
        return findSigned(request, ProtocolLimits.LEGACY_HASH_RACE_MICROS)
                        .filter(signed -> signed.hash().equals(request.hash()))
                        .isPresent()
                ? LegacySignature.RACED
                : LegacySignature.WRONG;
    }

    /// Finds the request that the sender has signed, if its threads have mixed up the copies of a request (protocol v3, 7.6).
    /// The hash then belongs to an earlier send time, or it consists of the digits of two hashes. Computes one hash for each
    /// microsecond that it goes back, and for each key.
    ///
    /// @param micros how far to go back from the send time in the packet
    /// @return the request with the send time that was signed and the complete hash of that time; this is
    ///     what [LegacyReplayGuard] must be given
    public Optional<LegacyPacket> findSigned(LegacyPacket request, int micros) {
        long sent = request.sent().seconds() * MICROS + request.sent().micros();
        for (long time = sent; time >= Math.max(0, sent - micros); time--) {
            WallTime signed = new WallTime(time / MICROS, time % MICROS);
            String text = LegacyPacket.signedText(request.number(), signed);
            for (String digest : authentication.acceptedDigests(text)) {
                if (isMadeOf(request.hash(), digest)) {
                    return Optional.of(
                            new LegacyPacket(request.number(), request.message(), signed, digest));
                }
            }
        }
        return Optional.empty();
    }

    /// Whether `hash` has [#PROVING_DIGITS] digits of `digest` in their places. The time taken does not depend on the digits.
    private static boolean isMadeOf(String hash, String digest) {
        if (hash.length() != digest.length()) {
            return false;
        }
        int equal = 0;
        for (int index = 0; index < digest.length(); index++) {
            equal += ((hash.charAt(index) ^ digest.charAt(index)) - 1) >>> 31;
        }
        return equal >= PROVING_DIGITS;
    }

    /// The hash of a packet. One without a NUL becomes a text that never matches: native nodes compare up to the NUL.
    private String hash(byte[] packet) {
        if (!generation.signs()) {
            return "";
        }
        try {
            return LegacyLayout.text(packet, LegacyLayout.HASH, LegacyLayout.HASH_SIZE, "hash");
        } catch (ProtocolException _) {
            return "?";
        }
    }

    private void put(LegacyMessage message, ByteBuffer packet) {
        switch (message) {
            case LegacyMessage.Described(var kind, var record) -> {
                putNumber(packet, kind);
                putRecord(packet, record);
            }
            case LegacyMessage.Backends(var kind, var backends) -> {
                putNumber(packet, kind);
                for (int index = 0; index < backends.size(); index++) {
                    packet.putInt(LegacyLayout.BODY + 4 * index, backends.get(index));
                }
                packet.putInt(LegacyLayout.BACKEND_COUNT, backends.size());
            }
            case LegacyMessage.Unlock(var lock) -> {
                putNumber(packet, PacketKind.UNLOCK_REQUEST);
                packet.putInt(LegacyLayout.BODY, lock.id());
            }
            case LegacyMessage.Plain(var kind) -> putNumber(packet, kind);
            case LegacyMessage.Malformed _, LegacyMessage.Unknown _ ->
                    throw new IllegalArgumentException("never sent: " + message);
        }
    }

    private void putNumber(ByteBuffer packet, PacketKind kind) {
        int number =
                generation
                        .number(kind)
                        .orElseThrow(() ->
                                new IllegalArgumentException(
                                        kind + " has no number in " + generation));
        packet.putInt(LegacyLayout.NUMBER, number);
    }

    private static void putRecord(ByteBuffer packet, NodeRecord record) {
        MemberIdentity identity = record.identity();
        packet.putInt(LegacyLayout.STATUS, record.status().code());
        LegacyLayout.putTime(packet, LegacyLayout.START_SECONDS, record.start());
        LegacyLayout.putText(packet, LegacyLayout.HOST, identity.host(), "host name");
        packet.putInt(LegacyLayout.PGPOOL_PORT, identity.pgpoolPort());
        packet.putInt(LegacyLayout.WD_PORT, identity.wdPort());
        LegacyLayout.putText(packet, LegacyLayout.DELEGATE_IP, record.delegateIp(), "delegate_IP");
    }

    private static LegacyMessage message(PacketKind kind, byte[] packet) {
        try {
            return switch (kind.form()) {
                case RECORD -> new LegacyMessage.Described(kind, record(packet));
                case BACKENDS -> new LegacyMessage.Backends(kind, backends(packet));
                case LOCK -> new LegacyMessage.Unlock(lock(packet));
                case EMPTY -> new LegacyMessage.Plain(kind);
            };
        } catch (ProtocolException | IllegalArgumentException e) {
            return new LegacyMessage.Malformed(kind, String.valueOf(e.getMessage()));
        }
    }

    private static NodeRecord record(byte[] packet) {
        ByteBuffer buffer = ByteBuffer.wrap(packet);
        LegacyStatus status = LegacyLayout.status(buffer, LegacyLayout.STATUS);
        MemberIdentity identity =
                new MemberIdentity(
                        LegacyLayout.text(
                                packet, LegacyLayout.HOST, LegacyLayout.TEXT_SIZE, "host name"),
                        buffer.getInt(LegacyLayout.PGPOOL_PORT),
                        buffer.getInt(LegacyLayout.WD_PORT));
        return new NodeRecord(
                status,
                LegacyLayout.time(buffer, LegacyLayout.START_SECONDS),
                identity,
                LegacyLayout.text(
                        packet, LegacyLayout.DELEGATE_IP, LegacyLayout.TEXT_SIZE, "delegate_IP"));
    }

    private static List<Integer> backends(byte[] packet) {
        ByteBuffer buffer = ByteBuffer.wrap(packet);
        long count = LegacyLayout.number(buffer, LegacyLayout.BACKEND_COUNT);
        if (count > LegacyMessage.Backends.BACKENDS_MAX) {
            throw new ProtocolException(
                    count + " backends, at most " + LegacyMessage.Backends.BACKENDS_MAX);
        }
        List<Integer> ids = new ArrayList<>();
        for (int index = 0; index < count; index++) {
            ids.add(buffer.getInt(LegacyLayout.BODY + 4 * index));
        }
        return ids;
    }

    private static InterlockLock lock(byte[] packet) {
        long id = LegacyLayout.number(ByteBuffer.wrap(packet), LegacyLayout.BODY);
        return InterlockLock.fromId(id)
                .orElseThrow(() -> new ProtocolException("lock " + id + " is not within 0..4"));
    }
}
