package org.pgwatchdog.bridge.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.message.FailoverRequest;
import org.pgwatchdog.core.model.BackendState;
import org.pgwatchdog.core.model.BackendStatuses;

/// The cluster's backend status, and the backends that only this node keeps in quarantine.
final class ClusterBackends {
    private @Nullable BackendStatuses statuses;
    private final TreeSet<Integer> quarantined = new TreeSet<>();

    Optional<BackendStatuses> statuses() {
        return Optional.ofNullable(statuses);
    }

    void take(BackendStatuses news) {
        statuses = news;
        quarantined.removeIf(id -> !isUp(id));
    }

    int size() {
        return statuses == null ? 0 : statuses.states().size();
    }

    boolean isUp(int id) {
        return isState(id, BackendState.WAITING) || isState(id, BackendState.UP);
    }

    boolean isDown(int id) {
        return isState(id, BackendState.DOWN);
    }

    /// Whether it has never been attached: it may be new in the configuration.
    boolean isUnused(int id) {
        return isState(id, BackendState.UNUSED);
    }

    private boolean isState(int id, BackendState state) {
        return statuses != null
                && id >= 0
                && id < statuses.states().size()
                && statuses.states().get(id) == state;
    }

    /// The primary's id, negative if there is none.
    int primary() {
        return statuses == null ? BackendStatuses.PRIMARY_UNDETERMINED : statuses.primaryNodeId();
    }

    /// The main node: the first backend that is up (native `get_next_main_node`), -1 if none is.
    int main() {
        return statuses == null ? -1 : mainOf(statuses);
    }

    static int mainOf(BackendStatuses some) {
        List<Integer> attached = attached(some);
        return attached.isEmpty() ? -1 : attached.getFirst();
    }

    List<Integer> up() {
        return statuses == null ? List.of() : attached(statuses);
    }

    /// The backends that are up, but for these.
    List<Integer> upBesides(Integer... ids) {
        return up().stream().filter(id -> !List.of(ids).contains(id)).toList();
    }

    /// The backends that are detached.
    List<Integer> down() {
        List<Integer> ids = new ArrayList<>();
        for (int id = 0; id < size(); id++) {
            if (isDown(id)) {
                ids.add(id);
            }
        }
        return ids;
    }

    /// The backends that are attached in this status, the main node first.
    static List<Integer> attached(BackendStatuses some) {
        List<Integer> ids = new ArrayList<>();
        for (int id = 0; id < some.states().size(); id++) {
            if (some.states().get(id).isAttached()) {
                ids.add(id);
            }
        }
        return ids;
    }

    /// A copy of the status with some backends in another state, and with this primary.
    BackendStatuses with(List<Integer> ids, BackendState state, int primary) {
        if (statuses == null) {
            throw new IllegalStateException("the backend status is not known yet");
        }
        List<BackendState> states = new ArrayList<>(statuses.states());
        ids.stream()
                .filter(id -> id >= 0 && id < states.size())
                .forEach(id -> states.set(id, state));
        return new BackendStatuses(states, primary);
    }

    /// Whether the backends already are in the state that the request asks for.
    boolean conformsTo(FailoverRequest request) {
        return request.backendIds().stream()
                .allMatch(id ->
                        switch (request.kind()) {
                            case DEGENERATE ->
                                    request.has(FailoverRequest.PROMOTE)
                                            ? primary() == id
                                            : isDown(id);
                            case FAILBACK -> isUp(id);
                            case PROMOTE -> primary() == id;
                        });
    }

    // Quarantine.

    boolean quarantine(int id) {
        return isUp(id) && quarantined.add(id);
    }

    boolean release(int id) {
        return quarantined.remove(id);
    }

    boolean isQuarantined(int id) {
        return quarantined.contains(id);
    }

    List<Integer> quarantined() {
        return List.copyOf(quarantined);
    }

    /// Whether the local pool should use this backend.
    boolean wantsAttached(int id) {
        return isUp(id) && !isQuarantined(id);
    }
}
