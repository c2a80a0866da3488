package org.pgwatchdog.daemon.explain;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlRequest;

/// A cache of explanations for the status page. However many pages are open, the nodes are asked only one question at a
/// time, and answers are reused for [#LIFETIME]. Thread-safe, never blocks.
public final class ExplanationCache {
    /// How long an explanation is cached for the status page.
    static final Duration LIFETIME = Duration.ofSeconds(5);

    /// Different questions that may wait; one more is refused.
    private static final int QUESTIONS_MAX = 32;

    private static final long KEPT_NANOS = LIFETIME.toNanos();

    private final Function<ControlRequest.Explain, ControlAnswer> explain;
    private final LongSupplier nanos;
    private final Map<ControlRequest.Explain, Entry> entries = new HashMap<>();
    private final ReentrantLock asking = new ReentrantLock();

    /// A cached answer, possibly not complete yet.
    private record Entry(CompletableFuture<ControlAnswer> answer, long atNanos) {}

    /// @param explain asks the nodes; blocks
    public ExplanationCache(Function<ControlRequest.Explain, ControlAnswer> explain) {
        this(explain, System::nanoTime);
    }

    /// @param nanos a monotonic clock
    ExplanationCache(Function<ControlRequest.Explain, ControlAnswer> explain, LongSupplier nanos) {
        this.explain = explain;
        this.nanos = nanos;
    }

    /// The answer to one request. Reuses an earlier one that is still in progress, or was requested at most
    /// [#LIFETIME] ago.
    public synchronized CompletableFuture<ControlAnswer> get(ControlRequest.Explain request) {
        long now = nanos.getAsLong();
        entries.values().removeIf(one -> one.answer().isDone() && now - one.atNanos() > KEPT_NANOS);
        return entries.computeIfAbsent(request, _ -> new Entry(ask(request), now)).answer().copy();
    }

    private CompletableFuture<ControlAnswer> ask(ControlRequest.Explain request) {
        CompletableFuture<ControlAnswer> answer = new CompletableFuture<>();
        Runnable answering =
                () -> {
                    asking.lock();
                    try {
                        answer.complete(explain.apply(request));
                    } catch (RuntimeException fault) {
                        answer.completeExceptionally(fault);
                    } finally {
                        asking.unlock();
                    }
                };
        if (!Task.tryRun("explanation", QUESTIONS_MAX, answering)) {
            answer.complete(ControlAnswer.failed("too many explanations are in progress"));
        }
        return answer;
    }
}
