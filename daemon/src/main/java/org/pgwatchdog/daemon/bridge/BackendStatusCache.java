package org.pgwatchdog.daemon.bridge;

import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.model.BackendState;
import org.pgwatchdog.core.model.BackendStatuses;

/// Backend data for operators that the core does not keep: since when each backend has its status, and which ones are
/// quarantined on this node. Thread-safe.
public final class BackendStatusCache {
    private final InstantSource clock;
    private final TreeMap<Integer, Instant> since = new TreeMap<>();
    private @Nullable BackendStatuses last;
    private List<Integer> quarantined = List.of();

    private Runnable listener = () -> {};
    private Consumer<BackendStatuses> store = _ -> {};

    public BackendStatusCache(InstantSource clock) {
        this.clock = clock;
    }

    /// Has a listener called at each change of the backend status. It must not block.
    public synchronized void onChange(Runnable given) {
        listener = given;
    }

    /// Has each new backend status passed to `given`, which must not block.
    synchronized void storeWith(Consumer<BackendStatuses> given) {
        store = given;
    }

    /// Stores the cluster's new backend status.
    public synchronized void note(BackendStatuses now) {
        Instant at = clock.instant();
        for (int id = 0; id < now.states().size(); id++) {
            if (!stateOf(last, id).equals(stateOf(now, id))) {
                since.put(id, at);
            }
        }
        if (!now.equals(last)) {
            listener.run();
            store.accept(now);
        }
        last = now;
    }

    /// Whether the backend is attached in the cluster; true while nothing is known.
    public synchronized boolean isAttached(int id) {
        return stateOf(last, id).map(state -> state != BackendState.DOWN).orElse(true);
    }

    /// Whether the cluster takes the backend for its primary.
    public synchronized boolean isPrimary(int id) {
        return last != null && last.primaryNodeId() == id;
    }

    /// Whether the backend's health must be checked: it is attached, or quarantined on this node.
    public synchronized boolean isWatched(int id) {
        return isAttached(id) || quarantined.contains(id);
    }

    /// Replaces the list of quarantined backends.
    public synchronized void quarantined(List<Integer> ids) {
        quarantined = List.copyOf(ids);
    }

    public synchronized List<Integer> quarantined() {
        return quarantined;
    }

    /// Since when the backend has its status; the epoch if unknown.
    public synchronized Instant since(int id) {
        return since.getOrDefault(id, Instant.EPOCH);
    }

    private static Optional<BackendState> stateOf(@Nullable BackendStatuses statuses, int id) {
        return statuses == null || id >= statuses.states().size()
                ? Optional.empty()
                : Optional.of(statuses.states().get(id));
    }
}
