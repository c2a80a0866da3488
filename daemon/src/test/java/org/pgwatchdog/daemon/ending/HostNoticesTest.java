package org.pgwatchdog.daemon.ending;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.daemon.ending.HostNotice.Grade;

class HostNoticesTest {
    private static final Instant REBOOT = Instant.parse("2026-01-21T09:00:43Z");

    /// As in AWS's user guide.
    private static final String REBOOT_EVENT =
            """
            [
              {
                "NotBefore" : "21 Jan 2026 09:00:43 GMT",
                "Code" : "system-reboot",
                "Description" : "scheduled reboot",
                "EventId" : "instance-event-0d59937288b749b32",
                "NotAfter" : "21 Jan 2026 09:17:23 GMT",
                "State" : "%s"
              }
            ]
            """;

    @Test
    void nothingAnnouncedIsNoNotice() {
        assertThat(HostNotices.gravest(Map.of(), REBOOT)).isEmpty();
        assertThat(at(REBOOT, HostNotices.SCHEDULED, "[]")).isEmpty();
        assertThat(at(REBOOT, HostNotices.LIFECYCLE, "InService")).isEmpty();
    }

    @Test
    void anInterruptionEndsTheHost() {
        assertThat(
                        at(
                                REBOOT,
                                HostNotices.SPOT,
                                "{\"action\": \"stop\", \"time\": \"2026-01-21T09:02:00Z\"}"))
                .hasValueSatisfying(notice -> {
                    assertThat(notice.grade()).isEqualTo(Grade.ENDS);
                    assertThat(notice.text())
                            .isEqualTo(
                                    "AWS is reclaiming this Spot Instance: stop at 2026-01-21T09:02:00Z");
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{", "null", "[]", "{\"action\": {}}", "<html>"})
    void anUnreadableInterruptionIsOneAllTheSame(String text) {
        assertThat(at(REBOOT, HostNotices.SPOT, text).map(HostNotice::grade)).contains(Grade.ENDS);
    }

    @Test
    void aRecommendationIsAHintWithItsOwnIdEachTime() {
        Optional<HostNotice> first =
                at(REBOOT, HostNotices.REBALANCE, "{\"noticeTime\": \"2026-01-21T08:00:00Z\"}");
        Optional<HostNotice> second =
                at(REBOOT, HostNotices.REBALANCE, "{\"noticeTime\": \"2026-01-21T08:30:00Z\"}");
        assertThat(first.map(HostNotice::grade)).contains(Grade.MAY_END);
        assertThat(first.map(HostNotice::id)).isNotEqualTo(second.map(HostNotice::id));
    }

    @ParameterizedTest
    @CsvSource({
        "-3 days, P-3D, active, LATER",
        "just too early, PT-5M-1S, active, LATER",
        "five minutes before, PT-5M, active, ENDS",
        "while it lasts, PT10M, active, ENDS",
        "after its end, PT17M, active, ",
        "done, PT1M, completed, ",
        "called off, PT-1M, canceled, "
    })
    void aScheduledEventCountsShortlyBefore(
            String when, Duration offset, String state, Grade expected) {
        assertThat(
                        at(
                                        REBOOT.plus(offset),
                                        HostNotices.SCHEDULED,
                                        REBOOT_EVENT.formatted(state))
                                .map(HostNotice::grade))
                .as(when)
                .isEqualTo(Optional.ofNullable(expected));
    }

    @Test
    void aRetirementHasNoEnd() {
        String event =
                "[{\"NotBefore\": \"1 Jan 2026 00:00:00 GMT\", \"Code\": \"instance-stop\"}]";
        assertThat(at(REBOOT, HostNotices.SCHEDULED, event))
                .hasValueSatisfying(notice -> {
                    assertThat(notice.grade()).isEqualTo(Grade.ENDS);
                    assertThat(notice.text()).contains("instance-stop", "2026-01-01T00:00:00Z");
                });
    }

    @Test
    void anUnreadableTimeIsToldAndCostsNothing() {
        assertThat(at(REBOOT, HostNotices.SCHEDULED, "[{\"NotBefore\": \"soon\"}, 7]"))
                .hasValueSatisfying(notice -> {
                    assertThat(notice.grade()).isEqualTo(Grade.LATER);
                    assertThat(notice.text()).contains("soon");
                });
    }

    @ParameterizedTest
    @CsvSource({
        "Terminated, true",
        "Warmed:Stopped, true",
        "Warmed:Running, false",
        "Standby, false",
        "Detached, false"
    })
    void anAutoScalingGroupEndsTheHost(String state, boolean ends) {
        assertThat(at(REBOOT, HostNotices.LIFECYCLE, state).isPresent()).isEqualTo(ends);
    }

    @Test
    void theGravestCounts() {
        assertThat(
                        HostNotices.gravest(
                                        Map.of(
                                                HostNotices.REBALANCE,
                                                "{}",
                                                HostNotices.SCHEDULED,
                                                REBOOT_EVENT.formatted("active"),
                                                HostNotices.LIFECYCLE,
                                                "Terminated"),
                                        REBOOT.minus(Duration.ofDays(1)))
                                .map(HostNotice::id))
                .contains(HostNotices.LIFECYCLE);
    }

    private static Optional<HostNotice> at(Instant now, String path, String text) {
        return HostNotices.gravest(Map.of(path, text), now);
    }
}
