package org.pgwatchdog.core.common;

import java.time.Duration;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.model.ClusterSnapshot.VipPhase;
import org.pgwatchdog.core.model.MonotonicTime;

/// The phases of the virtual IP on this host, and the orders to its driver. A state machine of its own, so that the node
/// never waits for the driver. Each order has a new ticket and a time limit; only the answer to the last one counts.
///
/// When to give an order, and what follows a failure, is the rule of each generation.
public abstract class AddressMachine {
    /// A failed escalation is tried again after this time.
    protected static final Duration RETRY = Duration.ofSeconds(1);

    /// Attempts to escalate, the first included, before the leader hands over (safety rule S9).
    protected static final int ATTEMPTS_MAX = 3;

    /// Whether this node wants the virtual IP up.
    protected boolean wanted;

    /// The orders that were given for the present wish.
    protected int attempts;

    private VipPhase phase = VipPhase.IDLE;
    private long ticket;
    private MonotonicTime deadline = MonotonicTime.NEVER;

    protected abstract CoreNode node();

    /// How long the driver may take for an order.
    protected abstract Duration patience();

    /// Called just before each order to raise the virtual IP.
    protected void beforeRaise() {}

    public final VipPhase phase() {
        return phase;
    }

    public final MonotonicTime deadline() {
        return deadline;
    }

    protected final void want(boolean up) {
        wanted = up;
        attempts = 0;
    }

    /// Enters or stays in a phase without an order to the driver.
    protected final void enter(VipPhase next, MonotonicTime until) {
        phase = next;
        deadline = until;
    }

    /// Raises the virtual IP.
    ///
    /// @param withCommand whether the escalation command runs first
    protected final void raise(boolean withCommand) {
        node().out().info(NoticeCode.ESCALATION_STARTED, "watchdog: escalation started");
        orderRaise(withCommand);
    }

    /// Raises the virtual IP after it has vanished from this host.
    protected final void raiseAgain() {
        node().out()
                .warn(
                        NoticeCode.VIP_VANISHED,
                        "the virtual IP has disappeared from this host; assigning it again");
        orderRaise(false);
    }

    private void orderRaise(boolean withCommand) {
        beginAttempt(VipPhase.ESCALATING);
        beforeRaise();
        node().out()
                .add(withCommand ? new Effect.Escalate(ticket) : new Effect.ReassertVip(ticket));
    }

    protected final void drop() {
        beginAttempt(VipPhase.DEESCALATING);
        node().out().info(NoticeCode.DEESCALATION_STARTED, "watchdog: de-escalation started");
        node().out().add(new Effect.Deescalate(ticket));
    }

    private void beginAttempt(VipPhase next) {
        attempts++;
        ticket++;
        enter(next, node().now().plus(patience()));
    }

    /// Whether an answer of the driver is that to the last order, and this node is still in that order's phase.
    protected final boolean awaits(long endedTicket, VipPhase during) {
        return endedTicket == ticket && phase == during;
    }

    protected final void raised(String detail) {
        enter(VipPhase.ESCALATED, MonotonicTime.NEVER);
        node().out().info(NoticeCode.ESCALATION_DONE, "watchdog: escalation done: " + detail);
    }

    protected final void dropped(String detail) {
        node().out().info(NoticeCode.DEESCALATION_DONE, "watchdog: de-escalation done: " + detail);
    }
}
