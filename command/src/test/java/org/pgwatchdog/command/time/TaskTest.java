package org.pgwatchdog.command.time;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Work that ends, hangs, breaks or is interrupted, alone and side by side.
@Timeout(60)
final class TaskTest {
    private static final Duration SHORT = Duration.ofMillis(10);
    private static final Duration LONG = Duration.ofHours(1);

    @Test
    void lateWorkGoesOnUntilItIsStopped() {
        Task<Boolean> task = Task.start("sleeper", () -> Waits.sleep(LONG));

        assertThat(task.await(SHORT)).isEmpty();
        assertThat(task.result()).isNotDone();
        task.stop();
        assertThat(task.result()).isCompletedWithValue(false);
    }

    @Test
    void workThatWouldPinACarrierGetsAPlatformThreadThatKeepsNoProcessAlive() {
        Thread thread = Task.startOnPlatformThread("lookup", Thread::currentThread).join();

        assertThat(thread.isVirtual()).isFalse();
        assertThat(thread.isDaemon()).isTrue();
    }

    @Test
    void aFaultReachesTheCallerWithTheNameOfTheWork() {
        Task<Integer> task = Task.start("parser", () -> Integer.parseInt("one"));

        assertThatIllegalStateException()
                .isThrownBy(() -> task.await(LONG))
                .withMessageStartingWith("parser: ")
                .withCauseInstanceOf(NumberFormatException.class);
    }

    @Test
    void asManyAsAllowedRunAtOnceAndTheResultsKeepTheirOrder() {
        var pairs = new Phaser(2);
        var running = new AtomicInteger();
        var most = new AtomicInteger();

        List<Integer> doubled =
                Task.each(
                        "part",
                        List.of(1, 2, 3, 4),
                        2,
                        number -> {
                            most.accumulateAndGet(running.incrementAndGet(), Math::max);
                            pairs.arriveAndAwaitAdvance();
                            running.decrementAndGet();
                            return 2 * number;
                        });

        assertThat(doubled).containsExactly(2, 4, 6, 8);
        assertThat(most).hasValue(2);
    }

    @Test
    void anInterruptReachesAllPartsAndStaysSet() {
        Thread.currentThread().interrupt();

        List<Boolean> slept = Task.each("part", List.of(1, 2, 3), 2, _ -> Waits.sleep(LONG));

        assertThat(Thread.interrupted()).isTrue();
        assertThat(slept).containsExactly(false, false, false);
    }
}
