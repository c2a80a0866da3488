package org.pgwatchdog.command.time;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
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
    void workGetsAPlatformThreadThatKeepsNoProcessAlive() {
        Thread thread = Task.start("lookup", Thread::currentThread).join();

        assertThat(thread.isVirtual()).isFalse();
        assertThat(thread.isDaemon()).isTrue();
    }

    @Test
    void lateTasksOfOneNameAreLimitedUntilTheyEnd() {
        var disk = new CompletableFuture<Boolean>();
        List<Task<Boolean>> tasks = new ArrayList<>();
        for (int i = 0; i < 2 * Task.LATE_MAX; i++) {
            Task<Boolean> task = Task.start("disk", disk::join);
            assertThat(task.await(Duration.ZERO)).isEmpty();
            tasks.add(task);
        }

        assertThat(tasks).filteredOn(task -> !task.isRefused()).hasSize(Task.LATE_MAX);
        assertThat(tasks.getLast().await(LONG)).isEmpty();
        assertThatIllegalStateException()
                .isThrownBy(tasks.getLast()::join)
                .withMessageContaining("disk still hang");
        assertThat(Task.start("another disk", () -> true).join()).isTrue();

        disk.complete(true);
        tasks.forEach(Task::stop);
        assertThat(Task.start("disk", () -> true).join()).isTrue();
    }

    @Test
    void tasksThatAreStillAwaitedAreNotLimited() {
        var all = new Phaser(2 * Task.LATE_MAX);
        List<Task<Integer>> tasks =
                Stream.generate(() -> Task.start("survey", all::arriveAndAwaitAdvance))
                        .limit(2 * Task.LATE_MAX)
                        .toList();

        assertThat(tasks).extracting(Task::join).containsOnly(1);
    }

    @Test
    void backgroundWorkIsRefusedAtItsLimit() {
        var disk = new CompletableFuture<Boolean>();

        assertThat(Task.tryRun("reload", 2, disk::join)).isTrue();
        assertThat(Task.tryRun("reload", 2, disk::join)).isTrue();
        assertThat(Task.tryRun("reload", 2, disk::join)).isFalse();

        disk.complete(true);
        assertThat(Waits.until(LONG, SHORT, () -> Task.tryRun("reload", 2, disk::join))).isTrue();
    }

    @Test
    void anInterruptDoesNotReachTheNextTaskOfTheSameThread() {
        for (int i = 0; i < 200; i++) {
            Task<Boolean> first = Task.start("first", () -> true);
            boolean _ = first.join();
            Task<Boolean> second = Task.start("second", () -> Waits.sleep(Duration.ofMillis(1)));
            first.interrupt();
            assertThat(second.join()).isTrue();
        }
    }

    @Test
    void anInterruptClosesTheSocketOfAVirtualThread() throws IOException {
        try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Task<Boolean> task = Task.startOnVirtualThread("request", () -> accepts(server));
            task.interrupt();

            assertThat(task.join()).isFalse();
        }
    }

    private static boolean accepts(ServerSocket server) {
        try (var _ = server.accept()) {
            return true;
        } catch (IOException _) {
            return false;
        }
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
