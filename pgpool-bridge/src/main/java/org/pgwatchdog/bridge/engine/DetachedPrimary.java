package org.pgwatchdog.bridge.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.pgwatchdog.core.model.MonotonicTime;

/// Looks for a lost primary among the detached backends: Patroni and repmgr promote whichever standby they choose. It is the
/// primary if all attached standbys follow it. Natives serve no writes until somebody attaches it.
final class DetachedPrimary {
    private final EngineState state;
    private final FailoverExecutor execution;
    private final PrimaryWatch watch;
    private final IntPredicate poolServes;
    private long token = -1;
    private MonotonicTime due = MonotonicTime.NEVER;

    /// @param poolServes whether the local pool has a backend attached
    DetachedPrimary(
            EngineState state,
            FailoverExecutor execution,
            PrimaryWatch watch,
            IntPredicate poolServes) {
        this.poolServes = poolServes;
        this.state = state;
        this.execution = execution;
        this.watch = watch;
    }

    /// Called in each step.
    void tick() {
        boolean possible =
                state.leads() && state.infersPrimary() && (isSearching() || watch.hasLostPrimary());
        if (!possible) {
            token = -1;
            due = MonotonicTime.NEVER;
            return;
        }
        if (!due.isNever() && !state.now().hasReached(due)) {
            return;
        }
        List<Integer> standbys = new ArrayList<>();
        List<Integer> detached = new ArrayList<>();
        for (int id = 0; id < state.backends().size(); id++) {
            if (execution.isDetaching(id)) {
                // It was the primary until now, and its standbys may not have noticed.
                if (execution.mayReturn(id)) {
                    detached.add(id);
                }
                continue;
            }
            if (state.backends().wantsAttached(id)) {
                standbys.add(id);
            } else if (state.backends().isDown(id) && state.settings().isUsed(id)) {
                detached.add(id);
            }
        }
        boolean asks = !standbys.isEmpty() && !detached.isEmpty();
        due = state.now().plus(asks ? EngineLimits.SURVEY_PATIENCE : EngineLimits.PRIMARY_WATCH);
        if (asks) {
            token = state.freshToken();
            state.act(new BridgeAction.FindFollowed(token, standbys, detached));
        }
    }

    void answered(long answer, int backend) {
        if (token < 0 || answer != token) {
            return;
        }
        token = -1;
        due = state.now().plus(EngineLimits.PRIMARY_WATCH);
        if (!state.backends().isDown(backend) && !execution.mayReturn(backend)) {
            return;
        }
        if (isSearching()) {
            execution.foundDetached(backend, poolServes.test(backend));
        } else {
            watch.foundDetached(backend);
        }
    }

    /// Whether a failover searches for the primary.
    private boolean isSearching() {
        return execution.hasLostPrimary()
                || (watch.hasNeverHadPrimary() && execution.seeksUnknownPrimary());
    }

    MonotonicTime deadline() {
        return due;
    }
}
