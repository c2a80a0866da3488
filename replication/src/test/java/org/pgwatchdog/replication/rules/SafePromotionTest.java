package org.pgwatchdog.replication.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.replication.rules.Reports.after;
import static org.pgwatchdog.replication.rules.Reports.cutOff;
import static org.pgwatchdog.replication.rules.Reports.down;
import static org.pgwatchdog.replication.rules.Reports.flagged;
import static org.pgwatchdog.replication.rules.Reports.primary;
import static org.pgwatchdog.replication.rules.Reports.silent;
import static org.pgwatchdog.replication.rules.Reports.streaming;
import static org.pgwatchdog.replication.rules.Reports.synchronous;
import static org.pgwatchdog.replication.rules.Reports.view;
import static org.pgwatchdog.replication.rules.Reports.waiting;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.replication.report.Circumstances;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.Report.State;
import org.pgwatchdog.replication.rules.Succession.Step;

/// What keeps a failover from destroying data, and how the forecast shows it. Backend 0 is the primary that is lost.
final class SafePromotionTest {
    private static final Map<Integer, String> NAMES = Map.of(0, "s0", 1, "s1", 2, "s2");
    private static final FailoverLimits LIMITS = new FailoverLimits(100, Duration.ZERO);
    private static final String ANY = "ANY 1 (*)";

    private ClusterView view = view(0, 0, 1, 2);
    private Duration elapsed = Duration.ZERO;
    private Succession succession = failover(primary(0, 1, 500), -1, false);

    private static Succession failover(Report last, int preferred, boolean forced) {
        return new Succession(NAMES, new Succession.Wish(0, preferred, forced, last), LIMITS);
    }

    private Step next(Report... reports) {
        return succession.next(elapsed, view, List.of(reports));
    }

    private static String reason(Step step) {
        assertThat(step).isInstanceOf(Step.Wait.class);
        return ((Step.Wait) step).reason();
    }

    private Forecast forecast(Report... reports) {
        return Rehearsal.forecast(NAMES, LIMITS, view, List.of(reports));
    }

    @Test
    void aLossThatNoNodeCanMeasureNeedsAnOperator() {
        Report[] reports = {silent(0), cutOff(1, 1, 500), cutOff(2, 1, 400)};
        succession = failover(Reports.NO_REPORT, -1, false);
        assertThat(reason(next(reports))).contains("could lose more than replication_max_loss");

        Report crashed = Reports.down(0, Report.State.CRASHED_PRIMARY, 1, 550);
        assertThat(next(crashed, reports[1], reports[2])).isEqualTo(new Step.Promote(1));
        succession = failover(Reports.NO_REPORT, -1, true);
        assertThat(next(reports)).isEqualTo(new Step.Promote(1));
        succession = new Succession(NAMES, new Succession.Wish(0, -1, false, Reports.NO_REPORT));
        assertThat(next(reports)).as("without a limit").isEqualTo(new Step.Promote(1));
    }

    @Test
    void theRecordedPrimaryDoesNotWaitForOneThatOnlyTheBackendStatusNames() {
        var record = new ClusterRecord(3, 1, 2, Set.of(), Set.of());
        Report behind = cutOff(2, 1, 300);
        succession = failover(Reports.NO_REPORT, -1, false);
        succession.recordIs(record);
        assertThat(next(silent(0), after(1, 300, cutOff(1, 2, 500)), behind))
                .isEqualTo(new Step.Promote(1));

        succession = failover(Reports.NO_REPORT, -1, false);
        succession.recordIs(new ClusterRecord(3, 1, 1, Set.of(), Set.of()));
        assertThat(reason(next(silent(0), after(1, 300, cutOff(1, 2, 500)), behind)))
                .as("the recorded primary has followed a server that was promoted by hand")
                .contains("could lose more than replication_max_loss");
    }

    /// A forced promotion of backend 0 is missing from the record, and this node has since been absent.
    @Test
    void theRecordedPrimaryWaitsForOneThatWasSeenOnALaterTimeline() {
        Report last = after(1, 500, primary(0, 2, 510));
        succession = failover(last, -1, false);
        Circumstances absent =
                Reports.afterMissedWrites(last, new ClusterRecord(3, 1, 1, Set.of(), Set.of()));
        List<Report> reports = List.of(silent(0), cutOff(1, 1, 500), cutOff(2, 1, 300));

        assertThat(reason(succession.decide(elapsed, view, reports, absent)))
                .contains("could lose more than replication_max_loss");
    }

    @Test
    void aStrayTimelineIsNeitherCutOffNorChosen() {
        Report stray = after(1, 300, waiting(2, 2, 900, 0));
        assertThat(next(silent(0), waiting(1, 1, 500, 0), stray))
                .isEqualTo(new Step.CutOff(List.of(1)));
        assertThat(next(silent(0), cutOff(1, 1, 500), stray)).isEqualTo(new Step.Promote(1));
    }

    @Test
    void aSynchronousStandbyIsAttachedIfTheOnlyAttachedBackendIsSilent() {
        view = view(-1, 0);
        succession =
                new Succession(
                        NAMES, new Succession.Wish(-1, -1, false, Reports.NO_REPORT), LIMITS);
        Report[] reports = {silent(0), waiting(1, 1, 400, 0), waiting(2, 1, 500, 0)};
        succession.recordIs(new ClusterRecord(3, 0, 1, Set.of(), Set.of()));
        assertThat(reason(next(reports))).contains("may have been the last primary");
        succession.recordIs(new ClusterRecord(4, 0, 1, Set.of(1, 2), Set.of()));
        assertThat(next(reports)).isEqualTo(new Step.Attach(2));
        view = view(-1, 0, 2);
        assertThat(reason(next(reports))).contains("may have been the last primary");
    }

    @Test
    void aPrimaryThatHasCommittedAloneHasNoSynchronousStandbyWhenItIsPromotedAgain() {
        Report former = synchronous("ANY 1 (s1, s2)", cutOff(0, 1, 500));
        ClusterRecord alone = new ClusterRecord(3, 0, 1, Set.of(), Set.of());
        assertThat(alone.promoting(former, NAMES).standbys()).isEmpty();
        ClusterRecord confirmed = alone.writtenBy(0, 1, Set.of(1));
        assertThat(confirmed.promoting(former, NAMES).standbys()).containsExactly(1, 2);
    }

    @Test
    void aStrayThatStillRunsAsAPrimaryIsDemoted() {
        Report stray = primary(2, 2, 900);
        stray =
                after(
                        1,
                        300,
                        stray.with(new Details(List.of(), 0, List.of(), Map.of(), List.of())));
        assertThat(next(silent(0), waiting(1, 1, 500, 0), stray)).isEqualTo(new Step.Demote(2));
    }

    @Test
    void anIsolatedStrayIsChosenOnlyIfNoServerHasLaterWal() {
        Report stray =
                flagged(
                        Flag.PROMOTED_BY_MISTAKE,
                        flagged(Flag.ISOLATED, after(1, 450, cutOff(2, 2, 900))));
        assertThat(next(silent(0), cutOff(1, 1, 500), stray))
                .as("SAFETY")
                .isEqualTo(new Step.Promote(1));

        succession = failover(primary(0, 1, 450), -1, false);
        assertThat(next(silent(0), cutOff(1, 1, 450), stray)).isEqualTo(new Step.Promote(2));
    }

    @Test
    void aStrayMayHaveConfirmedCommitsBeforeItBranchedOff() {
        succession = failover(synchronous(ANY, primary(0, 1, 500)), -1, false);
        assertThat(reason(next(silent(0), cutOff(1, 1, 200), after(1, 300, waiting(2, 2, 900, 0)))))
                .contains("only on backend 2");
    }

    @Test
    void aTimelineThatAFailoverBeganReplacesItsParent() {
        assertThat(next(silent(0), cutOff(1, 1, 500), after(1, 450, cutOff(2, 2, 460))))
                .isEqualTo(new Step.Promote(2));
    }

    @Test
    void ofTwoUnrelatedTimelinesThePrimarysWinsWhateverTheNumbers() {
        succession = failover(after(1, 300, primary(0, 2, 500)), -1, false);
        assertThat(
                        next(
                                silent(0),
                                after(1, 300, cutOff(1, 2, 500)),
                                after(1, 200, cutOff(2, 3, 900))))
                .isEqualTo(new Step.Promote(1));
    }

    @Test
    void aKnownProblemIsOverriddenOnlyByForce() {
        Report full =
                cutOff(1, 1, 500).with(new Trouble(Trouble.Code.DISK_FULL, "the disk is full", ""));
        assertThat(reason(next(silent(0), full)))
                .isEqualTo("backend 1 cannot be promoted: the disk is full");
        assertThat(next(silent(0), full, cutOff(2, 1, 490))).isEqualTo(new Step.CatchUp(2, 1));
        succession = failover(primary(0, 1, 500), 1, true);
        assertThat(next(silent(0), full)).isEqualTo(new Step.Promote(1));
    }

    @Test
    void noMoreThanTheLimitIsLost() {
        assertThat(reason(next(silent(0), cutOff(1, 1, 399))))
                .contains("would lose 101 bytes of WAL", "promote --force");
        assertThat(next(silent(0), cutOff(1, 1, 400))).isEqualTo(new Step.Promote(1));
    }

    @Test
    void theFilesOfACrashedPrimaryCountHoweverLongItTakes() {
        elapsed = Duration.ofHours(1);
        assertThat(reason(next(down(0, State.CRASHED_PRIMARY, 1, 700), cutOff(1, 1, 500))))
                .contains("would lose 200 bytes");
        view = view(-1, 1);
        assertThat(next(flagged(Flag.ISOLATED, down(0, State.STARTING, 1, 700)), cutOff(1, 1, 500)))
                .isEqualTo(new Step.Promote(0));
    }

    @Test
    void theLimitDoesNotApplyToWalThatWasNeverAcknowledged() {
        Report last = synchronous(ANY, primary(0, 1, 5000));
        succession = failover(last, -1, false);
        assertThat(next(silent(0), cutOff(1, 1, 400), cutOff(2, 1, 300)))
                .isEqualTo(new Step.Promote(1));
        succession = failover(flagged(Flag.COMMITS_LOCALLY, last), -1, false);
        assertThat(reason(next(silent(0), cutOff(1, 1, 400), cutOff(2, 1, 300))))
                .contains("would lose");
    }

    @Test
    void aStandbyThatCanStillConfirmCommitsDelaysTheFailoverAlthoughOneRoleCommitsLocally() {
        Report last = flagged(Flag.COMMITS_LOCALLY, synchronous(ANY, primary(0, 1, 500)));
        succession = failover(last, -1, false);
        Report reconnecting = flagged(Flag.RELOAD_FAILS, waiting(2, 1, 500, 0));
        assertThat(next(silent(0), cutOff(1, 1, 500), reconnecting))
                .isEqualTo(new Step.CutOff(List.of(2)));
    }

    @Test
    void aPrimaryThatWasRestoredFromASnapshotCatchesUpBeforeItIsPromoted() {
        succession = new Succession(NAMES, new Succession.Wish(-1, 0, false, primary(0, 1, 500)));
        assertThat(next(flagged(Flag.ISOLATED, cutOff(0, 1, 300)), cutOff(1, 1, 500)))
                .isEqualTo(new Step.CatchUp(0, 1));
    }

    @Test
    void aSwitchoverLosesNothing() {
        succession.planned();
        assertThat(reason(next(silent(0), cutOff(1, 1, 499)))).contains("must not lose data");
    }

    @Test
    void anAbandonedRecoveryIsAwaitedOnlyIfItMayHaveAcknowledgedCommits() {
        Report crashed = down(0, State.CRASHED_STANDBY, 1, 900);
        Report abandoned = flagged(Flag.RECOVERY_ABANDONED, crashed);
        Report first = cutOff(1, 1, 500);
        Report second = cutOff(2, 1, 400);
        assertThat(reason(next(abandoned, first, second))).contains("may start again");

        succession = failover(synchronous(ANY, primary(0, 1, 500)), -1, false);
        assertThat(reason(next(crashed, first, second))).contains("may start again");
        assertThat(reason(next(abandoned, first, silent(2)))).contains("only on backend 2");
        assertThat(next(abandoned, first, second)).isEqualTo(new Step.Promote(1));
    }

    @Test
    void anEmptyDirectoryMayBeTheUnmountedLastPrimary() {
        view = view(-1, 1);
        succession = new Succession(NAMES, new Succession.Wish(-1, -1, false, Reports.NO_REPORT));
        assertThat(reason(next(Report.of(0, State.EMPTY), cutOff(1, 1, 400))))
                .contains("may have been the last primary");
    }

    @Test
    void theForecastNamesTheStandbyThatReplaysAndTheLoss() {
        Forecast forecast =
                forecast(
                        primary(0, 1, 500),
                        flagged(Flag.REPLAY_BLOCKED, streaming(1, 1, 480, 0)),
                        streaming(2, 1, 470, 0));
        assertThat(forecast).isEqualTo(new Forecast(0, 2, 20, false, "", List.of()));
    }

    @Test
    void theForecastGivesTheReasonOfTheFailover() {
        Report primary = synchronous(ANY, primary(0, 1, 500));
        Report standby = synchronous(ANY, streaming(1, 1, 500, 0));
        assertThat(forecast(primary, standby, silent(2)).obstacle())
                .endsWith("only on backend 2, which does not answer");
        assertThat(forecast(primary, standby).obstacle()).contains("its commits would wait");
        Report stuck = cutOff(2, 1, 100).with(new Trouble(Trouble.Code.NOT_STREAMING, "", ""));
        assertThat(forecast(primary, standby, stuck).obstacle()).contains("its commits would wait");
        assertThat(forecast(silent(0), standby).obstacle())
                .isEqualTo("backend 0 does not answer as the primary");
    }
}
