package org.pgwatchdog.core.machine;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.cluster.ClusterState;
import org.pgwatchdog.core.cluster.RemoteNode;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.LostReason;
import org.pgwatchdog.core.model.MembershipStatus;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.QuorumStatus;
import org.pgwatchdog.core.model.VoterMemory;
import org.pgwatchdog.core.model.WatchdogConfig;
import org.pgwatchdog.core.model.WatchdogState;

/// Runs the state machine: delivers signals to the local state, changes the state, and does the regular checks in the
/// order of the native main loop (protocol v4, 8.1). No other class assigns the state.
public final class Machine {
    /// Interval of the checks that have no deadline of their own (native `select` time-out).
    private static final Duration HOUSEKEEPING_BEAT = Duration.ofSeconds(1);

    /// A core that wakes this much after its deadline has not yet read the packets that came meanwhile, so it does
    /// not count that time as silence of its peers.
    static final Duration LATE = Duration.ofMillis(50);

    /// A core that wakes this much after its deadline was frozen, and the events in its queue are old.
    private static final Duration OVERSLEPT = Duration.ofSeconds(2);

    private final ClusterState cluster;
    private final Signal.Queue signals = new Signal.Queue();
    private final VoterMemory memory;
    private final ServiceRequests orders;
    private final FailoverRequests failovers;
    private final CommonRules rules;
    private final EventIntake intake;
    private @Nullable LocalState state;
    private MonotonicTime nextBeat = MonotonicTime.NEVER;
    private MonotonicTime deadline = MonotonicTime.NEVER;

    /// Creates a machine that has not started yet.
    ///
    /// @param memory what is stored about the votes of the node's earlier runs
    public Machine(ClusterState cluster, VoterMemory memory) {
        this.cluster = cluster;
        this.memory = memory;
        this.orders = new ServiceRequests(cluster);
        this.failovers = new FailoverRequests(cluster);
        Pauses pauses = new Pauses(cluster, signals);
        this.rules = new CommonRules(cluster, signals, orders, failovers, pauses);
        this.intake = new EventIntake(cluster, signals, orders, failovers, pauses);
    }

    /// Handles one event completely.
    public void handle(Event event) {
        signals.reset();
        switch (event) {
            case Event.Started _ -> start(Duration.ZERO);
            case Event.Resumed(var rest) -> start(rest);
            default -> {
                // The intake handles it.
            }
        }
        if (state == null) {
            throw new IllegalStateException(event + " before the start");
        }
        wakeUp();
        if (!MemberIntake.consumes(event, cluster, intake)) {
            intake.accept(event);
        }
        drain();
        keepHouse();
        deadline = earliestDeadline();
    }

    private void start(Duration vipStays) {
        if (state != null) {
            throw new IllegalStateException("started twice");
        }
        cluster.start(memory, vipStays);
        transitionTo(new LoadingState(rules));
    }

    /// Handles the time that has passed before it handles any queued event (safety rule S4).
    private void wakeUp() {
        if (cluster.now().hasReached(deadline.plus(LATE))) {
            excuseOthers();
        }
        boolean overslept = cluster.now().hasReached(nextBeat.plus(OVERSLEPT));
        if (overslept) {
            cluster.out()
                    .warn(
                            NoticeCode.LATE_WAKE,
                            "this process was paused for "
                                    + cluster.now().since(nextBeat).toMillis()
                                    + " ms (SIGSTOP, a frozen VM, memory or CPU shortage)");
        }
        if (cluster.lease().endIfOver()) {
            cluster.sender().announce();
        }
        if (overslept) {
            failovers.overslept();
        }
    }

    /// Does not count the time by which this process was late as silence of the peers. Computes the deadline again,
    /// because one that depended on a promise may have ended with it.
    private void excuseOthers() {
        Duration late = cluster.now().since(earliestDeadline());
        if (late.compareTo(LATE) > 0) {
            cluster.remotes().forEach(node -> node.excuse(late));
        }
    }

    /// When to handle [Event.DeadlineReached] at the latest.
    public MonotonicTime deadline() {
        return deadline;
    }

    private MonotonicTime earliestDeadline() {
        if (state == null) {
            return MonotonicTime.NEVER;
        }
        return nextBeat.earlierOf(state.deadline())
                .earlierOf(cluster.commands().deadline())
                .earlierOf(cluster.escalation().deadline())
                .earlierOf(takesPart() ? cluster.liveness().deadline() : MonotonicTime.NEVER)
                .earlierOf(cluster.lease().deadline())
                .earlierOf(cluster.permits().deadline())
                .earlierOf(cluster.witness().deadline())
                .earlierOf(cluster.voter().deadline());
    }

    private void drain() {
        for (Optional<Signal> next = signals.next(); next.isPresent(); next = signals.next()) {
            deliver(next.get());
        }
    }

    private void deliver(Signal signal) {
        if (state == null) {
            return;
        }
        switch (state.on(signal)) {
            case Next.Stay _ -> {}
            case Next.To(var next) -> transitionTo(next);
            case Next.ToAndRedeliver(var next) -> {
                transitionTo(next);
                signals.addFirst(signal);
            }
        }
    }

    /// Changes the state. Does nothing if that is the present one (protocol v4, 8.2).
    private void transitionTo(LocalState next) {
        LocalState old = state;
        WatchdogState from = old == null ? WatchdogState.DEAD : old.name();
        if (from == next.name()) {
            return;
        }
        if (!Transitions.isLegal(from, next.name())) {
            throw new IllegalStateException(
                    "invalid transition from " + from + " to " + next.name());
        }
        if (old != null) {
            old.exit();
        }
        cluster.commands().cancelAll();
        cluster.local().enter(next.name(), cluster.now());
        cluster.out()
                .info(
                        NoticeCode.STATE_CHANGED,
                        "watchdog node state changed from ["
                                + from.label()
                                + "] to ["
                                + next.name().label()
                                + "]");
        state = next;
        next.enter();
        if (next.name().isActive()) {
            cluster.sender().announce();
        }
    }

    // Housekeeping.

    private void keepHouse() {
        if (state != null && cluster.now().hasReached(state.deadline())) {
            deliver(new Signal.Timeout());
            drain();
        }
        cluster.commands().expire(cluster.now()).forEach(intake::finished);
        if (cluster.escalation().tick()) {
            intake.vipIsImpossible();
        }
        drain();
        if (takesPart()) {
            keepConnections();
            findLostNodes();
            expireMemberships();
        }
        checkQuorum();
        boolean alone = cluster.consensus().expire();
        if (alone && !cluster.standbys().isEmpty() && cluster.pendingFailovers().isIdle()) {
            signals.add(new Signal.Resign("it is the only node that cannot reach the primary"));
        }
        cluster.forwards().expire();
        orders.recovery().tick();
        failovers.tick();
        cluster.voter().tick();
        deliver(new Signal.Beat());
        drain();
        keepLease();
        cluster.escalation().repeatIfUndone();
        cluster.guard().tick();
        cluster.witness().tick();
        nextBeat = cluster.now().plus(HOUSEKEEPING_BEAT);
    }

    private void keepLease() {
        if (cluster.lease().tick()) {
            signals.add(new Signal.LeaseChanged());
            drain();
        }
        if (cluster.lease().releaseTerms()) {
            cluster.sender().announceToVoters();
            signals.add(new Signal.PromiseOver());
            drain();
        }
    }

    private boolean takesPart() {
        return cluster.local().state().isActive()
                && cluster.local().state() != WatchdogState.IN_NETWORK_TROUBLE;
    }

    private void keepConnections() {
        for (RemoteNode node : cluster.remotes()) {
            cluster.liveness().reconnectIfDue(node);
        }
    }

    private void findLostNodes() {
        for (RemoteNode node : cluster.remotes()) {
            Optional<LostReason> reason = cluster.liveness().reasonToLose(node);
            if (reason.isPresent()) {
                intake.lose(node, reason.get());
                drain();
            }
        }
    }

    private void expireMemberships() {
        WatchdogConfig.Membership limits = cluster.config().membership();
        for (RemoteNode node : cluster.remotes()) {
            if (node.membership() != MembershipStatus.MEMBER) {
                continue;
            }
            if (cluster.liveness().isOverdue(node, WatchdogState.LOST, limits.lostNodeRemoval())) {
                cluster.revoke(node, MembershipStatus.REVOKED_LOST);
            } else if (cluster.liveness()
                    .isOverdue(node, WatchdogState.DEAD, limits.noShowNodeRemoval())) {
                cluster.revoke(node, MembershipStatus.REVOKED_NO_SHOW);
            }
        }
    }

    private void checkQuorum() {
        if (cluster.local().state() != WatchdogState.LEADER) {
            return;
        }
        QuorumStatus before = cluster.local().quorum();
        QuorumStatus now = cluster.computeQuorum();
        if (before != now) {
            cluster.out()
                    .info(
                            NoticeCode.QUORUM_CHANGED,
                            "quorum changed from "
                                    + before.label()
                                    + " to "
                                    + now.label()
                                    + ": "
                                    + (cluster.standbys().size() + 1)
                                    + " of "
                                    + cluster.members()
                                    + " members present"
                                    + (cluster.witness().isOn()
                                            ? ", not counting the witness store"
                                            : ""));
            signals.add(new Signal.QuorumChanged());
            drain();
        }
    }
}
