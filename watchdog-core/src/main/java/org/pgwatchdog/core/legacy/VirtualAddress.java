package org.pgwatchdog.core.legacy;

import java.time.Duration;
import org.pgwatchdog.core.common.AddressMachine;
import org.pgwatchdog.core.common.CoreNode;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.model.ClusterSnapshot.VipPhase;
import org.pgwatchdog.core.model.MonotonicTime;

/// Raises and drops the virtual IP, with the escalation command before it (protocol v3, 10.4 and 12). A drop starts at
/// once, whatever else is in progress. Raising waits for a drop in progress, but for a limited time. Without
/// `delegate_IP` the driver only runs the command.
final class VirtualAddress extends AddressMachine {
    private final LegacyNode node;
    private boolean impossible;

    VirtualAddress(LegacyNode node) {
        this.node = node;
    }

    @Override
    protected CoreNode node() {
        return node;
    }

    @Override
    protected Duration patience() {
        return node.config().timing().escalationPatience();
    }

    /// Whether all attempts to raise the address on this host have failed.
    boolean isImpossible() {
        return impossible;
    }

    /// Whether the address is gone from this host, as far as this node can tell.
    boolean isDown() {
        return phase() == VipPhase.IDLE;
    }

    void up() {
        if (wanted) {
            return;
        }
        want(true);
        impossible = false;
        if (phase() != VipPhase.DEESCALATING) {
            raise(true);
        }
    }

    void down() {
        if (!wanted) {
            return;
        }
        want(false);
        impossible = false;
        drop();
    }

    /// Raises the address again, because it vanished from the host.
    void vanished() {
        if (phase() != VipPhase.ESCALATED || node.config().delegateIp().isEmpty()) {
            return;
        }
        attempts = 1;
        raiseAgain();
    }

    void upEnded(long endedTicket, boolean succeeded, String detail) {
        if (!awaits(endedTicket, VipPhase.ESCALATING)) {
            return;
        }
        if (succeeded) {
            raised(detail);
            return;
        }
        node.out()
                .error(
                        NoticeCode.ESCALATION_FAILED,
                        "watchdog: escalation failed (attempt " + attempts + "): " + detail);
        upFailed();
    }

    void downEnded(long endedTicket, boolean succeeded, String detail) {
        if (!awaits(endedTicket, VipPhase.DEESCALATING)) {
            return;
        }
        if (succeeded) {
            dropped(detail);
            settle();
        } else {
            node.out()
                    .error(
                            NoticeCode.DEESCALATION_FAILED,
                            "watchdog: de-escalation failed (attempt " + attempts + "): " + detail);
            downFailed();
        }
    }

    void tick() {
        if (!node.now().hasReached(deadline())) {
            return;
        }
        switch (phase()) {
            case ESCALATING -> upFailed();
            case FAILED -> raise(true);
            case DEESCALATING -> downFailed();
            case IDLE, ESCALATED -> enter(phase(), MonotonicTime.NEVER);
        }
    }

    private void upFailed() {
        enter(VipPhase.FAILED, node.now().plus(RETRY));
        impossible = attempts >= ATTEMPTS_MAX;
    }

    /// Tries a failed or hanging drop again, but not for ever: a process that ends must not wait, and the kernel
    /// removes the address at the end of the lease anyway.
    private void downFailed() {
        if (attempts >= ATTEMPTS_MAX) {
            settle();
        } else {
            drop();
        }
    }

    private void settle() {
        enter(VipPhase.IDLE, MonotonicTime.NEVER);
        if (wanted) {
            attempts = 0;
            raise(true);
        }
    }
}
