package org.pgwatchdog.bridge.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.pgwatchdog.core.model.MonotonicTime;

/// Frees a local pgpool that waits for a backend that is given up.
///
/// Pgpool's worker process (`sr_check_period`) asks the backends without a time limit, and keeps a lock meanwhile that the
/// main process needs to find the new primary (`pool_acquire_follow_primary_lock`). If a backend hangs, though its kernel
/// still takes connections, no client can write until it answers. Resetting pgpool's connections to that backend ends it.
///
/// If the pool detaches its primary in the middle of the worker's round, the worker takes the first standby for the primary, gets
/// an error, and sleeps for `sr_check_period` with that lock (native `do_query`). So it is woken. The same error occurs if the
/// former primary already runs as a standby when its successor is attached.
///
/// A child that was connecting to a silent host goes on trying after the backend is detached, and its client waits (native
/// `connect_with_timeout`). So such attempts are ended as soon as the pool has detached a backend, and the worker's
/// connections with them: the lock also holds up the next attachment, during which the pool serves nobody.
///
/// A pool that detaches a primary behind a standby takes it for a standby, too, and ends only the sessions that read there (native
/// `PRIMARY_NODE_ID`). The others would wait for a silent host, or send the COMMIT of a lost transaction to the new primary, which
/// acknowledges it. So they are ended.
final class StuckPool {
    private final EngineState state;
    private MonotonicTime due = MonotonicTime.NEVER;
    private MonotonicTime forceFrom = MonotonicTime.NEVER;
    private MonotonicTime nextWaking = MonotonicTime.NEVER;
    private MonotonicTime lastWaking = MonotonicTime.NEVER;
    private MonotonicTime nextAbort = MonotonicTime.NEVER;
    private boolean abortedBefore;

    StuckPool(EngineState state) {
        this.state = state;
    }

    /// Compares two views of the same running pool.
    void seen(PoolView before, PoolView now) {
        List<Integer> detached =
                IntStream.range(0, now.backends().size())
                        .filter(id -> before.isAttached(id) && !now.isAttached(id))
                        .boxed()
                        .toList();
        if (!detached.isEmpty()) {
            state.act(new BridgeAction.StopWaiting(detached));
        }
        if (detached.contains(before.primary())
                && before.hasStandbyFirst()
                && state.settings().streaming()) {
            state.act(new BridgeAction.EndSessions(before.primary()));
        }
        int successor = state.backends().primary();
        boolean keepsFormerPrimary =
                successor >= 0
                        && now.isAttached(successor)
                        && now.primary() >= 0
                        && now.primary() != successor;
        boolean searchBegins =
                detached.contains(now.primary())
                        || (keepsFormerPrimary && !before.isAttached(successor));
        if (searchBegins && state.settings().streaming()) {
            nextWaking = state.now();
            lastWaking = state.now().plus(EngineLimits.STUCK_POOL);
        } else if (now.primary() < 0 || (now.isAttached(now.primary()) && !keepsFormerPrimary)) {
            nextWaking = MonotonicTime.NEVER;
        }
    }

    void restarted() {
        nextWaking = MonotonicTime.NEVER;
    }

    private void wakeWorker() {
        if (state.now().hasReached(nextWaking)) {
            MonotonicTime next = state.now().plus(EngineLimits.WAKE_WORKER);
            nextWaking = next.isBefore(lastWaking) ? next : MonotonicTime.NEVER;
            state.act(new BridgeAction.WakeWorker());
        }
    }

    /// Pgpool-II connects to every attached backend when it searches for the primary. If a second host is lost meanwhile,
    /// it retries that connection for half a minute, and handles the request to detach that backend only afterwards.
    /// If the connection was already established, it waits for the answer without a time limit. Therefore, if aborting the
    /// connection attempts does not help, the established connections are reset as well. The same happens with the failed
    /// primary itself if its successor has to be attached first.
    ///
    /// Without `manage_replication`, healthy standbys count as detached until `follow_primary_command` has run, so their sessions stay.
    private void abortSearchOfLostBackends(Optional<PoolView> view) {
        List<Integer> lost =
                state.backends().down().stream()
                        .filter(id -> view.filter(known -> known.isAttached(id)).isPresent())
                        .toList();
        int poolPrimary = view.map(PoolView::primary).orElse(-1);
        boolean mustSearch =
                poolPrimary >= 0
                        && state.backends().isDown(poolPrimary)
                        && state.backends().primary() >= 0;
        if (lost.isEmpty()
                || !(state.isReplicationManaged() || mustSearch)
                || !state.settings().canApply()) {
            nextAbort = MonotonicTime.NEVER;
            abortedBefore = false;
        } else if (nextAbort.isNever()) {
            nextAbort = state.now().plus(EngineLimits.STUCK_POOL);
        } else if (state.now().hasReached(nextAbort)) {
            nextAbort = state.now().plus(EngineLimits.STUCK_POOL);
            state.act(new BridgeAction.StopWaiting(lost));
            List<Integer> failed =
                    lost.stream()
                            .filter(id -> state.isReplicationManaged() || id == poolPrimary)
                            .toList();
            if (abortedBefore && !failed.isEmpty()) {
                state.act(new BridgeAction.ReleasePool(failed, false));
            }
            abortedBefore = true;
        }
    }

    /// Called in each step.
    ///
    /// @param searching whether the pool searches for its primary
    /// @param view the pool's backend status; empty if it does not answer over PCP
    void tick(boolean searching, Optional<PoolView> view) {
        wakeWorker();
        abortSearchOfLostBackends(view);
        List<Integer> given = new ArrayList<>(state.backends().down());
        view.ifPresent(known -> given.removeIf(known::isAttached));
        boolean busy = searching || view.isEmpty();
        if (!busy || given.isEmpty() || !state.settings().canApply()) {
            due = MonotonicTime.NEVER;
        } else if (due.isNever()) {
            due = state.now().plus(EngineLimits.STUCK_POOL);
            forceFrom = state.now().plus(EngineLimits.STUCK_PROCESS);
        } else if (state.now().hasReached(due)) {
            due = state.now().plus(EngineLimits.STUCK_POOL_AGAIN);
            if (state.isPrimaryOnly()) {
                // At its start, the pool connects to the primary in its status file before it opens
                // PCP.
                state.act(new BridgeAction.StopWaiting(given));
            }
            state.act(new BridgeAction.ReleasePool(given, state.now().hasReached(forceFrom)));
        }
    }

    MonotonicTime deadline() {
        return due.earlierOf(nextWaking).earlierOf(nextAbort);
    }
}
