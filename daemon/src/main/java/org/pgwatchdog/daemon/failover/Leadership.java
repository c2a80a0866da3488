package org.pgwatchdog.daemon.failover;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.BackendState;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.core.model.WatchdogState;
import org.pgwatchdog.core.model.WitnessStanding;
import org.pgwatchdog.replication.rules.ClusterView;

/// What one state of the core means for replication.
public record Leadership(ClusterSnapshot state) {
    /// Whether this node has a leader with a quorum, which knows the state of the backends.
    private boolean exists() {
        WatchdogState own = state.localNode().state();
        return state.leader().isPresent()
                && state.quorum().permitsEscalation()
                && state.witness().filter(WitnessStanding::behind).isEmpty()
                && (own == WatchdogState.LEADER || own == WatchdogState.STANDBY);
    }

    /// Whether this node is that leader.
    public boolean isLocal() {
        return exists() && state.leader().orElseThrow().equals(state.local());
    }

    /// Whether this node leads without a lease. Without leases, there are no terms either.
    public boolean hasLostLease() {
        return isLocal() && state.term() > 0 && state.leaseRemaining().isEmpty();
    }

    /// The term in which this node leads and holds the lease; zero if it does not.
    public long leaseTerm() {
        return isLocal() && state.leaseRemaining().isPresent() ? state.term() : 0;
    }

    /// Whether that node may carry out a failover now. A leader that was cut off or frozen may not.
    public boolean permitsFailoverBy(NodeId node) {
        return exists()
                && (state.leader().orElseThrow().equals(node)
                        || !isPgwatchdog(state, state.leader().orElseThrow()));
    }

    static boolean isPgwatchdog(ClusterSnapshot state, NodeId id) {
        return state.node(id.value())
                .filter(one -> one.kind() != NodeSnapshot.Kind.NATIVE)
                .isPresent();
    }

    /// Returns the event that lets this leader act alone, if the witness store holds it back and the condition holds.
    public Optional<Event> overrulingWitness(BooleanSupplier commitsAreLocal) {
        return state.witness()
                .filter(witness -> witness.behind() && commitsAreLocal.getAsBoolean())
                .map(_ -> new Event.CommitsAreLocal(state.term()));
    }

    /// What the cluster has decided about the backends.
    public ClusterView view() {
        Optional<BackendStatuses> known = state.backends();
        if (!exists() || known.isEmpty()) {
            return ClusterView.OUT_OF_TOUCH;
        }
        List<BackendState> states = known.get().states();
        Set<Integer> attached =
                IntStream.range(0, states.size())
                        .filter(id -> states.get(id).isAttached())
                        .boxed()
                        .collect(Collectors.toSet());
        int primary = known.get().primaryNodeId();
        return new ClusterView(
                true, state.paused(), attached.contains(primary) ? primary : -1, attached);
    }
}
