package org.pgwatchdog.core.legacy;

import org.pgwatchdog.core.common.EscalationSteps;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.model.ClusterSnapshot.VipPhase;
import org.pgwatchdog.core.model.MonotonicTime;

/// Raises and drops the virtual IP, with the escalation command before it (protocol v3, 10.4 and 12). A drop starts at
/// once, whatever else is in progress. Raising waits for a drop in progress, but for a limited time. Without
/// `delegate_IP` the driver only runs the command.
final class VirtualAddress {
    private final LegacyNode node;
    private VipPhase phase = VipPhase.IDLE;
    private boolean wanted;
    private boolean impossible;
    private long ticket;
    private int attempts;
    private MonotonicTime deadline = MonotonicTime.NEVER;

    VirtualAddress(LegacyNode node) {
        this.node = node;
    }

    VipPhase phase() {
        return phase;
    }

    MonotonicTime deadline() {
        return deadline;
    }

    /// Whether all attempts to raise the address on this host have failed.
    boolean isImpossible() {
        return impossible;
    }

    /// Whether the address is gone from this host, as far as this node can tell.
    boolean isDown() {
        return phase == VipPhase.IDLE;
    }

    void up() {
        if (wanted) {
            return;
        }
        wanted = true;
        impossible = false;
        attempts = 0;
        if (phase != VipPhase.DEESCALATING) {
            startUp();
        }
    }

    void down() {
        if (!wanted) {
            return;
        }
        wanted = false;
        impossible = false;
        attempts = 0;
        startDown();
    }

    /// Raises the address again, because it vanished from the host.
    void vanished() {
        if (phase != VipPhase.ESCALATED || node.config().delegateIp().isEmpty()) {
            return;
        }
        node.out().add(EscalationSteps.vanished());
        phase = VipPhase.ESCALATING;
        attempts = 1;
        arm();
        node.out().add(new Effect.ReassertVip(ticket));
    }

    void upEnded(long endedTicket, boolean succeeded, String detail) {
        if (endedTicket != ticket || phase != VipPhase.ESCALATING) {
            return;
        }
        if (succeeded) {
            phase = VipPhase.ESCALATED;
            deadline = MonotonicTime.NEVER;
            node.out().add(EscalationSteps.raised(detail));
            return;
        }
        node.out()
                .error(
                        NoticeCode.ESCALATION_FAILED,
                        "watchdog: escalation failed (attempt " + attempts + "): " + detail);
        upFailed();
    }

    void downEnded(long endedTicket, boolean succeeded, String detail) {
        if (endedTicket != ticket || phase != VipPhase.DEESCALATING) {
            return;
        }
        if (succeeded) {
            node.out().add(EscalationSteps.dropped(detail));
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
        if (!node.now().hasReached(deadline)) {
            return;
        }
        switch (phase) {
            case ESCALATING -> upFailed();
            case FAILED -> startUp();
            case DEESCALATING -> downFailed();
            case IDLE, ESCALATED -> deadline = MonotonicTime.NEVER;
        }
    }

    private void upFailed() {
        phase = VipPhase.FAILED;
        impossible = attempts >= EscalationSteps.ATTEMPTS_MAX;
        deadline = node.now().plus(EscalationSteps.RETRY);
    }

    /// Tries a failed or hanging drop again, but not for ever: a process that ends must not wait, and the kernel
    /// removes the address at the end of the lease anyway.
    private void downFailed() {
        if (attempts >= EscalationSteps.ATTEMPTS_MAX) {
            settle();
        } else {
            startDown();
        }
    }

    private void settle() {
        phase = VipPhase.IDLE;
        deadline = MonotonicTime.NEVER;
        if (wanted) {
            attempts = 0;
            startUp();
        }
    }

    private void startUp() {
        phase = VipPhase.ESCALATING;
        arm();
        node.out().add(EscalationSteps.raising());
        node.out().add(new Effect.Escalate(ticket));
    }

    private void startDown() {
        phase = VipPhase.DEESCALATING;
        arm();
        node.out().add(EscalationSteps.dropping());
        node.out().add(new Effect.Deescalate(ticket));
    }

    private void arm() {
        attempts++;
        ticket++;
        deadline = node.now().plus(node.config().timing().escalationPatience());
    }
}
