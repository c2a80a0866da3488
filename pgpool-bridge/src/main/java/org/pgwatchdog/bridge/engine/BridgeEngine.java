package org.pgwatchdog.bridge.engine;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.model.BackendState;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.PoolRole;

/// Decides what the bridge does. Deterministic and without I/O. Not thread-safe: takes one event at a time and returns
/// actions, which are carried out in order.
public final class BridgeEngine {
    private final EngineState state;
    private final WaitingCallers callers;
    private final AllBackendsUnreachable blackout;
    private final AttachChecks checks;
    private final DesiredChanges desiredChanges;
    private final OwnChanges own;
    private final ChangeSources sources;
    private final PrimaryOnlyPlan primaryOnly;
    private final PoolReconciler reconciler;
    private final FollowPrimary follow;
    private final FailoverExecutor execution;
    private final QuarantineWatch quarantine;
    private final SecondPrimary second;
    private final PrimaryWatch primary;
    private final DetachedPrimary detachedPrimary;
    private final StandbyWatch standbys;
    private final WaitingStandbys waiting;
    private final Map<Integer, MonotonicTime> autoFailbacks = new TreeMap<>();
    private final List<Integer> storedAsDetached;
    private MonotonicTime seedBy = MonotonicTime.NEVER;

    /// An engine for a cluster whose standbys are promoted by the operator's commands or by another tool.
    public BridgeEngine(EngineSettings settings) {
        this(new EngineState(settings, false, false), List.of());
    }

    /// An engine for `manage_replication`. It passes each change to replication as [BridgeAction.Prepare], and itself neither
    /// chooses a successor nor detaches or attaches a standby because of what it follows.
    public static BridgeEngine withManagedReplication(EngineSettings settings) {
        return withManagedReplication(settings, List.of());
    }

    /// The same for a node that has stored the cluster's backend status.
    ///
    /// @param detached the backends that were detached in the cluster when this node last ran
    public static BridgeEngine withManagedReplication(
            EngineSettings settings, List<Integer> detached) {
        return new BridgeEngine(new EngineState(settings, true, false), detached);
    }

    /// An engine for `manage_replication` whose pool has only the primary attached. Its [PoolChange.Promote] can name a backend
    /// that is not attached, which then takes the place of the pool's only backend.
    ///
    /// @param detached the backends that were detached in the cluster when this node last ran
    public static BridgeEngine withPrimaryOnly(EngineSettings settings, List<Integer> detached) {
        return new BridgeEngine(new EngineState(settings, true, true), detached);
    }

    private BridgeEngine(EngineState state, List<Integer> storedAsDetached) {
        this.state = state;
        this.storedAsDetached = List.copyOf(storedAsDetached);
        callers = new WaitingCallers(state);
        blackout = new AllBackendsUnreachable(state);
        checks = new AttachChecks(state);
        desiredChanges = new DesiredChanges(state, callers, blackout, checks);
        own = new OwnChanges();
        sources = new ChangeSources(state, desiredChanges, callers, own, blackout);
        primaryOnly = new PrimaryOnlyPlan(state, desiredChanges);
        reconciler = new PoolReconciler(state, desiredChanges, sources, own, blackout, primaryOnly);
        follow = new FollowPrimary(state, reconciler::lagsBehind, this::isChangingBackends);
        second = new SecondPrimary(state);
        execution = new FailoverExecutor(state, follow, second, checks);
        quarantine = new QuarantineWatch(state);
        primary = new PrimaryWatch(state, execution, second);
        detachedPrimary =
                new DetachedPrimary(
                        state,
                        execution,
                        primary,
                        id -> reconciler.view().filter(pool -> pool.isAttached(id)).isPresent());
        standbys = new StandbyWatch(state, execution, follow);
        waiting = new WaitingStandbys(state, execution, follow);
    }

    /// Whether the pool has only the primary attached.
    public boolean isPrimaryOnly() {
        return state.isPrimaryOnly();
    }

    /// Whether the local pool is still being changed to use the cluster's primary. False if it cannot be reached or changed.
    public boolean isPoolBehind() {
        return reconciler.hasYetToUse(state.backends().primary());
    }

    /// Whether this leader is carrying out a failover or switchover of the cluster's primary.
    public boolean isReplacingPrimary() {
        return execution.isReplacingPrimary();
    }

    /// Whether this leader is finishing a failover that an earlier leader has begun.
    public boolean isResumingFailover() {
        return execution.isResuming();
    }

    /// Whether this leader is carrying out an event, behind which any further request would be queued.
    public boolean isChangingBackends() {
        return !execution.isIdle();
    }

    /// Handles one event.
    ///
    /// @param now never earlier than in the previous call
    public List<BridgeAction> step(MonotonicTime now, BridgeEvent event) {
        state.advance(now);
        own.forgetOld(now);
        List<Integer> quarantined = state.backends().quarantined();
        accept(event);
        // Each part reads what those before it have changed.
        advanceClusterStatus();
        advanceRequests();
        advanceLocalPool();
        callers.tick();
        if (!quarantined.equals(state.backends().quarantined())) {
            state.report();
            int known = state.backends().primary();
            if (quarantined.contains(known) && !state.backends().isQuarantined(known)) {
                primary.cameBack();
            }
        }
        return state.take();
    }

    /// First what changes the cluster's backend status: the failover under way, then the leader's watches, which wait for its end.
    private void advanceClusterStatus() {
        checks.tick();
        execution.tick();
        seed();
        follow.tick();
        primary.tick();
        detachedPrimary.tick();
        standbys.tick();
        waiting.tick();
    }

    /// Then this node's requests: those that the status fulfils end, before any is repeated or begun.
    private void advanceRequests() {
        desiredChanges.compareWithCluster();
        second.tick();
        desiredChanges.tick();
        reconciler.tick();
        sources.refresh();
        quarantine.tick();
    }

    /// Last the local pool, which keeps a backend as it is while a request about it is open.
    private void advanceLocalPool() {
        reconciler.reconcile();
        if (!reconciler.servesReplaced()) {
            execution.commands().released();
        }
        if (execution.isIdle() && !desiredChanges.concernAll()) {
            execution.commands().planned(false);
        }
    }

    /// The latest time for the next [BridgeEvent.Tick].
    public MonotonicTime deadline() {
        return desiredChanges
                .deadline()
                .earlierOf(reconciler.deadline())
                .earlierOf(primaryOnly.deadline())
                .earlierOf(execution.deadline())
                .earlierOf(follow.deadline())
                .earlierOf(callers.deadline())
                .earlierOf(quarantine.deadline())
                .earlierOf(blackout.deadline())
                .earlierOf(primary.deadline())
                .earlierOf(detachedPrimary.deadline())
                .earlierOf(standbys.deadline())
                .earlierOf(waiting.deadline())
                .earlierOf(checks.deadline())
                .earlierOf(seedBy);
    }

    private void accept(BridgeEvent event) {
        switch (event) {
            case BridgeEvent.RoleChanged(var role, var known) -> roleChanged(role, known);
            case BridgeEvent.BookHeard(var statuses) -> heard(statuses);
            case BridgeEvent.MembersChanged next -> state.use(next);
            case BridgeEvent.Answered(var ticket, var result) ->
                    desiredChanges.answered(ticket, result);
            case BridgeEvent.RunFailover run -> execution.run(run);
            case BridgeEvent.FollowFailover(var operation) -> execution.follow(operation);
            case BridgeEvent.ResubmitQuarantined _ -> sources.resubmit();
            case BridgeEvent.RestoreQuarantined _ -> {
                state.quorumIsBack();
                sources.resubmit();
            }
            case BridgeEvent.PoolSeen(var view) -> reconciler.seen(view);
            case BridgeEvent.PoolLost(var reason) -> reconciler.lost(reason);
            case BridgeEvent.PoolMixedUp _ -> reconciler.mixedUp();
            case BridgeEvent.PoolAnswered(var change, var accepted, var detail) ->
                    reconciler.answered(change, accepted, detail);
            case BridgeEvent.Noticed(var caller, var notice) -> {
                sources.noticed(caller, notice);
                state.act(new BridgeAction.Look());
            }
            case BridgeEvent.BackendFailed(var id, var reason) -> sources.backendFailed(id, reason);
            case BridgeEvent.BackendHealthy(var id) -> sources.backendHealthy(id);
            case BridgeEvent.BackendRoleChanged _ -> {
                primary.roleChanged();
                primaryOnly.roleChanged();
            }
            case BridgeEvent.BackendAnswers(var id) -> sources.backendAnswers(id);
            case BridgeEvent.ServerDied(var id, var reason) -> sources.primaryDied(id, reason);
            case BridgeEvent.HostSilent(var id) -> {
                sources.hostSilent(id);
                primary.hostSilent(id);
            }
            case BridgeEvent.PoolMayGiveUp(var id) -> reconciler.mayGiveUp(id);
            case BridgeEvent.Probed(var token, var alive, var detail) ->
                    probed(token, alive, detail);
            case BridgeEvent.OtherProbed(var token, var alive) ->
                    desiredChanges.otherProbed(token, alive);
            case BridgeEvent.ProbedAgain(var token, var alive) ->
                    desiredChanges.probedAgain(token, alive).ifPresent(sources::backendHealthy);
            case BridgeEvent.FollowingSeen(var token, var answers) -> followingSeen(token, answers);
            case BridgeEvent.Surveyed(var token, var roles) -> surveyed(token, roles);
            case BridgeEvent.FollowedFound(var token, var id) -> {
                checks.followedFound(token, id);
                detachedPrimary.answered(token, id);
                second.answered(token, id);
                primary.answered(token, id);
            }
            case BridgeEvent.FurthestFound(var token, var id) ->
                    execution.commands().furthestFound(token, id);
            case BridgeEvent.StandbyStreams(var id) -> standbyStreams(id);
            case BridgeEvent.Promoted(var id) -> promoted(id);
            case BridgeEvent.RecordApplies(var applies) -> state.recordApplies(applies);
            case BridgeEvent.HookEnded(var token, var succeeded, var detail) -> {
                execution.commands().ended(token, succeeded, detail);
                follow.hookEnded(token, succeeded, detail);
            }
            case BridgeEvent.Ordered(var caller, var request, var who) ->
                    sources.ordered(caller, request, who);
            case BridgeEvent.SwitchoverWanted(var caller, var successor) -> {
                execution.commands().planned(true);
                sources.switchoverOrdered(caller, successor);
            }
            case BridgeEvent.Tick _ -> {}
        }
    }

    // The cluster.

    private void roleChanged(PoolRole role, Optional<BackendStatuses> known) {
        state.role(role);
        known.ifPresent(state.backends()::take);
        if (role == PoolRole.LEADER) {
            seedBy =
                    state.now()
                            .plus(
                                    awaitsPool()
                                            ? EngineLimits.SEED_PATIENCE
                                            : EngineLimits.SEED_WITHOUT_POOL);
        } else {
            execution.abandon();
            follow.abandon();
            seedBy = MonotonicTime.NEVER;
        }
        desiredChanges.roleChanged();
        sources.resubmit();
    }

    /// After a power failure of a cluster with a record, Pgpool-II does not answer while it searches for the primary that this leader
    /// has yet to promote.
    private boolean awaitsPool() {
        return state.settings().canApply() && !state.isPrimaryOnly() && !state.doesRecordApply();
    }

    /// Gives a leader without any backend status that of its pool. If the pool does not tell it within
    /// [EngineLimits#SEED_PATIENCE], the leader uses what this node has stored, or else takes all backends to be attached. A pool that
    /// uses only the primary tells only which backend that is.
    private void seed() {
        boolean needed = state.leads() && !state.settings().backends().isEmpty();
        if (!needed || state.backends().statuses().isPresent()) {
            seedBy = MonotonicTime.NEVER;
            addNewBackends();
            return;
        }
        Optional<BackendStatuses> seed =
                reconciler
                        .view()
                        .map(pool ->
                                state.isPrimaryOnly()
                                        ? storedWithPrimaryOf(pool)
                                        : statusesOf(pool));
        boolean fromFile =
                reconciler.view().map(pool -> !pool.hadChanges()).orElse(state.isPrimaryOnly());
        if (seed.isEmpty() && state.now().hasReached(seedBy)) {
            if (awaitsPool()) {
                state.tell(
                        NoticeLevel.WARN,
                        "the local Pgpool-II has not reported which backends are"
                                + " attached: taking all of them to be attached"
                                + (storedAsDetached.isEmpty()
                                        ? ""
                                        : ", except backends " + storedAsDetached));
            }
            seed = Optional.of(stored(BackendStatuses.PRIMARY_UNDETERMINED));
        }
        seed.ifPresent(statuses -> {
            seedBy = MonotonicTime.NEVER;
            state.backends().take(statuses);
            if (statuses.primaryNodeId() < 0) {
                primary.begunWithoutPrimary();
            }
            if (fromFile) {
                standbys.begunWith(state.backends().down());
            }
            state.report();
        });
    }

    /// Gives backends that are new in the configuration the status that the leader's pool has for them. A new member begins detached.
    private void addNewBackends() {
        Optional<BackendStatuses> known = state.backends().statuses().filter(_ -> state.leads());
        Optional<PoolView> view = reconciler.view();
        if (known.isEmpty() || (view.isEmpty() && !state.storesMembers())) {
            return;
        }
        List<BackendState> states = new ArrayList<>(known.get().states());
        List<BackendState> seen =
                state.storesMembers()
                        ? Collections.nCopies(state.settings().backends().size(), BackendState.DOWN)
                        : statusesOf(view.orElseThrow()).states();
        for (int id = 0; id < seen.size(); id++) {
            if (id == states.size()) {
                states.add(seen.get(id));
            } else if (states.get(id) == BackendState.UNUSED) {
                states.set(id, seen.get(id));
            }
        }
        if (!states.equals(known.get().states())) {
            state.publish(new BackendStatuses(states, known.get().primaryNodeId()));
        }
    }

    /// Takes over the cluster's backend status. On a leader, the core disregards this bridge's reports until it reports that
    /// status, because they may have been made before.
    private void heard(BackendStatuses statuses) {
        boolean isNew = state.leads() && !state.backends().statuses().equals(Optional.of(statuses));
        state.backends().take(statuses);
        standbys.clusterKnows();
        if (isNew) {
            state.report();
        }
    }

    private BackendStatuses statusesOf(PoolView view) {
        List<BackendState> states = new ArrayList<>();
        for (int id = 0; id < state.settings().backends().size(); id++) {
            boolean used = state.settings().isUsed(id);
            BackendState now = view.isAttached(id) ? BackendState.WAITING : BackendState.DOWN;
            states.add(used && view.isUsed(id) ? now : BackendState.UNUSED);
        }
        int seen = view.primary();
        boolean known = seen >= 0 && seen < states.size() && view.isAttached(seen);
        int unknown =
                view.tellsPrimary()
                        ? BackendStatuses.PRIMARY_NONE
                        : BackendStatuses.PRIMARY_UNDETERMINED;
        return new BackendStatuses(states, known ? seen : unknown);
    }

    private BackendStatuses storedWithPrimaryOf(PoolView view) {
        int seen = statusesOf(view).primaryNodeId();
        boolean known = state.settings().isUsed(seen) && !beginsDetached(seen);
        return stored(known ? seen : BackendStatuses.PRIMARY_NONE);
    }

    private boolean beginsDetached(int id) {
        return storedAsDetached.contains(id) || state.isFormerMember(id);
    }

    /// All backends are attached, except those that this node has stored as detached.
    private BackendStatuses stored(int primaryId) {
        List<BackendState> states = new ArrayList<>();
        for (int id = 0; id < state.settings().backends().size(); id++) {
            BackendState used = beginsDetached(id) ? BackendState.DOWN : BackendState.WAITING;
            states.add(state.settings().isUsed(id) ? used : BackendState.UNUSED);
        }
        return new BackendStatuses(states, primaryId);
    }

    // Results from the databases.

    private void probed(long token, boolean alive, String detail) {
        if (primaryOnly.probed(token, alive)) {
            return;
        }
        OptionalInt quarantined = quarantine.answered(token);
        if (quarantined.isEmpty()) {
            desiredChanges.probed(token, alive, detail);
        } else if (alive) {
            sources.backendHealthy(quarantined.getAsInt());
        }
    }

    private void followingSeen(long token, List<Following> answers) {
        checks.answered(token, answers);
        second.compared(token, answers);
        follow.answered(token, answers);
        standbys.answered(token, answers);
        waiting.answered(token, answers);
    }

    private void promoted(int backend) {
        if (execution.isIdle()) {
            primary.promoted(backend);
        } else {
            execution.commands().promoted(backend);
        }
    }

    private void surveyed(long token, List<BackendRole> roles) {
        if (!primaryOnly.surveyed(token, roles) && !primary.surveyed(token, roles)) {
            execution.surveyed(token, roles);
        }
    }

    /// Attaches a standby that streams again, for `auto_failback` (native `establish_persistent_connection`): at most
    /// once per `auto_failback_interval` for each backend, and not during a failover or a follow_primary_command.
    private void standbyStreams(int backend) {
        boolean rested =
                Optional.ofNullable(autoFailbacks.get(backend))
                        .map(before -> before.plus(state.settings().autoFailbackInterval()))
                        .filter(until -> !state.now().hasReached(until))
                        .isEmpty();
        boolean wanted =
                state.leads()
                        && state.settings().autoFailback()
                        && state.settings().streaming()
                        && state.backends().isDown(backend)
                        && !sources.isFailing(backend)
                        && rested
                        && execution.isIdle()
                        && !follow.isRunning();
        if (wanted) {
            autoFailbacks.put(backend, state.now());
            sources.standbyStreams(backend);
        }
    }
}
