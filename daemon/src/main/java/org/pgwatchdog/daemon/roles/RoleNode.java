package org.pgwatchdog.daemon.roles;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.drift.DriftWatch;
import org.pgwatchdog.daemon.failover.ManagedReplication;
import org.pgwatchdog.daemon.loop.CoreAnswers;
import org.pgwatchdog.daemon.peer.PeerRequests;
import org.pgwatchdog.daemon.readiness.FailoverReadiness;
import org.pgwatchdog.daemon.status.NoticeLog;
import org.pgwatchdog.daemon.wiring.RunOptions;
import org.pgwatchdog.replication.fitness.Role;

/// What the classes of this package need of their node.
///
/// @param settings returns the settings in force
/// @param core takes an event; false if it refuses it
/// @param handOver requests a move of the leadership to a node, with the given cause
/// @param poolDown whether the life check has found the local Pgpool-II stopped
/// @param termination the notice by which AWS announces the imminent end of this host
/// @param addresses those of the roles that have one
public record RoleNode(
        RunOptions options,
        Supplier<WatchdogSettings> settings,
        Supplier<CompletableFuture<ClusterSnapshot>> snapshot,
        Predicate<Event> core,
        BiFunction<NodeId, String, CompletionStage<ControlAnswer>> handOver,
        PeerRequests peers,
        Optional<ManagedReplication> replication,
        FailoverReadiness readiness,
        BooleanSupplier poolDown,
        Supplier<Optional<String>> termination,
        Map<Role, Address> addresses,
        NoticeLog notices) {

    /// The virtual IP or the primary address on this host.
    ///
    /// @param failure why the last attempt to assign it has failed, while this node keeps trying
    public record Address(
            DriftWatch monitors, BooleanSupplier held, Supplier<Optional<String>> failure) {}

    NodeId id() {
        return settings.get().cluster().localId();
    }

    Optional<ClusterSnapshot> cluster() {
        return CoreAnswers.await(snapshot.get());
    }

    /// Empty without `manage_replication`.
    Set<NodeId> nodesBeside(int backend) {
        return replication.map(managed -> managed.nodesBeside(backend)).orElse(Set.of());
    }

    /// Negative if there is none.
    static int primaryOf(ClusterSnapshot cluster) {
        return cluster.backends().map(BackendStatuses::primaryNodeId).orElse(-1);
    }
}
