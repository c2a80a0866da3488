package org.pgwatchdog.replication.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.command.progress.LongStep.Kind;
import org.pgwatchdog.command.progress.StepProgress;

/// The replay rate and the steps that follow from one sample a second.
final class ReplayMeterTest {
    private static final long MB = 1 << 20;

    private final ReplayMeter meter = new ReplayMeter();
    private Duration now = Duration.ZERO;
    private long replayed = MB;
    private long received = MB;

    private void run(int seconds, long receiveRate, long replayRate) {
        for (int second = 0; second < seconds; second++) {
            received += receiveRate;
            replayed = Math.min(received, replayed + replayRate);
            note(new ReplayMeter.Sample(replayed, received, received > replayed, false));
        }
    }

    private void note(ReplayMeter.Sample sample) {
        now = now.plusSeconds(1);
        meter.note(now, sample);
    }

    private long rate() {
        return meter.replay(replayed, 0).bytesPerSecond();
    }

    @Test
    void quietPrimaryDoesNotMakeAStandbyLookSlow() {
        run(100, 1000, 500 * MB);
        assertThat(rate()).isEqualTo(ReplayTime.ASSUMED_RATE);
    }

    @Test
    void busyStandbyThatKeepsUpShowsNoStep() {
        for (long backlog : new long[] {30 * MB, 150 * MB}) {
            received = replayed + backlog;
            run(100, 100 * MB, 100 * MB);
            assertThat(rate()).isEqualTo(100 * MB);
            assertThat(meter.step(Kind.REPLAY)).isEmpty();
        }
    }

    @Test
    void backlogShowsTheRealRateUntilItIsReplayed() {
        run(10, 100 * MB, 100 * MB);
        received += 262 * MB;
        run(11, 0, 2 * MB);
        assertThat(meter.step(Kind.REPLAY))
                .contains(new StepProgress("replay", 20 * MB, 260 * MB, 10_000, 120_000, 0));
        run(120, 0, 2 * MB);
        assertThat(meter.step(Kind.REPLAY)).isEmpty();
        assertThat(rate()).isEqualTo(ReplayTime.ASSUMED_RATE);
    }

    @Test
    void shortInterruptionDoesNotLowerTheRate() {
        run(10, 100 * MB, 100 * MB);
        run(3, 100 * MB, 1000);
        assertThat(rate()).isEqualTo(100 * MB);
    }

    @Test
    void receivingWithoutReplayingIsAStall() {
        run(60, MB, 0);
        assertThat(meter.step(Kind.REPLAY).orElseThrow().isStalled()).isFalse();
        run(1, MB, 0);
        assertThat(meter.step(Kind.REPLAY).orElseThrow().isStalled()).isTrue();
        assertThat(ReplayTime.timeFor(MB, meter.replay(replayed, 0))).isEqualTo(ReplayTime.NEVER);
    }

    @Test
    void workWithoutAnLsnIsProgress() {
        for (int second = 0; second <= 3600; second++) {
            note(new ReplayMeter.Sample(0, 0, true, true));
        }
        assertThat(meter.step(Kind.START))
                .contains(new StepProgress("start", 0, 0, 3_600_000, StepProgress.UNKNOWN, 0));
    }
}
