package org.pgwatchdog.core.legacy;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.legacy.message.PacketKind;
import org.pgwatchdog.core.model.MonotonicTime;

/// Tells the other nodes that this one goes down (protocol v3, 10.6), so that one of them may take the virtual IP. Sent
/// only when the address is gone from this host. Waits a limited time for the answers.
final class ShutdownNotice {
    /// Longest time for telling the other nodes of a shutdown; then the process may end.
    private static final Duration LEAVE_PATIENCE = Duration.ofSeconds(5);

    private final LegacyNode node;
    private @Nullable BroadcastRequest round;
    private MonotonicTime patience = MonotonicTime.NEVER;

    ShutdownNotice(LegacyNode node) {
        this.node = node;
    }

    /// Sends the notice as soon as the virtual IP is gone. True once all nodes have answered or the time limit has
    /// passed.
    boolean isOver() {
        if (!node.vip().isDown()) {
            return false;
        }
        if (round == null) {
            round = node.asks().round(PacketKind.SERVER_DOWN);
            patience = node.now().plus(LEAVE_PATIENCE);
        }
        return round.isDone() || node.now().hasReached(patience);
    }

    MonotonicTime deadline() {
        return patience.ifAfter(node.now());
    }
}
