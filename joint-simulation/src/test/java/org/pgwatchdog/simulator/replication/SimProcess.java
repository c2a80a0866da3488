package org.pgwatchdog.simulator.replication;

import java.lang.reflect.Constructor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.pgwatchdog.command.scheduling.Scheduler;

/// The threads and the clock of one simulated daemon.
///
/// Each thread is a virtual thread whose carrier is the thread of the simulation, so only one runs at a time. It runs until it waits,
/// and the seed then chooses the next one. Locks, futures and interrupts are those of the JDK.
final class SimProcess implements Scheduler {
    /// The JDK has no public way to give virtual threads another scheduler.
    private static final Constructor<?> BUILDER = builderWithScheduler();

    /// More switches than this at one instant are a loop that never waits.
    private static final int SWITCHES_MAX = 100_000;

    final SimDaemon daemon;
    private final World world;
    private final Thread carrier = Thread.currentThread();
    private final ScopedValue.Carrier scope = ScopedValue.where(SIMULATED, this);
    private final Map<String, Integer> unattended = new TreeMap<>();
    private final List<SimThread> runnable = new ArrayList<>();

    /// The threads that the JVM has released after they had waited for one of its own monitors.
    private final BlockingQueue<Runnable> unblocked = new LinkedBlockingQueue<>();

    private final long origin;
    private boolean due;

    SimProcess(World world, SimDaemon daemon) {
        this.world = world;
        this.daemon = daemon;
        this.origin = world.chance.between(-1_000_000, 1_000_000) * 1_000_000_000L;
    }

    private static Constructor<?> builderWithScheduler() {
        try {
            Constructor<?> constructor =
                    Thread.ofVirtual().getClass().getDeclaredConstructor(Executor.class);
            constructor.setAccessible(true);
            return constructor;
        } catch (NoSuchMethodException e) {
            throw new LinkageError("this JDK is not supported", e);
        }
    }

    /// Returns the daemon whose code the calling thread is running; empty in the rest of the simulation.
    static Optional<SimDaemon> caller() {
        return Scheduler.current() instanceof SimProcess process
                ? Optional.of(process.daemon)
                : Optional.empty();
    }

    /// Calls code of this process that does not wait.
    void enter(Runnable call) {
        scope.run(call);
    }

    <T> T compute(Supplier<T> call) {
        return scope.call(call::get);
    }

    void start(String name, Runnable work) {
        newThread(name, work).start();
    }

    @Override
    public long nanoTime() {
        return origin + world.timeline.now();
    }

    @Override
    public int random(int bound) {
        return world.chance.below(bound);
    }

    @Override
    public Thread newThread(String name, Runnable work) {
        return new SimThread(name, work).thread;
    }

    @Override
    public void execute(String name, Runnable work, BiConsumer<String, Runnable> pool) {
        start(name, work);
    }

    @Override
    public Future<?> schedule(
            Duration delay, Runnable action, BiFunction<Duration, Runnable, Future<?>> timer) {
        var pending = new CompletableFuture<Boolean>();
        world.timeline.after(
                delay.toNanos(),
                () -> {
                    if (pending.complete(true)) {
                        enter(action);
                    }
                });
        return pending;
    }

    @Override
    public void park(long nanos) {
        Thread self = Thread.currentThread();
        if (!self.isVirtual()) {
            throw new IllegalStateException("a call that must return at once is waiting");
        }
        AtomicReference<Thread> parked = new AtomicReference<>(self);
        world.timeline.after(nanos, () -> LockSupport.unpark(parked.get()));
        LockSupport.park();
        parked.set(null);
    }

    @Override
    public void sleep(Duration length) throws InterruptedException {
        parkUntil(() -> false, length);
    }

    @Override
    public <T> T get(Future<T> future, Duration limit)
            throws InterruptedException, ExecutionException, TimeoutException {
        if (!future.isDone()) {
            AtomicReference<Thread> waiting = new AtomicReference<>(Thread.currentThread());
            var _ =
                    ((CompletableFuture<T>) future)
                            .whenComplete((_, _) -> LockSupport.unpark(waiting.get()));
            parkUntil(future::isDone, limit);
            waiting.set(null);
        }
        return future.get(0, TimeUnit.NANOSECONDS);
    }

    private void parkUntil(BooleanSupplier condition, Duration limit) throws InterruptedException {
        long end = nanoTime() + limit.toNanos();
        while (!condition.getAsBoolean() && nanoTime() < end) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            park(end - nanoTime());
        }
    }

    @Override
    public Map<String, Integer> unattendedTasks() {
        return unattended;
    }

    private void runAll() {
        for (int count = 0; !runnable.isEmpty(); count++) {
            SimThread next = runnable.remove(world.chance.below(runnable.size()));
            next.proceed();
            world.rethrowFailure();
            if (count > SWITCHES_MAX) {
                throw next.stuck("lets no time pass");
            }
        }
        due = false;
    }

    private final class SimThread implements Executor {
        final Thread thread;
        private Runnable continuation = () -> {};

        SimThread(String name, Runnable work) {
            try {
                thread =
                        ((Thread.Builder) BUILDER.newInstance(this))
                                .name(name)
                                .uncaughtExceptionHandler((_, fault) -> world.fail(fault))
                                .unstarted(() -> enter(work));
            } catch (ReflectiveOperationException e) {
                throw new LinkageError("this JDK is not supported", e);
            }
        }

        @Override
        public void execute(Runnable next) {
            Thread caller = Thread.currentThread();
            if (!caller.isVirtual() && !caller.equals(carrier)) {
                unblocked.add(next);
                return;
            }
            continuation = next;
            runnable.add(this);
            if (!due) {
                due = true;
                daemon.after(0, SimProcess.this::runAll);
            }
        }

        /// The JVM releases a thread that waits for a monitor from a thread of its own, so nothing else may run meanwhile.
        void proceed() {
            continuation.run();
            while (thread.isAlive()
                    && thread.getState() != Thread.State.WAITING
                    && !runnable.contains(this)) {
                awaitRelease().run();
            }
        }

        private Runnable awaitRelease() {
            try {
                return Optional.ofNullable(unblocked.poll(1, TimeUnit.MINUTES))
                        .orElseThrow(() ->
                                stuck(
                                        "waits in real time, or for the monitor of a waiting thread"));
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }

        IllegalStateException stuck(String how) {
            var failure = new IllegalStateException("the thread " + thread.getName() + " " + how);
            failure.setStackTrace(thread.getStackTrace());
            return failure;
        }
    }
}
