package org.pgwatchdog.replication.rules;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FailoverPaceTest {
    private final FailoverPace pace = new FailoverPace();

    @Test
    void oneFailoverDelaysNothing() {
        pace.count(ofSeconds(0));

        assertThat(pace.objection(ofSeconds(1))).isEmpty();
        assertThat(pace.warning(ofSeconds(1))).isEqualTo(Trouble.NONE);
    }

    @Test
    void crashesStayRelatedToAFailoverUntilTheyCease() {
        assertThat(pace.noteCrash(ofSeconds(0))).isFalse();
        assertThat(pace.noteCrash(ofSeconds(1))).isFalse();
        pace.count(ofSeconds(2));
        for (long now = 600; now <= 3600; now += 600) {
            assertThat(pace.noteCrash(ofSeconds(now))).isTrue();
        }
        assertThat(pace.noteCrash(ofSeconds(3600 + 900))).isFalse();
    }

    @Test
    void thePauseDoublesUpToFourMinutes() {
        long now = 0;
        pace.count(ofSeconds(now));
        for (long pause : new long[] {60, 120, 240, 240}) {
            pace.count(ofSeconds(now));
            now += pause;

            assertThat(pace.objection(ofSeconds(now - 1))).isPresent();
            assertThat(pace.objection(ofSeconds(now))).isEmpty();
            assertThat(pace.warning(ofSeconds(now)).cause())
                    .endsWith("at least " + pause + " s apart");
        }
    }

    @Test
    void theWarningEndsAfterAQuarterOfAnHour() {
        pace.count(ofSeconds(0));
        pace.count(ofSeconds(30));

        assertThat(pace.warning(ofSeconds(900)).code()).isEqualTo(Trouble.Code.REPEATED_FAILOVERS);
        assertThat(pace.warning(ofSeconds(901))).isEqualTo(Trouble.NONE);
    }
}
