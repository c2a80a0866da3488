package org.pgwatchdog.bridge.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.model.BackendState;
import org.pgwatchdog.core.model.MonotonicTime;

/// Remembers on each node which standbys wait for follow_primary_command, so that the next leader takes care of them.
///
/// The last leader's command may still be at work. So a standby that does not answer is left alone, and one that does not follow
/// must be seen so twice. One that follows already is only attached.
final class WaitingStandbys {
    private final EngineState state;
    private final FailoverExecutor execution;
    private final FollowPrimary follow;

    /// Those that were detached when the primary changed, and for which this node has run no command.
    private final TreeSet<Integer> waiting = new TreeSet<>();

    /// Those of them that did not follow at the last look.
    private List<Integer> behind = List.of();

    private List<Integer> attached = List.of();
    private int primary = -1;
    private int oldPrimary = -1;
    private MonotonicTime since = MonotonicTime.ZERO;
    private MonotonicTime due = MonotonicTime.NEVER;
    private long token = -1;

    WaitingStandbys(EngineState state, FailoverExecutor execution, FollowPrimary follow) {
        this.state = state;
        this.execution = execution;
        this.follow = follow;
    }

    /// Called in each step.
    void tick() {
        if (!state.settings().streaming() || !state.settings().hooks().followPrimary()) {
            return;
        }
        remember();
        if (waiting.isEmpty() || !state.leads() || !execution.isIdle() || follow.isRunning()) {
            due = MonotonicTime.NEVER;
            token = -1;
            behind = List.of();
        } else if (due.isNever() || state.now().hasReached(due)) {
            due = state.now().plus(EngineLimits.SURVEY_PATIENCE);
            token = state.freshToken();
            state.act(new BridgeAction.AskFollowing(token, primary, List.copyOf(waiting)));
        }
    }

    private void remember() {
        int known = state.backends().primary();
        if (known != primary) {
            waiting.clear();
            if (known >= 0 && primary >= 0) {
                waiting.addAll(attached);
                waiting.remove(primary);
            }
            oldPrimary = primary;
            primary = known;
            since = state.now();
        }
        attached = state.backends().up();
        boolean old = state.now().hasReached(since.plus(EngineLimits.FOLLOW_MEMORY));
        waiting.removeIf(id -> old || !state.backends().isDown(id) || follow.hasBegun(id, primary));
    }

    void answered(long answer, List<Following> answers) {
        if (token < 0 || answer != token) {
            return;
        }
        token = -1;
        boolean early = state.now().isBefore(since.plus(EngineLimits.STANDBY_CHECK_OFTEN));
        due = state.now().plus(early ? EngineLimits.RETRY : EngineLimits.RETRY_SLOW);
        List<Integer> before = behind;
        behind = new ArrayList<>();
        for (int id : waiting) {
            Following seen = Following.of(answers, id);
            if (seen == Following.FOLLOWS) {
                attach(id);
            } else if (seen.isStandby()) {
                behind.add(id);
            }
        }
        if (!behind.isEmpty() && before.containsAll(behind)) {
            state.tell(
                    NoticeLevel.WARN,
                    "the previous leader has left standbys that do not follow the new"
                            + " primary, backend "
                            + primary
                            + ": running follow_primary_command for backends "
                            + behind);
            follow.resume(primary, oldPrimary, List.copyOf(behind), since);
        }
    }

    private void attach(int id) {
        state.tell(
                NoticeLevel.INFO,
                "backend "
                        + id
                        + " follows the new primary, backend "
                        + primary
                        + ", and is attached again");
        state.publish(List.of(id), BackendState.WAITING, primary);
    }

    MonotonicTime deadline() {
        return due;
    }
}
