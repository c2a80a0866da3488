package org.pgwatchdog.lifecheck;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.pgwatchdog.command.time.PeriodicWatch;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.lifecheck.detect.Outside;
import org.pgwatchdog.lifecheck.detect.Reach;
import org.pgwatchdog.lifecheck.probe.ProbeOutcome;
import org.pgwatchdog.lifecheck.probe.TargetProbe;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks regularly whether the hosts outside the cluster answer (`np_targets`), all of them at the same time. Changed
/// settings need a new check; close the old one first.
///
/// Threads: `outside` evaluates the results and calls the listener; one thread `outside-N` waits for each answer. They
/// are separate threads, because a name look-up and an ICMP echo cannot be interrupted.
public final class OutsideCheck implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OutsideCheck.class);

    private final OutsideSettings settings;
    private final OutsideListener listener;
    private final List<Question> questions;
    private final Outside detector;
    private final ExecutorService workers =
            Executors.newThreadPerTaskExecutor(
                    Thread.ofPlatform().name("outside-", 0).daemon().factory());
    private TimeLimit period = new TimeLimit(Duration.ZERO);
    private final PeriodicWatch watch =
            new PeriodicWatch("outside", this::round, () -> period.remaining());
    private volatile boolean closed;

    public OutsideCheck(OutsideSettings settings, OutsideListener listener) {
        this.settings = settings;
        this.listener = listener;
        var probe = new TargetProbe(settings.answerLimit());
        this.questions =
                settings.targets().stream().map(target -> new Question(target, probe)).toList();
        this.detector = new Outside(settings.rounds());
    }

    /// Starts the checks and returns at once.
    public void start() {
        watch.start();
    }

    /// Stops the checks. A call of the listener in progress may still finish.
    @Override
    public void close() {
        closed = true;
        watch.close();
        workers.shutdownNow();
    }

    private void round() {
        period = new TimeLimit(settings.period());
        try {
            OutsideTarget answered =
                    workers.invokeAny(questions, settings.period().toNanos(), TimeUnit.NANOSECONDS);
            judge(true, answered + " answers again");
        } catch (InterruptedException | RejectedExecutionException _) {
            watch.close();
        } catch (ExecutionException | TimeoutException _) {
            boolean undecided = questions.stream().anyMatch(question -> question.undecided);
            String all = questions.stream().map(Question::text).collect(Collectors.joining(", "));
            if (undecided) {
                LOG.warn("could not probe np_targets: {}", all);
            } else {
                judge(false, "none of the np_targets answers: " + all);
            }
        }
    }

    private void judge(boolean anyAnswered, String detail) {
        LOG.debug("np_targets: answered={} {}", anyAnswered, detail);
        detector.observe(anyAnswered)
                .filter(_ -> !closed)
                .ifPresent(change -> listener.outside(change == Reach.REACHED, detail));
    }

    /// One target with its last result. Only one thread checks it at a time: while an old check hangs in a name
    /// look-up, a new one counts as failed.
    private static final class Question implements Callable<OutsideTarget> {
        private final OutsideTarget target;
        private final TargetProbe probe;
        private final AtomicBoolean out = new AtomicBoolean();
        private volatile String why = "not probed yet";

        /// Whether this host could not even send the request.
        private volatile boolean undecided;

        Question(OutsideTarget target, TargetProbe probe) {
            this.target = target;
            this.probe = probe;
        }

        @Override
        public OutsideTarget call() throws NoAnswer {
            if (!out.compareAndSet(false, true)) {
                throw new NoAnswer("the previous probe has not finished");
            }
            why = "no answer in time";
            undecided = false;
            try {
                return switch (probe.ask(target)) {
                    case ProbeOutcome.Answered _ -> target;
                    case ProbeOutcome.Failed failed -> {
                        String reason = failed.reason();
                        why = reason;
                        undecided = failed.isUndecided();
                        throw new NoAnswer(reason);
                    }
                };
            } finally {
                out.set(false);
            }
        }

        String text() {
            return target + " (" + why + ")";
        }
    }

    /// Thrown if a target does not answer.
    private static final class NoAnswer extends Exception {
        private static final long serialVersionUID = 1;

        NoAnswer(String why) {
            super(why, null, false, false);
        }
    }
}
