package org.pgwatchdog.replication.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.replication.rules.Reports.NO_REPORT;
import static org.pgwatchdog.replication.rules.Reports.after;
import static org.pgwatchdog.replication.rules.Reports.cutOff;
import static org.pgwatchdog.replication.rules.Reports.down;
import static org.pgwatchdog.replication.rules.Reports.flagged;
import static org.pgwatchdog.replication.rules.Reports.primary;
import static org.pgwatchdog.replication.rules.Reports.silent;
import static org.pgwatchdog.replication.rules.Reports.synchronous;
import static org.pgwatchdog.replication.rules.Reports.view;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.report.Measurements;
import org.pgwatchdog.replication.report.WalEnd;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.Report.State;
import org.pgwatchdog.replication.rules.Succession.Step;

/// Whose WAL a failover must have. Backend 0 is the lost primary.
final class RequiredWalRulesTest {
    private static final Map<Integer, String> NAMES = Map.of(0, "s0", 1, "s1", 2, "s2", 3, "s3");
    private static final Report REPORTING = flagged(Flag.NEVER_PROMOTED, cutOff(2, 1, 200));

    private Succession succession = failover(NO_REPORT, -1, 1, 1);
    private Duration elapsed = Duration.ZERO;

    private static Succession failover(Report last, long maxLoss, int count, Integer... recorded) {
        var planner =
                new Succession(
                        NAMES,
                        new Succession.Wish(0, -1, false, last),
                        new FailoverLimits(maxLoss, Duration.ZERO));
        planner.recordIs(
                new ClusterRecord(
                        5,
                        0,
                        1,
                        Set.of(recorded),
                        Set.of(),
                        Set.of(),
                        count,
                        WalBound.NONE,
                        Set.of()));
        return planner;
    }

    private Step next(Report... reports) {
        return succession.next(elapsed, view(0, 0, 1, 2, 3), List.of(reports));
    }

    private Step afterFailedCatchUp(Report... reports) {
        assertThat(next(reports)).isInstanceOf(Step.CatchUp.class);
        succession.catchUpFailed();
        return next(reports);
    }

    private static Report onDisk(long lastRecord, Report report) {
        return report.with(
                report.details().with(Measurements.NONE.with(new WalEnd(lastRecord, false))));
    }

    private static Report starting(int backend, long lsn) {
        return onDisk(lsn, down(backend, State.STARTING, 1, lsn));
    }

    @Test
    void unconfirmedWalIsFetchedOnlyIfThatIsQuick() {
        assertThat(next(silent(0), cutOff(1, 1, 100), REPORTING)).isEqualTo(new Step.CatchUp(1, 2));
        assertThat(succession.isCatchUpOptional()).isTrue();
        assertThat(afterFailedCatchUp(silent(0), cutOff(1, 1, 100), REPORTING))
                .isEqualTo(new Step.Promote(1));
        assertThat(succession.keepsAllCommits()).isTrue();
    }

    @Test
    void theWalOfARecordedStandbyIsRequired() {
        succession = failover(NO_REPORT, -1, 1, 1, 2);
        assertThat(next(silent(0), cutOff(1, 1, 100), REPORTING)).isEqualTo(new Step.CatchUp(1, 2));
        assertThat(succession.isCatchUpOptional()).isFalse();
        assertThat(afterFailedCatchUp(silent(0), cutOff(1, 1, 100), REPORTING))
                .as("SAFETY")
                .isInstanceOf(Step.Wait.class);
    }

    @Test
    void withTwoConfirmationsTheSecondHighestPositionIsRequired() {
        succession = failover(NO_REPORT, -1, 2, 1, 2, 3);
        Report second = flagged(Flag.NEVER_PROMOTED, cutOff(3, 1, 150));
        assertThat(afterFailedCatchUp(silent(0), cutOff(1, 1, 100), REPORTING, second))
                .isEqualTo(new Step.CatchUp(1, 3));
        assertThat(succession.isCatchUpOptional()).isFalse();
        assertThat(afterFailedCatchUp(silent(0), cutOff(1, 1, 100), REPORTING, second))
                .as("SAFETY")
                .isInstanceOf(Step.Wait.class);
        assertThat(next(silent(0), cutOff(1, 1, 150), REPORTING, second))
                .isEqualTo(new Step.Promote(1));
    }

    @Test
    void theBoundTheLimitAndAPrimaryThatCommittedAloneStillApply() {
        Succession bounded = failover(NO_REPORT, -1, 1, 1);
        bounded.recordIs(
                new ClusterRecord(5, 0, 1, Set.of(1), Set.of())
                        .with(new WalBound("7", new WalPosition(1, 120), 0), Set.of()));
        Succession planned = failover(NO_REPORT, -1, 1, 1);
        planned.planned();
        elapsed = Succession.PATIENCE;
        for (Succession planner : List.of(bounded, planned, failover(NO_REPORT, 99, 1, 1))) {
            succession = planner;
            assertThat(afterFailedCatchUp(silent(0), cutOff(1, 1, 100), REPORTING))
                    .as("SAFETY")
                    .isInstanceOf(Step.Wait.class);
        }
        succession = failover(NO_REPORT, -1, 1);
        assertThat(afterFailedCatchUp(cutOff(0, 1, 300), cutOff(1, 1, 100), REPORTING))
                .as("SAFETY")
                .isEqualTo(new Step.Attach(0));
    }

    @Test
    void aStartingServerThatTheStatusStillNamesAsThePrimaryIsPromoted() {
        succession =
                new Succession(
                        NAMES, new Succession.Wish(-1, -1, false, NO_REPORT), FailoverLimits.NONE);
        succession.recordIs(new ClusterRecord(5, 1, 1, Set.of(0, 2), Set.of()));
        elapsed = Succession.PATIENCE;
        List<Report> reports =
                List.of(flagged(Flag.DISCONNECTED, starting(0, 200)), silent(1), cutOff(2, 1, 100));

        assertThat(succession.next(elapsed, view(0, 0, 2), reports)).isEqualTo(new Step.Promote(0));
    }

    @Test
    void aStandbyThatIsAheadOfTheRecordedPrimaryIsNotLeftBehind() {
        assertThat(afterFailedCatchUp(cutOff(0, 1, 100), cutOff(1, 1, 100), REPORTING))
                .as("SAFETY")
                .isInstanceOf(Step.Wait.class);
    }

    @Test
    void anIncompleteRecordIsNotFetched() {
        assertThat(next(silent(0), cutOff(1, 1, 100), onDisk(100, REPORTING)))
                .isEqualTo(new Step.Promote(1));
    }

    @Test
    void aStartingStandbyIsDisturbedOnlyIfTheFailoverNeedsIt() {
        assertThat(next(silent(0), cutOff(1, 1, 100), starting(2, 100)))
                .isEqualTo(new Step.Promote(1));

        succession = failover(NO_REPORT, -1, 1, 1, 2);
        assertThat(next(silent(0), cutOff(1, 1, 100), starting(2, 100)))
                .isEqualTo(new Step.CutOff(List.of(2)));
        assertThat(next(silent(0), cutOff(1, 1, 100), starting(2, 100)))
                .as("SAFETY: it may still stream")
                .isInstanceOf(Step.Wait.class);
        assertThat(next(silent(0), cutOff(1, 1, 100), flagged(Flag.DISCONNECTED, starting(2, 100))))
                .isEqualTo(new Step.Promote(1));
    }

    @Test
    void aStartingStandbyThatIsAheadIsPromotedOnlyIfItMayHaveConfirmedACommit() {
        Report ahead = flagged(Flag.DISCONNECTED, starting(2, 200));
        assertThat(next(silent(0), cutOff(1, 1, 100), ahead)).isEqualTo(new Step.Promote(1));

        succession = failover(NO_REPORT, -1, 1, 1, 2);
        assertThat(next(silent(0), cutOff(1, 1, 100), ahead))
                .as("SAFETY")
                .isInstanceOf(Step.Wait.class);
        elapsed = Succession.PATIENCE;
        assertThat(next(silent(0), cutOff(1, 1, 100), ahead)).isEqualTo(new Step.Promote(2));
    }

    /// Backend 2 is both ahead of the switch point and unknown, but alone it cannot have confirmed a commit.
    @Test
    void withoutARecordAServerThatWasLeftBehindCountsOnce() {
        succession =
                new Succession(
                        NAMES,
                        new Succession.Wish(
                                0,
                                -1,
                                false,
                                synchronous("ANY 2 (s1, s2, s3)", primary(0, 1, 90))));
        succession.unfenced();
        elapsed = Succession.PATIENCE;
        Step step =
                succession.next(
                        elapsed,
                        view(0, 0, 1, 3),
                        List.of(
                                silent(0),
                                after(1, 100, cutOff(1, 2, 110)),
                                down(2, State.STOPPED, 1, 120),
                                cutOff(3, 1, 100)));
        assertThat(step).isEqualTo(new Step.Promote(1));
    }
}
