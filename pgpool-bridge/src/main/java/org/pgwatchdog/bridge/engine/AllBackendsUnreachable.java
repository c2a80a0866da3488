package org.pgwatchdog.bridge.engine;

import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import org.pgwatchdog.core.model.MonotonicTime;

/// Quarantined backends that failed while no other backend answered this node either. Then the network between this
/// node and the databases has probably failed, and a failover would have no target. So there is no vote on them at
/// first, and their quarantine ends when they answer again. When another backend has been back for
/// [EngineLimits#AFTER_BLACKOUT], those that are still silent are voted on as usual.
final class AllBackendsUnreachable {
    private final EngineState state;
    private final TreeSet<Integer> postponed = new TreeSet<>();

    /// Those beside which no other backend was attached. That is no sign of a broken network: they are voted on as soon as
    /// there is somebody to take over.
    private final TreeSet<Integer> alone = new TreeSet<>();

    /// When the first backend answered again; never while none does.
    private MonotonicTime firstBackAt = MonotonicTime.NEVER;

    private MonotonicTime lastAt = MonotonicTime.NEVER;

    AllBackendsUnreachable(EngineState state) {
        this.state = state;
    }

    /// The attached backends besides this one.
    List<Integer> othersThan(int backend) {
        return state.backends().upBesides(backend).stream()
                .filter(state.backends()::wantsAttached)
                .toList();
    }

    void postpone(int backend) {
        postponed.add(backend);
        if (isAlone(backend)) {
            alone.add(backend);
        }
    }

    private boolean isAlone(int backend) {
        return state.backends().upBesides(backend).isEmpty();
    }

    /// Ends the postponement of this vote if another backend is in use again, and returns whether it has.
    boolean endEarly(int backend) {
        return !othersThan(backend).isEmpty() && postponed.remove(backend);
    }

    /// Whether the vote on this backend is still postponed.
    boolean isPostponed(int backend) {
        return postponed.contains(backend);
    }

    /// Whether it lasts, or ended a moment ago. The pool detaches backends until it has worked off all failures of its health
    /// check, even those that are back by then.
    boolean isRecent() {
        return !lastAt.isNever()
                && state.now().since(lastAt).compareTo(EngineLimits.POOL_CHECK_MEMORY) < 0;
    }

    /// Whether the local pgpool may keep this backend attached though it does not answer. Without any backend it could
    /// not serve clients anyway, and the others mostly come back within a moment of the first: so it goes on as before,
    /// without a failover for each of them.
    boolean leavesAttached(int backend) {
        return isPostponed(backend) && !hasPassed(EngineLimits.OTHERS_RETURN);
    }

    /// The backends to vote on now; called in each step.
    List<Integer> tick() {
        postponed.removeIf(id -> !state.backends().isQuarantined(id));
        alone.retainAll(postponed);
        List<Integer> replaceable = alone.stream().filter(id -> !isAlone(id)).toList();
        if (!replaceable.isEmpty()) {
            replaceable.forEach(postponed::remove);
            replaceable.forEach(alone::remove);
            return replaceable;
        }
        if (!postponed.isEmpty()) {
            lastAt = state.now();
        }
        boolean served = state.backends().up().stream().anyMatch(state.backends()::wantsAttached);
        if (postponed.isEmpty() || !served) {
            firstBackAt = MonotonicTime.NEVER;
        } else if (firstBackAt.isNever()) {
            firstBackAt = state.now();
        } else if (hasPassed(EngineLimits.AFTER_BLACKOUT)) {
            List<Integer> silent = List.copyOf(postponed);
            postponed.clear();
            alone.clear();
            firstBackAt = MonotonicTime.NEVER;
            return silent;
        }
        return List.of();
    }

    /// Whether the first backend has been back for so long.
    private boolean hasPassed(Duration time) {
        return !firstBackAt.isNever() && state.now().hasReached(firstBackAt.plus(time));
    }

    MonotonicTime deadline() {
        if (firstBackAt.isNever()) {
            return MonotonicTime.NEVER;
        }
        return firstBackAt.plus(
                hasPassed(EngineLimits.OTHERS_RETURN)
                        ? EngineLimits.AFTER_BLACKOUT
                        : EngineLimits.OTHERS_RETURN);
    }
}
