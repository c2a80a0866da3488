package org.pgwatchdog.daemon.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.bridge.engine.BridgeEvent;
import org.pgwatchdog.bridge.health.BackendHealth;
import org.pgwatchdog.bridge.health.ProbeOutcome;
import org.pgwatchdog.session.FailureKind;

/// Failures of a backend that has not answered since the daemon started.
final class OldPoolChecksTest {
    private final List<BridgeEvent> events = new ArrayList<>();

    @Test
    void silenceExplainsADetachment() {
        try (var checks = new OldPoolChecks(List.of(), _ -> true, events::add)) {
            checks.checked(new BackendHealth.Failing(1, "connect timed out", true));
        }
        assertThat(events).containsExactly(new BridgeEvent.PoolMayGiveUp(1));
    }

    @Test
    void aRejectedLoginDoesNot() {
        try (var checks = new OldPoolChecks(List.of(), _ -> true, events::add)) {
            checks.undecided(
                    1,
                    new ProbeOutcome.Failed(
                            "password authentication failed", false, FailureKind.REFUSES));
        }
        assertThat(events).isEmpty();
    }
}
