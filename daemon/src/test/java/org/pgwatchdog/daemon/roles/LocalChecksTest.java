package org.pgwatchdog.daemon.roles;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.daemon.status.MonitorReport;

class LocalChecksTest {
    @Test
    void anAddressIsDivertedOnlyIfNoRouteCanLeadToItsHolder() {
        assertThat(diversion("drift", "contested")).isPresent();
        assertThat(diversion("drift", "ok")).isEmpty();
        assertThat(diversion("repairing")).isEmpty();
        assertThat(diversion("unknown")).isEmpty();
        assertThat(diversion()).isEmpty();
    }

    private static Optional<String> diversion(String... routes) {
        return LocalChecks.diversion(
                Stream.concat(
                                Stream.of(monitor("address", "ok")),
                                Stream.of(routes).map(state -> monitor("route", state)))
                        .toList());
    }

    private static MonitorReport monitor(String kind, String state) {
        return new MonitorReport(
                kind,
                kind,
                "",
                state,
                Instant.EPOCH,
                Instant.EPOCH,
                "",
                Optional.empty(),
                Optional.empty());
    }
}
