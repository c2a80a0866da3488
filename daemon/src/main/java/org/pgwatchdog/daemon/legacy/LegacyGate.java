package org.pgwatchdog.daemon.legacy;

import java.util.Optional;
import java.util.function.Consumer;
import org.pgwatchdog.core.legacy.LegacyEvent;
import org.pgwatchdog.wire.legacy.LegacyPacket;
import org.pgwatchdog.wire.legacy.LegacyPacketCodec;
import org.pgwatchdog.wire.legacy.LegacyReplayGuard;
import org.pgwatchdog.wire.legacy.LegacyReplayGuard.Verdict;

/// Decides whether a request may be served. Its hash must be correct, its send time close to this host's time, and it
/// must not have been served before (protocol v3, chapter 7). Used on the event loop only.
final class LegacyGate {
    private static final String NO_HASH =
            "its request has no hash: wd_authkey is set on this node, but not on that node";
    private static final String WRONG_HASH =
            "its hash does not match: compare wd_authkey and wd_auth_method";

    private final LegacyPacketCodec codec;
    private final boolean signed;
    private final LegacySendTimes times;
    private final SignedTimeSearch search;
    private final LegacyReplayGuard guard = new LegacyReplayGuard();

    /// @param signed whether a key is configured; without one, nothing can be checked
    LegacyGate(
            LegacyPacketCodec codec,
            boolean signed,
            LegacySendTimes times,
            SignedTimeSearch search) {
        this.codec = codec;
        this.signed = signed;
        this.times = times;
        this.search = search;
    }

    /// Converts a received packet to an event.
    ///
    /// @param source the sender's address, for people
    /// @param then receives the event on the event loop, usually before this method returns
    void judge(long exchange, byte[] bytes, String source, Consumer<LegacyEvent> then) {
        LegacyPacket packet = codec.decode(bytes);
        Consumer<String> refuse =
                why ->
                        then.accept(
                                new LegacyEvent.RequestDistrusted(
                                        exchange, packet.message(), source, why));
        if (!signed || !codec.generation().signs()) {
            then.accept(new LegacyEvent.RequestReceived(exchange, packet.message(), false));
        } else if (codec.isKeyCheck(packet)) {
            refuse.accept("");
        } else if (packet.hash().isEmpty()) {
            refuse.accept(NO_HASH);
        } else {
            search.find(
                    packet,
                    found -> {
                        boolean raced = !found.equals(Optional.of(packet));
                        var served =
                                new LegacyEvent.RequestReceived(exchange, packet.message(), raced);
                        refusalOf(found).ifPresentOrElse(refuse, () -> then.accept(served));
                    });
        }
    }

    /// The guard remembers what was signed, so a changed time or digit does not make a recorded request new.
    private Optional<String> refusalOf(Optional<LegacyPacket> signedRequest) {
        if (signedRequest.isEmpty()) {
            return Optional.of(WRONG_HASH);
        }
        Verdict verdict = guard.admit(signedRequest.get(), times.now());
        return switch (verdict) {
            case FRESH -> Optional.empty();
            case REPEATED -> Optional.of("a request that was already processed was received again");
            case STALE ->
                    Optional.of(
                            "its send time is too far from this host's clock: the packet is old, or the clocks differ");
        };
    }
}
