package org.pgwatchdog.wire.peer;

/// The two packets with which pgwatchdog nodes ask each other for their event history (docs/development/protocol/peer.md). They are
/// not a [org.pgwatchdog.core.message.PeerMessage]: no decision depends on them, and the core never sees them. Native
/// and older nodes ignore them, as all unknown types.
public final class HistoryPackets {
    /// The type byte of the request.
    public static final int QUESTION = 'h';

    /// The type byte of the answer, which repeats the request's id.
    public static final int ANSWER = 'e';

    private HistoryPackets() {}

    /// True for both of them.
    public static boolean isOne(PeerPacket packet) {
        return packet.typeCode() == QUESTION || packet.typeCode() == ANSWER;
    }
}
