package org.pgwatchdog.wire.peer;

/// The two packets with which one pgwatchdog node has another act on its database (docs/development/protocol/peer.md). As
/// [HistoryPackets], they never reach the core, and native and older nodes ignore them.
public final class OrderPackets {
    /// The type byte of the order.
    public static final int ORDER = 'o';

    /// The type byte of the reply, which repeats the order's id.
    public static final int REPLY = 'p';

    private OrderPackets() {}
}
