package org.pgwatchdog.bridge.engine;

import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.model.BackendState;
import org.pgwatchdog.core.model.MonotonicTime;

/// Compares the standbys with the primary, on the leader.
///
/// A standby that stayed behind when the primary was promoted is detached: clients read old rows there, and if it were promoted
/// next, all that was written in between would be lost. It is attached again as soon as it follows, or if the primary fails so soon
/// that this is little.
///
/// After all hosts were down, the cluster begins with what a pool had written when the others were gone already. A standby that
/// was detached then, and follows the primary, is attached. Natives do neither.
///
/// With managed replication it does nothing, because the keeper of each standby makes these decisions.
final class StandbyWatch {
    private final EngineState state;
    private final FailoverExecutor execution;
    private final FollowPrimary follow;

    /// Those that were detached when the cluster began.
    private final TreeSet<Integer> returning = new TreeSet<>();

    /// Those that are detached because they had stayed behind.
    private final TreeSet<Integer> strays = new TreeSet<>();

    /// Those that had stayed behind at the last look. One look may fall into the moment in which they find the new primary.
    private TreeSet<Integer> suspects = new TreeSet<>();

    private int primary = -1;
    private int lastPrimary = -1;

    /// Until when the last primary has served for so short a time that a standby without its writes may replace it.
    private MonotonicTime fewWritesUntil = MonotonicTime.ZERO;

    private MonotonicTime oftenUntil = MonotonicTime.ZERO;
    private MonotonicTime due = MonotonicTime.NEVER;
    private long token = -1;

    StandbyWatch(EngineState state, FailoverExecutor execution, FollowPrimary follow) {
        this.state = state;
        this.execution = execution;
        this.follow = follow;
    }

    /// The cluster begins with a backend status from the file of a pool that has just started.
    void begunWith(List<Integer> detached) {
        state.begunFromFile(true);
        returning.addAll(detached);
    }

    /// Another node knew the cluster's backend status after all, and with it what operators have ordered.
    void clusterKnows() {
        state.begunFromFile(false);
        returning.clear();
    }

    /// Called in each step.
    void tick() {
        returning.removeIf(id -> !state.backends().isDown(id));
        strays.removeIf(id -> !state.backends().isDown(id));
        int known = state.backends().primary();
        if (known != lastPrimary) {
            lastPrimary = known;
            fewWritesUntil = state.now().plus(EngineLimits.SPARE_MAX);
        }
        boolean replaceable =
                state.leads()
                        && state.backends().isQuarantined(known)
                        && state.now().isBefore(fewWritesUntil)
                        && execution.isIdle();
        if (replaceable) {
            List.copyOf(strays).forEach(this::mayTakeOver);
        }
        boolean possible =
                state.leads()
                        && !state.isReplicationManaged()
                        && state.settings().primaryMayMove()
                        && state.backends().wantsAttached(known)
                        && execution.isIdle()
                        && !follow.isRunning();
        if (!possible || known != primary) {
            primary = possible ? known : -1;
            oftenUntil = state.now().plus(EngineLimits.STANDBY_CHECK_OFTEN);
            due =
                    possible
                            ? state.now().plus(EngineLimits.STANDBY_CHECK_SOON)
                            : MonotonicTime.NEVER;
            token = -1;
            suspects.clear();
            return;
        }
        if (!state.now().hasReached(due)) {
            return;
        }
        List<Integer> asked = asked();
        due = state.now().plus(pause());
        if (asked.size() > 1) {
            token = state.freshToken();
            state.act(new BridgeAction.AskFollowing(token, primary, asked));
        }
    }

    private Duration pause() {
        if (!state.now().hasReached(oftenUntil) || !suspects.isEmpty()) {
            return EngineLimits.STANDBY_CHECK_SOON;
        }
        return returning.isEmpty() && strays.isEmpty()
                ? EngineLimits.STANDBY_CHECK
                : EngineLimits.PRIMARY_CHECK;
    }

    private List<Integer> asked() {
        return IntStream.range(0, state.backends().size())
                .filter(id ->
                        id == primary
                                || returning.contains(id)
                                || strays.contains(id)
                                || isReplaceable(id))
                .boxed()
                .toList();
    }

    private boolean isReplaceable(int id) {
        return id != primary && state.backends().wantsAttached(id) && state.settings().mayFail(id);
    }

    void answered(long answer, List<Following> answers) {
        if (token < 0 || answer != token) {
            return;
        }
        token = -1;
        if (Following.of(answers, primary) != Following.PRIMARY) {
            return;
        }
        TreeSet<Integer> behind = new TreeSet<>();
        for (int id : asked()) {
            Following seen = Following.of(answers, id);
            boolean caughtUp = strays.contains(id) && seen == Following.STANDBY;
            if (state.backends().isDown(id) && (seen == Following.FOLLOWS || caughtUp)) {
                comesBack(id);
            } else if (isReplaceable(id) && seen == Following.LEFT_BEHIND) {
                behind.add(id);
                if (suspects.contains(id)) {
                    stayedBehind(id);
                }
            }
        }
        suspects = behind;
    }

    private void comesBack(int id) {
        state.tell(
                NoticeLevel.INFO,
                "backend "
                        + id
                        + " follows the primary, backend "
                        + primary
                        + ", and is attached again");
        state.publish(List.of(id), BackendState.WAITING, lastPrimary);
    }

    private void mayTakeOver(int id) {
        state.tell(
                NoticeLevel.WARN,
                "the new primary, backend "
                        + lastPrimary
                        + ", does not answer: backend "
                        + id
                        + ", which had not followed it, is attached again and can be promoted");
        state.publish(List.of(id), BackendState.WAITING, lastPrimary);
    }

    private void stayedBehind(int id) {
        state.tell(
                NoticeLevel.ERROR,
                "backend "
                        + id
                        + " is detached: it did not follow when backend "
                        + primary
                        + " became the primary, and receives no WAL from it. Make it follow the"
                        + " primary (pcp_recovery_node, pg_rewind), and it is attached again; a"
                        + " follow_primary_command does both at each failover");
        state.publish(List.of(id), BackendState.DOWN, lastPrimary);
        strays.add(id);
    }

    MonotonicTime deadline() {
        return due;
    }
}
