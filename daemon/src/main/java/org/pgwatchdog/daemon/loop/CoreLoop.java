package org.pgwatchdog.daemon.loop;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.time.Workers;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.MonotonicTime;

/// The one thread that owns the core. It takes events from a bounded queue until the core's deadline, steps the core,
/// records the step, and hands the effects on in order.
///
/// Overflow: once [#FOREIGN_EVENTS_MAX] events wait, events that others cause ([Core#isForeign]) are refused,
/// and the caller closes the connection they came from. This node's own events are never dropped; if
/// [#EVENTS_MAX] of them wait, the core is stuck, which is a fault.
///
/// Work that gets no thread for a long time ([Workers#stall]) is a fault, too: the core could still lead, but its decisions,
/// such as a failover, would not be carried out.
///
/// A fault (one of these two, or anything that the core or a route throws) ends the loop. The fault handler is called
/// once; it releases the virtual IP and ends the process, because the node can no longer trust its own state.
///
/// A passed deadline is served before waiting events: after a pause of the process, the core must learn how late it is
/// before it acts on queued events (safety rule S4).
///
/// @param <E> the core's events
/// @param <F> its effects
public final class CoreLoop<E, F> {
    /// Number of waiting events from which on events caused by others (peer packets, local requests) are refused; the
    /// caller then closes the connection they came from. Natives send a few packets per second, so reaching this limit
    /// means that the core is stuck.
    static final int FOREIGN_EVENTS_MAX = 4_096;

    /// Number of waiting events at which the node stops with a fault ([CoreLoop]). The part of the queue above
    /// [#FOREIGN_EVENTS_MAX] is reserved for this node's own events, which must never be dropped.
    static final int EVENTS_MAX = 16_384;

    /// How often the core may name the same passed deadline in a row. More is a bug in the core.
    private static final int DEADLINES_WITHOUT_PROGRESS_MAX = 1_000;

    private final Core<E, F> core;
    private final Supplier<MonotonicTime> clock;
    private final FlightRecorder<E, F> recorder;
    private final Route<E, F> route;
    private final Consumer<Throwable> onFault;
    private final Supplier<Optional<String>> stall;
    private final LinkedBlockingQueue<Item<E>> queue = new LinkedBlockingQueue<>(EVENTS_MAX);
    private final Thread thread;
    private volatile boolean ended;
    private @Nullable E first;
    private boolean faultTold;

    /// Carries out the effects of one step; called on the core's thread and must not block.
    @FunctionalInterface
    public interface Route<E, F> {
        void carryOut(Step<E, F> step);
    }

    /// One step of the core: its time, the event and the resulting effects.
    public record Step<E, F>(MonotonicTime now, E event, List<F> effects) {}

    private sealed interface Item<E> {}

    private record Happened<E>(E event) implements Item<E> {}

    private record Asked<E>(CompletableFuture<ClusterSnapshot> answer) implements Item<E> {}

    public CoreLoop(
            Core<E, F> core,
            Supplier<MonotonicTime> clock,
            FlightRecorder<E, F> recorder,
            Route<E, F> route,
            Consumer<Throwable> onFault) {
        this(core, clock, recorder, route, onFault, Workers::stall);
    }

    CoreLoop(
            Core<E, F> core,
            Supplier<MonotonicTime> clock,
            FlightRecorder<E, F> recorder,
            Route<E, F> route,
            Consumer<Throwable> onFault,
            Supplier<Optional<String>> stall) {
        this.stall = stall;
        this.core = core;
        this.clock = clock;
        this.recorder = recorder;
        this.route = route;
        this.onFault = onFault;
        this.thread = Thread.ofPlatform().name("core").unstarted(this::run);
    }

    /// Starts the loop. `first` is handled before all events that were offered earlier, because the listeners are
    /// already open before the core starts.
    public void start(E first) {
        this.first = first;
        thread.start();
    }

    /// Queues an event. Thread-safe.
    ///
    /// @return false if the event was refused: the queue is full, or the loop has ended
    public boolean offer(E event) {
        if (ended || (core.isForeign().test(event) && queue.size() >= FOREIGN_EVENTS_MAX)) {
            return false;
        }
        if (queue.offer(new Happened<>(event))) {
            return true;
        }
        fault(
                new IllegalStateException(
                        EVENTS_MAX + " events are waiting for the core, which is not responding"));
        return false;
    }

    /// Asks for a snapshot of the core's state. The future fails with an [IllegalStateException] if the loop has ended
    /// or is overloaded. Whoever waits for it sets a limit: a time-out for each question of the monitors would wake the
    /// processor twice.
    public CompletableFuture<ClusterSnapshot> snapshot() {
        CompletableFuture<ClusterSnapshot> answer = new CompletableFuture<>();
        if (ended || queue.size() >= FOREIGN_EVENTS_MAX || !queue.offer(new Asked<>(answer))) {
            answer.completeExceptionally(new IllegalStateException("the core does not answer"));
        }
        return answer;
    }

    public FlightRecorder<E, F> recorder() {
        return recorder;
    }

    /// The number of waiting events.
    public int backlog() {
        return queue.size();
    }

    public boolean isAlive() {
        return thread.isAlive() && !ended;
    }

    /// Ends the loop after the current step and discards the waiting events.
    public void end() {
        ended = true;
        if (!isOnLoop()) {
            thread.interrupt();
        }
    }

    /// Waits for the loop's thread to end. Returns at once when called on that thread.
    public void join(Duration limit) throws InterruptedException {
        if (!isOnLoop()) {
            thread.join(limit);
        }
    }

    private boolean isOnLoop() {
        return Thread.currentThread().threadId() == thread.threadId();
    }

    private void run() {
        try {
            step(clock.get(), Objects.requireNonNull(first));
            DeadlineGuard guard = new DeadlineGuard();
            while (!ended) {
                turn(guard);
                stall.get().ifPresent(why -> fault(new IllegalStateException(why)));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (Throwable fault) { // Whatever was thrown, the virtual IP must be released.
            recorder.fail();
            fault(fault);
        } finally {
            ended = true;
            forgetQuestions();
        }
    }

    private void turn(DeadlineGuard guard) throws InterruptedException {
        MonotonicTime deadline = core.watchdog().deadline();
        MonotonicTime now = clock.get();
        if (now.hasReached(deadline)) {
            guard.check(deadline);
            step(now, core.deadlineReached());
            Optional.ofNullable(queue.poll()).ifPresent(this::serve);
            return;
        }
        Item<E> item = await(deadline, now);
        if (item != null) {
            serve(item);
        }
    }

    private @Nullable Item<E> await(MonotonicTime deadline, MonotonicTime now)
            throws InterruptedException {
        if (deadline.isNever()) {
            return queue.take();
        }
        return queue.poll(Math.max(0, deadline.nanos() - now.nanos()), TimeUnit.NANOSECONDS);
    }

    private void serve(Item<E> item) {
        switch (item) {
            case Happened<E>(E event) -> step(clock.get(), event);
            case Asked<E>(CompletableFuture<ClusterSnapshot> answer) ->
                    answer.complete(core.snapshot().apply(clock.get()));
        }
    }

    private void step(MonotonicTime now, E event) {
        if (ended) {
            return;
        }
        recorder.begin(now, event);
        Step<E, F> step = new Step<>(now, event, core.watchdog().step(now, event));
        recorder.complete(step);
        route.carryOut(step);
    }

    private void forgetQuestions() {
        List<Item<E>> waiting = new ArrayList<>();
        queue.drainTo(waiting);
        for (Item<E> item : waiting) {
            if (item instanceof Asked<E>(CompletableFuture<ClusterSnapshot> answer)) {
                answer.completeExceptionally(new IllegalStateException("the core has stopped"));
            }
        }
    }

    private void fault(Throwable fault) {
        ended = true;
        synchronized (this) {
            if (faultTold) {
                return;
            }
            faultTold = true;
        }
        onFault.accept(fault);
    }

    /// Detects a core that keeps naming the same passed deadline.
    private static final class DeadlineGuard {
        private MonotonicTime last = MonotonicTime.NEVER;
        private int repeats;

        void check(MonotonicTime deadline) {
            repeats = deadline.equals(last) ? repeats + 1 : 0;
            last = deadline;
            if (repeats > DEADLINES_WITHOUT_PROGRESS_MAX) {
                throw new IllegalStateException(
                        "the core repeatedly returns the same deadline " + deadline);
            }
        }
    }
}
