package org.pgwatchdog.command.progress;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.command.CommandLine;
import org.pgwatchdog.command.CommandOutcome;
import org.pgwatchdog.command.progress.LongStep.Kind;

final class LongStepTest {
    private static final Path DATA = Path.of("/data");

    private final AtomicLong nanos = new AtomicLong();
    private final LongStep step =
            new LongStep(DATA, Kind.BASE_BACKUP, LongStep.STALL_LIMIT, nanos::get);

    private void pass(int seconds) {
        nanos.addAndGet(Duration.ofSeconds(seconds).toNanos());
    }

    private static CommandLine shell(String script) {
        return new CommandLine("test", Path.of("/bin/sh"), List.of("-c", script), Map.of());
    }

    @Test
    void continuesForDaysAndStallsAMinuteAfterItsLastProgress() {
        for (int done = 1; done <= 5000; done++) {
            pass(59);
            assertThat(step.isStalled()).isFalse();
            step.report(done, 0);
        }
        pass(60);
        step.report(5000, 0);

        assertThat(step.await(() -> false)).isFalse();
        assertThat(step.progress().isStalled()).isTrue();
        assertThat(step.describeStall()).isEqualTo("the base backup has made no progress for 60 s");
    }

    @Test
    void readsItsCountersAgainAfterAPauseOfThisProcess() {
        AtomicLong counter = new AtomicLong();
        step.watch(counter::get);
        pass(1);
        assertThat(step.isStalled()).isFalse();

        counter.incrementAndGet();
        pass(600);
        assertThat(step.isStalled()).isFalse();

        pass(60);
        assertThat(step.isStalled()).isTrue();
    }

    @Test
    void estimatesTheRemainingTimeFromTheRecentRate() {
        step.report(0, 100_000);
        assertThat(step.progress().remainingMillis()).isEqualTo(StepProgress.UNKNOWN);
        long done = 0;
        for (int second = 0; second < 150; second++) {
            pass(1);
            done += second < 50 ? 1000 : 100;
            step.report(done, 100_000);
        }

        assertThat(step.progress())
                .isEqualTo(new StepProgress("base-backup", 60_000, 100_000, 150_000, 400_000, 0));
    }

    @Test
    void isListedForItsDirectoryUntilItIsClosed(@TempDir Path data) {
        try (LongStep _ = LongStep.begin(data.resolve("."), Kind.REWIND)) {
            assertThat(LongStep.runningIn(data))
                    .extracting(StepProgress::name)
                    .containsExactly("rewind");
            assertThat(LongStep.runningIn(data.resolve("other"))).isEmpty();
        }
        assertThat(LongStep.runningIn(data)).isEmpty();
    }

    @Test
    void programOutlastsTheLimitWhileItsChildWorks() {
        try (LongStep running = LongStep.begin(DATA, Kind.RESTORE, Duration.ofSeconds(2))) {
            String script = "(for i in $(seq 25); do echo $i; sleep 0.2; done); echo done";

            assertThat(running.run(shell(script)).lastLine()).isEqualTo("done");
        }
    }

    @Test
    void programThatDoesNothingIsTerminated() {
        try (LongStep running = LongStep.begin(DATA, Kind.RESTORE, Duration.ofMillis(200))) {
            assertThat(running.run(shell("sleep 600")))
                    .isInstanceOfSatisfying(
                            CommandOutcome.TimedOut.class,
                            outcome -> assertThat(outcome.survivors()).isEmpty());
        }
    }
}
