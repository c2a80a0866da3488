package org.pgwatchdog.replication.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.replication.rules.Reports.after;
import static org.pgwatchdog.replication.rules.Reports.down;
import static org.pgwatchdog.replication.rules.Reports.flagged;
import static org.pgwatchdog.replication.rules.Reports.ofOtherDatabase;
import static org.pgwatchdog.replication.rules.Reports.primary;
import static org.pgwatchdog.replication.rules.Reports.silent;
import static org.pgwatchdog.replication.rules.Reports.streaming;
import static org.pgwatchdog.replication.rules.Reports.view;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.rules.Report.State;
import org.pgwatchdog.replication.rules.Succession.Step;

/// Backend 0 was the primary when maintenance mode began.
final class MaintenanceModeTest {
    private static final Map<Integer, String> NAMES = Map.of(0, "s0", 1, "s1", 2, "s2");
    private static final Step WAIT = new Step.Wait(MaintenanceMode.OBSTACLE);
    private static final Report PRIMARY = primary(0, 1, 100);
    private static final Report STOPPED = down(0, State.STOPPED, 1, 100);
    private static final Report STANDBY = streaming(1, 1, 100, 0);
    private static final Report IN_MAINTENANCE =
            flagged(Details.Flag.MAINTENANCE, streaming(2, 1, 100, 0));

    private final Succession succession =
            new Succession(NAMES, new Succession.Wish(0, -1, true, PRIMARY));

    private Step next(ClusterView view, Report... reports) {
        return succession.next(Duration.ofMinutes(1), view, List.of(reports));
    }

    @Test
    void oneNodeInTheModePreventsEvenAForcedPromotion() {
        assertThat(next(view(0, 0, 1, 2), STOPPED, STANDBY, IN_MAINTENANCE)).isEqualTo(WAIT);
        succession.maintenanceIs(true);
        assertThat(next(view(0, 0, 1, 2), STOPPED, STANDBY, silent(2))).isEqualTo(WAIT);
        succession.maintenanceIs(false);
        assertThat(next(view(0, 0, 1, 2), STOPPED, STANDBY, silent(2)))
                .isEqualTo(new Step.CutOff(List.of(1)));
    }

    @Test
    void onlyTheLastPrimaryIsAttachedAgain() {
        assertThat(next(view(-1, 1, 2), PRIMARY, STANDBY, IN_MAINTENANCE))
                .isEqualTo(new Step.Attach(0));
        assertThat(next(view(-1, 2), STOPPED, primary(1, 1, 5), IN_MAINTENANCE)).isEqualTo(WAIT);
        assertThat(next(view(-1, 2), PRIMARY, primary(1, 1, 5), IN_MAINTENANCE)).isEqualTo(WAIT);
    }

    @Test
    void theForecastNamesTheMode() {
        Forecast forecast =
                Rehearsal.forecast(
                        NAMES,
                        FailoverLimits.NONE,
                        view(0, 0, 1, 2),
                        List.of(PRIMARY, STANDBY, IN_MAINTENANCE));
        assertThat(forecast.obstacle()).isEqualTo(MaintenanceMode.OBSTACLE);
    }

    @Test
    void theModeEndsWithExactlyOnePrimary() {
        assertThat(MaintenanceMode.objectionToEnding(List.of(PRIMARY, STANDBY))).isEmpty();
        assertThat(MaintenanceMode.objectionToEnding(List.of(STOPPED, STANDBY)).orElseThrow())
                .startsWith("no backend runs as a primary");
        assertThat(
                        MaintenanceMode.objectionToEnding(List.of(PRIMARY, primary(1, 2, 5)))
                                .orElseThrow())
                .startsWith("backends [0, 1] run as primaries");
    }

    @Test
    void theModeDoesNotEndWithAPrimaryThatTheClusterWouldStop() {
        ClusterRecord record =
                new ClusterRecord(3, 0, 1, Set.of(1, 2), Set.of())
                        .with(new WalBound("7", new WalPosition(1, 100), 0), Set.of());
        Function<Report, Optional<String>> objection =
                one -> MaintenanceMode.objectionToNewPrimary(record, List.of(STANDBY, one));

        assertThat(objection.apply(ofOtherDatabase(PRIMARY))).isEmpty();
        assertThat(objection.apply(after(1, 100, primary(2, 2, 200)))).isEmpty();
        assertThat(objection.apply(after(1, 50, primary(2, 2, 200))).orElseThrow())
                .startsWith("backend 2 lacks WAL of the last primary, backend 0");
        assertThat(objection.apply(ofOtherDatabase(primary(2, 1, 200))).orElseThrow())
                .endsWith("database promote --force --to 2");
    }

    @Test
    void aStoppedPrimaryMayHaveBeenReplacedByHand() {
        assertThat(successorOf(STANDBY, silent(2))).isEmpty();
        assertThat(successorOf(primary(1, 2, 200), silent(2))).contains(1);
        assertThat(successorOf(silent(1), streaming(2, 2, 200, 1))).contains(2);
        var record = new ClusterRecord(5, 1, 2, Set.of(), Set.of(), Set.of());
        assertThat(MaintenanceMode.successorOf(STOPPED, List.of(silent(1)), record)).contains(1);
    }

    private static Optional<Integer> successorOf(Report one, Report another) {
        return MaintenanceMode.successorOf(
                STOPPED, List.of(STOPPED, one, another), ClusterRecord.NONE);
    }
}
