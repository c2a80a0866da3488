package org.pgwatchdog.lifecheck;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.lifecheck.probe.ProbeOutcome;

/// Runs blocking probes on threads of their own, at most one per name, each with a time limit. A probe that exceeds it is
/// interrupted and counts as failed, and its name remains in use until the probe has really ended. Used on the life
/// check's thread only.
final class ProbeExecutor implements Watch {
    private static final Duration LATE = Duration.ofMillis(250);

    private final ExecutorService workers;
    private final LifecheckLoop loop;
    private final TimeSource time;
    private final Map<String, Errand> out = new TreeMap<>();

    ProbeExecutor(ExecutorService workers, LifecheckLoop loop, TimeSource time) {
        this.workers = workers;
        this.loop = loop;
        this.time = time;
    }

    /// Starts `probe`, unless one with this name is still running. Returns whether it was started.
    ///
    /// @param limit the time after which [#run] cancels it
    /// @param then receives the result on the life check's thread, exactly once
    boolean send(
            String name,
            Duration limit,
            Supplier<ProbeOutcome> probe,
            Consumer<ProbeOutcome> then) {
        if (out.containsKey(name)) {
            return false;
        }
        Errand errand = new Errand(name, probe, then, time.now().plus(limit));
        out.put(name, errand);
        try {
            workers.execute(errand);
        } catch (RejectedExecutionException
                | OutOfMemoryError _) { // Closed, or no thread is available.
            out.remove(name);
            return false;
        }
        return true;
    }

    /// Cancels probes that exceed their time limit. If this call is late, the process was not running, and the answers
    /// may already have arrived. The probes then get a short additional time, once.
    @Override
    public void run(MonotonicTime now) {
        for (Errand errand : out.values()) {
            if (errand.settled || !now.hasReached(errand.deadline)) {
                continue;
            }
            if (!errand.extended && now.since(errand.deadline).compareTo(LATE) > 0) {
                errand.extended = true;
                errand.deadline = now.plus(LATE);
            } else {
                errand.settled = true;
                errand.interrupt();
                errand.then.accept(new ProbeOutcome.Failed("no answer in time"));
            }
        }
    }

    @Override
    public MonotonicTime deadline() {
        MonotonicTime earliest = MonotonicTime.NEVER;
        for (Errand errand : out.values()) {
            if (!errand.settled) {
                earliest = earliest.earlierOf(errand.deadline);
            }
        }
        return earliest;
    }

    private void ended(Errand errand, ProbeOutcome outcome) {
        out.remove(errand.name);
        if (!errand.settled) {
            errand.settled = true;
            errand.then.accept(outcome);
        }
    }

    /// A probe that was sent. It always reports its end, even if it is interrupted before it begins: a name that remained
    /// in use would never be probed again.
    private final class Errand implements Runnable {
        private final String name;
        private final Supplier<ProbeOutcome> probe;
        private final Consumer<ProbeOutcome> then;

        // Used on the life check's thread only.
        private MonotonicTime deadline;
        private boolean settled;
        private boolean extended;

        // Guarded by this.
        private @Nullable Thread worker;
        private boolean interrupted;

        Errand(
                String name,
                Supplier<ProbeOutcome> probe,
                Consumer<ProbeOutcome> then,
                MonotonicTime deadline) {
            this.name = name;
            this.probe = probe;
            this.then = then;
            this.deadline = deadline;
        }

        @Override
        public void run() {
            ProbeOutcome outcome =
                    begin() ? outcome() : new ProbeOutcome.Failed("interrupted before it began");
            end();
            loop.deliver(() -> ended(this, outcome));
        }

        private ProbeOutcome outcome() {
            try {
                return probe.get();
            } catch (RuntimeException e) {
                return new ProbeOutcome.Failed(e.toString());
            }
        }

        private synchronized boolean begin() {
            worker = Thread.currentThread();
            return !interrupted;
        }

        /// After this the thread is not interrupted any more, and no earlier interrupt keeps it from reporting.
        private synchronized void end() {
            worker = null;
            boolean _ = Thread.interrupted();
        }

        private synchronized void interrupt() {
            interrupted = true;
            if (worker != null) {
                worker.interrupt();
            }
        }
    }
}
