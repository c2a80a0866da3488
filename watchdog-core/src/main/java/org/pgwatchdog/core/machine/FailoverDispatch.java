package org.pgwatchdog.core.machine;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.cluster.ClusterState;
import org.pgwatchdog.core.cluster.PendingFailovers;
import org.pgwatchdog.core.cluster.RemoteNode;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.message.FailoverKind;
import org.pgwatchdog.core.message.FailoverOperation;
import org.pgwatchdog.core.message.FailoverRequest;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.model.DatabaseEventId;
import org.pgwatchdog.core.model.MonotonicTime;

/// Hands decided failovers to the leader's bridge, and tells the other nodes about them.
///
/// With leases the bridge gets one failover at a time, and only when a majority knows of it. So the next leader knows
/// which one it has to finish, and that all earlier ones have ended. A primary that somebody guards must accept no writes
/// any more before another one takes its place ([org.pgwatchdog.core.cluster.PrimaryPermits]).
final class FailoverDispatch {
    /// Interval at which a leader repeats to its standbys which failovers are in progress.
    static final Duration START_REPEAT = Duration.ofSeconds(5);

    private final ClusterState cluster;
    private final BackendStatusSync statusSync;
    private final Deque<Order> waiting = new ArrayDeque<>();

    /// The failover that replaces the primary; null if none does.
    private @Nullable DatabaseEventId replacing;

    private MonotonicTime nextRepeat = MonotonicTime.ZERO;

    /// Whether there was a quorum when the current failover began, so that a new leader may finish it.
    private boolean begunWithQuorum;

    /// The term in which it began. If this leader had to be elected again since, another may have finished it.
    private long begunIn;

    FailoverDispatch(ClusterState cluster, BackendStatusSync statusSync) {
        this.cluster = cluster;
        this.statusSync = statusSync;
    }

    /// A failover that waits for the bridge.
    ///
    /// @param since when it was decided
    /// @param primary the primary at that time
    private record Order(Effect.RunFailover effect, MonotonicTime since, int primary) {
        FailoverOperation operation() {
            return effect.operation();
        }
    }

    /// Has a decided failover carried out.
    ///
    /// @param resume present if an earlier leader had begun it: how long its effect may take to show
    void order(FailoverOperation operation, Optional<Duration> resume) {
        Effect.RunFailover order = new Effect.RunFailover(operation, resume);
        if (cluster.lease().isOn()) {
            waiting.add(new Order(order, cluster.now(), cluster.primary()));
            if (resume.isPresent()) {
                // The last leader may have replaced the primary already, so that one must get no
                // new permit.
                var _ = mayReplace(operation);
            }
            next();
            return;
        }
        if (resume.isPresent()) {
            // Announced now, so that the next leader knows of it even while the bridge still checks
            // whether it is done.
            started(operation.id());
        }
        cluster.out().add(order);
    }

    /// Hands the next failover to the bridge, if it may begin.
    void next() {
        PendingFailovers events = cluster.pendingFailovers();
        if (replacing != null && events.find(replacing).isEmpty()) {
            replacing = null;
            cluster.permits().settled();
        }
        if (waiting.isEmpty()) {
            return;
        }
        waiting.removeIf(order -> events.find(order.operation().id()).isEmpty());
        List.copyOf(waiting).stream()
                .filter(this::isOutdated)
                .forEach(order -> giveUp(order, "it waited too long for an earlier event"));
        List.copyOf(waiting).stream()
                .filter(this::isForStandby)
                .forEach(order ->
                        giveUp(
                                order,
                                "the backend was a standby at the time of the request,"
                                        + " and is the primary now"));
        boolean alone = !cluster.hasQuorum() && !cluster.lease().permits();
        if (begunWithQuorum && (alone || begunIn != cluster.lease().electedTerm())) {
            leaveToNextLeader();
        }
        Optional<Order> first =
                waiting.stream().filter(order -> mayBegin(order.operation().request())).findFirst();
        if (first.isEmpty()) {
            return;
        }
        FailoverOperation operation = first.get().operation();
        if (events.begun().isEmpty()) {
            started(operation.id());
        }
        if (events.begun().contains(operation) && statusSync.isShared() && mayReplace(operation)) {
            waiting.remove(first.get());
            cluster.out().add(first.get().effect());
        }
    }

    private boolean mayReplace(FailoverOperation operation) {
        if (replacing == null && cluster.permits().replaces(operation.request())) {
            replacing = operation.id();
        }
        return cluster.permits().mayReplace(operation.request());
    }

    /// Whether a failover was decided to detach a standby that has become the primary since. Who still cannot reach it asks
    /// again.
    private boolean isForStandby(Order order) {
        FailoverRequest request = order.operation().request();
        return order.effect().resume().isEmpty()
                && request.kind() == FailoverKind.DEGENERATE
                && !request.has(FailoverRequest.PROMOTE)
                && !request.has(FailoverRequest.CONFIRMED)
                && order.primary() != cluster.primary()
                && request.backendIds().contains(cluster.primary())
                && !cluster.pendingFailovers().begun().contains(order.operation());
    }

    /// Whether a failover has waited for too long. One that an operator or an earlier leader ordered waits for as
    /// long as it takes.
    private boolean isOutdated(Order order) {
        return order.effect().resume().isEmpty()
                && !order.operation().request().has(FailoverRequest.CONFIRMED)
                && !cluster.pendingFailovers().begun().contains(order.operation())
                && cluster.now().since(order.since()).compareTo(PendingFailovers.DECISION_AGE_MAX)
                        > 0;
    }

    private void giveUp(Order order, String why) {
        waiting.remove(order);
        cluster.pendingFailovers().withdraw(order.operation().id());
        cluster.out()
                .warn(
                        NoticeCode.FAILOVER_EXPIRED,
                        "event "
                                + order.operation().id()
                                + " is not carried out, because "
                                + why
                                + ": "
                                + order.operation().request().inWords());
    }

    /// Leaves a begun failover that the bridge has not got yet to the next leader: the majority that knows of it may
    /// have elected one that finishes it by now. If the majority comes back to this leader, this one finishes it in
    /// the same way.
    private void leaveToNextLeader() {
        PendingFailovers events = cluster.pendingFailovers();
        for (Order order : List.copyOf(waiting)) {
            FailoverOperation operation = order.operation();
            if (events.begun().contains(operation)) {
                waiting.remove(order);
                events.withdraw(operation.id());
                events.rememberUnfinished(cluster.localId(), Optional.of(operation));
            }
        }
    }

    /// Whether a failover may begin now. A leader that had a majority and has no lease may have been replaced without
    /// knowing it yet.
    private boolean mayBegin(FailoverRequest request) {
        boolean needsNobody =
                !cluster.config().failover().whenQuorumExists()
                        || request.has(FailoverRequest.CONFIRMED);
        return cluster.hasQuorum()
                ? cluster.lease().permits()
                        && !cluster.witness().holdsBack()
                        && !statusSync.isAsking()
                : needsNobody;
    }

    /// Announces to all nodes that a failover begins, and to pgwatchdog nodes also which one.
    void started(DatabaseEventId id) {
        if (cluster.pendingFailovers().started(id)) {
            FailoverOperation operation = cluster.pendingFailovers().find(id).orElseThrow();
            begunWithQuorum = cluster.hasQuorum();
            begunIn = cluster.lease().electedTerm();
            cluster.out()
                    .info(
                            NoticeCode.FAILOVER_STARTED,
                            "event " + id + " begins: " + operation.request().inWords());
            statusSync.publish();
            cluster.sender().broadcast(node -> startFor(node, operation));
        }
    }

    void tick() {
        next();
        if (cluster.leadsLocally() && cluster.now().hasReached(nextRepeat)) {
            nextRepeat = cluster.now().plus(START_REPEAT);
            cluster.standbys().forEach(standby -> tellBegun(cluster.remote(standby)));
        }
    }

    void tellBegun(RemoteNode standby) {
        if (standby.runsPgwatchdog()) {
            for (FailoverOperation operation : cluster.pendingFailovers().begun()) {
                cluster.sender().send(standby.id(), startFor(standby, operation));
            }
        }
    }

    static PeerMessage startFor(RemoteNode node, FailoverOperation operation) {
        return new PeerMessage.FailoverStart(
                node.runsPgwatchdog() ? Optional.of(operation) : Optional.empty());
    }

    /// Forgets the failovers that the bridge never got, because this node has stopped leading. Nobody has to finish
    /// them.
    void drop() {
        replacing = null;
        waiting.forEach(order -> cluster.pendingFailovers().withdraw(order.operation().id()));
        waiting.clear();
    }
}
