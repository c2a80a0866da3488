package org.pgwatchdog.command.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/// What is left of a limit, before and after its end.
final class TimeLimitTest {
    @Test
    void aLimitThatRunsCapsLongerOnes() {
        var time = new TimeLimit(Duration.ofHours(1));

        assertThat(time.spent()).isFalse();
        assertThat(time.atMost(Duration.ofSeconds(1))).isEqualTo(Duration.ofSeconds(1));
        assertThat(time.atMost(Duration.ofDays(1))).isBetween(Duration.ofMinutes(50), time.limit());
    }

    @Test
    void aSpentLimitIsNeitherNegativeNorAnEndlessTimeout() {
        var time = new TimeLimit(Duration.ofSeconds(-1));

        assertThat(time.spent()).isTrue();
        assertThat(time.remaining()).isZero();
        assertThat(time.asTimeout()).isEqualTo(Duration.ofMillis(1));
    }
}
