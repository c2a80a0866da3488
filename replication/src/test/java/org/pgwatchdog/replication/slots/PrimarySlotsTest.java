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

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pgwatchdog.command.progress.StepProgress;
import org.pgwatchdog.replication.report.Measurements;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble;

/// How long a primary retains WAL, with the sizes of [Servers].
final class PrimarySlotsTest {
    private static final String SLOT = "pgwatchdog_1";
    private static final Report STOPPED = Report.of(1, Report.State.STOPPED);
    private static final Report REPAIRING = Report.of(1, Report.State.REPAIRING);
    private static final SlotState BEYOND_LIMIT = state(primary(900, unused(SLOT, 500)), ROOMY);

    private PrimarySlots rules = new PrimarySlots(managed(true), Duration.ZERO);

    private String changesAt(long seconds, SlotState state, Report standby) {
        rules.observe(Duration.ofSeconds(seconds), state, _ -> standby);
        return text(rules.changes(state, true));
    }

    @ParameterizedTest
    @CsvSource({
        "STOPPED, 800, 1500, ''",
        "STOPPED, 799, 1500, DROP pgwatchdog_1!",
        "STOPPED, 820, 170, DROP pgwatchdog_1!",
        "DAMAGED, 100, 1500, DROP pgwatchdog_1!",
        "CRASHED_PRIMARY, 100, 1500, ''",
        "STARTING, 100, 1500, ''",
        "REPAIRING, 100, 150, ''",
        "REPAIRING, 100, 149, EVICT pgwatchdog_1!",
        "STOPPED, 900, 1, ''"
    })
    void absentStandbyHasTheLimitAndARepairHasTheDisk(
            Report.State standby, long lsn, long free, String expected) {
        assertThat(
                        changesAt(
                                0,
                                state(primary(900, unused(SLOT, lsn)), free),
                                Report.of(1, standby)))
                .isEqualTo(expected);
    }

    @Test
    void repairIsProtectedUntilItHasStalled() {
        assertThat(changesAt(9000, BEYOND_LIMIT, copying(0))).isEmpty();
        assertThat(changesAt(9299, BEYOND_LIMIT, copying(299_000))).isEmpty();
        assertThat(changesAt(9300, BEYOND_LIMIT, copying(300_000))).startsWith("DROP");
    }

    private static Report copying(long idleMillis) {
        return REPAIRING.with(
                Details.NONE.with(
                        Measurements.NONE.with(
                                new StepProgress("base-backup", 1, 2, 3, 4, idleMillis))));
    }

    @Test
    void limitMayBeReachedWhileTheStandbysNodeRestarts() {
        assertThat(changesAt(100, state(primary(900, unused(SLOT, 900)), ROOMY), REPAIRING))
                .isEmpty();
        assertThat(changesAt(200, BEYOND_LIMIT, Report.unknown(1))).isEmpty();
        assertThat(changesAt(400, BEYOND_LIMIT, Report.unknown(1))).startsWith("DROP");
    }

    @Test
    void restartedNodeWaitsForTheFirstAnswer() {
        assertThat(changesAt(59, BEYOND_LIMIT, Report.unknown(1))).isEmpty();
        assertThat(changesAt(60, BEYOND_LIMIT, Report.unknown(1))).startsWith("DROP");
    }

    @Test
    void replayCountsAlthoughAnEarlierReleaseReportsATrouble() {
        Trouble trouble = new Trouble(Trouble.Code.NOT_STREAMING, "no WAL", "");
        assertThat(changesAt(0, BEYOND_LIMIT, REPAIRING)).isEmpty();
        assertThat(changesAt(400, BEYOND_LIMIT, standby(300, 0).with(trouble))).isEmpty();
        assertThat(changesAt(800, BEYOND_LIMIT, standby(300, 0).with(trouble))).startsWith("DROP");
    }

    @Test
    void writesOfASecondPrimaryAreNoProgress() {
        Report.State state = Report.State.PRIMARY;
        assertThat(changesAt(0, BEYOND_LIMIT, standby(300, 0).with(state))).startsWith("DROP");
        assertThat(changesAt(2, BEYOND_LIMIT, standby(400, 0).with(state))).startsWith("DROP");
    }

    @Test
    void standbyThatIsCatchingUpMayReconnect() {
        assertThat(changesAt(0, state(primary(900, active(SLOT, 400)), ROOMY), STOPPED)).isEmpty();
        assertThat(changesAt(2, state(primary(900, active(SLOT, 500)), ROOMY), STOPPED)).isEmpty();
        assertThat(changesAt(4, BEYOND_LIMIT, STOPPED)).isEmpty();

        assertThat(changesAt(6, state(primary(900, active(SLOT, 1000)), ROOMY), STOPPED)).isEmpty();
        assertThat(changesAt(8, BEYOND_LIMIT, STOPPED)).startsWith("DROP");
    }

    @Test
    void onlyTheDiskCountsInMaintenanceModeAndOtherSlotsAreNeverDropped() {
        Report own =
                primary(900, active(SLOT, 100), unused("pgwatchdog_7", 950), unused("barman", 100));
        assertThat(rules.changes(BEYOND_LIMIT, false)).isEmpty();
        assertThat(text(rules.changes(state(own, 149), false))).isEqualTo("EVICT pgwatchdog_1!");
        assertThat(text(rules.changes(state(own, 150), true))).isEqualTo("DROP pgwatchdog_7");
    }

    @ParameterizedTest
    @CsvSource({
        "880, 1500, ADVANCE pgwatchdog_1 880",
        "990, 10, ADVANCE pgwatchdog_1 900",
        "510, 10, EVICT pgwatchdog_1!"
    })
    void slotFollowsABaseBackup(long streamed, long free, String expected) {
        var state =
                new SlotState(
                        BEYOND_LIMIT.report(),
                        new WalDisk(2000, free),
                        Servers.SETTINGS,
                        Set.of(),
                        Map.of(SLOT, streamed),
                        1);
        assertThat(changesAt(0, state, REPAIRING)).isEqualTo(expected);
    }

    @Test
    void limitOfPostgresIsAnnouncedAndAnInvalidatedSlotIsReplaced() {
        SlotState invalidated = state(primary(900, lost(SLOT)), ROOMY);
        assertThat(changesAt(0, invalidated, STOPPED)).isEqualTo("DROP pgwatchdog_1!");
        assertThat(changesAt(1, invalidated, REPAIRING)).isEqualTo("RECREATE pgwatchdog_1!");

        assertThat(rules.warnings(BEYOND_LIMIT)).isEmpty();
        assertThat(rules.warnings(with(new SlotState.Settings(50, 0, 900))))
                .singleElement()
                .asString()
                .contains(SLOT, "max_slot_wal_keep_size");
    }

    @Test
    void slotWithinWalKeepSizeCostsNothing() {
        assertThat(changesAt(0, with(new SlotState.Settings(50, 500, 900)), STOPPED)).isEmpty();
    }

    private static SlotState with(SlotState.Settings settings) {
        return new SlotState(
                BEYOND_LIMIT.report(), BEYOND_LIMIT.disk(), settings, Set.of(), Map.of(), 1);
    }

    @Test
    void permanentSlotsLeaveRoomForTheBackends() {
        rules = new PrimarySlots(managed(false, "barman", "offsite"), Duration.ZERO);
        SlotState empty = state(primary(900), ROOMY);
        assertThat(changesAt(0, empty, STOPPED)).isEqualTo("CREATE barman");
        assertThat(rules.warnings(empty))
                .singleElement()
                .asString()
                .contains("offsite cannot be created");
    }

    @Test
    void permanentSlotHasTheLimitAndAWarningBeforeIt() {
        rules = new PrimarySlots(managed(false, "barman"), Duration.ZERO);
        SlotState half = state(primary(900, unused("barman", 850)), ROOMY);
        assertThat(changesAt(0, half, STOPPED)).isEmpty();
        assertThat(rules.warnings(half))
                .singleElement()
                .asString()
                .contains("barman is not in use");
        assertThat(changesAt(1, state(primary(900, unused("barman", 700)), ROOMY), STOPPED))
                .isEqualTo("RECREATE barman!");
    }
}
