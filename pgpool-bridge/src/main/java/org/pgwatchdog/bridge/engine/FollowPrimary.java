package org.pgwatchdog.bridge.engine;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.model.BackendState;
import org.pgwatchdog.core.model.MonotonicTime;

/// Runs follow_primary_command for each detached backend after a change of the primary (native `fork_follow_child`),
/// one at a time, while other events go on. The other nodes are locked meanwhile (protocol v4, 13.3). The standbys that were
/// attached come first: with synchronous replication no commit returns until one of them follows, and a command for a dead host
/// takes seconds.
///
/// Such a command ends by attaching the backend through the local pgpool. Pgpool refuses this for a backend that it has
/// not detached yet, and would detach it later. So each command first waits, for a limited time, until the pool has
/// detached the backend.
///
/// Then the new primary is asked whether it is there. Pgpool-II's example stops the standby and deletes its data before it finds
/// that out, which may be the last copy. While the new primary does not answer, the standbys that wait are attached, so that one
/// of them can take over; when it is back, they are detached again and follow.
final class FollowPrimary {
    private final EngineState state;
    private final IntPredicate poolLags;
    private final BooleanSupplier failsOver;
    private final Deque<HookCall> calls = new ArrayDeque<>();

    /// The standbys that were attached when the new primary came.
    private final TreeSet<Integer> spares = new TreeSet<>();

    /// Those of them that are attached because the new primary does not answer.
    private final TreeSet<Integer> lent = new TreeSet<>();

    /// For each backend that is still detached, the primary for which its command was started.
    private final Map<Integer, Integer> begun = new TreeMap<>();

    private boolean locked;
    private long token = -1;
    private long question = -1;
    private int silences;
    private MonotonicTime waitEnds = MonotonicTime.NEVER;

    /// Whether it has waited for the local pgpool long enough.
    private boolean waitedEnough;

    private MonotonicTime askFrom = MonotonicTime.ZERO;
    private MonotonicTime answerBy = MonotonicTime.NEVER;

    /// Until when the new primary has served for so short a time that a standby without its writes may replace it.
    private MonotonicTime fewWritesUntil = MonotonicTime.ZERO;

    /// Whether it fell silent before that.
    private boolean replaceable;

    /// For which command the new primary is asked.
    private @Nullable HookCall asking;

    /// @param poolLags whether the local pgpool still has a backend attached that the cluster has detached
    /// @param failsOver whether a failover is being carried out
    FollowPrimary(EngineState state, IntPredicate poolLags, BooleanSupplier failsOver) {
        this.state = state;
        this.poolLags = poolLags;
        this.failsOver = failsOver;
    }

    /// True from the moment the first command is due to the end of the last one.
    boolean isRunning() {
        return locked || !calls.isEmpty();
    }

    /// Schedules the commands for a new primary, which the backend status names already. Drops commands for an earlier
    /// primary that have not started. As natively (4.2 to 4.7), the commands get the old primary as the old main node,
    /// too.
    ///
    /// @param standbys the standbys that were attached until now
    void start(int primary, int oldPrimary, List<Integer> standbys) {
        List<Integer> backends = new ArrayList<>(standbys);
        state.backends().down().stream()
                .filter(id -> !standbys.contains(id))
                .forEach(backends::add);
        schedule(primary, oldPrimary, standbys, backends, state.now());
    }

    /// Schedules the commands that an earlier leader has not run.
    ///
    /// @param since when the new primary came
    void resume(int primary, int oldPrimary, List<Integer> standbys, MonotonicTime since) {
        schedule(primary, oldPrimary, standbys, standbys, since);
    }

    /// Whether this node has started the command that makes this backend follow this primary.
    boolean hasBegun(int backend, int primary) {
        return begun.getOrDefault(backend, -1) == primary;
    }

    private void schedule(
            int primary,
            int oldPrimary,
            List<Integer> standbys,
            List<Integer> backends,
            MonotonicTime since) {
        calls.clear();
        lent.clear();
        spares.clear();
        spares.addAll(standbys);
        question = -1;
        silences = 0;
        askFrom = MonotonicTime.ZERO;
        waitEnds = MonotonicTime.NEVER;
        waitedEnough = false;
        answerBy = MonotonicTime.NEVER;
        fewWritesUntil = since.plus(EngineLimits.SPARE_MAX);
        for (int id : backends) {
            if (state.backends().isDown(id) && state.settings().isUsed(id)) {
                calls.add(
                        new HookCall(
                                HookCall.Kind.FOLLOW_PRIMARY, id, primary, oldPrimary, oldPrimary));
            }
        }
        tick();
    }

    void hookEnded(long ended, boolean succeeded, String detail) {
        if (ended != token) {
            return;
        }
        if (!succeeded) {
            state.tell(NoticeLevel.ERROR, detail);
        }
        token = -1;
        tick();
    }

    /// This node no longer leads: starts no further command.
    void abandon() {
        calls.clear();
        tick();
    }

    /// Starts the next command if it is due, and ends the lock after the last one. Called in each step.
    void tick() {
        begun.keySet().removeIf(state.backends()::isUp);
        if (token >= 0) {
            return;
        }
        calls.removeIf(call -> !isDue(call));
        HookCall call = calls.peek();
        if (call == null) {
            lock(false);
            question = -1;
            answerBy = MonotonicTime.NEVER;
            return;
        }
        if (state.now().hasReached(answerBy)) {
            answered(question, List.of());
        }
        if (silences < EngineLimits.PRIMARY_SILENCES) {
            lock(true);
        }
        if (question < 0 && state.now().hasReached(askFrom) && mayBegin(call)) {
            question = state.freshToken();
            asking = call;
            answerBy = state.now().plus(EngineLimits.SURVEY_PATIENCE);
            state.act(new BridgeAction.AskFollowing(question, call.newMain(), asked(call)));
        }
    }

    private List<Integer> asked(HookCall call) {
        TreeSet<Integer> all = new TreeSet<>(spares);
        all.add(call.newMain());
        return List.copyOf(all);
    }

    /// Natives let go of a lock only when told so, and may need it to find the next primary. So none is held while the new
    /// primary does not answer.
    private void lock(boolean wanted) {
        if (locked != wanted) {
            locked = wanted;
            state.act(new BridgeAction.Lock(wanted));
        }
    }

    /// What the new primary and the standbys that wait say.
    void answered(long answer, List<Following> answers) {
        HookCall call = calls.peek();
        if (question < 0 || answer != question) {
            return;
        }
        question = -1;
        answerBy = MonotonicTime.NEVER;
        if (call == null || !call.equals(asking) || !isDue(call)) {
            return;
        }
        if (Following.of(answers, call.newMain()) == Following.PRIMARY) {
            silences = 0;
            begin(call);
        } else {
            silent(call, answers);
        }
    }

    private void begin(HookCall call) {
        if (!lent.isEmpty()) {
            takeBack(call.newMain());
            return;
        }
        lock(true);
        calls.remove(call);
        begun.put(call.node(), call.newMain());
        waitEnds = MonotonicTime.NEVER;
        waitedEnough = false;
        askFrom = MonotonicTime.ZERO;
        token = state.freshToken();
        state.act(new BridgeAction.RunHook(token, call));
    }

    private void silent(HookCall call, List<Following> answers) {
        silences++;
        boolean slow = silences >= EngineLimits.RETRIES_FAST;
        askFrom = state.now().plus(slow ? EngineLimits.RETRY_SLOW : EngineLimits.RETRY);
        if (silences == 1) {
            replaceable = state.now().isBefore(fewWritesUntil);
            state.tell(
                    NoticeLevel.WARN,
                    "follow_primary_command for backend "
                            + call.node()
                            + " is delayed: the new primary, backend "
                            + call.newMain()
                            + ", does not answer as a primary, and the command may delete the"
                            + " backend's data");
        }
        if (silences >= EngineLimits.PRIMARY_SILENCES) {
            lock(false);
            lend(call.newMain(), answers);
        }
    }

    /// Attaches the standbys that wait, so that one of them can be promoted. Not if the new primary has served for long: all
    /// that was written to it would be lost.
    private void lend(int primary, List<Following> answers) {
        List<Integer> ids =
                spares.stream()
                        .filter(id -> Following.of(answers, id).isStandby())
                        .filter(state.backends()::isDown)
                        .toList();
        if (ids.isEmpty() || !replaceable || failsOver.getAsBoolean()) {
            return;
        }
        state.tell(
                NoticeLevel.WARN,
                "the new primary, backend "
                        + primary
                        + ", still does not answer: attaching "
                        + ids.stream().map(id -> "backend " + id).collect(Collectors.joining(", "))
                        + " again, which has not followed the new primary yet and can be promoted");
        lent.addAll(ids);
        state.publish(ids, BackendState.WAITING, primary);
    }

    /// The new primary is back: the standbys have to follow it first.
    private void takeBack(int primary) {
        if (failsOver.getAsBoolean()) {
            askFrom = state.now().plus(EngineLimits.RETRY);
            return;
        }
        List<Integer> ids = lent.stream().filter(state.backends()::isUp).toList();
        lent.clear();
        state.publish(ids, BackendState.DOWN, primary);
    }

    /// False if the backend is attached again, or the primary has changed once more.
    private boolean isDue(HookCall call) {
        boolean waits = state.backends().isDown(call.node()) || lent.contains(call.node());
        return waits && state.backends().primary() == call.newMain();
    }

    private boolean mayBegin(HookCall call) {
        if (!poolLags.test(call.node()) || waitedEnough) {
            return true;
        }
        if (waitEnds.isNever()) {
            waitEnds = state.now().plus(EngineLimits.FOLLOW_PATIENCE);
        }
        if (!state.now().hasReached(waitEnds)) {
            return false;
        }
        waitedEnough = true;
        state.tell(
                NoticeLevel.WARN,
                "follow_primary_command for backend "
                        + call.node()
                        + " starts although the local Pgpool-II has not detached the backend within "
                        + EngineLimits.FOLLOW_PATIENCE.toSeconds()
                        + " s: attaching it may fail");
        return true;
    }

    MonotonicTime deadline() {
        if (calls.isEmpty() || token >= 0) {
            return MonotonicTime.NEVER;
        }
        if (question >= 0) {
            return answerBy;
        }
        return state.now().hasReached(askFrom) ? waitEnds : askFrom;
    }
}
