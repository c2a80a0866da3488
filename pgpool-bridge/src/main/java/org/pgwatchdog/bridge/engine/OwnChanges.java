package org.pgwatchdog.bridge.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.pgwatchdog.core.model.MonotonicTime;

/// Changes of the local pgpool that this node requested and that do not show yet. Pgpool queues them, so one that timed
/// out here may still take effect. It and its hook must not be mistaken for the pool's own decision then.
final class OwnChanges {
    private final List<Change> pending = new ArrayList<>();
    private final List<Change> shown = new ArrayList<>();

    private record Change(PoolChange what, MonotonicTime until) {}

    /// Adds a request. A repeated request counts twice, because both may take effect.
    void add(PoolChange what, MonotonicTime now) {
        pending.add(new Change(what, now.plus(EngineLimits.OWN_CHANGE_MEMORY)));
    }

    /// Removes the last request for this change: the pool refused it.
    void refused(PoolChange what) {
        for (int index = pending.size() - 1; index >= 0; index--) {
            if (pending.get(index).what().equals(what)) {
                pending.remove(index);
                return;
            }
        }
    }

    /// Notes which requests have taken effect between two views, one for each different change.
    void seen(PoolView before, PoolView view, MonotonicTime now) {
        List<PoolChange> effects =
                pending.stream()
                        .map(Change::what)
                        .distinct()
                        .filter(what -> !shows(what, before) && shows(what, view))
                        .toList();
        for (PoolChange what : effects) {
            MonotonicTime soon = now.plus(EngineLimits.HOOK_DELAY);
            pending.stream()
                    .filter(one -> one.what().equals(what))
                    .findFirst()
                    .ifPresent(pending::remove);
            // Repetitions take effect now or never. Later it is an operator who wants the same.
            pending.replaceAll(one ->
                    one.what().equals(what) ? new Change(what, one.until().earlierOf(soon)) : one);
            shown.add(new Change(what, soon));
        }
    }

    void forgetOld(MonotonicTime now) {
        pending.removeIf(one -> now.hasReached(one.until()));
        shown.removeIf(one -> now.hasReached(one.until()));
    }

    void clear() {
        pending.clear();
        shown.clear();
    }

    /// Whether one of the requests explains that a backend was attached or detached. A pool that loses its primary by a
    /// request also detaches the followers of the old primary (native `follow_primary_command`).
    boolean explain(PoolView before, int id, boolean attached) {
        return pending.stream()
                .map(Change::what)
                .anyMatch(what ->
                        moves(what, id, attached)
                                || (!attached
                                        && what instanceof PoolChange.Detach(int own)
                                        && own == before.primary()));
    }

    /// Whether the pool ran this hook because of one of the requests.
    boolean explain(PoolNotice notice) {
        return Stream.concat(pending.stream(), shown.stream())
                .anyMatch(one ->
                        moves(one.what(), notice.node(), notice.kind() == HookCall.Kind.FAILBACK));
    }

    private static boolean moves(PoolChange what, int id, boolean attached) {
        return switch (what) {
            case PoolChange.Attach(int own) -> attached && own == id;
            case PoolChange.Detach(int own) -> !attached && own == id;
            case PoolChange.Promote(int own) -> attached == (own == id);
        };
    }

    /// Whether the pool is in the state that the change asks for.
    static boolean shows(PoolChange what, PoolView view) {
        return switch (what) {
            case PoolChange.Detach(int id) -> !view.isAttached(id);
            case PoolChange.Attach(int id) -> view.isAttached(id);
            case PoolChange.Promote(int id) -> view.primary() == id;
        };
    }
}
