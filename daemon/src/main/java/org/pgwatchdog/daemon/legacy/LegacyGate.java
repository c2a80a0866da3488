package org.pgwatchdog.daemon.legacy;

import org.pgwatchdog.core.legacy.LegacyEvent;
import org.pgwatchdog.wire.legacy.LegacyPacket;
import org.pgwatchdog.wire.legacy.LegacyPacketCodec;
import org.pgwatchdog.wire.legacy.LegacyReplayGuard;
import org.pgwatchdog.wire.legacy.LegacyReplayGuard.Verdict;
import org.pgwatchdog.wire.legacy.LegacySignature;

/// Decides whether a request may be served. Its hash must be correct, its send time close to this host's time, and it
/// must not have been served before (protocol v3, chapter 7). Used by one thread.
final class LegacyGate {
    private final LegacyPacketCodec codec;
    private final boolean signed;
    private final LegacySendTimes times;
    private final LegacyReplayGuard guard = new LegacyReplayGuard();

    /// @param signed whether a key is configured; without one, nothing can be checked
    LegacyGate(LegacyPacketCodec codec, boolean signed, LegacySendTimes times) {
        this.codec = codec;
        this.signed = signed;
        this.times = times;
    }

    /// Converts a received packet to an event.
    ///
    /// @param source the sender's address, for people
    LegacyEvent judge(long exchange, byte[] bytes, String source) {
        LegacyPacket packet = codec.decode(bytes);
        if (signed && codec.isKeyCheck(packet)) {
            return new LegacyEvent.RequestDistrusted(exchange, packet.message(), source, "");
        }
        LegacySignature signature = codec.check(packet);
        if (!signature.isAcceptable()) {
            return new LegacyEvent.RequestDistrusted(
                    exchange, packet.message(), source, reasonOf(signature));
        }
        if (signed && codec.generation().signs()) {
            Verdict verdict = guard.admit(packet, times.now());
            if (verdict != Verdict.FRESH) {
                return new LegacyEvent.RequestDistrusted(
                        exchange, packet.message(), source, reasonOf(verdict));
            }
        }
        return new LegacyEvent.RequestReceived(
                exchange, packet.message(), signature == LegacySignature.RACED);
    }

    private static String reasonOf(LegacySignature signature) {
        return signature == LegacySignature.MISSING
                ? "its request has no hash: wd_authkey is set on this node, but not on that node"
                : "its hash does not match: compare wd_authkey and wd_auth_method";
    }

    private static String reasonOf(Verdict verdict) {
        return verdict == Verdict.REPEATED
                ? "a request that was already processed was received again"
                : "its send time is too far from this host's clock: the packet is old, or the clocks differ";
    }
}
