package org.pgwatchdog.command.time;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.scheduling.Scheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Work on a thread of its own, so that its caller can stop waiting wherever it hangs. Thread-safe.
///
/// The thread is a platform thread of [Workers]. A virtual thread would keep its carrier during a file access or a native
/// call, and a few such calls that hang would stop all other virtual threads.
///
/// A call that hangs in the kernel cannot be interrupted, so the number of threads that are left behind is limited **per
/// name**. Tasks that may hang independently of each other need different names, such as one for each backend.
///
/// What the work throws reaches the caller that asks for its result, as the cause of an `IllegalStateException`.
///
/// @param <T> its result
public final class Task<T> {
    /// While this many tasks of one name are late for [#await] and still run, further ones are refused: they do not run,
    /// and are late at once.
    static final int LATE_MAX = 32;

    private static final Logger LOG = LoggerFactory.getLogger(Task.class);

    private final String name;
    private final CompletableFuture<T> result = new CompletableFuture<>();

    private volatile boolean refused;

    // Guarded by this.
    private @Nullable Thread thread;
    private boolean interrupted;
    private boolean counted;
    private boolean finished;

    private Task(String name) {
        this.name = name;
    }

    /// Starts work whose result the caller will wait for. An interrupt does not end a call on a `java.net.Socket`, which
    /// therefore needs a timeout.
    public static <T> Task<T> start(String name, Supplier<T> work) {
        return startBy(Task::execute, name, work);
    }

    /// The same as [#start].
    public static <T> Task<T> startOnPlatformThread(String name, Supplier<T> work) {
        return start(name, work);
    }

    /// Starts a network request whose socket an interrupt must close, which Java does only on a virtual thread. All such
    /// tasks share a few carrier threads, so this is reserved for requests to AWS.
    public static <T> Task<T> startOnVirtualThread(String name, Supplier<T> work) {
        return startBy((_, body) -> Thread.ofVirtual().name(name).start(body), name, work);
    }

    private static <T> Task<T> startBy(
            BiConsumer<String, Runnable> threads, String name, Supplier<T> work) {
        var task = new Task<T>(name);
        if (Scheduler.current().unattendedTasks().getOrDefault(name, 0) < LATE_MAX) {
            threads.accept(name, () -> task.perform(work));
        } else {
            task.refuse();
        }
        return task;
    }

    /// Runs work in the background that must not be left out, and logs what it throws. The caller must make sure that such
    /// tasks do not accumulate if they hang; otherwise see [#tryRun].
    public static Task<Boolean> run(String name, Runnable work) {
        var task = new Task<Boolean>(name);
        execute(name, () -> task.perform(() -> logged(name, work)));
        return task;
    }

    /// Runs work in the background, and logs what it throws, unless too many tasks of that name still run.
    ///
    /// @return false if it was refused
    public static boolean tryRun(String name, int atOnce, Runnable work) {
        if (count(name, 1) > atOnce) {
            count(name, -1);
            return false;
        }
        execute(
                name,
                () -> {
                    try {
                        logged(name, work);
                    } finally {
                        count(name, -1);
                    }
                });
        return true;
    }

    /// Does the same work for several things at once, and waits for the end of all; for a single one it uses this
    /// thread. An interrupt is passed on, so the work must have a limit and end soon when interrupted.
    ///
    /// @param atOnce how many run at the same time
    /// @return the results, in the order of the things
    public static <A, R> List<R> each(
            String name, List<A> things, int atOnce, Function<A, R> work) {
        if (things.size() == 1) {
            return List.of(work.apply(things.getFirst()));
        }
        List<Task<R>> tasks = things.stream().map(_ -> new Task<R>(name)).toList();
        var next = new AtomicInteger();
        Runnable inTurn =
                () -> {
                    for (int i = next.getAndIncrement();
                            i < tasks.size();
                            i = next.getAndIncrement()) {
                        A thing = things.get(i);
                        tasks.get(i).perform(() -> work.apply(thing));
                    }
                };
        for (int i = 0; i < Math.min(atOnce, things.size()); i++) {
            execute(name, inTurn);
        }
        awaitEnd(tasks);
        return tasks.stream().map(Task::join).toList();
    }

    /// Waits for the result. The work goes on if it is late.
    ///
    /// @return empty if it is late or was refused, or this thread is interrupted
    public Optional<T> await(Duration limit) {
        if (refused) {
            return Optional.empty();
        }
        try {
            Optional<T> answer = Waits.answer(result, limit);
            if (answer.isEmpty()) {
                countAsLate();
            }
            return answer;
        } catch (ExecutionException broken) {
            throw new IllegalStateException(name + ": " + broken.getCause(), broken.getCause());
        }
    }

    /// Waits for the result of work that has a limit of its own. An interrupt is passed on to it.
    ///
    /// @throws IllegalStateException also if the work was refused
    public T join() {
        awaitEnd(List.of(this));
        return await(Duration.ZERO).orElseThrow(() -> new IllegalStateException(refusal()));
    }

    /// Whether the work was not started, because too many earlier tasks of its name still hang.
    public boolean isRefused() {
        return refused;
    }

    /// Waits for the end of the work, whatever its result.
    ///
    /// @return true if it still runs after the whole limit
    public boolean outlasts(Duration limit) {
        return Waits.isPendingAfter(result, limit);
    }

    /// Interrupts the work, and returns at once. Work that has not begun yet begins with its interrupt status set.
    public synchronized void interrupt() {
        interrupted = true;
        if (thread != null) {
            thread.interrupt();
        }
    }

    /// Interrupts the work, and waits until it has ended, whatever its result.
    public void stop() {
        interrupt();
        awaitEnd(List.of(this));
    }

    /// Completes with the work, for waiting for the first of several things. Fails if the work was refused.
    public CompletableFuture<T> result() {
        return result.copy();
    }

    private static void execute(String name, Runnable work) {
        Scheduler.current().execute(name, work, Workers.OF_THIS_PROCESS::execute);
    }

    private void refuse() {
        refused = true;
        result.completeExceptionally(new RejectedExecutionException(refusal()));
    }

    private String refusal() {
        return LATE_MAX + " earlier tasks " + name + " still hang";
    }

    private void perform(Supplier<T> work) {
        enter();
        try {
            T value;
            try {
                value = work.get();
            } finally {
                leave();
            }
            result.complete(value);
        } catch (RuntimeException | Error fault) {
            result.completeExceptionally(fault);
        }
    }

    private synchronized void enter() {
        thread = Thread.currentThread();
        if (interrupted) {
            thread.interrupt();
        }
    }

    /// From here on no interrupt of this task reaches the thread, which will run other tasks.
    private synchronized void leave() {
        thread = null;
        finished = true;
        boolean _ = Thread.interrupted();
        if (counted) {
            count(name, -1);
        }
    }

    private void countAsLate() {
        synchronized (this) {
            if (counted || finished) {
                return;
            }
            counted = true;
            if (count(name, 1) != LATE_MAX) {
                return;
            }
        }
        LOG.warn("{}; no more of them are started until one has finished", refusal());
    }

    /// @return the new number
    private static int count(String name, int change) {
        Integer now =
                Scheduler.current()
                        .unattendedTasks()
                        .merge(name, change, (a, b) -> a + b == 0 ? null : a + b);
        return now == null ? 0 : now;
    }

    private static boolean logged(String name, Runnable work) {
        try {
            work.run();
            return true;
        } catch (RuntimeException | Error fault) {
            LOG.error("the task {} failed", name, fault);
            return false;
        }
    }

    private static <T> void awaitEnd(List<Task<T>> tasks) {
        boolean interrupted = false;
        for (Task<T> task : tasks) {
            while (!task.result.isDone()) {
                try {
                    T _ = task.result.get();
                } catch (ExecutionException | CancellationException _) {
                    // The caller that asks for the result gets the failure.
                } catch (InterruptedException _) {
                    interrupted = true;
                    tasks.forEach(Task::interrupt);
                }
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
