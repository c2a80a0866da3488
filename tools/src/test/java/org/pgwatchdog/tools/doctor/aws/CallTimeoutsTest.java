package org.pgwatchdog.tools.doctor.aws;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class CallTimeoutsTest {
    private static final Duration USUAL = Duration.ofSeconds(4);

    @Test
    void onlyACallThatHadEnoughTimeProvesAFailure() {
        var timeouts = new CallTimeouts();

        timeouts.add(Duration.ofMillis(240), USUAL);
        assertThat(timeouts.areConclusive()).isFalse();

        timeouts.add(Duration.ofSeconds(2), USUAL);
        timeouts.add(Duration.ofMillis(240), USUAL);
        assertThat(timeouts.areConclusive()).isTrue();
    }
}
