package org.pgwatchdog.simulator;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.message.PeerMessageType;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.VoterMemory;
import org.pgwatchdog.core.model.WatchdogConfig;
import org.pgwatchdog.core.model.WatchdogState;

/// One process of a node, from its start to its end: the core, its drivers, and the loop that passes events to the core
/// and effects to the drivers.
final class NodeLife {
    /// The range for the start value of a process's clock.
    private static final long ORIGIN_SPAN_NANOS = 1L << 50;

    /// Maximum number of events that wait for one node. The daemon's loop has a bounded queue, too. The burst after a
    /// long pause must fit.
    private static final int INBOX_EVENTS_MAX = 4096;

    /// Time limit for the answer to an operator's command.
    private static final Duration ANSWER_MAX = Duration.ofSeconds(60);

    final SimHost host;

    /// The settings that the process read when it started.
    final NodeSettings settings;

    final WatchdogConfig config;
    final Prng prng;
    final SimMesh mesh;
    final RouteKeeper routes;
    final SimEscalation escalation;
    final SimHeartbeats heartbeats;

    /// The bridge; empty in runs without databases.
    final Optional<SimBridge> bridge;

    private final SimCluster cluster;
    private final SimulatedCore<Event, Effect, ClusterSnapshot> core;
    private final StepChecker checker;
    private final Deque<Event> inbox = new ArrayDeque<>();
    private final TreeSet<Long> owedAnswers = new TreeSet<>();
    private final long originNanos;
    private final long startedNanos;
    private final int ratePpm;
    private final TreeMap<NodeId, AskedVote> askedVotes = new TreeMap<>();
    private long snapshotNanos;
    private ClusterSnapshot snapshot;
    private MonotonicTime deadline = MonotonicTime.NEVER;
    private long wakeAt;
    private boolean turnIsComing;
    private boolean stopping;
    private boolean over;

    NodeLife(SimCluster cluster, SimHost host, NodeSettings settings, Prng prng) {
        this.cluster = cluster;
        this.host = host;
        this.settings = settings;
        this.config = settings.config();
        this.prng = prng;
        this.originNanos = prng.chance(Ratio.percent(20)) ? 0 : prng.below(ORIGIN_SPAN_NANOS);
        this.startedNanos = cluster.timeline.now();
        int firstCommandId = 0x40000000 + prng.below(0x3fffffff);
        this.ratePpm = cluster.plan.ratesPpm().get(host.id());
        this.core = core(cluster, host, config, firstCommandId);
        this.mesh = new SimMesh(this, cluster, firstCommandId);
        this.routes = new RouteKeeper(this, cluster);
        this.escalation = new SimEscalation(this, cluster);
        this.heartbeats = new SimHeartbeats(this, cluster);
        this.checker = new StepChecker(host, config.nodes().size());
        this.bridge =
                cluster.plan.databases()
                        ? Optional.of(new SimBridge(this, cluster))
                        : Optional.empty();
        this.snapshot = core.snapshot(now());
        this.wakeAt = Long.MAX_VALUE;
    }

    private static SimulatedCore<Event, Effect, ClusterSnapshot> core(
            SimCluster cluster, SimHost host, WatchdogConfig config, int firstCommandId) {
        VoterMemory memory = cluster.votes(host).memory();
        return cluster.plan.isNative(host.id())
                ? new NativeCore(SimulatedCore.real(config, firstCommandId, memory))
                : cluster.coreMaker.make(config, firstCommandId, memory);
    }

    /// When the process started, in virtual time.
    long started() {
        return startedNanos;
    }

    /// The core's snapshot after its last step.
    ClusterSnapshot snapshot() {
        return snapshot;
    }

    /// The time on the node's own clock.
    MonotonicTime now() {
        long passed = cluster.timeline.now() - startedNanos;
        return new MonotonicTime(originNanos + passed + part(passed, ratePpm));
    }

    private static long part(long nanos, long ppm) {
        return nanos / 1_000_000 * ppm + nanos % 1_000_000 * ppm / 1_000_000;
    }

    /// Converts a time on this node's clock to virtual time. The result is the first moment at which the clock shows
    /// `time`.
    private long virtual(MonotonicTime time) {
        long passed = time.nanos() - originNanos;
        long nanos = passed - part(passed, (long) ratePpm * 1_000_000 / (1_000_000 + ratePpm));
        // The division by a million rounds down several times, so a few units are added.
        long slack = passed / 1_000_000 + 2;
        return startedNanos + nanos + (ratePpm == 0 ? 0 : slack);
    }

    /// Whether the node may hold the address according to its own state and clock.
    boolean holdsLease() {
        return snapshot.leaseRemaining()
                .map(rest -> now().nanos() < snapshotNanos + rest.toNanos())
                .orElse(false);
    }

    /// The end of the node's lease in virtual time, according to its own state and clock; 0 without a lease.
    long leaseEnds() {
        return snapshot.leaseRemaining()
                .map(rest -> virtual(new MonotonicTime(snapshotNanos + rest.toNanos())))
                .orElse(0L);
    }

    /// Whether the address must be on this host, by the same rule as in the daemon's monitors.
    boolean surelyLeads() {
        return snapshot.localNode().state() == WatchdogState.LEADER
                && snapshot.quorum().permitsEscalation()
                && snapshot.vip() == ClusterSnapshot.VipPhase.ESCALATED
                && !snapshot.paused();
    }

    /// Whether this process is still the one that runs on the host.
    boolean isCurrent() {
        return !over;
    }

    /// Runs an action in this process at a moment of virtual time. If the process is frozen then, the action runs
    /// later; if it has ended, never.
    void at(long due, Runnable action) {
        cluster.timeline.at(
                due,
                () -> {
                    if (!over) {
                        host.receive(() -> {
                            if (!over) {
                                action.run();
                            }
                        });
                    }
                });
    }

    boolean isStopping() {
        return stopping;
    }

    /// @param vipStays how long the address may stay on this host, where the last process has left it; zero if it has
    ///     not
    void begin(Duration vipStays) {
        offer(vipStays.isZero() ? new Event.Started() : new Event.Resumed(vipStays));
        heartbeats.begin();
        routes.begin();
        new AddressKeeper(this, cluster).begin();
        bridge.ifPresent(SimBridge::begin);
    }

    /// Sends an operator's command, which the node must answer.
    void askOperator(long client, Event command) {
        owedAnswers.add(client);
        offer(command);
        cluster.timeline.after(ANSWER_MAX, () -> requireAnswer(client));
    }

    private void requireAnswer(long client) {
        if (!over && !host.frozen() && owedAnswers.contains(client)) {
            throw Violation.liveness(
                    host + " has not answered an operator for " + ANSWER_MAX.toSeconds() + " s");
        }
    }

    private void answerOperator(long client) {
        if (!owedAnswers.remove(client)) {
            throw Violation.safety(host + " answers operator " + client + " unasked");
        }
    }

    void askedToStop() {
        stopping = true;
    }

    /// Leaves the address on the host for the next process.
    private void leave(MonotonicTime until) {
        boolean works = !prng.chance(cluster.vipConduct().fails());
        at(
                cluster.timeline.now()
                        + prng.nanosBetween(Duration.ofMillis(1), Duration.ofMillis(30)),
                () -> {
                    if (works) {
                        cluster.leftAddresses.leave(host, earliest(until));
                    }
                    offer(new Event.VipLeft(works, "simulated"));
                });
    }

    /// The next wake-up for the core's deadline, in virtual nanoseconds.
    long wakeAt() {
        return wakeAt;
    }

    void deadlineReached() {
        step(new Event.DeadlineReached());
        checker.deadlineServed(now().hasReached(deadline));
    }

    /// Queues an event for the core. As with the daemon's threads, results of an earlier step may be handled before it.
    void offer(Event event) {
        if (over) {
            return;
        }
        inbox.add(event);
        if (inbox.size() > INBOX_EVENTS_MAX) {
            throw Violation.safety(host + ": " + inbox.size() + " events are waiting");
        }
        if (!turnIsComing) {
            turnIsComing = true;
            cluster.timeline.after(turnDelayNanos(), () -> host.receive(this::turn));
        }
    }

    boolean hasQueuedEvents() {
        return !inbox.isEmpty();
    }

    private long turnDelayNanos() {
        return prng.chance(NetworkTimes.TURN_STALL)
                ? prng.nanosBetween(NetworkTimes.TURN_MAX, NetworkTimes.TURN_STALL_MAX)
                : prng.nanosBetween(NetworkTimes.TURN_MIN, NetworkTimes.TURN_MAX);
    }

    /// One iteration of the loop. A passed deadline is handled before the next event.
    private void turn() {
        if (over) {
            return;
        }
        if (wakeAt <= cluster.timeline.now()) {
            deadlineReached();
        }
        Event event = over ? null : inbox.poll();
        if (event != null) {
            step(event);
        }
        turnIsComing = !inbox.isEmpty() && !over;
        if (turnIsComing) {
            cluster.timeline.after(turnDelayNanos(), () -> host.receive(this::turn));
        }
    }

    /// Ends the process, whatever the reason.
    void end() {
        over = true;
        inbox.clear();
        mesh.abandon();
        escalation.abandon();
        bridge.ifPresent(SimBridge::abandon);
        cluster.databaseChecker.dismissed(this);
    }

    private void step(Event event) {
        MonotonicTime now = now();
        List<Effect> effects;
        ClusterSnapshot after;
        try {
            effects = core.step(now, event);
            after = core.snapshot(now);
        } catch (RuntimeException | AssertionError fault) {
            throw Violation.crash(host + " threw on " + event, fault);
        }
        ClusterSnapshot before = snapshot;
        snapshot = after;
        snapshotNanos = now.nanos();
        rememberQuestion(event);
        heartbeats.coreKnows(after);
        cluster.trace.step(host, event, before, after, effects);
        checker.check(now, event, before, after, effects);
        cluster.databaseChecker.happened(this, event);
        cluster.leaseChecker.stepped(host, event, after);
        cluster.agreedOverlap.stepped(this, event, after, effects);
        for (Effect effect : effects) {
            carryOut(effect);
        }
        wake();
    }

    private void wake() {
        deadline = core.deadline();
        if (over || deadline.isNever()) {
            wakeAt = Long.MAX_VALUE;
            return;
        }
        long due = Math.max(cluster.timeline.now(), virtual(deadline));
        wakeAt = due + prng.nanosBetween(NetworkTimes.WAKE_LATE_MIN, NetworkTimes.WAKE_LATE_MAX);
    }

    /// Converts the end of a lease to virtual time for the kernel. The kernel uses the same clock as the process and
    /// never keeps the address longer than requested, so the result is rounded down.
    private long earliest(MonotonicTime until) {
        long time = virtual(until);
        long slack = (until.nanos() - originNanos) / 1_000_000 + 2;
        return ratePpm == 0 ? time : time - 2 * slack;
    }

    private void rememberQuestion(Event event) {
        if (event instanceof Event.MessageReceived(var peer, _, _)) {
            heartbeats.heardOnLink(peer);
        }
        if (event instanceof Event.PeerAccepted(var peer, _, var info) && info.isStartingNative()) {
            heartbeats.forget(peer);
        }
        if (event instanceof Event.MessageReceived(var from, var id, PeerMessage.Candidacy asked)) {
            askedVotes.put(from, new AskedVote(id, asked.term()));
        }
    }

    private void requireStored(NodeId to, int id, PeerMessage message) {
        AskedVote asked = askedVotes.get(to);
        if (asked != null && asked.id() == id && message.type() == PeerMessageType.ACCEPT) {
            cluster.votes(host).requireStored(to, asked.term());
        }
    }

    private record AskedVote(int id, long term) {}

    private void carryOut(Effect effect) {
        if (over) {
            return;
        }
        cluster.databaseChecker.noteBeginning(effect);
        switch (effect) {
            case Effect.Send(var to, var id, var message) -> {
                requireStored(to, id, message);
                if (message instanceof PeerMessage.FailoverStart(var operation)) {
                    operation.ifPresent(it -> cluster.databaseChecker.announced(this, it));
                }
                mesh.send(to, id, message);
            }
            case Effect.SendOutbound(var to, var id, var message) ->
                    mesh.sendOutbound(to, id, message);
            case Effect.Connect(var to) -> mesh.connect(to);
            case Effect.Disconnect(var peer) -> mesh.disconnect(peer);
            case Effect.Escalate(long ticket) -> escalation.raise(ticket);
            case Effect.ReassertVip(long ticket) -> escalation.raise(ticket);
            case Effect.Deescalate(long ticket) -> escalation.drop(ticket);
            case Effect.RenewLease(var until, _) -> escalation.renew(earliest(until));
            case Effect.PrepareVip(long ticket) -> escalation.prepare(ticket);
            case Effect.LeaveVip(var until, _) -> leave(until);
            case Effect.PersistVote(var record) -> cluster.votes(host).write(this, record);
            case Effect.ReadWitness(long ticket) -> cluster.witnessStore.read(this, ticket);
            case Effect.WriteWitness write -> cluster.witnessStore.write(this, write);
            case Effect.Halt(String reason) -> cluster.halted(this, reason);
            case Effect.ControlReply(long client, _, _) -> answerOperator(client);
            case Effect.SyncBackends(var statuses) -> bridge.ifPresent(it -> it.sync(statuses));
            case Effect.RunFailover(var operation, var resume) ->
                    bridge.ifPresentOrElse(
                            it -> it.run(operation, resume),
                            () -> cluster.databaseChecker.announced(this, operation));
            case Effect.RoleChanged(var role, var known) ->
                    bridge.ifPresent(it -> it.roleChanged(role, known));
            case Effect.FailoverAnswered(var ticket, var result) ->
                    bridge.ifPresent(it -> it.answered(ticket, result));
            case Effect.RestoreQuarantined _, Effect.ResubmitQuarantined _ ->
                    bridge.ifPresent(SimBridge::resubmit);
            case Effect.ReviewFailover _, Effect.ReadRecord _ -> {
                // Only the simulation with managed replication answers these.
            }
            case Effect.YieldVip _ -> routes.endChanges();
            case Effect.PermitPrimary(var backends, var until) ->
                    cluster.primaries.permit(
                            host, backends, until.isNever() ? Long.MAX_VALUE : virtual(until));
            case Effect.EndPrimary(int backend, _) -> cluster.primaries.end(this, backend);
            case Effect.ResumePrimary(int backend) -> cluster.primaries.resume(host, backend);
            case Effect.Reply _,
                    Effect.RunClusterCommand _,
                    Effect.RecoveryMode _,
                    Effect.DrainClients _,
                    Effect.Notice _ -> {
                // The simulation has no counterpart for these effects.
            }
        }
    }
}
