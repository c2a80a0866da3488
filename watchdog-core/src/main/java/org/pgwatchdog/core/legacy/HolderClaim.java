package org.pgwatchdog.core.legacy;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.legacy.message.PacketKind;
import org.pgwatchdog.core.model.MonotonicTime;

/// This node's declaration that it holds the interlock now (protocol v3, 9.2). A native node takes the interlock even
/// if others do not hear the declaration. Here, if a live node does not answer, this node waits first: a holder that
/// hears from no active node gives the interlock up within that time.
final class HolderClaim {
    private final LegacyNode node;
    private @Nullable BroadcastRequest declaring;

    /// The active node while `unheardSince` was measured.
    private @Nullable Member active;

    /// Since when a node that may hold the interlock has not answered.
    private MonotonicTime unheardSince = MonotonicTime.NEVER;

    HolderClaim(LegacyNode node) {
        this.node = node;
    }

    boolean isUnderWay() {
        return declaring != null;
    }

    void declare() {
        declaring = node.asks().round(PacketKind.DECLARE_LOCK_HOLDER);
    }

    void drop() {
        declaring = null;
        unheardSince = MonotonicTime.NEVER;
    }

    /// Starts the wait again if another node has become active, because that node may have given the interlock to a new
    /// holder.
    void follow(@Nullable Member current) {
        if (current != active) {
            active = current;
            unheardSince = MonotonicTime.NEVER;
        }
    }

    /// Whether this node may take the interlock; empty until that is known. The answer ends the claim.
    Optional<Boolean> outcome() {
        BroadcastRequest declared = declaring;
        if (declared == null || !declared.isDone()) {
            return Optional.empty();
        }
        declaring = null;
        return Optional.of(!declared.isRefused() && mayHaveBeenGivenUp(declared));
    }

    private boolean mayHaveBeenGivenUp(BroadcastRequest declared) {
        if (declared.isAnsweredByTheLiving()) {
            unheardSince = MonotonicTime.NEVER;
            return true;
        }
        unheardSince = unheardSince.earlierOf(node.now());
        return node.now().hasReached(unheardSince.plus(node.config().timing().leaseAtMost()));
    }
}
