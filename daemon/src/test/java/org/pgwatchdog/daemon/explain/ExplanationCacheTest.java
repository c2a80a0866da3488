package org.pgwatchdog.daemon.explain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlRequest;

class ExplanationCacheTest {
    private static final ControlRequest.Explain LAST = new ControlRequest.Explain(1, false);

    private final AtomicLong nanos = new AtomicLong();
    private final AtomicInteger asked = new AtomicInteger();

    @Test
    void manyLookersCostTheNodesOneQuestion() {
        CountDownLatch mayAnswer = new CountDownLatch(1);
        ExplanationCache cache =
                new ExplanationCache(
                        _ -> {
                            await(mayAnswer);
                            return ControlAnswer.done("told " + asked.incrementAndGet());
                        },
                        nanos::get);
        List<CompletableFuture<ControlAnswer>> lookers =
                IntStream.range(0, 20).mapToObj(_ -> cache.get(LAST)).toList();
        mayAnswer.countDown();
        assertThat(lookers).allSatisfy(one -> assertThat(one.join().text()).isEqualTo("told 1"));

        nanos.addAndGet(ExplanationCache.LIFETIME.toNanos());
        assertThat(cache.get(LAST).join().text()).isEqualTo("told 1");
        nanos.incrementAndGet();
        assertThat(cache.get(LAST).join().text()).isEqualTo("told 2");
    }

    @Test
    void nodesAreAskedForOneThingAtATime() {
        AtomicInteger atOnce = new AtomicInteger();
        ExplanationCache cache =
                new ExplanationCache(
                        request -> {
                            int now = atOnce.incrementAndGet();
                            Thread.yield();
                            atOnce.decrementAndGet();
                            return ControlAnswer.done(now + " at once");
                        },
                        nanos::get);
        assertThat(
                        IntStream.rangeClosed(1, 10)
                                .mapToObj(number ->
                                        cache.get(new ControlRequest.Explain(number, false)))
                                .toList())
                .allSatisfy(one -> assertThat(one.join().text()).isEqualTo("1 at once"));
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException interrupted) {
            throw new IllegalStateException(interrupted);
        }
    }
}
