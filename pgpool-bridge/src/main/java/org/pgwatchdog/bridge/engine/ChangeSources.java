package org.pgwatchdog.bridge.engine;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.message.FailoverKind;
import org.pgwatchdog.core.message.FailoverRequest;
import org.pgwatchdog.core.model.MonotonicTime;

/// Turns reports of the local pool, its hooks, the health check and operators into [DesiredChanges].
final class ChangeSources {
    private static final int ORDERED = FailoverRequest.CONFIRMED;
    private static final int SWITCHOVER = ORDERED | FailoverRequest.SWITCHOVER;

    private static final String SILENT =
            "its host is not responding, neither its watchdog nor PostgreSQL answers";

    private final EngineState state;
    private final DesiredChanges desiredChanges;
    private final WaitingCallers callers;
    private final OwnChanges own;
    private final AllBackendsUnreachable blackout;

    /// When standbys were quarantined because their host is silent.
    private final Map<Integer, MonotonicTime> silentSince = new TreeMap<>();

    /// The standbys on which another node wanted a vote while they could still come back by themselves.
    private final Set<Integer> deferredVotes = new TreeSet<>();

    /// When the primary's host was last found silent; never if it is not.
    private MonotonicTime primarySilentAt = MonotonicTime.NEVER;

    private final Map<Integer, Failure> failing = new TreeMap<>();

    /// The backends that are attached and not quarantined, and since when.
    private final Map<Integer, MonotonicTime> usedSince = new TreeMap<>();

    /// The last failed round of the health check.
    private record Failure(String reason, MonotonicTime at) {}

    ChangeSources(
            EngineState state,
            DesiredChanges desiredChanges,
            WaitingCallers callers,
            OwnChanges own,
            AllBackendsUnreachable blackout) {
        this.own = own;
        this.blackout = blackout;
        this.state = state;
        this.desiredChanges = desiredChanges;
        this.callers = callers;
    }

    // The local pool.

    /// The local pool detached or attached a backend by itself, contrary to the cluster's backend status.
    void poolChanged(int backend, boolean attached) {
        FailoverRequest request =
                attached ? attachment(backend) : detachment(backend, FailoverRequest.SWITCHOVER);
        if (state.hindrance(request).isPresent()) {
            return;
        }
        if (attached) {
            releaseByHand(backend);
            wantAttached(backend, "attached by the local Pgpool-II", DesiredChange.Origin.POOL);
        } else if (!desiredChanges.concernAll()
                || desiredChanges.find(DesiredChange.Aim.DETACH, backend).isPresent()) {
            DesiredChange desired = poolDetached(backend);
            if (isPoolsFailure(backend)) {
                desired.ifAliveNothing();
            }
            desiredChanges.explained(desired);
        }
    }

    /// Whether the pool detached the backend for want of an answer, not by an operator's order.
    private boolean isPoolsFailure(int backend) {
        return desiredChanges.mayBeGivenBack(backend)
                && (state.isGivenUp(backend) || blackout.isRecent());
    }

    private DesiredChange poolDetached(int backend) {
        return desiredChanges.probeFirst(
                detachment(backend, 0),
                "detached by the local Pgpool-II",
                detachment(backend, SWITCHOVER));
    }

    /// The local pool has the backend attached (or detached) again: withdraws the opposite change, if it came from the
    /// pool. Where the pool replicates, only an operator withdraws the detachment of a backend that may have missed writes.
    void poolReversed(int backend, boolean attached) {
        boolean stays =
                attached
                        && !desiredChanges.mayBeGivenBack(backend)
                        && desiredChanges
                                .find(DesiredChange.Aim.DETACH, backend)
                                .filter(desired -> desired.isConfirmed() || desired.isUnclear())
                                .isPresent();
        if (!stays) {
            withdrawOpposite(backend, attached);
        }
    }

    private void withdrawOpposite(int backend, boolean attached) {
        desiredChanges.withdraw(
                attached ? DesiredChange.Aim.DETACH : DesiredChange.Aim.ATTACH,
                backend,
                desired -> desired.origin() == DesiredChange.Origin.POOL);
    }

    /// The local pool made another backend its primary and detached all others. If the old primary is alive, that was
    /// `pcp_promote_node`.
    void poolPromoted(int backend, int oldPrimary) {
        desiredChanges.explained(
                desiredChanges.probeFirst(
                        detachment(oldPrimary, 0),
                        "detached by the local Pgpool-II",
                        new FailoverRequest(FailoverKind.PROMOTE, ORDERED, List.of(backend))));
    }

    /// Ends a quarantine because an operator attached the backend. The cluster is not asked: as natively, a quarantine
    /// concerns this node only. False if the backend was not quarantined.
    private boolean releaseByHand(int backend) {
        if (!state.backends().release(backend)) {
            return false;
        }
        desiredChanges.withdraw(
                DesiredChange.Aim.DETACH, backend, desired -> !desired.isConfirmed());
        state.tell(
                NoticeLevel.INFO,
                "backend " + backend + " was attached manually: its quarantine ends");
        return true;
    }

    // The health check.

    /// The health check has given a backend up. This holds until [#backendHealthy], or until the backend is detached.
    void backendFailed(int backend, String reason) {
        if (!state.backends().isDown(backend)) {
            failing.put(backend, new Failure(reason, state.now()));
        }
        // If the host has returned without a working server, nothing else would begin this vote.
        if (!mayComeBack(backend)
                && !blackout.isPostponed(backend)
                && deferredVotes.remove(backend)) {
            voteAgain(backend);
        }
    }

    /// Keeps a standby on a silent host from the clients of the local pgpool, which would otherwise make each of them wait for
    /// it. There is no vote at first: the standby is attached again as soon as it answers. A host that stays silent is
    /// voted on, because `failover_command` may have to drop a replication slot.
    ///
    /// A silent primary is voted on at once if it cannot accept writes any more. Otherwise it is left to the health check,
    /// because replacing it cannot be undone.
    ///
    /// While a cluster with a record has no primary, as after a power failure, any silent host is voted on at once. The promotion
    /// waits for its detachment, and the record decides whether the other servers have all commits.
    void hostSilent(int backend) {
        // This node has a majority again, so its own network is not the cause.
        if (isAwaitedByFailover(backend) && blackout.endEarly(backend)) {
            voteAgain(backend);
        }
        if (state.settings().fenced() && backend == state.backends().primary()) {
            // A quarantined primary is voted on later, and that request must not be withdrawn.
            primarySilentAt = primarySilentAt.isNever() ? primarySilentAt : state.now();
            primaryDied(backend, SILENT);
            return;
        }
        if (delaysPromotion(backend)) {
            desiredChanges.want(
                    detachment(backend, 0), SILENT, DesiredChange.Origin.HEALTH, state.now());
            return;
        }
        MonotonicTime since = silentSince.get(backend);
        if (since != null && state.backends().isQuarantined(backend)) {
            if (!mayComeBack(backend)) {
                voteAgain(backend);
            }
            return;
        }
        int primary = state.backends().primary();
        boolean spare =
                state.settings().streaming()
                        && state.settings().canApply()
                        && primary >= 0
                        && backend != primary
                        && state.backends().wantsAttached(backend)
                        && state.backends().wantsAttached(primary);
        if (spare && state.backends().quarantine(backend)) {
            silentSince.put(backend, state.now());
            state.tell(
                    NoticeLevel.WARN,
                    "backend "
                            + backend
                            + " is quarantined on this node: its host is not responding, neither"
                            + " its watchdog nor PostgreSQL answers");
        }
    }

    private boolean isAwaitedByFailover(int backend) {
        int primary = state.backends().primary();
        return state.settings().fenced()
                && state.doesRecordApply()
                && (primary < 0 || primary == backend);
    }

    private boolean delaysPromotion(int backend) {
        return isAwaitedByFailover(backend)
                && state.backends().primary() < 0
                && state.backends().wantsAttached(backend)
                && state.hindrance(detachment(backend, 0)).isEmpty();
    }

    /// Requests the failover of a primary that cannot accept writes any more, without waiting for the health check.
    void primaryDied(int backend, String reason) {
        FailoverRequest request = detachment(backend, 0);
        if (state.settings().fenced()
                && backend == state.backends().primary()
                && state.backends().wantsAttached(backend)
                && state.hindrance(request).isEmpty()) {
            primarySilentAt = state.now();
            desiredChanges.want(request, reason, DesiredChange.Origin.HEALTH, state.now());
        }
    }

    /// The host of the primary answers again: nobody has repeated that it is silent.
    private void forgetSilentPrimary() {
        if (!primarySilentAt.isNever()
                && state.now().hasReached(primarySilentAt.plus(EngineLimits.SILENCE_REPEATED))) {
            primarySilentAt = MonotonicTime.NEVER;
            int primary = state.backends().primary();
            if (!failing.containsKey(primary)) {
                desiredChanges.withdraw(
                        DesiredChange.Aim.DETACH,
                        primary,
                        desired ->
                                desired.origin() == DesiredChange.Origin.HEALTH
                                        && !desired.isConfirmed());
                desiredChanges.withdrawVote(primary);
            }
        }
    }

    /// Whether the host of this quarantined standby has fallen silent only a moment ago. Then nobody votes on it, not even if
    /// another node asks for votes: after a short cut it is to come back by itself. That does not apply once it has been promoted,
    /// or while the cluster has no primary, because the failover may be waiting for the detachment of its first successor.
    private boolean mayComeBack(int backend) {
        MonotonicTime since = silentSince.get(backend);
        return since != null
                && state.backends().primary() >= 0
                && backend != state.backends().primary()
                && !state.now().hasReached(since.plus(EngineLimits.SILENT_HOST_PATIENCE));
    }

    /// Requests the detachment of failing backends that are still in use; called at the end of each step.
    void refresh() {
        failing.keySet().removeIf(state.backends()::isDown);
        deferredVotes.removeIf(id -> !state.backends().isQuarantined(id));
        usedSince.keySet().removeIf(id -> !state.backends().wantsAttached(id));
        state.backends().up().stream()
                .filter(state.backends()::wantsAttached)
                .forEach(id -> usedSince.putIfAbsent(id, state.now()));
        forgetSilentPrimary();
        failing.forEach((backend, failure) -> {
            boolean quiet = desiredChanges.find(DesiredChange.Aim.DETACH, backend).isEmpty();
            FailoverRequest request = detachment(backend, 0);
            if (quiet
                    && state.backends().wantsAttached(backend)
                    && state.hindrance(request).isEmpty()) {
                desiredChanges.want(
                        request,
                        "the health check failed: " + failure.reason(),
                        DesiredChange.Origin.HEALTH,
                        beganAt(backend, failure));
            }
        });
        blackout.tick().forEach(this::voteAgain);
    }

    /// A round that has just ended may have begun while this node was cut off, or before the backend returned and another probe
    /// reached it.
    private MonotonicTime beganAt(int backend, Failure failure) {
        boolean mayBeOutdated =
                Stream.of(state.inTouchSince(), usedSince.getOrDefault(backend, state.now()))
                        .anyMatch(since ->
                                failure.at().isBefore(since.plus(EngineLimits.EVIDENCE_MAX)));
        return mayBeOutdated ? MonotonicTime.ZERO : failure.at();
    }

    /// The health check succeeds again: withdraws the detachment that it asked for, and ends the quarantine.
    void backendHealthy(int backend) {
        backendAnswers(backend);
        if (state.backends().release(backend)) {
            state.tell(
                    NoticeLevel.INFO, "backend " + backend + " answers again: its quarantine ends");
        }
    }

    /// Withdraws the request to detach a backend, unless an operator ordered it or a probe is still finding that out.
    void backendAnswers(int backend) {
        if (isAwaitedByFailover(backend)
                && state.backends().isQuarantined(backend)
                && desiredChanges.find(DesiredChange.Aim.DETACH, backend).isPresent()) {
            // A server that is only starting stays in quarantine. If it fails again, the vote must
            // be repeated.
            blackout.postpone(backend);
        }
        failing.remove(backend);
        desiredChanges.withdraw(
                DesiredChange.Aim.DETACH,
                backend,
                desired -> !desired.isConfirmed() && !desired.isUnclear());
        desiredChanges.withdrawVote(backend);
    }

    boolean isFailing(int backend) {
        return failing.containsKey(backend);
    }

    /// Requests the attachment of a standby for `auto_failback`.
    void standbyStreams(int backend) {
        wantAttached(
                backend,
                "auto_failback: the standby is streaming again",
                DesiredChange.Origin.ORDER);
    }

    private void wantAttached(int backend, String reason, DesiredChange.Origin origin) {
        FailoverRequest request = attachment(backend);
        if (!state.backends().conformsTo(request)) {
            desiredChanges.want(request, reason, origin);
        }
    }

    /// Votes again on all quarantined backends (flag UPDATE; protocol v4, 12.4), except those that [AllBackendsUnreachable]
    /// postpones.
    void resubmit() {
        for (int backend : state.backends().quarantined()) {
            if (mayComeBack(backend)) {
                deferredVotes.add(backend);
            } else if (!blackout.isPostponed(backend)) {
                voteAgain(backend);
            }
        }
    }

    private void voteAgain(int backend) {
        if (desiredChanges.find(DesiredChange.Aim.DETACH, backend).isEmpty()) {
            desiredChanges.want(
                    detachment(backend, FailoverRequest.UPDATE),
                    "still quarantined on this node",
                    DesiredChange.Origin.HEALTH,
                    MonotonicTime.ZERO);
        }
    }

    // Callers that wait for an answer.

    /// A hook of the local pgpool reports a change. Its caller is answered when the cluster has made the same change.
    void noticed(long caller, PoolNotice notice) {
        if (notice.kind() == HookCall.Kind.FOLLOW_PRIMARY) {
            callers.answerNow(caller, true, "follow_primary_command runs on the leader");
            return;
        }
        if (own.explain(notice) && !notice.byOperator()) {
            callers.answerNow(caller, true, "pgwatchdog requested this change itself");
            return;
        }
        FailoverRequest request = requestOf(notice);
        int backend = notice.node();
        withdrawOpposite(backend, request.kind() == FailoverKind.FAILBACK);
        boolean local =
                request.kind() == FailoverKind.FAILBACK
                        ? releaseByHand(backend)
                        : state.backends().isQuarantined(backend) && !notice.byOperator();
        if (local) {
            callers.answerNow(
                    caller,
                    true,
                    "the backend is quarantined on this node only; no request is sent to"
                            + " the cluster");
        } else if (mustDecide(caller, request, "the cluster has that status already")) {
            desiredChanges.join(changeFor(notice, request), caller);
        }
    }

    private DesiredChange changeFor(PoolNotice notice, FailoverRequest request) {
        boolean switchover = isSwitchover(notice);
        FailoverRequest promotion =
                detachment(Math.max(0, notice.newMain()), SWITCHOVER | FailoverRequest.PROMOTE);
        if (request.has(ORDERED)) {
            DesiredChange ordered =
                    desiredChanges.want(
                            switchover ? promotion : request,
                            "reported by Pgpool-II's failover command",
                            DesiredChange.Origin.POOL);
            if (notice.kind() == HookCall.Kind.FAILBACK) {
                desiredChanges.ordered(ordered);
            }
            return ordered;
        }
        DesiredChange desired = poolDetached(notice.node());
        if (isPoolsFailure(notice.node())) {
            desired.ifAliveNothing();
            desired.explain();
            return desired;
        }
        if (switchover && desired.isUnclear()) {
            desired.ifAlive(promotion);
        }
        return desired;
    }

    /// Whether the pool would replace the primary with another backend than the leader would choose.
    private boolean isSwitchover(PoolNotice notice) {
        ClusterBackends backends = state.backends();
        int next = backends.up().stream().filter(id -> id != notice.node()).findFirst().orElse(-1);
        return notice.kind() == HookCall.Kind.FAILOVER
                && notice.node() == backends.primary()
                && backends.isUp(notice.newMain())
                && notice.newMain() != next
                && notice.newMain() != notice.node();
    }

    private static FailoverRequest requestOf(PoolNotice notice) {
        return notice.kind() == HookCall.Kind.FAILBACK
                ? attachment(notice.node())
                : detachment(notice.node(), notice.byOperator() ? ORDERED : 0);
    }

    /// Handles an operator's request.
    void ordered(long caller, FailoverRequest request, String who) {
        int backend = request.backendIds().getFirst();
        boolean local = false;
        switch (DesiredChange.Aim.of(request)) {
            case DETACH -> desiredChanges.withdraw(DesiredChange.Aim.ATTACH, backend, _ -> true);
            case ATTACH -> {
                desiredChanges.withdraw(
                        DesiredChange.Aim.DETACH,
                        backend,
                        desired -> desired.origin() != DesiredChange.Origin.HEALTH);
                local = releaseByHand(backend);
            }
            case PROMOTE -> {}
        }
        if (local) {
            callers.answerNow(caller, true, "its quarantine on this node has ended");
        } else if (mustDecide(caller, request, "already in that state")) {
            desiredChanges.join(
                    desiredChanges.want(request, "requested by " + who, DesiredChange.Origin.ORDER),
                    caller);
        }
    }

    /// Handles an operator's request for another primary.
    void switchoverOrdered(long caller, int successor) {
        ordered(caller, detachment(successor, SWITCHOVER | FailoverRequest.PROMOTE), "an operator");
    }

    /// Whether the cluster must decide on the request; then the caller waits. Otherwise the caller is answered here.
    private boolean mustDecide(long caller, FailoverRequest request, String already) {
        Optional<String> hindrance = state.hindrance(request);
        if (hindrance.isPresent()) {
            callers.answerNow(caller, false, hindrance.get());
            return false;
        }
        if (state.backends().conformsTo(request)) {
            callers.answerNow(caller, true, already);
            return false;
        }
        return callers.admit(caller);
    }

    private static FailoverRequest attachment(int backend) {
        return new FailoverRequest(FailoverKind.FAILBACK, ORDERED, List.of(backend));
    }

    private static FailoverRequest detachment(int backend, int flags) {
        return new FailoverRequest(FailoverKind.DEGENERATE, flags, List.of(backend));
    }
}
