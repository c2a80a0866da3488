package org.pgwatchdog.core.cluster;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.common.AddressMachine;
import org.pgwatchdog.core.common.CoreNode;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.model.ClusterSnapshot.VipPhase;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;

/// Raises and drops the VIP (protocol v4, chapter 11; native `start_escalated_node`, `resign_from_escalated_node`).
/// Dropping starts at once, whatever else is going on. Raising waits for a running drop, but at most for the configured
/// patience.
public final class Escalation extends AddressMachine {
    /// How often the pause after a failed escalation doubles, once with each round of attempts in vain: up to 8 s.
    private static final int DOUBLINGS_MAX = 3;

    /// How long a node that could not raise the VIP ranks behind the others, so that each of them gets its turn. Longer
    /// than three nodes need to fail by time-outs.
    private static final Duration FAILURE_COUNTS = Duration.ofMinutes(3);

    /// How long a leader that has handed over keeps the virtual IP after its successor has announced it on the
    /// network: neighbours may have missed the announcement, which is repeated after 50 ms.
    private static final Duration NEIGHBOURS_PATIENCE = Duration.ofMillis(100);

    private final ClusterState cluster;
    private final FormerLeaders formerLeaders = new FormerLeaders();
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

    /// Whether a former leader has finished its de-escalation since this node's escalation began.
    private boolean mayBeUndone;

    Escalation(ClusterState cluster) {
        this.cluster = cluster;
    }

    @Override
    protected CoreNode node() {
        return cluster;
    }

    @Override
    protected Duration patience() {
        return cluster.config().escalationPatience();
    }

    @Override
    protected void beforeRaise() {
        cluster.lease().tellDriverAgain();
    }

    /// Whether this node wants the VIP up. Native nodes announce it as `Escalated`.
    public boolean isEscalated() {
        return wanted;
    }

    /// Whether no change of the VIP is in progress. Also true while a drop is overdue or has failed
    /// [#ATTEMPTS_MAX] times, because a process that ends must not wait for ever.
    public boolean isSettled() {
        return switch (phase()) {
            case IDLE, ESCALATED -> true;
            case DEESCALATING -> overdue || (betweenAttempts && attempts >= ATTEMPTS_MAX);
            case ESCALATING, FAILED -> false;
        };
    }

    /// Whether quorum and lease permit to raise the VIP, and a Pgpool-II would answer there.
    public boolean mayRaise() {
        return cluster.rules().mayRaise(cluster.local().quorum(), cluster.lease().permits())
                && !cluster.waitsForPool();
    }

    /// Raises the VIP, unless that is wanted already.
    public void up() {
        if (wanted) {
            return;
        }
        want(true);
        if (!cluster.local().hasFailedLately(cluster.now())) {
            hasWorked();
        }
        if (phase() != VipPhase.DEESCALATING || betweenAttempts || overdue) {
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
        want(false);
        startDown();
    }

    // A hand-over during which both nodes have the VIP.

    /// Keeps the VIP until the successor `next` has it, or until `latest`.
    void keepFor(NodeId next, MonotonicTime latest) {
        want(false);
        enter(VipPhase.DEESCALATING, latest);
        betweenAttempts = true;
        overdue = false;
        successor = next;
        cluster.out()
                .info(
                        NoticeCode.SWITCHOVER,
                        "this node keeps the virtual IP until node "
                                + next
                                + " has assigned it, for at most "
                                + latest.since(cluster.now()).toMillis()
                                + " ms");
        cluster.out().add(new Effect.YieldVip());
    }

    // A restart of the leader's process.

    /// Takes note of the VIP that the last process has left on this host for this one. It is dropped at `latest`, unless
    /// this node leads again by then and raises it.
    void inherit(MonotonicTime latest) {
        enter(VipPhase.DEESCALATING, latest);
        betweenAttempts = true;
        successor = cluster.localId();
        unguarded = true;
        cluster.out()
                .info(
                        NoticeCode.RESTARTED,
                        "this node was the leader before its restart and still holds the"
                                + " virtual IP; the address is released in "
                                + latest.since(cluster.now()).toMillis()
                                + " ms unless this node becomes the leader again");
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
        return phase() == VipPhase.ESCALATED || isKept();
    }

    /// `node` has raised the VIP and announced it to its neighbours. If it is the successor, this node drops the VIP
    /// after a last moment in which packets of the neighbours may still arrive here.
    public void raisedBy(NodeId node) {
        if (node.equals(successor)) {
            enter(phase(), deadline().earlierOf(cluster.now().plus(NEIGHBOURS_PATIENCE)));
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
        if (phase() != VipPhase.ESCALATED) {
            return;
        }
        if (!mayRaise() && !cluster.pause().paused()) {
            down();
            return;
        }
        attempts = 0;
        raiseAgain();
    }

    /// Raises the VIP again if a former leader may have undone the escalation. Without `delegate_ip`, the operator's commands
    /// can be all that moves an address, and no monitor would notice its loss. Called in each step.
    public void repeatIfUndone() {
        if (!cluster.config().delegateIp().isEmpty()) {
            return;
        }
        mayBeUndone |= formerLeaders.hasOneReleased(cluster.remotes());
        if (mayBeUndone && phase() == VipPhase.ESCALATED && mayRaise()) {
            mayBeUndone = false;
            attempts = 0;
            raise(false);
        }
    }

    /// Handles the driver's answer to a raise.
    ///
    /// @return true if the VIP cannot be raised here and leadership should go to another node
    public boolean upEnded(long endedTicket, boolean succeeded, String detail) {
        if (!awaits(endedTicket, VipPhase.ESCALATING)) {
            return false;
        }
        if (succeeded) {
            raised(detail);
            guarded();
            hasWorked();
            return false;
        }
        cluster.out()
                .error(
                        NoticeCode.ESCALATION_FAILED,
                        "watchdog: escalation failed (attempt "
                                + attempts
                                + " of "
                                + ATTEMPTS_MAX
                                + "): "
                                + detail);
        return failed();
    }

    /// Handles the news that this node cannot raise the VIP for now. Further attempts would only cost time if another
    /// node can.
    ///
    /// @return true if leadership should go to another node
    public boolean cannotRaise() {
        boolean inVain = wanted && (phase() == VipPhase.ESCALATING || phase() == VipPhase.FAILED);
        if (!inVain || nobodyElseCan()) {
            return false;
        }
        cluster.out()
                .error(
                        NoticeCode.ESCALATION_FAILED,
                        "watchdog: escalation abandoned: another node is ready to assign"
                                + " the virtual IP");
        attempts = ATTEMPTS_MAX;
        return failed();
    }

    /// Handles the driver's answer to a drop.
    public void downEnded(long endedTicket, boolean succeeded, String detail) {
        if (!awaits(endedTicket, VipPhase.DEESCALATING)) {
            return;
        }
        if (!succeeded) {
            downFailed("watchdog: de-escalation failed, trying again: " + detail);
            return;
        }
        dropped(detail);
        settleDown();
    }

    /// Acts on the deadline.
    ///
    /// @return true if the VIP cannot be raised here and leadership should go to another node
    public boolean tick() {
        if (!cluster.now().hasReached(deadline())) {
            return false;
        }
        switch (phase()) {
            case IDLE, ESCALATED -> enter(phase(), MonotonicTime.NEVER);
            case FAILED -> {
                // Checked here because a leader that hands over does not react to a lost quorum.
                if (mayRaise() || (cluster.pause().paused() && cluster.lease().permits())) {
                    startUp();
                } else {
                    down();
                }
            }
            case DEESCALATING -> {
                if (betweenAttempts) {
                    startDown();
                } else {
                    downOverdue();
                }
            }
            case ESCALATING -> {
                cluster.out()
                        .error(
                                NoticeCode.ESCALATION_FAILED,
                                "watchdog: escalation timed out and is treated as failed;"
                                        + " its time limit is derived from vip_command_timeout and"
                                        + " aws_api_timeout");
                return failed();
            }
        }
        return false;
    }

    private boolean failed() {
        if (attempts < ATTEMPTS_MAX) {
            enter(VipPhase.FAILED, cluster.now().plus(pause()));
            return false;
        }
        attempts = 0;
        boolean isLast = cluster.local().hasFailedLately(cluster.now()) && nobodyElseCan();
        roundsInVain = Math.min(roundsInVain + 1, DOUBLINGS_MAX);
        cluster.local().vipFailureCountsUntil(cluster.now().plus(FAILURE_COUNTS));
        enter(VipPhase.FAILED, cluster.now().plus(isLast ? pause() : patience()));
        if (isLast) {
            tellThatNobodyCan();
        }
        return !isLast;
    }

    private Duration pause() {
        return RETRY.multipliedBy(1L << roundsInVain);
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
                            "no node can assign the virtual IP, so clients may be unable"
                                    + " to connect; this node keeps trying, and the other nodes try"
                                    + " again in "
                                    + FAILURE_COUNTS.toMinutes()
                                    + " min. Run pgwatchdog doctor on each node to find the cause");
        }
    }

    private void hasWorked() {
        roundsInVain = 0;
        toldThatNobodyCan = false;
        cluster.local().vipFailureCountsUntil(MonotonicTime.ZERO);
    }

    private void startDown() {
        endWaiting();
        drop();
    }

    private void endWaiting() {
        successor = null;
        betweenAttempts = false;
        overdue = false;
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
        enter(VipPhase.DEESCALATING, cluster.now().plus(RETRY));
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
        enter(VipPhase.DEESCALATING, MonotonicTime.NEVER);
    }

    private void startUp() {
        // If nothing has moved, the escalation command does not run again.
        boolean moves = !isInherited();
        endWaiting();
        var _ = formerLeaders.hasOneReleased(cluster.remotes());
        mayBeUndone = false;
        raise(moves);
    }

    private void settleDown() {
        enter(VipPhase.IDLE, MonotonicTime.NEVER);
        guarded();
        betweenAttempts = false;
        overdue = false;
        // Quorum or lease may be gone since the VIP was wanted, and a leader that hands over does
        // not check them again.
        wanted = wanted && mayRaise();
        if (wanted) {
            startUp();
        }
    }
}
