package org.pgwatchdog.replication.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.replication.rules.Reports.cutOff;
import static org.pgwatchdog.replication.rules.Reports.flagged;
import static org.pgwatchdog.replication.rules.Reports.primary;
import static org.pgwatchdog.replication.rules.Reports.silent;
import static org.pgwatchdog.replication.rules.Reports.streaming;
import static org.pgwatchdog.replication.rules.Reports.view;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.LogicalSlots.Slot;

/// Failover slots, as PostgreSQL 17 and later report them.
final class LogicalSlotsTest {
    private static final Slot ORIGINAL = new Slot("cdc", false, true, false);
    private static final Slot COPY = new Slot("cdc", false, true, true);
    private static final Report PRIMARY = with(primary(0, 1, 100), ORIGINAL);

    private static Report with(Report report, Slot... slots) {
        return report.with(
                new Details(List.of(), -1, List.of(), Map.of(), List.of(), List.of(slots)));
    }

    @Test
    void onlyEligibleStandbysWithoutACopyAreARisk() {
        List<Report> reports =
                List.of(
                        PRIMARY,
                        with(streaming(1, 1, 100, 0), COPY),
                        streaming(2, 1, 100, 0),
                        flagged(Flag.NEVER_PROMOTED, streaming(3, 1, 100, 0)));
        assertThat(LogicalSlots.risks(PRIMARY, reports))
                .extracting(Forecast.Warning::backend)
                .containsExactly(2);
    }

    @Test
    void aFailoverPrefersTheStandbyWithTheCopy() {
        var succession =
                new Succession(
                        Map.of(0, "a", 1, "b", 2, "c"), new Succession.Wish(0, -1, false, PRIMARY));
        List<Report> reports = List.of(silent(0), cutOff(1, 1, 100), with(cutOff(2, 1, 90), COPY));
        assertThat(succession.next(Duration.ZERO, view(0, 0, 1, 2), reports))
                .isEqualTo(new Succession.Step.CatchUp(2, 1));
    }

    @Test
    void aFormerPrimaryDropsOnlyASlotThatTheNewOneHas() {
        Report former =
                with(streaming(0, 2, 100, 1), ORIGINAL, new Slot("other", false, true, false));
        Report successor = with(primary(1, 2, 100), COPY);
        assertThat(LogicalSlots.takenOver(former, successor)).containsExactly("cdc");
        assertThat(LogicalSlots.takenOver(flagged(Flag.ISOLATED, former), successor)).isEmpty();
        assertThat(LogicalSlots.leftBehind(with(streaming(2, 2, 100, 1), COPY)))
                .isEqualTo(Trouble.NONE);
    }

    @Test
    void consumersWaitForTheAttachedEligibleStandbysThatHaveASlot() {
        List<Report.Slot> slots =
                Stream.of(1, 2, 3, 4)
                        .map(id -> new Report.Slot(Slots.of(id), true, 0, false))
                        .toList();
        var limits = new FailoverLimits(-1, Duration.ZERO, SynchronousMode.ON, Map.of(3, 0));
        assertThat(
                        LogicalSlots.standbySlots(
                                Reports.with(PRIMARY, "", slots), view(0, 0, 1, 3, 4, 5), limits))
                .isEqualTo("pgwatchdog_1, pgwatchdog_4");
    }
}
