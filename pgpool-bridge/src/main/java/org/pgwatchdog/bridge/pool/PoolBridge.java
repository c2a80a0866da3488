package org.pgwatchdog.bridge.pool;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.bridge.engine.BridgeAction;
import org.pgwatchdog.bridge.engine.BridgeEngine;
import org.pgwatchdog.bridge.engine.BridgeEvent;
import org.pgwatchdog.bridge.engine.EngineSettings;
import org.pgwatchdog.bridge.engine.PoolChange;
import org.pgwatchdog.bridge.engine.PoolNotice;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.message.FailoverRequest;
import org.pgwatchdog.core.model.MonotonicTime;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A running bridge: the engine on its own thread, and a worker thread for each blocking call. Each call that the
/// engine asks for ends with exactly one event, even if it fails.
public final class PoolBridge implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PoolBridge.class);

    /// Calls of one kind that may be in progress, which allows one for each backend. One more fails at once.
    private static final int CALLS_MAX = 128;

    private final BridgeEngine engine;
    private final Accesses accesses;
    private final Optional<ReplicationAccess> replication;
    private final ClusterLink cluster;
    private final Supplier<MonotonicTime> clock;
    private final PoolWatch watch;
    private final BlockingQueue<BridgeEvent> queue = new LinkedBlockingQueue<>(BridgeLimits.QUEUE);
    private final Map<Long, CompletableFuture<Answer>> callers = new ConcurrentHashMap<>();
    private final AtomicLong lastCaller = new AtomicLong();
    private final AtomicReference<CompletableFuture<Boolean>> nextStep =
            new AtomicReference<>(new CompletableFuture<>());
    private final Thread thread;
    private volatile boolean closed;
    private volatile boolean poolBehind;
    private volatile boolean changingBackends;
    private volatile boolean replacingPrimary;
    private volatile boolean resumingFailover;
    private volatile Consumer<PoolChange> beforeChange = _ -> {};

    /// Writes pgpool's status file, whose disk may hang. Only the latest status waits for its turn.
    private final ThreadPoolExecutor statusFile =
            new ThreadPoolExecutor(
                    0,
                    1,
                    1,
                    TimeUnit.MINUTES,
                    new ArrayBlockingQueue<>(1),
                    Thread.ofPlatform().daemon().name("pool-status-file").factory(),
                    new ThreadPoolExecutor.DiscardOldestPolicy());

    /// The interfaces to the local pgpool, the databases and the operator's commands.
    public record Accesses(PoolAccess pool, DatabaseAccess databases, HookAccess hooks) {}

    /// The answer to a waiting caller.
    public record Answer(boolean done, String text) {}

    /// Creates a bridge that is not started yet.
    ///
    /// @param pollInterval how often to read the status of the local pgpool
    public PoolBridge(
            EngineSettings settings,
            Accesses accesses,
            ClusterLink cluster,
            Supplier<MonotonicTime> clock,
            Duration pollInterval) {
        this(settings, accesses, Optional.empty(), cluster, clock, pollInterval);
    }

    /// Creates a bridge that is not started yet.
    ///
    /// @param replication present with `manage_replication`
    public PoolBridge(
            EngineSettings settings,
            Accesses accesses,
            Optional<ReplicationAccess> replication,
            ClusterLink cluster,
            Supplier<MonotonicTime> clock,
            Duration pollInterval) {
        this(
                replication.isPresent()
                        ? BridgeEngine.withManagedReplication(settings)
                        : new BridgeEngine(settings),
                accesses,
                replication,
                cluster,
                clock,
                pollInterval);
    }

    /// Creates a bridge that is not started yet, for an engine that has handled no event.
    public PoolBridge(
            BridgeEngine engine,
            Accesses accesses,
            Optional<ReplicationAccess> replication,
            ClusterLink cluster,
            Supplier<MonotonicTime> clock,
            Duration pollInterval) {
        this.engine = engine;
        this.replication = replication;
        this.accesses = accesses;
        this.cluster = cluster;
        this.clock = clock;
        this.watch =
                new PoolWatch(
                        accesses.pool(),
                        this::offer,
                        pollInterval,
                        engine.isPrimaryOnly()
                                ? BridgeLimits.SIGN_INTERVAL_PRIMARY_ONLY
                                : BridgeLimits.SIGN_INTERVAL);
        this.thread = Thread.ofPlatform().daemon().name("bridge").unstarted(this::run);
    }

    /// Sets a step that runs before each change of the local Pgpool-II. It may block, but the engine repeats a change that is not
    /// answered within four seconds.
    public void beforeChange(Consumer<PoolChange> step) {
        beforeChange = step;
    }

    /// Starts the bridge. Events that were offered before are handled first.
    ///
    /// @param looks whether the status of the local pgpool can be read at all
    public void start(boolean looks) {
        thread.start();
        if (looks) {
            watch.start();
        }
    }

    /// Queues an event. May be called on any thread and never blocks. If the queue is full, the event is dropped with
    /// an error in the log: the engine repeats what matters.
    public void offer(BridgeEvent event) {
        if (!closed && !queue.offer(event)) {
            LOG.error("the bridge is overloaded: dropped {}", event);
        }
    }

    /// Completes when the engine's thread has finished its next step, which shows that it is not stuck.
    public CompletableFuture<?> pulse() {
        CompletableFuture<Boolean> answer = nextStep.get().copy();
        boolean _ = queue.offer(new BridgeEvent.Tick());
        return answer;
    }

    /// Handles `pgwatchdog notify`. Completed when the cluster has made the change that the pool reports, or the time
    /// limit has passed.
    public CompletionStage<Answer> notice(PoolNotice notice) {
        return enqueue(caller -> new BridgeEvent.Noticed(caller, notice));
    }

    /// Handles an operator's request.
    public CompletionStage<Answer> order(FailoverRequest request, String who) {
        return enqueue(caller -> new BridgeEvent.Ordered(caller, request, who));
    }

    /// Replaces a fenced primary by this backend. The local pool keeps it attached until the new one is there.
    public CompletionStage<Answer> switchOver(int successor) {
        return enqueue(caller -> new BridgeEvent.SwitchoverWanted(caller, successor));
    }

    /// The result of [BridgeEngine#isPoolBehind] after the last step. It is up to date when a caller gets its answer.
    public boolean isPoolBehind() {
        return poolBehind;
    }

    /// The result of [BridgeEngine#isChangingBackends] after the last step.
    public boolean isChangingBackends() {
        return changingBackends;
    }

    /// The result of [BridgeEngine#isReplacingPrimary] after the last step.
    public boolean isReplacingPrimary() {
        return replacingPrimary;
    }

    /// The result of [BridgeEngine#isResumingFailover] after the last step.
    public boolean isResumingFailover() {
        return resumingFailover;
    }

    private CompletionStage<Answer> enqueue(java.util.function.LongFunction<BridgeEvent> event) {
        long caller = lastCaller.incrementAndGet();
        CompletableFuture<Answer> answer = new CompletableFuture<>();
        callers.put(caller, answer);
        BridgeEvent arrival = event.apply(caller);
        if (closed || !queue.offer(arrival)) {
            callers.remove(caller);
            return CompletableFuture.completedFuture(new Answer(false, "the bridge is closed"));
        }
        return answer.completeOnTimeout(
                        new Answer(false, "the bridge did not answer"),
                        BridgeLimits.VISIT_MAX.toSeconds(),
                        TimeUnit.SECONDS)
                .whenComplete((_, _) -> callers.remove(caller));
    }

    private void run() {
        while (!closed) {
            try {
                BridgeEvent event = queue.poll(untilDeadline(), TimeUnit.NANOSECONDS);
                BridgeEvent next = event == null ? new BridgeEvent.Tick() : event;
                List<BridgeAction> actions = engine.step(clock.get(), next);
                poolBehind = engine.isPoolBehind();
                changingBackends = engine.isChangingBackends();
                replacingPrimary = engine.isReplacingPrimary();
                resumingFailover = engine.isResumingFailover();
                actions.forEach(this::carryOut);
            } catch (InterruptedException _) {
                return;
            } catch (RuntimeException | Error fault) {
                // A bug that one event uncovers must not leave the pool without a bridge.
                LOG.error("the bridge failed on an event", fault);
                cluster.tell(NoticeLevel.ERROR, "the bridge failed on an event: " + fault);
            }
            nextStep.getAndSet(new CompletableFuture<>()).complete(true);
        }
    }

    private long untilDeadline() {
        MonotonicTime deadline = engine.deadline();
        if (deadline.isNever()) {
            return BridgeLimits.IDLE.toNanos();
        }
        MonotonicTime now = clock.get();
        return deadline.isBefore(now)
                ? 0
                : Math.min(deadline.since(now).toNanos(), BridgeLimits.IDLE.toNanos());
    }

    private void carryOut(BridgeAction action) {
        switch (action) {
            case BridgeAction.Want(var ticket, var request, var reason) -> {
                boolean taken = cluster.offer(new Event.FailoverWanted(ticket, request, reason));
                if (!taken) {
                    LOG.warn(
                            "failover request not accepted: the event queue is full, or"
                                    + " the node is shutting down; ticket={}",
                            ticket);
                }
            }
            case BridgeAction.Report(var statuses, var quarantined) ->
                    cluster.offer(new Event.BackendsReported(statuses, quarantined));
            case BridgeAction.Started(var id) -> cluster.offer(new Event.FailoverStarted(id));
            case BridgeAction.CommandsRan(var id) -> cluster.commandsRan(id);
            case BridgeAction.Ended(var id, var result, var detail) ->
                    cluster.offer(new Event.FailoverEnded(id, result, detail));
            case BridgeAction.Lock(var acquire) -> cluster.lockStandbys(acquire);
            case BridgeAction.ChangePool(var change) ->
                    inBackground(
                            "pool-change",
                            () -> change(change),
                            fault -> new BridgeEvent.PoolAnswered(change, false, fault));
            case BridgeAction.LeaveStatus(var statuses) ->
                    statusFile.execute(() -> accesses.pool().leaveStatus(statuses));
            case BridgeAction.ReleasePool release -> releasePool(() -> release(release));
            case BridgeAction.StopWaiting(var backends) ->
                    releasePool(() -> accesses.pool().stopWaiting(backends));
            case BridgeAction.EndSessions(var backend) ->
                    releasePool(() -> accesses.pool().endSessions(backend));
            case BridgeAction.WakeWorker _ -> releasePool(accesses.pool()::wakeWorker);
            case BridgeAction.Look _ -> watch.lookNow();
            case BridgeAction.Question question ->
                    inBackground(
                            "ask-databases",
                            () -> answerTo(question),
                            fault -> unanswered(question, fault));
            case BridgeAction.RunHook(var token, var call) ->
                    runHook(token, "hook-" + call.kind(), () -> accesses.hooks().run(call));
            case BridgeAction.Prepare(var token, var change) ->
                    runHook(token, "replication", () -> replication.orElseThrow().prepare(change));
            case BridgeAction.Answer(var caller, var done, var text) -> answer(caller, done, text);
            case BridgeAction.Tell(var level, var text) -> cluster.tell(level, text);
        }
    }

    private BridgeEvent change(PoolChange change) {
        beforeChange.accept(change);
        PoolAccess.Verdict verdict = accesses.pool().change(change);
        return new BridgeEvent.PoolAnswered(change, verdict.accepted(), verdict.detail());
    }

    private BridgeEvent answerTo(BridgeAction.Question question) {
        DatabaseAccess databases = accesses.databases();
        return switch (question) {
            case BridgeAction.Probe(var token, var backend) -> {
                DatabaseAccess.Answer answer = databases.probe(backend);
                yield new BridgeEvent.Probed(token, answer.alive(), answer.detail());
            }
            case BridgeAction.ProbeOther(var token, var backend) ->
                    new BridgeEvent.OtherProbed(token, databases.answers(backend));
            case BridgeAction.ProbeAgain(var token, var backend) ->
                    new BridgeEvent.ProbedAgain(token, databases.probeAgain(backend).alive());
            case BridgeAction.Survey(var token, var backends) ->
                    new BridgeEvent.Surveyed(token, databases.survey(backends));
            case BridgeAction.AskFollowing(var token, var primary, var backends) ->
                    new BridgeEvent.FollowingSeen(token, databases.following(primary, backends));
            case BridgeAction.FindFollowed(var token, var standbys, var detached) ->
                    new BridgeEvent.FollowedFound(token, databases.followed(standbys, detached));
            case BridgeAction.FindFurthest(var token, var standbys) ->
                    new BridgeEvent.FurthestFound(token, databases.furthest(standbys));
        };
    }

    private static BridgeEvent unanswered(BridgeAction.Question question, String fault) {
        return switch (question) {
            case BridgeAction.Probe(var token, _) -> new BridgeEvent.Probed(token, false, fault);
            case BridgeAction.ProbeOther(var token, _) -> new BridgeEvent.OtherProbed(token, false);
            case BridgeAction.ProbeAgain(var token, _) -> new BridgeEvent.ProbedAgain(token, false);
            case BridgeAction.Survey(var token, _) -> new BridgeEvent.Surveyed(token, List.of());
            case BridgeAction.AskFollowing(var token, _, _) ->
                    new BridgeEvent.FollowingSeen(token, List.of());
            case BridgeAction.FindFollowed(var token, _, _) ->
                    new BridgeEvent.FollowedFound(token, -1);
            case BridgeAction.FindFurthest(var token, _) ->
                    new BridgeEvent.FurthestFound(token, -1);
        };
    }

    private static void releasePool(Runnable work) {
        if (!Task.tryRun("release-pool", CALLS_MAX, work)) {
            LOG.warn(
                    "Pgpool-II's processes are not signalled: {} earlier calls still hang",
                    CALLS_MAX);
        }
    }

    private void release(BridgeAction.ReleasePool order) {
        String done = accesses.pool().release(order.backends(), order.byForce());
        if (!done.isEmpty()) {
            cluster.tell(NoticeLevel.WARN, done);
        }
    }

    private void runHook(long token, String name, Supplier<HookAccess.Ending> work) {
        inBackground(
                name,
                () -> {
                    HookAccess.Ending ending = work.get();
                    return new BridgeEvent.HookEnded(token, ending.succeeded(), ending.detail());
                },
                fault -> new BridgeEvent.HookEnded(token, false, fault));
    }

    private void answer(long caller, boolean done, String text) {
        @Nullable CompletableFuture<Answer> waiting = callers.get(caller);
        if (waiting != null) {
            waiting.complete(new Answer(done, text));
        }
    }

    private void inBackground(
            String name,
            Supplier<BridgeEvent> work,
            java.util.function.Function<String, BridgeEvent> onFault) {
        Runnable call =
                () -> {
                    BridgeEvent outcome;
                    try {
                        outcome = work.get();
                    } catch (RuntimeException fault) {
                        LOG.error("{} failed", name, fault);
                        outcome = onFault.apply(fault.toString());
                    }
                    offer(outcome);
                };
        if (!Task.tryRun(name, CALLS_MAX, call)) {
            offer(onFault.apply(CALLS_MAX + " earlier calls still hang"));
        }
    }

    /// Stops the engine. Calls that are still running may finish, but nobody waits for them.
    @Override
    public void close() {
        closed = true;
        watch.close();
        thread.interrupt();
        statusFile.shutdown();
        callers.values()
                .forEach(open -> open.complete(new Answer(false, "the node is shutting down")));
    }
}
