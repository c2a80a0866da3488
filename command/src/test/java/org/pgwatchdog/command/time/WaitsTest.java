package org.pgwatchdog.command.time;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Each wait ends with what it waits for, with its limit, or with an interrupt.
@Timeout(60)
final class WaitsTest {
    private static final Duration SHORT = Duration.ofMillis(10);
    private static final Duration LONG = Duration.ofHours(1);

    @Test
    void aConditionIsLookedAtUntilItHoldsOrTheTimeIsOver() {
        var looks = new AtomicInteger();

        assertThat(Waits.until(LONG, SHORT, () -> looks.incrementAndGet() == 3)).isTrue();
        assertThat(looks).hasValue(3);
        assertThat(Waits.until(Duration.ZERO, LONG, () -> true)).isTrue();
        assertThat(Waits.until(SHORT, SHORT, () -> false)).isFalse();
    }

    @Test
    void anAnswerIsThereLateOrAFailure() throws ExecutionException {
        assertThat(Waits.answer(CompletableFuture.completedFuture(1), Duration.ZERO)).contains(1);
        assertThat(Waits.answer(new CompletableFuture<Integer>(), SHORT)).isEmpty();
        assertThatThrownBy(() ->
                        Waits.answer(
                                CompletableFuture.failedFuture(new ArithmeticException()), LONG))
                .hasCauseInstanceOf(ArithmeticException.class);
    }

    @Test
    void onlyAThreadThatStillRunsOutlastsTheLimit() {
        Thread thread = Thread.ofVirtual().unstarted(() -> Waits.sleep(LONG));

        assertThat(Waits.outlasts(null, LONG)).isFalse();
        assertThat(Waits.outlasts(thread, LONG)).isFalse();
        thread.start();
        assertThat(Waits.outlasts(thread, SHORT)).isTrue();
        thread.interrupt();
        assertThat(Waits.outlasts(thread, LONG)).isFalse();
    }

    @Test
    void anInterruptEndsEachWaitAndStaysSet() throws ExecutionException {
        Thread.currentThread().interrupt();

        assertThat(Waits.sleep(LONG)).isFalse();
        assertThat(Waits.until(LONG, LONG, () -> false)).isFalse();
        assertThat(Waits.answer(new CompletableFuture<Integer>(), LONG)).isEmpty();
        assertThat(Waits.outlasts(Thread.currentThread(), LONG)).isFalse();
        assertThat(Thread.interrupted()).isTrue();
    }
}
