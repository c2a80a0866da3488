package org.pgwatchdog.lifecheck;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.lifecheck.probe.ProbeOutcome;

/// A probe that exceeds its time limit fails once, and the next one with its name can be sent.
class ProbeExecutorTest {
    private static final Duration SHORT = Duration.ofMillis(20);
    private static final Duration AMPLE = Duration.ofMinutes(1);

    private final ExecutorService worker =
            Executors.newSingleThreadExecutor(Thread.ofVirtual().factory());
    private final LifecheckLoop loop = new LifecheckLoop(TimeSource.system());
    private final ProbeExecutor executor = new ProbeExecutor(worker, loop, TimeSource.system());
    private final List<ProbeOutcome> outcomes = new ArrayList<>();

    @AfterEach
    void stop() {
        worker.shutdownNow();
    }

    @Test
    void aProbeThatLeavesWithTheInterruptSetFreesItsName() {
        assertThat(send(SHORT, ProbeExecutorTest::hang)).isTrue();

        awaitTheNext();

        assertThat(outcomes)
                .containsExactly(
                        new ProbeOutcome.Failed("no answer in time"), new ProbeOutcome.Answered());
    }

    @Test
    void aProbeThatWasNeverBegunInTimeFreesItsName() {
        CountDownLatch busy = new CountDownLatch(1);
        worker.execute(() -> {
            try {
                busy.await();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });
        assertThat(send(SHORT, ProbeOutcome.Answered::new)).isTrue();
        await().until(() -> turn() && !outcomes.isEmpty());
        assertThat(send(AMPLE, ProbeOutcome.Answered::new)).isFalse();
        busy.countDown();

        awaitTheNext();

        assertThat(outcomes)
                .containsExactly(
                        new ProbeOutcome.Failed("no answer in time"), new ProbeOutcome.Answered());
    }

    private void awaitTheNext() {
        await().until(() -> turn() && send(AMPLE, ProbeOutcome.Answered::new));
        await().until(() -> turn() && outcomes.size() > 1);
    }

    private boolean send(Duration limit, Supplier<ProbeOutcome> probe) {
        return executor.send("name", limit, probe, outcomes::add);
    }

    /// What the life check's thread does in one round.
    private boolean turn() {
        loop.turn(null);
        executor.run(TimeSource.system().now());
        return true;
    }

    /// As a socket does that is closed by an interrupt.
    private static ProbeOutcome hang() {
        try {
            Thread.sleep(Duration.ofMinutes(1));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return new ProbeOutcome.Failed("closed by interrupt");
    }
}
