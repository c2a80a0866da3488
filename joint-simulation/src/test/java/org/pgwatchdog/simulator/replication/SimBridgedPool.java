package org.pgwatchdog.simulator.replication;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.pgwatchdog.bridge.engine.BackendChange;
import org.pgwatchdog.bridge.engine.BridgeAction;
import org.pgwatchdog.bridge.engine.BridgeEngine;
import org.pgwatchdog.bridge.engine.BridgeEvent;
import org.pgwatchdog.bridge.engine.EngineSettings;
import org.pgwatchdog.bridge.engine.PoolChange;
import org.pgwatchdog.bridge.pool.HookAccess;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.message.FailoverKind;
import org.pgwatchdog.core.message.FailoverRequest;
import org.pgwatchdog.core.model.BackendState;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.PoolRole;
import org.pgwatchdog.daemon.failover.ManagedReplication;
import org.pgwatchdog.simulator.CoreCluster;

/// Runs the real [BridgeEngine] of one daemon and carries out its actions, as `BridgedPool` and `PoolBridge` do with
/// `manage_replication`. Times are milliseconds.
final class SimBridgedPool {
    private static final long NANOS = 1_000_000;
    private static final long POLL = 1000;

    private final World world;
    private final SimDaemon daemon;
    private final CoreCluster.Node core;
    private final SimPgpool pool;
    private final BridgeEngine engine;
    private final SimQuestions questions;
    private final SimHostFailureDetector hostFailures;
    private final Map<Long, Consumer<Boolean>> callers = new TreeMap<>();

    /// Runs its second argument when Pgpool-II may be changed.
    BiConsumer<PoolChange, Runnable> beforeChange = (_, then) -> then.run();

    private long lastCaller;
    private long wakeAt = Long.MAX_VALUE;
    private boolean failingOver;

    /// What `BackendStatusCache` keeps.
    private Optional<BackendStatuses> statuses = Optional.empty();

    private List<Integer> quarantined = List.of();

    SimBridgedPool(World world, SimDaemon daemon, CoreCluster.Node core, SimPgpool pool) {
        this.world = world;
        this.daemon = daemon;
        this.core = core;
        this.pool = pool;
        EngineSettings settings = settings(world.plan.size(), world.plan.fenced());
        this.engine =
                world.primaryOnly
                        ? BridgeEngine.withPrimaryOnly(settings, pool.storedAsDetached)
                        : BridgeEngine.withManagedReplication(settings, pool.storedAsDetached);
        this.questions = new SimQuestions(world, daemon);
        this.hostFailures = new SimHostFailureDetector(world, daemon, core, this);
        for (SimPostgres database : world.databases) {
            daemon.after(
                    world.chance.below(1000),
                    new SimHealthCheck(daemon, this, questions, database.id)::check);
        }
        daemon.after(world.chance.below(1000), this::poll);
    }

    /// What `BridgeParts` derives from the configuration that `setup` writes.
    private static EngineSettings settings(int backends, boolean fenced) {
        return new EngineSettings(
                Collections.nCopies(backends, new EngineSettings.Backend(true, true, false)),
                /* primaryReplica= */ true,
                /* streaming= */ true,
                new EngineSettings.Hooks(false, false, false, true),
                /* searchPrimary= */ Duration.ofMinutes(5),
                /* voteAgain= */ Duration.ofMillis(SimHealthCheck.PERIOD),
                /* autoFailback= */ false,
                /* autoFailbackInterval= */ Duration.ofMinutes(1),
                /* canApply= */ true,
                /* poolReplicates= */ false,
                fenced);
    }

    boolean isFailingOver() {
        return failingOver;
    }

    boolean isChangingBackends() {
        return engine.isChangingBackends();
    }

    boolean isReplacingPrimary() {
        return engine.isReplacingPrimary();
    }

    boolean isResumingFailover() {
        return engine.isResumingFailover();
    }

    boolean isWatched(int backend) {
        return quarantined.contains(backend)
                || statuses.filter(known -> known.states().get(backend) == BackendState.DOWN)
                        .isEmpty();
    }

    void roleChanged(PoolRole role, Optional<BackendStatuses> known) {
        failingOver = false;
        known.ifPresent(this::note);
        offer(new BridgeEvent.RoleChanged(role, known));
    }

    void sync(BackendStatuses known) {
        note(known);
        offer(new BridgeEvent.BookHeard(known));
    }

    void resubmitQuarantined() {
        daemon.after(0, hostFailures::lookEverywhere);
        offer(new BridgeEvent.ResubmitQuarantined());
    }

    /// The safety of the cluster must depend neither on the result of a review nor on its duration.
    void review(int primary) {
        String objection = world.chance.below(4) == 0 ? "it is only slow" : "";
        daemon.after(
                world.chance.below(2000),
                () -> core.offer(new Event.FailoverReviewed(primary, objection)));
    }

    void serverDied(int backend) {
        offer(new BridgeEvent.ServerDied(backend, "PostgreSQL has died"));
        daemon.changed();
    }

    /// Attaches or detaches a backend without a vote.
    void order(int backend, boolean attached, boolean byOperator, Consumer<Boolean> then) {
        int flags =
                FailoverRequest.CONFIRMED
                        | FailoverRequest.SWITCHOVER
                        | (byOperator ? 0 : FailoverRequest.AUTOMATIC);
        FailoverRequest request =
                attached
                        ? new FailoverRequest(
                                FailoverKind.FAILBACK, FailoverRequest.CONFIRMED, List.of(backend))
                        : new FailoverRequest(FailoverKind.DEGENERATE, flags, List.of(backend));
        callers.put(++lastCaller, then);
        offer(
                new BridgeEvent.Ordered(
                        lastCaller, request, byOperator ? "an operator" : "manage_replication"));
    }

    void switchOver(int successor, Consumer<Boolean> then) {
        callers.put(++lastCaller, then);
        offer(new BridgeEvent.SwitchoverWanted(lastCaller, successor));
    }

    private void note(BackendStatuses known) {
        if (!statuses.equals(Optional.of(known))) {
            statuses = Optional.of(known);
            if (known.states().stream().anyMatch(BackendState::isAttached)) {
                pool.storedAsDetached =
                        IntStream.range(0, known.states().size())
                                .filter(id -> known.states().get(id) == BackendState.DOWN)
                                .boxed()
                                .toList();
            }
            daemon.changed();
        }
    }

    private void poll() {

        offer(pool.look());
        daemon.after(POLL, this::poll);
    }

    /// Queues an event for the engine.
    void offer(BridgeEvent event) {
        daemon.after(0, () -> step(event));
    }

    private void step(BridgeEvent event) {
        engine.step(new MonotonicTime(world.timeline.now()), event).forEach(this::carryOut);
        MonotonicTime deadline = engine.deadline();
        long due =
                deadline.isNever()
                        ? Long.MAX_VALUE
                        : Math.max(deadline.nanos() / NANOS, world.now()) + 1;
        if (due < wakeAt) {
            wakeAt = due;
            daemon.after(
                    due - world.now(),
                    () -> {
                        if (wakeAt == due) {
                            wakeAt = Long.MAX_VALUE;
                            step(new BridgeEvent.Tick());
                        }
                    });
        }
    }

    private void carryOut(BridgeAction action) {
        switch (action) {
            case BridgeAction.Want(var ticket, var request, var reason) ->
                    core.offer(new Event.FailoverWanted(ticket, request, reason));
            case BridgeAction.Report(var known, var kept) -> {
                note(known);
                quarantined = kept;
                core.offer(new Event.BackendsReported(known, kept));
            }
            case BridgeAction.Started(var id) -> {
                failingOver = true;
                core.offer(new Event.FailoverStarted(id));
            }
            case BridgeAction.Ended(var id, var result, var detail) -> {
                failingOver = false;
                result.ifPresent(this::note);
                core.offer(new Event.FailoverEnded(id, result, detail));
            }
            case BridgeAction.ChangePool(var change) ->
                    beforeChange.accept(change, () -> changePool(change));
            case BridgeAction.LeaveStatus(var known) -> pool.leave(known);
            case BridgeAction.Look _ -> daemon.after(world.latency(), () -> offer(pool.look()));
            case BridgeAction.Question question -> questions.ask(question, this::offer);
            case BridgeAction.Prepare(var token, var change) ->
                    daemon.process.start("hook", () -> prepare(token, change));
            case BridgeAction.RunHook hook ->
                    throw new IllegalStateException("no command is configured: " + hook);
            case BridgeAction.Answer(var caller, var done, _) ->
                    Optional.ofNullable(callers.remove(caller))
                            .ifPresent(then -> then.accept(done));
            case BridgeAction.Tell(_, var text) ->
                    world.log("bridge " + daemon.host.id + ": " + text);
            case BridgeAction.CommandsRan _,
                    BridgeAction.Lock _,
                    BridgeAction.ReleasePool _,
                    BridgeAction.StopWaiting _,
                    BridgeAction.WakeWorker _,
                    BridgeAction.EndSessions _ -> {
                // The model of Pgpool-II has no sessions, and no follow_primary_command runs.
            }
        }
    }

    private void changePool(PoolChange change) {
        daemon.after(
                world.latency(),
                () -> offer(new BridgeEvent.PoolAnswered(change, pool.request(change), "")));
    }

    private void prepare(long token, BackendChange change) {
        HookAccess.Ending ending = ManagedReplication.prepare(daemon.replication, change);
        offer(new BridgeEvent.HookEnded(token, ending.succeeded(), ending.detail()));
    }
}
