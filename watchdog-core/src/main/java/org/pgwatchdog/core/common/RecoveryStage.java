package org.pgwatchdog.core.common;

import java.util.Optional;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.message.RecoveryLimits;
import org.pgwatchdog.core.message.RecoveryPhase;
import org.pgwatchdog.core.model.MonotonicTime;

/// The second stage of online recovery on one node. Meanwhile its pgpool admits no clients, and the life check pauses. It
/// begins here by an operator's order, or on a peer. One that nobody ends is overdue after [RecoveryLimits#LENGTH_MAX].
///
/// How the other nodes are asked, and which of their answers count, is the rule of each generation.
///
/// @param <P> what is needed to answer a peer's request
public abstract class RecoveryStage<P> {
    /// Whether the recovery in progress began here.
    protected boolean own;

    private MonotonicTime ends = MonotonicTime.NEVER;

    /// The peer that waits until the clients of the local pgpool are gone.
    private Optional<P> waiting = Optional.empty();

    private long ticket;

    protected abstract CoreNode node();

    /// Whether a recovery is in progress. Each generation keeps that with what it knows of the initiator.
    public abstract boolean isActive();

    protected abstract void forgetInitiator();

    /// Tells the peer that has waited whether the clients are gone.
    protected abstract void answerWaiting(P peer, boolean ready);

    /// Why this node cannot speak for the cluster now; empty if it can.
    protected abstract Optional<String> whyNoMember();

    /// When the recovery in progress is overdue.
    protected final MonotonicTime ends() {
        return ends;
    }

    protected final void begin(String text) {
        ends = node().now().plus(RecoveryLimits.LENGTH_MAX);
        node().out().info(NoticeCode.RECOVERY, text);
        node().out().add(new Effect.RecoveryMode(true));
    }

    /// Ends a recovery. Tells the drivers even if none is in progress, because this node may have forgotten the start.
    protected final void end(String text) {
        own = false;
        ends = MonotonicTime.NEVER;
        if (isActive()) {
            forgetInitiator();
            node().out().info(NoticeCode.RECOVERY, text);
        }
        node().out().add(new Effect.RecoveryMode(false));
    }

    /// Ends a recovery, and refuses a peer that still waits for it to begin.
    protected final void abort(String text) {
        settle(false);
        end(text);
    }

    // A peer begins one.

    /// Has the clients of the local pgpool leave. The peer is answered when they have, or will not.
    protected final void drainFor(P peer) {
        waiting = Optional.of(peer);
        node().out().add(new Effect.DrainClients(++ticket));
    }

    /// Handles the driver's answer.
    public final void drained(long drainTicket, boolean drained) {
        if (drainTicket == ticket) {
            drainEnded(drained);
        }
    }

    /// Answers the peer that waits. If the clients have not left, the recovery is refused and ends here at once, because not
    /// every peer sends the end to a node that refused. (Native nodes of 3.3 and 3.4 do, and wait for it.)
    protected final void drainEnded(boolean drained) {
        if (drained) {
            settle(true);
        } else if (waiting.isPresent()) {
            abort("the online recovery requested by another node is refused");
        }
    }

    private void settle(boolean ready) {
        waiting.ifPresent(peer -> answerWaiting(peer, ready));
        waiting = Optional.empty();
    }

    // An operator begins or ends one here.

    /// Whether an operator's order may be carried out. If not, the operator is told why.
    ///
    /// @param initiator who began the recovery in progress; empty if there is none
    /// @param asking whether the answers to an earlier order are outstanding
    protected final boolean admits(
            Event.RecoveryRequested order, Optional<String> initiator, boolean asking) {
        Optional<String> refusal =
                order.phase() == RecoveryPhase.START
                        ? whyNotBegin(initiator, asking)
                        : whyNotEnd(initiator, asking, order.force());
        refusal.ifPresent(why -> node().out().answerOperator(order.client(), false, why));
        return refusal.isEmpty();
    }

    private Optional<String> whyNotBegin(Optional<String> initiator, boolean asking) {
        if (initiator.isPresent()) {
            return Optional.of(
                    "online recovery is already in progress, started by "
                            + initiator.get()
                            + "; it ends when that node ends it, or "
                            + RecoveryLimits.LENGTH_MAX.toMinutes()
                            + " min after its start");
        }
        if (asking) {
            return Optional.of(
                    "the other nodes are being notified that online recovery has ended;"
                            + " try again in a few seconds");
        }
        return whyNoMember();
    }

    private Optional<String> whyNotEnd(Optional<String> initiator, boolean asking, boolean force) {
        if (asking) {
            return Optional.of(
                    "the other nodes have not all answered yet; try again in a few seconds");
        }
        if (own || force) {
            return Optional.empty();
        }
        String reason =
                initiator
                        .map(name ->
                                "online recovery was started by " + name + ": end it on that node")
                        .orElse("no online recovery was started on this node");
        return Optional.of(reason + "; use --force to notify all nodes anyway that it has ended");
    }

    /// The answer if all other nodes agree.
    ///
    /// @param agreed their names; empty if there are none
    protected static String agreement(boolean begins, String agreed) {
        return (begins ? "online recovery begins" : "online recovery has ended")
                + (agreed.isEmpty() ? "; no other node is present" : "; agreed: " + agreed);
    }

    /// Why a node has refused the beginning, judged by how soon it did ([RecoveryLimits#isAtOnce]).
    protected static String causeOfRefusal(boolean atOnce) {
        return atOnce
                ? "another online recovery is in progress on that node, or it runs"
                        + " pgwatchdog without bridge_recovery_begin_command; see its log"
                : "its clients did not disconnect within its recovery_timeout; see"
                        + " client_idle_limit_in_recovery";
    }
}
