package org.pgwatchdog.core.cluster;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.common.EscalationSteps;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.model.ClusterSnapshot.VipPhase;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;

/// Raises and drops the VIP (protocol v4, chapter 11; native `start_escalated_node`, `resign_from_escalated_node`). A
/// state machine of its own, so that the node never waits for the driver. Dropping starts at once, whatever else is
/// going on. Raising waits for a running drop, but at most for the configured patience.
public final class Escalation {
    /// How often the pause after a failed escalation doubles, once with each round of attempts in vain: up to 8 s.
    private static final int DOUBLINGS_MAX = 3;

    /// How long a node that could not raise the VIP ranks behind the others, so that each of them gets its turn. Longer
    /// than three nodes need to fail by time-outs.
    private static final Duration FAILURE_COUNTS = Duration.ofMinutes(3);

    /// How long a leader that has handed over keeps the virtual IP after its successor has announced it on the
    /// network: neighbours may have missed the announcement, which is repeated after 50 ms.
    private static final Duration NEIGHBOURS_PATIENCE = Duration.ofMillis(100);

    private final Cluster cluster;
    private VipPhase phase = VipPhase.IDLE;
    private boolean wanted;
    private long ticket;
    private int attempts;
    private int roundsInVain;
    private boolean toldThatNobodyCan;
    private long preparations;

    /// True while the VIP has to go but no drop runs: after a failed drop until the next attempt, and while the VIP
    /// is kept for the successor.
    private boolean betweenAttempts;

    /// True while a drop has run for longer than the patience; its driver will still answer.
    private boolean overdue;

    /// The node that takes the VIP before this one drops it; null unless the VIP is kept for a successor. This node
    /// itself if its last process has left the VIP here for this one.
    private @Nullable NodeId successor;

    /// True while the VIP is here that the last process has left, and nothing drops it if this process is killed.
    private boolean unguarded;

    private MonotonicTime deadline = MonotonicTime.NEVER;

    Escalation(Cluster cluster) {
        this.cluster = cluster;
    }

    /// Whether this node wants the VIP up. Native nodes announce it as `Escalated`.
    public boolean isEscalated() {
        return wanted;
    }

    public VipPhase phase() {
        return phase;
    }

    /// Whether no change of the VIP is in progress. Also true while a drop is overdue or has failed
    /// [EscalationSteps#ATTEMPTS_MAX] times, because a process that ends must not wait for ever.
    public boolean isSettled() {
        return switch (phase) {
            case IDLE, ESCALATED -> true;
            case DEESCALATING ->
                    overdue || (betweenAttempts && attempts >= EscalationSteps.ATTEMPTS_MAX);
            case ESCALATING, FAILED -> false;
        };
    }

    public MonotonicTime deadline() {
        return deadline;
    }

    /// Whether quorum and lease permit to raise the VIP.
    public boolean mayRaise() {
        return cluster.rules().mayRaise(cluster.local().quorum(), cluster.lease().permits());
    }

    /// Raises the VIP, unless that is wanted already.
    public void up() {
        if (wanted) {
            return;
        }
        wanted = true;
        attempts = 0;
        if (!cluster.local().hasFailedLately(cluster.now())) {
            hasWorked();
        }
        if (phase != VipPhase.DEESCALATING || betweenAttempts || overdue) {
            startUp();
        }
    }

    /// Asks the driver to prepare for raising the VIP.
    ///
    /// @return the ticket that its answer will carry
    public long prepare() {
        cluster.out().add(new Effect.PrepareVip(++preparations));
        return preparations;
    }

    /// Drops the VIP, unless it is already unwanted here.
    public void down() {
        if (!wanted && !isKept()) {
            return;
        }
        wanted = false;
        attempts = 0;
        startDown();
    }

    // A hand-over during which both nodes have the VIP.

    /// Keeps the VIP until the successor `next` has it, or until `latest`.
    void keepFor(NodeId next, MonotonicTime latest) {
        wanted = false;
        attempts = 0;
        phase = VipPhase.DEESCALATING;
        betweenAttempts = true;
        overdue = false;
        successor = next;
        deadline = latest;
        cluster.out()
                .info(
                        NoticeCode.SWITCHOVER,
                        "the virtual IP stays here until node "
                                + next
                                + " has it, for "
                                + latest.since(cluster.now()).toMillis()
                                + " ms at most");
        cluster.out().add(new Effect.YieldVip());
    }

    // A restart of the leader's process.

    /// Takes note of the VIP that the last process has left on this host for this one. It is dropped at `latest`, unless
    /// this node leads again by then and raises it.
    void inherit(MonotonicTime latest) {
        phase = VipPhase.DEESCALATING;
        betweenAttempts = true;
        successor = cluster.localId();
        unguarded = true;
        deadline = latest;
        cluster.out()
                .info(
                        NoticeCode.RESTARTED,
                        "this node led before its restart; the virtual IP has stayed here, for "
                                + latest.since(cluster.now()).toMillis()
                                + " ms more unless this node leads again");
    }

    /// Whether the VIP is here only because the last process has left it.
    private boolean isInherited() {
        return cluster.localId().equals(successor);
    }

    /// Drops the VIP if the last process has left it here, because this one will not lead.
    public void disown() {
        if (isInherited()) {
            down();
        }
    }

    /// Whether the VIP may stay here if this process is killed, because the last one has left it and it has not been
    /// raised since. It then stays although the quorum comes and goes while the other nodes join: its own deadline, or the
    /// lease, ends that.
    public boolean isUnguarded() {
        return unguarded;
    }

    /// The VIP that the last process has left is raised again or gone. The promises to this node need not be longer than
    /// usual any more, so it may not rely on the longer ones either.
    private void guarded() {
        if (unguarded) {
            unguarded = false;
            cluster.voter().lastRunEnded();
            cluster.lease().shorten();
        }
    }

    /// Whether this node keeps the VIP only until its successor has it.
    public boolean isKept() {
        return successor != null;
    }

    /// Whether the VIP is up on this host: raising it has ended, and dropping it has not begun.
    public boolean hasAddress() {
        return phase == VipPhase.ESCALATED || isKept();
    }

    /// `node` has raised the VIP and announced it to its neighbours. If it is the successor, this node drops the VIP
    /// after a last moment in which packets of the neighbours may still arrive here.
    public void raisedBy(NodeId node) {
        if (node.equals(successor)) {
            deadline = deadline.earlierOf(cluster.now().plus(NEIGHBOURS_PATIENCE));
        }
    }

    /// `node` is lost. If it is the successor, this node drops the VIP at once.
    public void nodeLost(NodeId node) {
        if (node.equals(successor)) {
            startDown();
        }
    }

    /// Raises the VIP again after it has vanished from this host. Drops it instead if quorum and lease no longer
    /// permit raising it, unless the cluster is paused.
    public void reassert() {
        if (phase != VipPhase.ESCALATED) {
            return;
        }
        if (!mayRaise() && !cluster.pause().paused()) {
            down();
            return;
        }
        cluster.out().add(EscalationSteps.vanished());
        phase = VipPhase.ESCALATING;
        attempts = 1;
        ticket++;
        deadline = cluster.now().plus(cluster.config().escalationPatience());
        cluster.lease().tellDriverAgain();
        cluster.out().add(new Effect.ReassertVip(ticket));
    }

    /// Handles the driver's answer to a raise.
    ///
    /// @return true if the VIP cannot be raised here and leadership should go to another node
    public boolean upEnded(long endedTicket, boolean succeeded, String detail) {
        if (endedTicket != ticket || phase != VipPhase.ESCALATING) {
            return false;
        }
        if (succeeded) {
            phase = VipPhase.ESCALATED;
            deadline = MonotonicTime.NEVER;
            guarded();
            hasWorked();
            cluster.out().add(EscalationSteps.raised(detail));
            return false;
        }
        cluster.out()
                .error(
                        NoticeCode.ESCALATION_FAILED,
                        "watchdog: escalation failed (attempt "
                                + attempts
                                + " of "
                                + EscalationSteps.ATTEMPTS_MAX
                                + "): "
                                + detail);
        return failed();
    }

    /// Handles the news that this node cannot raise the VIP for now. Further attempts would only cost time if another
    /// node can.
    ///
    /// @return true if leadership should go to another node
    public boolean cannotRaise() {
        boolean inVain = wanted && (phase == VipPhase.ESCALATING || phase == VipPhase.FAILED);
        if (!inVain || nobodyElseCan()) {
            return false;
        }
        cluster.out()
                .error(
                        NoticeCode.ESCALATION_FAILED,
                        "watchdog: escalation given up: another node is ready for it");
        attempts = EscalationSteps.ATTEMPTS_MAX;
        return failed();
    }

    /// Handles the driver's answer to a drop.
    public void downEnded(long endedTicket, boolean succeeded, String detail) {
        if (endedTicket != ticket || phase != VipPhase.DEESCALATING) {
            return;
        }
        if (!succeeded) {
            downFailed("watchdog: de-escalation failed, trying again: " + detail);
            return;
        }
        cluster.out().add(EscalationSteps.dropped(detail));
        settleDown();
    }

    /// Acts on the deadline.
    ///
    /// @return true if the VIP cannot be raised here and leadership should go to another node
    public boolean tick() {
        if (!cluster.now().hasReached(deadline)) {
            return false;
        }
        return switch (phase) {
            case IDLE, ESCALATED -> {
                deadline = MonotonicTime.NEVER;
                yield false;
            }
            case FAILED -> {
                // Checked here because a leader that hands over does not react to a lost quorum.
                if (mayRaise() || (cluster.pause().paused() && cluster.lease().permits())) {
                    startUp();
                } else {
                    down();
                }
                yield false;
            }
            case DEESCALATING -> {
                if (betweenAttempts) {
                    startDown();
                } else {
                    downOverdue();
                }
                yield false;
            }
            case ESCALATING -> {
                cluster.out()
                        .error(
                                NoticeCode.ESCALATION_FAILED,
                                "watchdog: escalation timed out and counts as failed");
                yield failed();
            }
        };
    }

    private boolean failed() {
        phase = VipPhase.FAILED;
        if (attempts < EscalationSteps.ATTEMPTS_MAX) {
            deadline = cluster.now().plus(pause());
            return false;
        }
        attempts = 0;
        boolean isLast = cluster.local().hasFailedLately(cluster.now()) && nobodyElseCan();
        roundsInVain = Math.min(roundsInVain + 1, DOUBLINGS_MAX);
        cluster.local().vipFailureCountsUntil(cluster.now().plus(FAILURE_COUNTS));
        deadline = cluster.now().plus(isLast ? pause() : cluster.config().escalationPatience());
        if (isLast) {
            tellThatNobodyCan();
        }
        return !isLast;
    }

    private Duration pause() {
        return EscalationSteps.RETRY.multipliedBy(1L << roundsInVain);
    }

    private boolean nobodyElseCan() {
        return cluster.standbys().stream()
                .allMatch(id -> cluster.remote(id).priority() <= LocalNode.PRIORITY_LAST);
    }

    /// Reports once that leadership came back here because no other node can raise the VIP either. It then stays here:
    /// changes that AWS makes too late to be confirmed lead clients here all the same.
    private void tellThatNobodyCan() {
        if (!toldThatNobodyCan) {
            toldThatNobodyCan = true;
            cluster.out()
                    .error(
                            NoticeCode.ESCALATION_FAILED,
                            "no node can raise the virtual IP, so clients may have no address; this node"
                                    + " keeps trying, and the others again in "
                                    + FAILURE_COUNTS.toMinutes()
                                    + " min. Run pgwatchdog doctor on each node: it says what is missing");
        }
    }

    private void hasWorked() {
        roundsInVain = 0;
        toldThatNobodyCan = false;
        cluster.local().vipFailureCountsUntil(MonotonicTime.ZERO);
    }

    private void startDown() {
        phase = VipPhase.DEESCALATING;
        successor = null;
        betweenAttempts = false;
        overdue = false;
        attempts++;
        ticket++;
        deadline = cluster.now().plus(cluster.config().escalationPatience());
        cluster.out().add(EscalationSteps.dropping());
        cluster.out().add(new Effect.Deescalate(ticket));
    }

    /// Tries again until the unwanted VIP is gone; native nodes try once.
    private void downFailed(String text) {
        cluster.out().error(NoticeCode.DEESCALATION_FAILED, text);
        if (wanted) {
            settleDown();
            return;
        }
        overdue = false;
        betweenAttempts = true;
        deadline = cluster.now().plus(EscalationSteps.RETRY);
    }

    /// Lets a raise that waits for this drop begin. The drop is not started again, because that would only kill a
    /// slow one.
    private void downOverdue() {
        cluster.out()
                .error(
                        NoticeCode.DEESCALATION_FAILED,
                        "watchdog: de-escalation timed out; continuing without it");
        if (wanted) {
            settleDown();
            return;
        }
        overdue = true;
        deadline = MonotonicTime.NEVER;
    }

    private void startUp() {
        boolean isHere = isInherited();
        phase = VipPhase.ESCALATING;
        successor = null;
        betweenAttempts = false;
        overdue = false;
        attempts++;
        ticket++;
        deadline = cluster.now().plus(cluster.config().escalationPatience());
        cluster.out().add(EscalationSteps.raising());
        cluster.lease().tellDriverAgain();
        // Nothing has moved, so the escalation command does not run again.
        cluster.out().add(isHere ? new Effect.ReassertVip(ticket) : new Effect.Escalate(ticket));
    }

    private void settleDown() {
        phase = VipPhase.IDLE;
        guarded();
        betweenAttempts = false;
        overdue = false;
        deadline = MonotonicTime.NEVER;
        // Quorum or lease may be gone since the VIP was wanted, and a leader that hands over does
        // not check them again.
        wanted = wanted && mayRaise();
        if (wanted) {
            startUp();
        }
    }
}
