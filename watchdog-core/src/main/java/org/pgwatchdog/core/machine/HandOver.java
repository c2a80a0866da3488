package org.pgwatchdog.core.machine;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.cluster.ClusterState;
import org.pgwatchdog.core.cluster.RemoteNode;
import org.pgwatchdog.core.cluster.TakeoverOrder;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.message.ClusterServiceCode;
import org.pgwatchdog.core.message.LeaseStanding;
import org.pgwatchdog.core.model.ClusterSnapshot.VipPhase;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;

/// Hands leadership over to a chosen successor (safety rule S10). While the leader still serves, the successor
/// prepares itself, and all followers learn its name: one that did not know it would refuse the successor, because it
/// has a leader. Then the leader drops the VIP, votes for the successor, and announces that as it steps down, so that
/// the successor has this vote before other nodes notice the end of the leader. A step that times out is skipped;
/// without the leader's vote a normal election follows.
///
/// If all active nodes support it, the leader drops the VIP only after the successor has raised it, so that clients
/// always find it.
final class HandOver {
    /// How long a leader that hands over waits for its successor to be ready and for all standbys to answer.
    private static final Duration SUCCESSOR_PATIENCE = Duration.ofSeconds(1);

    /// How long a leader of native nodes whose pool has died waits before it announces that it resigns.
    static final Duration RESIGN_PAUSE = Duration.ofMillis(100);

    /// How long a leader that steps down waits for its own vote to be stored.
    private static final Duration STORE_PATIENCE = Duration.ofSeconds(1);

    private final CommonRules rules;
    private final ClusterState cluster;
    private Phase phase = Phase.NONE;
    private @Nullable NodeId successor;
    private @Nullable String leaving;
    private String why = "";
    private long term;
    private int beaconId;
    private MonotonicTime deadline = MonotonicTime.NEVER;
    private boolean agreed;

    private enum Phase {
        NONE,
        PREPARING,
        RELEASING,
        VOTING,
        RESIGNING
    }

    HandOver(CommonRules rules) {
        this.rules = rules;
        this.cluster = rules.cluster();
    }

    boolean isUnderWay() {
        return phase != Phase.NONE;
    }

    MonotonicTime deadline() {
        return deadline;
    }

    /// Whether leadership has gone to a successor that takes the VIP before it is dropped here.
    boolean isAgreed() {
        return agreed;
    }

    /// The first joined standby in the order of succession that supports a hand-over, if there is one.
    static Optional<NodeId> bestSuccessor(ClusterState cluster) {
        if (!cluster.lease().isOn()) {
            return Optional.empty();
        }
        return TakeoverOrder.standbys(cluster).stream()
                .filter(id -> canSucceed(cluster, id))
                .findFirst();
    }

    static boolean canSucceed(ClusterState cluster, NodeId id) {
        RemoteNode node = cluster.remote(id);
        return cluster.lease().isOn()
                && cluster.standbys().contains(id)
                && node.lease().isPresent()
                && node.priority() >= 0;
    }

    /// Begins a hand-over by letting the successor prepare itself.
    void prepare(NodeId next, String reason) {
        begin(next, reason);
        phase = Phase.PREPARING;
        deadline = cluster.now().plus(SUCCESSOR_PATIENCE);
        tell();
    }

    /// Names the successor to all nodes. The answers to the beacon show which followers have heard it.
    private void tell() {
        cluster.sender().announceToVoters();
        beaconId = cluster.lease().askNow();
    }

    /// Begins a hand-over by dropping the VIP, because this node cannot serve clients any more.
    void release(NodeId next, String reason) {
        begin(next, reason);
        tell();
        drop();
    }

    /// Gives leadership up among native nodes because the local pool is dead. Drops the VIP at once, but announces
    /// the resignation a moment later: native nodes then ask all others for their state, and wait four seconds for a
    /// node that dies before it answers. What killed the pool often kills this process next.
    void resignSoon(String reason) {
        why = reason;
        phase = Phase.RESIGNING;
        deadline = cluster.now().plus(RESIGN_PAUSE);
        cluster.escalation().down();
    }

    private void begin(NodeId next, String reason) {
        successor = next;
        why = reason;
        cluster.local().handTo(next);
        cluster.out()
                .info(
                        NoticeCode.SWITCHOVER,
                        "handing leadership over to "
                                + cluster.remote(next).title()
                                + ": "
                                + reason);
    }

    /// Ends the process after the hand-over.
    void thenLeave(String reason) {
        leaving = reason;
    }

    /// Leadership has ended in another way. The process still ends if that was asked for.
    void cutShort() {
        String reason = leaving;
        leaving = null;
        if (reason != null) {
            rules.signals().add(new Signal.Shutdown(reason));
        }
    }

    boolean leaves() {
        return leaving != null;
    }

    /// Chooses another successor if the present one is lost.
    void lost(RemoteNode node) {
        if (!isUnderWay() || !node.id().equals(successor)) {
            return;
        }
        Optional<NodeId> other = bestSuccessor(cluster);
        if (other.isPresent() && phase != Phase.VOTING) {
            successor = other.get();
            cluster.local().handTo(other.get());
            tell();
        }
    }

    /// Takes the next step if it is time.
    Next proceed() {
        boolean late = cluster.now().hasReached(deadline);
        if (phase == Phase.PREPARING && (late || (isReady() && isKnown()))) {
            if (late) {
                cluster.out()
                        .warn(
                                NoticeCode.SWITCHOVER,
                                "not every standby has answered within "
                                        + SUCCESSOR_PATIENCE.toMillis()
                                        + " ms, or node "
                                        + successor
                                        + " is not ready; handing over anyway");
            }
            if (late || !mayOverlap()) {
                drop();
            } else {
                vote();
            }
        }
        if (phase == Phase.RELEASING && cluster.escalation().isSettled()) {
            vote();
        }
        boolean voted = phase == Phase.VOTING && cluster.voter().isStored(cluster.voter().record());
        if (voted) {
            agreed = term > 0 && cluster.escalation().isKept();
            boolean dropped = cluster.escalation().phase() == VipPhase.IDLE;
            cluster.local().granted(agreed || dropped ? term : 0);
        }
        boolean isLast = phase == Phase.VOTING || phase == Phase.RESIGNING;
        return voted || (isLast && late) ? stepDown() : Next.stay();
    }

    private boolean isReady() {
        return successor != null
                && cluster.remote(successor)
                        .lease()
                        .map(LeaseStanding::readyFor)
                        .filter(term -> term > 0 && term == cluster.lease().term())
                        .isPresent();
    }

    private boolean isKnown() {
        return cluster.standbys().stream()
                .filter(id ->
                        cluster.remote(id).lease().isPresent() && cluster.electorate().votes(id))
                .allMatch(id -> cluster.lease().isHeard(beaconId, id));
    }

    /// Whether both nodes may have the VIP for a moment. All active nodes must support that: another one would treat
    /// the successor as a rival of this node. This node's own predecessor must have dropped the VIP, so that there
    /// are never three. A successor without a vote has later members, and this node does not know who is active among them.
    private boolean mayOverlap() {
        return successor != null
                && cluster.electorate().votes(successor)
                && cluster.escalation().hasAddress()
                && !cluster.voter().isAwaitedSuccessor()
                && cluster.lease().permits()
                && !cluster.pause().paused()
                && cluster.mayLead()
                && cluster.rules()
                        .mayOverlap(
                                cluster.local().addressMayOverlap(),
                                cluster.activeVoters().stream().allMatch(HandOver::overlaps));
    }

    private static boolean overlaps(RemoteNode node) {
        return node.lease().filter(LeaseStanding::overlaps).isPresent();
    }

    private void drop() {
        phase = Phase.RELEASING;
        deadline = MonotonicTime.NEVER;
        cluster.escalation().down();
    }

    private void vote() {
        boolean overlaps = phase == Phase.PREPARING;
        phase = Phase.VOTING;
        deadline = cluster.now();
        if (successor == null
                || (!overlaps && cluster.escalation().phase() != VipPhase.IDLE)
                || !canSucceed(cluster, successor)) {
            return;
        }
        if (overlaps) {
            cluster.lease().relinquishTo(successor);
        } else {
            cluster.lease().relinquish();
            cluster.lease().releaseTerms();
        }
        term = cluster.voter().voteForSuccessor(successor, cluster.lease().asks());
        if (term > 0) {
            deadline = cluster.now().plus(STORE_PATIENCE);
        }
    }

    private Next stepDown() {
        if (!agreed) {
            cluster.voter().keepForNobody();
        }
        phase = Phase.NONE;
        deadline = MonotonicTime.NEVER;
        String reason = leaving;
        leaving = null;
        if (reason != null) {
            cluster.local().resigning(true);
            cluster.sender().announceToVoters();
            return Next.to(new LeavingState(rules, reason));
        }
        return resign(rules, why);
    }

    /// Steps down and announces it, as native nodes do.
    static Next resign(CommonRules rules, String why) {
        ClusterState cluster = rules.cluster();
        cluster.out().warn(NoticeCode.RESIGNED, "this node steps down as leader: " + why);
        cluster.local().resigning(true);
        cluster.sender().announce();
        cluster.sender().broadcastService(ClusterServiceCode.RESIGNING, Optional.empty());
        return rules.startOver();
    }
}
