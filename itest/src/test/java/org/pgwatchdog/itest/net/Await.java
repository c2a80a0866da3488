package org.pgwatchdog.itest.net;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/// Patient looking: asks again and again until nothing is wrong any more or the time is over.
public final class Await {

    /// Pause between two looks: short against every timer of a watchdog. It grows, since what was not so for a
    /// second is seldom so a moment later.
    private static final Duration PAUSE = Duration.ofMillis(100);

    private static final Duration PAUSE_MAX = Duration.ofMillis(300);

    /// A look may be three processes, which take their time on a busy machine. So that looking does not make it
    /// busier, the pause is at least as many times as long as the look, up to a second.
    private static final int PAUSE_PER_LOOK = 3;

    private static final Duration LONGEST = Duration.ofSeconds(1);

    private Await() {}

    /// Returns once `problem` finds nothing; at the end of `limit` fails with what it found last.
    public static void until(String what, Duration limit, Supplier<Optional<String>> problem) {
        poll(
                what,
                limit,
                look -> Collections.min(List.of(PAUSE.multipliedBy(1 + look / 5), PAUSE_MAX)),
                problem);
    }

    /// As `until`, with a pause of a second. This is for lasting conditions whose check is expensive for the cluster. For example,
    /// each request for the status makes all hosts examine their servers.
    public static void untilSparingly(
            String what, Duration limit, Supplier<Optional<String>> problem) {
        poll(what, limit, _ -> LONGEST, problem);
    }

    private static void poll(
            String what,
            Duration limit,
            IntFunction<Duration> pauses,
            Supplier<Optional<String>> problem) {
        long start = System.nanoTime();
        for (int look = 0; ; look++) {
            long begun = System.nanoTime();
            boolean last = begun - start > limit.toNanos();
            Optional<String> found = problem.get();
            if (found.isEmpty()) {
                return;
            }
            if (last) {
                throw new AssertionError(
                        what + ": not within " + limit.toMillis() + " ms: " + found.get());
            }
            pause(pauses.apply(look), begun);
        }
    }

    /// As `until`, for conditions that need no explanation.
    public static void untilTrue(String what, Duration limit, Supplier<Boolean> condition) {
        until(what, limit, () -> condition.get() ? Optional.empty() : Optional.of("still not so"));
    }

    /// Fails as soon as `problem` finds something within `span`.
    public static void during(String what, Duration span, Supplier<Optional<String>> problem) {
        long start = System.nanoTime();
        while (System.nanoTime() - start < span.toNanos()) {
            long begun = System.nanoTime();
            problem.get()
                    .ifPresent(found -> {
                        throw new AssertionError(what + ": " + found);
                    });
            pause(PAUSE, begun);
        }
    }

    /// Waits for `least`, or longer after a look that took long; it began at `begun`.
    private static void pause(Duration least, long begun) {
        long cost = (System.nanoTime() - begun) * PAUSE_PER_LOOK;
        elapse(Duration.ofNanos(Math.max(least.toNanos(), Math.min(cost, LONGEST.toNanos()))));
    }

    /// Lets the fixed interval of a measurement pass. A test waits for a condition with [#until] instead.
    public static void elapse(Duration time) {
        try {
            Thread.sleep(time);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting", e);
        }
    }
}
