package org.pgwatchdog.daemon;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.daemon.loop.Driver;
import org.pgwatchdog.daemon.restart.RestartNote;
import org.pgwatchdog.daemon.wiring.RunningGuards;
import org.pgwatchdog.daemon.wiring.VipWiring;
import org.pgwatchdog.vip.EscalationSequence;
import org.pgwatchdog.vip.LeftOvers;
import org.pgwatchdog.vip.VipLease;
import org.pgwatchdog.vip.VipOutcome;
import org.pgwatchdog.vip.VirtualIp;
import org.pgwatchdog.vip.drift.Stand;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Raises and drops the VIP, one thing at a time, on a worker thread, and tells the core how it
/// ended. The guards are armed before the address may be up, and disarmed when it is gone ([#raise], [#drop]).
///
/// The newest order counts. One that has not begun when the next one comes ends as superseded. A
/// raising that is under way when a dropping is wanted is interrupted: letting go is urgent. A dropping
/// under way is never interrupted: the raising waits for its end. Each ticket gets exactly one outcome
/// event, except that after [#close] nothing is told any more.
///
/// Thread-safe; no method blocks but [#repair] and [#close].
final class EscalationRunner implements Driver.Vip {
    private static final Logger LOG = LoggerFactory.getLogger(EscalationRunner.class);

    /// Preparations that may be in progress; one more is left out.
    private static final int PREPARATIONS_MAX = 16;

    private volatile Setup setup;
    private volatile Duration limit;
    private final Consumer<Event> sink;
    private final Consumer<VirtualIp> retired;
    private final HeldLease lease;
    private final LeaseRenewal renewal;
    private final Optional<RestartNote> note;
    private @Nullable Setup replacement;
    private @Nullable Order next;
    private @Nullable Order running;
    private @Nullable Task<?> worker;
    private boolean closed;

    /// Which time of holding the address this is, counted from 1; 0 while it is not held.
    private long hold;

    private long holds;
    private volatile boolean mayBeUp;

    /// True while the address is here between two processes: left by this one for the next, or by the last for this one.
    private boolean betweenProcesses;

    private volatile @Nullable String lastError;
    private final List<Consumer<Duration>> firstSteps = new CopyOnWriteArrayList<>();

    enum Kind {
        UP,
        DOWN,
        REASSERT,
        /// Like REASSERT, but nobody's order but the monitors': the core is not told.
        REPAIR,
        /// Removes an address that somebody else has put on this host. The core is not told either.
        DROP_STRAY;

        /// Whether only the monitors want it.
        boolean isAside() {
            return this == REPAIR || this == DROP_STRAY;
        }
    }

    /// @param ended is told the outcome, exactly once
    private record Order(Kind kind, long ticket, Consumer<VipOutcome> ended) {
        boolean raises() {
            return kind != Kind.DOWN && kind != Kind.DROP_STRAY;
        }
    }

    /// The virtual IP of one configuration, and its guards.
    record Setup(VipWiring wiring, RunningGuards guards) {}

    /// @param retired gets the virtual IPs that are in use no more; called while a lock is held
    /// @param note tells the next process that the address was left for it; empty if it never is
    EscalationRunner(
            Setup setup,
            Duration limit,
            Consumer<Event> sink,
            Consumer<VirtualIp> retired,
            HeldLease lease,
            Optional<RestartNote> note) {
        this.setup = setup;
        this.limit = limit;
        this.sink = sink;
        this.retired = retired;
        this.lease = lease;
        this.renewal = new LeaseRenewal(this::vip, lease);
        this.note = note;
    }

    /// Adds a step that precedes each takeover, such as the wait for the former holder of the address. The step gets its time limit,
    /// and must return when its thread is interrupted.
    void beforeTakeover(Consumer<Duration> step) {
        firstSteps.add(step);
    }

    @Override
    public void renew(MonotonicTime until, long term) {
        lease.renew(until, term);
        renewal.request();
    }

    @Override
    public void yieldAddress() {
        vip().stopAnnouncing();
    }

    /// Whether the address may be here while another host has it, too.
    synchronized boolean mayOverlap() {
        return setup.wiring().mayOverlap() && newest().wiring().mayOverlap();
    }

    private synchronized Setup newest() {
        return replacement == null ? setup : replacement;
    }

    @Override
    public void prepare(long ticket) {
        prepare(outcome -> tell(new Event.VipPrepared(ticket, true, outcome)));
    }

    /// Gets ready for a raising that may be wanted soon, beside the caller; the core, which has not asked, is
    /// not told.
    void warmUp() {
        prepare(outcome -> LOG.debug("prepared the virtual IP for a takeover: {}", outcome));
    }

    private void prepare(Consumer<String> ended) {
        Runnable preparing =
                () -> {
                    List<String> problems = vip().prepare(limit);
                    ended.accept(problems.isEmpty() ? "ready" : String.join("; ", problems));
                };
        if (!Task.tryRun("vip-preparation", PREPARATIONS_MAX, preparing)) {
            ended.accept(PREPARATIONS_MAX + " earlier preparations are still running");
        }
    }

    @Override
    public void up(long ticket) {
        order(new Order(Kind.UP, ticket, raised(ticket)));
    }

    @Override
    public void down(long ticket) {
        order(
                new Order(
                        Kind.DOWN,
                        ticket,
                        outcome ->
                                tell(
                                        new Event.DeescalationEnded(
                                                ticket, outcome.succeeded(), outcome.detail()))));
    }

    @Override
    public void reassert(long ticket) {
        order(new Order(Kind.REASSERT, ticket, raised(ticket)));
    }

    /// Whether the address may stay here for the next process of this node.
    boolean mayBeLeft() {
        return note.isPresent() && setup.wiring().mayBeLeft();
    }

    @Override
    public void leave(MonotonicTime until, long term) {
        lease.renew(until, term);
        Task.run(
                "vip-restart",
                () -> {
                    Optional<String> obstacle = leave();
                    tell(new Event.VipLeft(obstacle.isEmpty(), obstacle.orElse("left here")));
                });
    }

    /// Leaves the address for the next process. Nothing else changes it meanwhile, and this process does not drop it when
    /// it ends, unless the core orders that.
    ///
    /// @return why that is impossible; empty if it is done
    private synchronized Optional<String> leave() {
        Optional<VipLease> rest = lease.get();
        if (closed || hold == 0 || worker != null || note.isEmpty()) {
            return Optional.of("the address is being changed");
        }
        if (!(rest.orElse(VipLease.UNLIMITED) instanceof VipLease.Remaining limited)) {
            return Optional.of("there is no lease");
        }
        try {
            note.get().write(this::restOfLease, setup.wiring().addresses());
            vip().leave(limited);
            setup.guards().disarm();
        } catch (IOException | RuntimeException e) {
            note.get().delete();
            return Optional.of(e.toString());
        }
        betweenProcesses = true;
        mayBeUp = false;
        return Optional.empty();
    }

    private Duration restOfLease() {
        return lease.get()
                .filter(VipLease.Remaining.class::isInstance)
                .map(rest -> ((VipLease.Remaining) rest).remaining())
                .orElse(Duration.ZERO);
    }

    /// The last process has left the address here for this one.
    synchronized void inherit() {
        betweenProcesses = true;
        mayBeUp = true;
    }

    private Consumer<VipOutcome> raised(long ticket) {
        return outcome ->
                tell(new Event.EscalationEnded(ticket, outcome.succeeded(), outcome.detail()));
    }

    /// Puts the address back on this host if it is held and nothing is under way, and waits for the end.
    /// A dropping that is wanted meanwhile interrupts it.
    ///
    /// @return empty if it was not tried
    Optional<VipOutcome> repair() {
        return aside(Kind.REPAIR, true);
    }

    /// Removes the address from this host if this node does not hold it, and waits for the end.
    ///
    /// @return empty if it was not tried
    Optional<VipOutcome> dropStray() {
        return aside(Kind.DROP_STRAY, false);
    }

    private Optional<VipOutcome> aside(Kind kind, boolean whileHeld) {
        var answer = new CompletableFuture<VipOutcome>();
        synchronized (this) {
            if (closed || (hold != 0) != whileHeld || worker != null || betweenProcesses) {
                return Optional.empty();
            }
            next = new Order(kind, 0, answer::complete);
            worker = Task.run("escalation", this::work);
        }
        try {
            return Optional.of(answer.get());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } catch (ExecutionException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /// What this node is to the address now; empty while it is being raised or dropped.
    synchronized Optional<Stand> stand() {
        boolean changing =
                (running != null && !running.kind().isAside())
                        || (next != null && !next.kind().isAside());
        if (changing || betweenProcesses) {
            return Optional.empty();
        }
        return Optional.of(hold == 0 ? new Stand.StandingBy() : new Stand.Holding(hold, true));
    }

    /// Whether clients should use this node: the address is here, or is just put back. False from the moment in which it
    /// is to be dropped.
    synchronized boolean isServing() {
        boolean dropping =
                (running != null && !running.raises()) || (next != null && !next.raises());
        return hold != 0 && !dropping;
    }

    /// Carries out later orders by the new configuration. While the VIP may be up,
    /// the old way of dropping it stays, because only that knows what is to be undone. The time limit changes at once, and so does
    /// `wd_de_escalation_command` unless it is removed or `wd_escalation_command` changes too.
    synchronized void use(Setup newer, Duration newLimit) {
        boolean overlapped = mayOverlap();
        limit = newLimit;
        if (replacement != null) {
            retired.accept(replacement.wiring().vip());
        }
        replacement = newer;
        if (mayOverlap() != overlapped) {
            tell(new Event.AddressMayOverlap(!overlapped));
        }
        replaceUnlessUp();
    }

    /// Starts the guards for the next raising, beside the caller.
    void standBy() {
        Task.run("vip-stand-by", () -> setup.guards().standBy());
    }

    /// The virtual IP in use.
    VirtualIp vip() {
        return setup.wiring().vip();
    }

    /// Whether the VIP is here now.
    boolean isHeld() {
        return vip().isHeld();
    }

    /// What the last attempt said if it failed.
    Optional<String> lastError() {
        return Optional.ofNullable(lastError);
    }

    /// Takes no more orders, ends what is under way, and drops the VIP if it may be up. Idempotent.
    ///
    /// @return whether nothing is up any more, as far as can be known
    boolean close(Duration releaseLimit) {
        Task<?> last;
        synchronized (this) {
            closed = true;
            if (next != null && next.kind().isAside()) {
                next.ended().accept(new VipOutcome.Failed("the node is shutting down"));
            }
            next = null;
            last = worker;
            if (last != null && running != null && running.raises()) {
                last.interrupt();
            }
        }
        if (last != null && last.outlasts(releaseLimit)) {
            LOG.warn("an escalation command has not finished in time");
        }
        if (mayBeUp) {
            VipOutcome outcome = drop(releaseLimit);
            if (!outcome.succeeded()) {
                LOG.error("releasing the virtual IP failed: {}", outcome.detail());
                return false;
            }
        }
        setup.guards().dismiss();
        return true;
    }

    private void order(Order order) {
        Order superseded;
        synchronized (this) {
            if (closed) {
                return;
            }
            if (betweenProcesses) {
                betweenProcesses = false;
                note.ifPresent(RestartNote::delete);
            }
            superseded = next;
            next = order;
            if (!order.raises()) {
                hold = 0;
            }
            if (worker == null) {
                worker = Task.run("escalation", this::work);
            } else if (!order.raises() && running != null && running.raises()) {
                worker.interrupt();
            }
        }
        if (superseded != null) {
            superseded.ended().accept(new VipOutcome.Failed("superseded before it began"));
        }
    }

    private void work() {
        for (Order order = take(); order != null; order = take()) {
            VipOutcome outcome = carryOut(order);
            LOG.debug("{} {} ended: {}", order.kind(), order.ticket(), outcome.detail());
            if (order.kind() != Kind.DROP_STRAY) {
                lastError = outcome.succeeded() ? null : outcome.detail();
            }
            note(order, outcome);
            order.ended().accept(outcome);
        }
    }

    private VipOutcome carryOut(Order order) {
        try {
            return switch (order.kind()) {
                case UP, REASSERT, REPAIR -> raise(order.kind());
                case DOWN -> drop(limit);
                case DROP_STRAY -> outcomeOf(vip().cleanUp(limit));
            };
        } catch (RuntimeException fault) { // The core waits for an outcome, whatever happens here.
            LOG.error("{} of the virtual IP failed with an internal error", order.kind(), fault);
            return new VipOutcome.Failed(fault.toString());
        }
    }

    /// The guards, then `wd_escalation_command` unless the address is only put back, then the address.
    private VipOutcome raise(Kind kind) {
        var time = new TimeLimit(limit);
        if (kind == Kind.UP) {
            firstSteps.forEach(step -> step.accept(limit.dividedBy(2)));
        }
        Duration rest = time.asTimeout();
        mayBeUp = true;
        setup.guards().arm();
        EscalationSequence sequence = setup.wiring().sequence();
        return kind == Kind.UP ? sequence.up(rest, lease) : sequence.reassert(limit, lease);
    }

    /// `wd_de_escalation_command`, then the address, then the guards. They stay armed if the address may have stayed.
    private VipOutcome drop(Duration within) {
        VipOutcome outcome = setup.wiring().sequence().down(within, newest().wiring().sequence());
        if (outcome.succeeded()) {
            setup.guards().disarm();
            mayBeUp = false;
            standBy();
        }
        return outcome;
    }

    private static VipOutcome outcomeOf(LeftOvers found) {
        return found.clean()
                ? new VipOutcome.Released(String.join("; ", found.removed()))
                : new VipOutcome.Failed(String.join("; ", found.problems()));
    }

    /// Keeps the books of who holds the address.
    private synchronized void note(Order order, VipOutcome outcome) {
        boolean dropWanted = next != null && !next.raises();
        switch (order.kind()) {
            case UP, REASSERT -> {
                if (!outcome.succeeded() || dropWanted) {
                    hold = 0;
                } else if (hold == 0) {
                    hold = ++holds;
                }
            }
            case DOWN -> hold = 0;
            case REPAIR, DROP_STRAY -> {} // The core was not told, so nothing has changed.
        }
    }

    private void replaceUnlessUp() {
        Setup newer = replacement;
        if (newer != null && !mayBeUp && running == null) {
            boolean overlapped = mayOverlap();
            Setup former = setup;
            setup = newer;
            replacement = null;
            former.guards().dismiss();
            retired.accept(former.wiring().vip());
            if (mayOverlap() != overlapped) {
                tell(new Event.AddressMayOverlap(mayOverlap()));
            }
            standBy();
        }
    }

    /// The next order. An interrupt was meant for the one before; interrupts come under this lock only,
    /// so none can slip through to the next, which may be the drop it was for.
    private synchronized @Nullable Order take() {
        var _ = Thread.interrupted();
        running = null;
        replaceUnlessUp();
        running = next;
        next = null;
        if (running == null) {
            worker = null;
        }
        return running;
    }

    private void tell(Event event) {
        synchronized (this) {
            if (closed) {
                return;
            }
        }
        sink.accept(event);
    }
}
