package org.pgwatchdog.daemon.failover;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class WithheldPermitsTest {
    private static final Duration LONG = Duration.ofSeconds(30);

    private final WithheldPermits permits = new WithheldPermits();

    @Test
    void aChangeOfTheLeaderNeedsNoComparison() {
        assertThat(permits.needsComparison(0, Duration.ofSeconds(2), true)).isFalse();
        assertThat(permits.allowedOf(List.of(0))).containsExactly(0);
    }

    @Test
    void aLongSuspensionEndsAfterOneComparison() {
        assertThat(permits.needsComparison(0, LONG, true)).isTrue();
        assertThat(permits.needsComparison(0, LONG, true)).isFalse();
        assertThat(permits.allowedOf(List.of(0, 1))).containsExactly(1);

        assertThat(permits.compared(0, false)).isFalse();
        assertThat(permits.allowedOf(List.of(0))).containsExactly(0);
    }

    /// After a freeze, only the end of the previous permit shows how long the server has stood still.
    @Test
    void aPermitForAnotherServerDoesNotHideTheSuspension() {
        assertThat(permits.needsComparison(0, LONG, false)).isFalse();
        assertThat(permits.needsComparison(0, Duration.ofSeconds(1), true)).isTrue();
    }

    @Test
    void aReplacedPrimaryGetsNoPermitUntilItHasStopped() {
        assertThat(permits.needsComparison(0, LONG, true)).isTrue();
        assertThat(permits.compared(0, true)).isTrue();
        assertThat(permits.allowedOf(List.of(0))).isEmpty();

        permits.retain(Set.of());
        assertThat(permits.allowedOf(List.of(0))).containsExactly(0);
    }

    @Test
    void aLateResultDoesNotTerminateARestartedServer() {
        assertThat(permits.needsComparison(0, LONG, true)).isTrue();
        permits.retain(Set.of());
        assertThat(permits.compared(0, true)).isFalse();
    }
}
