package org.pgwatchdog.replication.slots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.replication.slots.Servers.ROOMY;
import static org.pgwatchdog.replication.slots.Servers.active;
import static org.pgwatchdog.replication.slots.Servers.lost;
import static org.pgwatchdog.replication.slots.Servers.managed;
import static org.pgwatchdog.replication.slots.Servers.primary;
import static org.pgwatchdog.replication.slots.Servers.standby;
import static org.pgwatchdog.replication.slots.Servers.state;
import static org.pgwatchdog.replication.slots.Servers.text;
import static org.pgwatchdog.replication.slots.Servers.unused;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.Report;

/// The copies on backend 1, with the sizes of [Servers]. Backend 2 is absent since LSN 300.
final class StandbySlotsTest {
    private static final String OF_PRIMARY = "pgwatchdog_0";
    private static final String ABSENT = "pgwatchdog_2";
    private static final Report PRIMARY = primary(900, unused(ABSENT, 300));

    private static String changes(SlotState state, Report source) {
        return text(new StandbySlots(managed(true), state, source).changes(true));
    }

    @Test
    void copiesAreCreatedForAllOtherServers() {
        SlotState empty = state(standby(1000, 700), ROOMY);
        assertThat(changes(empty, PRIMARY)).isEqualTo("CREATE pgwatchdog_0; CREATE pgwatchdog_2");
        assertThat(changes(empty, Report.unknown(0))).isEmpty();
    }

    @Test
    void withoutTheSettingOnlyPermanentSlotsAreKept() {
        var rules =
                new StandbySlots(
                        managed(false, "barman"),
                        state(standby(1000, 700, unused(ABSENT, 300)), ROOMY),
                        PRIMARY);
        assertThat(text(rules.changes(true))).isEqualTo("DROP pgwatchdog_2; CREATE barman");
        assertThat(text(rules.changes(false))).isEqualTo("CREATE barman");
    }

    @ParameterizedTest
    @CsvSource({"921, 900", "920, 700"})
    void copyForThePrimaryStaysAtTheLastReplayedCheckpoint(long replayed, long expected) {
        Report own = standby(replayed, 700, unused(OF_PRIMARY, 100), unused(ABSENT, 100));
        assertThat(changes(state(own, ROOMY), PRIMARY))
                .isEqualTo("ADVANCE pgwatchdog_0 " + expected + "; ADVANCE pgwatchdog_2 300");
    }

    @Test
    void walIsReleasedOnlyIfThePrimaryHasReleasedItOrTheDiskIsNearlyFull() {
        Report own = standby(1000, 700, unused(OF_PRIMARY, 900), unused(ABSENT, 300));
        assertThat(changes(state(own, 150), PRIMARY)).isEmpty();
        assertThat(changes(state(own, 150), Report.unknown(0))).isEmpty();
        assertThat(changes(state(own, 150), primary(900))).isEqualTo("ADVANCE pgwatchdog_2 900");
        assertThat(changes(state(own, 149), PRIMARY)).isEqualTo("ADVANCE pgwatchdog_2 900!");
        assertThat(changes(state(own, 149), Report.unknown(0)))
                .isEqualTo("ADVANCE pgwatchdog_2 700!");
    }

    @Test
    void primaryOfAnEarlierReleaseReportsNoCheckpoint() {
        Report own = standby(1000, 700, unused(OF_PRIMARY, 100), unused(ABSENT, 300));
        assertThat(changes(state(own, ROOMY), PRIMARY.with(Details.NONE)))
                .isEqualTo("ADVANCE pgwatchdog_0 700");
    }

    @Test
    void slotInUseIsLeftAloneUnlessTheDiskIsNearlyFull() {
        Report own = standby(1000, 700, unused(OF_PRIMARY, 900), active(ABSENT, 100));
        assertThat(changes(state(own, 150, ABSENT), PRIMARY)).isEmpty();
        assertThat(changes(state(own, 149), PRIMARY)).isEqualTo("EVICT pgwatchdog_2!");
    }

    @Test
    void unusableCopiesAreCreatedAgainAndThoseOfRemovedHostsAreDropped() {
        Report formerPrimary = standby(1000, 700, unused(OF_PRIMARY, 950), unused(ABSENT, 300));
        assertThat(changes(state(formerPrimary, ROOMY, ABSENT), PRIMARY))
                .isEqualTo("RECREATE pgwatchdog_0; RECREATE pgwatchdog_2");

        Report own =
                standby(
                        1000,
                        700,
                        unused(OF_PRIMARY, 900),
                        lost(ABSENT),
                        unused("pgwatchdog_3", 900));
        assertThat(changes(state(own, ROOMY), PRIMARY))
                .isEqualTo("RECREATE pgwatchdog_2; DROP pgwatchdog_3");
    }
}
