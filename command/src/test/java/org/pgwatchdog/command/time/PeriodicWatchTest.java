package org.pgwatchdog.command.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// When a watch looks, and when it ends.
@Timeout(60)
final class PeriodicWatchTest {
    private static final Duration SHORT = Duration.ofMillis(1);
    private static final Duration LONG = Duration.ofHours(1);

    private final Semaphore looks = new Semaphore(0);

    @Test
    void aLookThatThrowsIsFollowedByTheNext() throws InterruptedException {
        Runnable look =
                () -> {
                    looks.release();
                    throw new IllegalStateException("on purpose");
                };
        try (var watch = new PeriodicWatch("broken", look, Duration.ofMillis(50))) {
            watch.start();

            looks.acquire(2);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPauseOccupiesAThreadOnlyOnRequest(boolean ownThread) throws InterruptedException {
        String name = "resting-" + ownThread;
        var watch = new PeriodicWatch(name, looks::release, LONG);
        (ownThread ? watch.onItsOwnThread() : watch).startAfter(LONG);
        assertThat(Thread.getAllStackTraces().keySet())
                .filteredOn(thread -> thread.getName().equals(name))
                .hasSize(ownThread ? 1 : 0);
        watch.lookNow();
        looks.acquire();
        watch.close();
        assertThat(watch.outlasts(LONG)).isFalse();
    }

    @Test
    void aLookThatHangsDelaysNoOtherWatch() throws InterruptedException {
        try (var hanging = new PeriodicWatch("hanging", () -> Waits.sleep(LONG), SHORT);
                var other = new PeriodicWatch("other", looks::release, SHORT)) {
            hanging.startAfter(SHORT);
            other.startAfter(SHORT);
            assertThat(looks.tryAcquire(20, 30, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void theFirstLookWaitsForTheDelayOrACall() throws InterruptedException {
        try (var watch = new PeriodicWatch("late", looks::release, LONG)) {
            watch.startAfter(LONG);
            assertThat(looks.tryAcquire(50, TimeUnit.MILLISECONDS)).isFalse();

            watch.lookNow();
            looks.acquire();
            assertThat(looks.tryAcquire(50, TimeUnit.MILLISECONDS)).isFalse();
        }
    }

    @Test
    void aCallDuringALookThatWaitsIsNotLost() throws InterruptedException {
        var goOn = new Semaphore(0);
        Runnable look =
                () -> {
                    looks.release();
                    goOn.acquireUninterruptibly();
                    LockSupport.parkNanos(1);
                };
        try (var watch = new PeriodicWatch("busy", look, LONG)) {
            watch.start();
            looks.acquire();

            watch.lookNow();
            goOn.release(2);

            looks.acquire();
        }
    }

    @Test
    void endsEvenIfALookSwallowsTheInterrupt() throws InterruptedException {
        var ends = new Semaphore(0);
        Runnable look =
                () -> {
                    looks.release();
                    Waits.sleep(LONG);
                    Thread.interrupted();
                };
        var watch = new PeriodicWatch("deaf", look, SHORT).atEnd(ends::release);
        watch.start();
        looks.acquire();

        watch.close();

        assertThat(watch.outlasts(LONG)).isFalse();
        assertThat(ends.availablePermits()).isOne();
    }

    @Test
    void finishingLetsTheCurrentLookComplete() throws InterruptedException {
        var goOn = new Semaphore(0);
        var interrupted = new CompletableFuture<Boolean>();
        Runnable look =
                () -> {
                    looks.release();
                    goOn.acquireUninterruptibly();
                    interrupted.complete(Thread.interrupted());
                };
        var watch = new PeriodicWatch("writing", look, SHORT);
        watch.start();
        looks.acquire();

        watch.finish();
        goOn.release();

        assertThat(watch.outlasts(LONG)).isFalse();
        assertThat(interrupted).isCompletedWithValue(false);
        assertThat(looks.availablePermits()).isZero();
    }

    @Test
    void startsOnceAgainAfterAStopAndNeverAfterItIsClosed() throws InterruptedException {
        var watch = new PeriodicWatch("switched", looks::release, LONG);
        for (int time = 0; time < 2; time++) {
            watch.runIf(true);
            watch.runIf(true);
            looks.acquire();
            watch.runIf(false);
            assertThat(watch.outlasts(LONG)).isFalse();
        }

        watch.close();
        watch.start();

        assertThat(looks.tryAcquire(50, TimeUnit.MILLISECONDS)).isFalse();
    }
}
