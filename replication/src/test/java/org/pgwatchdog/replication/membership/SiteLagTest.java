package org.pgwatchdog.replication.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class SiteLagTest {
    private final SiteLag lag = new SiteLag();

    @Test
    void anIdlePrimaryCausesNoLagEvenIfTheLinkIsDown() {
        assertThat(lag.note(Duration.ZERO, 100, -1)).isEmpty();
        var _ = lag.note(Duration.ofSeconds(1), 100, 100);

        assertThat(lag.note(Duration.ofHours(1), 100, -1))
                .hasValue(new SiteLag.Amount(0, Duration.ZERO));
    }

    @Test
    void theAgeIsThatOfTheOldestMissingWalAfterAnyNumberOfSamples() {
        var _ = lag.note(Duration.ZERO, 0, 0);
        for (int second = 1; second < 10_000; second++) {
            var _ = lag.note(Duration.ofSeconds(second), second, -1);
        }

        assertThat(lag.note(Duration.ofSeconds(10_000), 10_000, -1))
                .hasValue(new SiteLag.Amount(10_000, Duration.ofSeconds(9_999)));
        assertThat(lag.note(Duration.ofSeconds(10_005), 10_000, 9_999))
                .hasValue(new SiteLag.Amount(1, Duration.ofSeconds(5)));
    }
}
