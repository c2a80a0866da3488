package org.pgwatchdog.core.machine;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.core.cluster.RemoteNode;
import org.pgwatchdog.core.cluster.TakeoverOrder;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.model.Durations;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.WatchdogState;

/// Decides what this node becomes (`WD_INITIALIZING`, `watchdog_state_machine_initializing`; protocol v4, 9.4). It
/// joins a known leader at once. Native nodes ignore candidates in this state; this node answers them. If only
/// pgwatchdog nodes are active and none has a leader, it waits 100 ms plus 200 ms for each better candidate instead
/// of a second (deviation 3).
///
/// A node that is still a standby of a leader which this one has lost would refuse this one as candidate, and that
/// would cost ten seconds of isolation. So this node waits until the other notices the loss, too, and asks it again
/// each second (deviation 14).
final class InitializingState extends LocalState.Timed {
    /// How long INITIALIZING waits before it decides.
    private static final Duration INITIALIZING_TIMER = Duration.ofSeconds(1);

    /// INITIALIZING among pgwatchdog nodes that have all answered: long enough for an announcement
    /// to cross the network, short enough that a takeover stays well below a second (deviation 3).
    private static final Duration FAST_INITIALIZING_TIMER = Duration.ofMillis(100);

    /// Head start of a better candidate over the next one in the election among pgwatchdog nodes (deviation 3).
    private static final Duration FAST_STAND_STAGGER = Duration.ofMillis(200);

    /// A candidate waits for at most this many better ones: all that rank lower stand at the same time.
    private static final int STAGGERED_MAX = 5;

    /// How long INITIALIZING waits for other nodes that still follow a leader which this node has lost. Long enough
    /// for a native life check that takes deadtime + `wd_interval` and started later than ours.
    private static final Duration STANDBY_PATIENCE = Duration.ofSeconds(12);

    private MonotonicTime patienceEnds = MonotonicTime.NEVER;
    private boolean waitsForStandbys;
    private boolean waitsForPromise;
    private boolean heldBack;
    private boolean saidPaused;
    private MonotonicTime nextQuestion = MonotonicTime.ZERO;

    InitializingState(CommonRules rules) {
        super(rules);
    }

    @Override
    WatchdogState name() {
        return WatchdogState.INITIALIZING;
    }

    @Override
    void enter() {
        patienceEnds = cluster.now().plus(STANDBY_PATIENCE);
        setTimer(cluster.leader().isPresent() ? Duration.ZERO : patience());
    }

    @Override
    Next on(Signal signal) {
        return switch (signal) {
            case Signal.Timeout _ -> decide();
            case Signal.Candidacy _ when cluster.leader().isPresent() -> Next.stay();
            case Signal.PacketReceived _ -> {
                Next next = rules.standard(signal);
                yield next.isStay() ? reconsider() : next;
            }
            case Signal.RemoteNodeLost _ -> somethingChanged() ? decide() : Next.stay();
            case Signal.PromiseOver _ -> waitsForPromise ? decide() : Next.stay();
            default -> rules.standard(signal);
        };
    }

    /// Ends or shortens the wait if a message of another node permits it, for example because the last standby of the
    /// lost leader has noticed the loss.
    private Next reconsider() {
        if (somethingChanged()) {
            return decide();
        }
        deadline = deadline.earlierOf(cluster.now().plus(patience()));
        return Next.stay();
    }

    /// Whether a leader is known now, or the last standby that this node waited for has noticed that its leader is
    /// gone.
    private boolean somethingChanged() {
        return cluster.leader().isPresent() || (waitsForStandbys && standbysOfOthers().isEmpty());
    }

    private Next decide() {
        if (cluster.leader().isPresent()) {
            return Next.to(new StandbyState(rules));
        }
        List<RemoteNode> standbys = standbysOfOthers();
        if (!standbys.isEmpty() && cluster.now().isBefore(patienceEnds)) {
            waitsForStandbys = true;
            heldBack = true;
            standbys.forEach(node -> cluster.sender().requestInfo(node.id()));
            setTimer(INITIALIZING_TIMER);
            return Next.stay();
        }
        waitsForStandbys = false;
        if (mustWait() || letsOthersStandFirst()) {
            return Next.stay();
        }
        if (cluster.activeVoters().isEmpty()) {
            return cluster.mayLead() ? Next.to(new LeaderState(rules)) : rules.startOver();
        }
        boolean anotherStands =
                cluster.activeVoters().stream()
                        .anyMatch(node -> node.state() == WatchdogState.STANDING_FOR_LEADER);
        return anotherStands || !cluster.mayLead()
                ? Next.to(new ParticipateInElectionState(rules))
                : Next.to(new StandForLeaderState(rules));
    }

    /// Whether this node may not stand yet, because a promise to the last leader forbids it or the cluster is paused.
    private boolean mustWait() {
        MonotonicTime bound = cluster.voter().boundUntil(cluster.localId());
        boolean paused = cluster.pause().paused();
        waitsForPromise = !bound.equals(MonotonicTime.ZERO);
        if (!waitsForPromise && !paused) {
            return false;
        }
        if (paused && !saidPaused) {
            saidPaused = true;
            cluster.out()
                    .error(
                            NoticeCode.PAUSED,
                            "there is no leader, and no node takes over: the cluster is"
                                    + " paused until you run pgwatchdog resume");
        }
        heldBack = true;
        MonotonicTime later = cluster.now().plus(INITIALIZING_TIMER);
        deadline = paused ? later : bound.earlierOf(later);
        if (paused && cluster.now().hasReached(nextQuestion)) {
            nextQuestion = later;
            cluster.activeVoters().forEach(node -> cluster.sender().requestInfo(node.id()));
        }
        return true;
    }

    /// Whether this node gives better candidates a head start. Needed again after a wait that has held all candidates
    /// back, because it ends for all of them at once.
    private boolean letsOthersStandFirst() {
        boolean first = !heldBack || betterCandidates() == 0;
        heldBack = false;
        if (!first) {
            setTimer(headStart());
        }
        return !first;
    }

    private List<RemoteNode> standbysOfOthers() {
        return cluster.activeVoters().stream()
                .filter(node -> node.state() == WatchdogState.STANDBY)
                .toList();
    }

    private Duration patience() {
        boolean fast =
                !cluster.activeVoters().isEmpty()
                        && cluster.activeVoters().stream()
                                .allMatch(InitializingState::looksForALeaderToo);
        if (fast || cluster.liveness().isLeftAlone()) {
            return headStart();
        }
        // Native nodes wait for a second. So does the best of the pgwatchdog nodes; the others wait
        // longer.
        return cluster.mayLead() ? INITIALIZING_TIMER.plus(stagger()) : INITIALIZING_TIMER;
    }

    /// How long this node waits for better candidates to stand.
    private Duration headStart() {
        return Durations.shorter(FAST_INITIALIZING_TIMER.plus(stagger()), INITIALIZING_TIMER);
    }

    private Duration stagger() {
        return Durations.times(FAST_STAND_STAGGER, Math.min(STAGGERED_MAX, betterCandidates()));
    }

    private static boolean looksForALeaderToo(RemoteNode node) {
        return node.runsPgwatchdog()
                && node.state() != WatchdogState.STANDBY
                && node.state() != WatchdogState.LEADER
                && node.state() != WatchdogState.NETWORK_ISOLATION;
    }

    /// How many candidates may stand before this node.
    private int betterCandidates() {
        if (!cluster.mayLead()) {
            return cluster.activeVoters().size();
        }
        Optional<NodeId> designated = cluster.designatedLeader();
        if (designated.isPresent()) {
            return designated.get().equals(cluster.localId()) ? 0 : 1;
        }
        return TakeoverOrder.placeOfLocal(cluster);
    }
}
