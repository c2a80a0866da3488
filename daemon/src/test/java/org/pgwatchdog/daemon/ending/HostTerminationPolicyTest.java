package org.pgwatchdog.daemon.ending;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pgwatchdog.daemon.ending.HostNotice.Grade;
import org.pgwatchdog.daemon.ending.HostTerminationPolicy.Place;
import org.pgwatchdog.daemon.ending.HostTerminationPolicy.Step;

class HostTerminationPolicyTest {
    private static final Step NOTHING = new Step(false, false);
    private static final Step HAND_OVER = new Step(true, false);
    private static final Step STAND_ASIDE = new Step(false, true);
    private static final HostNotice ENDS = new HostNotice(Grade.ENDS, "end", "");
    private static final HostNotice MAY_END = new HostNotice(Grade.MAY_END, "hint", "");

    private final HostTerminationPolicy departure = new HostTerminationPolicy(true);

    @Test
    void aLeaderHandsOverAndThenLeavesLeadershipToOthers() {
        assertThat(at(0, ENDS, Place.LEADS)).isEqualTo(HAND_OVER);
        assertThat(at(1, ENDS, Place.LEADS)).as("under way").isEqualTo(NOTHING);
        assertThat(at(2, ENDS, Place.LEADERLESS)).isEqualTo(NOTHING);
        assertThat(at(3, ENDS, Place.FOLLOWS)).isEqualTo(STAND_ASIDE);
    }

    @Test
    void anOrderThatLedToNothingIsRepeated() {
        assertThat(at(0, ENDS, Place.LEADS)).isEqualTo(HAND_OVER);
        assertThat(at(9, ENDS, Place.LEADS)).isEqualTo(NOTHING);
        assertThat(at(10, ENDS, Place.LEADS)).isEqualTo(HAND_OVER);
    }

    @ParameterizedTest
    @EnumSource(names = {"LEADS_ALONE", "LEADS_PAUSED"})
    void whoMustStayKeepsTheAddress(Place place) {
        assertThat(at(0, ENDS, place)).isEqualTo(NOTHING);
        assertThat(at(1, MAY_END, place)).isEqualTo(NOTHING);
        assertThat(at(2, ENDS, Place.LEADS)).as("as soon as it can").isEqualTo(HAND_OVER);
    }

    @Test
    void withoutAnyLeaderItMayLeadAllTheSame() {
        assertThat(at(0, ENDS, Place.FOLLOWS)).isEqualTo(STAND_ASIDE);
        assertThat(at(9, ENDS, Place.LEADERLESS)).isEqualTo(STAND_ASIDE);
        assertThat(at(10, ENDS, Place.LEADERLESS)).isEqualTo(NOTHING);
    }

    @Test
    void aHintMovesTheAddressOnce() {
        assertThat(at(0, MAY_END, Place.LEADS)).isEqualTo(HAND_OVER);
        assertThat(at(1, MAY_END, Place.FOLLOWS)).isEqualTo(NOTHING);
        assertThat(at(60, MAY_END, Place.LEADS)).as("it leads again").isEqualTo(NOTHING);
        assertThat(at(61, ENDS, Place.LEADS)).isEqualTo(HAND_OVER);
    }

    @Test
    void whereNobodyCanStandAsideANoticeMovesTheAddressOnce() {
        var old = new HostTerminationPolicy(false);
        assertThat(old.next(Duration.ZERO, ENDS, Place.LEADS)).isEqualTo(HAND_OVER);
        assertThat(old.next(Duration.ofSeconds(1), ENDS, Place.FOLLOWS)).isEqualTo(NOTHING);
        assertThat(old.next(Duration.ofSeconds(60), ENDS, Place.LEADS)).isEqualTo(NOTHING);
    }

    @Test
    void whatIsLaterChangesNothing() {
        assertThat(at(0, new HostNotice(Grade.LATER, "event", ""), Place.LEADS)).isEqualTo(NOTHING);
    }

    private Step at(int seconds, HostNotice notice, Place place) {
        return departure.next(Duration.ofSeconds(seconds), notice, place);
    }
}
