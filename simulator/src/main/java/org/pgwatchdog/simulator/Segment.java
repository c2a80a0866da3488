package org.pgwatchdog.simulator;

import org.jspecify.annotations.Nullable;

/// A piece of data in one direction of a connection: some bytes, the end, or a reset.
///
/// @param arrival the time of arrival without a cut, in virtual nanoseconds
@SuppressWarnings("ArrayRecordComponent") // Segments are never compared.
record Segment(Kind kind, byte[] bytes, int length, @Nullable SimPacket packet, long arrival) {
    enum Kind {
        BYTES,
        END,
        RESET
    }

    private static final byte[] NONE = new byte[0];

    static Segment ofBytes(byte[] bytes, long arrival) {
        return new Segment(Kind.BYTES, bytes, bytes.length, null, arrival);
    }

    /// A piece of a packet that is delivered as an object instead of bytes.
    ///
    /// @param ended the packet, if this is its last piece
    static Segment ofPart(int length, @Nullable SimPacket ended, long arrival) {
        return new Segment(Kind.BYTES, NONE, length, ended, arrival);
    }

    static Segment of(Kind kind, long arrival) {
        return new Segment(kind, NONE, 0, null, arrival);
    }
}
