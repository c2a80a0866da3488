package org.pgwatchdog.replication.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Which slots backend 0 drops, with a limit of 100 bytes.
final class SlotsTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "of a standby that is away, true, pgwatchdog_1, false, 100, 999, false",
        "beyond the limit, true, pgwatchdog_1, false, 101, 999, true",
        "beyond the limit but in use, true, pgwatchdog_1, true, 101, 999, false",
        "larger than the free room, true, pgwatchdog_1, false, 50, 49, true",
        "of no backend, true, pgwatchdog_7, false, 0, 999, true",
        "of the server itself, true, pgwatchdog_0, false, 0, 999, true",
        "on a standby, false, pgwatchdog_1, false, 0, 999, true",
        "of somebody else, true, barman, false, 500, 9, false"
    })
    void aSlot(
            String name,
            boolean primary,
            String slot,
            boolean active,
            long kept,
            long free,
            boolean dropped) {
        Report own =
                Reports.with(
                        primary ? Reports.primary(0, 1, 900) : Reports.cutOff(0, 1, 900),
                        "",
                        List.of(new Report.Slot(slot, active, kept, false)));
        assertThat(new Slots(Set.of(0, 1), 100).surplus(own, free))
                .as(name)
                .isEqualTo(dropped ? List.of(slot) : List.of());
    }

    @Test
    void permanentSlotIsNotUnusedButEachStandbyMustHaveIt() {
        List<Report.Slot> slots = List.of(new Report.Slot("barman", false, 2L << 30, false));
        Report primary = Reports.with(Reports.primary(0, 1, 900), "", slots);
        Report standby =
                Reports.cutOff(1, 1, 900)
                        .with(new Report.Receiver(0, Report.Activity.STREAMING, "", true));

        assertThat(Slots.unused(primary).code()).isEqualTo(Trouble.Code.UNUSED_SLOT);
        assertThat(Slots.unused(primary, List.of("barman"))).isEqualTo(Trouble.NONE);
        assertThat(Slots.notCopied(standby, primary).cause()).endsWith("slot barman");
        assertThat(Slots.notCopied(Reports.with(standby, "", slots), primary))
                .isEqualTo(Trouble.NONE);
    }

    @Test
    void formerPrimaryKeepsItsSlotsUntilAnotherServerIsThePrimary() {
        Report standby = Reports.cutOff(0, 1, 900);
        Report formerPrimary = Reports.flagged(Details.Flag.ISOLATED, standby);

        assertThat(Slots.areStillNeeded(formerPrimary, Reports.view(-1))).isTrue();
        assertThat(Slots.areStillNeeded(formerPrimary, Reports.view(0, 0))).isTrue();
        assertThat(Slots.areStillNeeded(formerPrimary, Reports.view(1, 1))).isFalse();
        assertThat(Slots.areStillNeeded(standby, Reports.view(-1))).isFalse();
    }
}
