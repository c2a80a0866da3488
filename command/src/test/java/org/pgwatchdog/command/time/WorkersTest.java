package org.pgwatchdog.command.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A pool whose operating system refuses threads. Work may wait no time at all here, so any wait counts as a stall.
@Timeout(60)
final class WorkersTest {
    private final Workers workers = new Workers(this::thread, Duration.ZERO);
    private final CompletableFuture<String> ran = new CompletableFuture<>();
    private volatile boolean refusing;

    @Test
    void workWithoutAThreadIsReportedAndRunsWhenThreadsAreAvailableAgain() {
        refusing = true;
        workers.execute("failover", this::record);

        assertThat(workers.findStall().orElseThrow())
                .contains("failover", "unable to create native thread");
        assertThat(ran).isNotDone();

        refusing = false;
        assertThat(workers.findStall()).isEmpty();
        assertThat(ran.join()).isEqualTo("failover");
    }

    @Test
    void aThreadThatBecomesFreeTakesTheWaitingWork() {
        var mayEnd = new CompletableFuture<Boolean>();
        workers.execute("first", mayEnd::join);
        refusing = true;
        workers.execute("second", this::record);

        mayEnd.complete(true);

        assertThat(ran.join()).isEqualTo("second");
    }

    @Test
    void workThatIsMerelySlowIsNoStall() throws InterruptedException {
        var mayEnd = new CompletableFuture<Boolean>();
        var begun = new CountDownLatch(40);
        for (int i = 0; i < 40; i++) {
            workers.execute(
                    "slow",
                    () -> {
                        begun.countDown();
                        mayEnd.join();
                    });
            assertThat(workers.findStall()).isEmpty();
        }
        begun.await();
        mayEnd.complete(true);
    }

    private void record() {
        ran.complete(Thread.currentThread().getName());
    }

    private Thread thread(Runnable body) {
        if (refusing) {
            throw new OutOfMemoryError("unable to create native thread");
        }
        return Thread.ofPlatform().daemon().unstarted(body);
    }
}
