package org.pgwatchdog.replication.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.replication.rules.Reports.NO_REPORT;
import static org.pgwatchdog.replication.rules.Reports.after;
import static org.pgwatchdog.replication.rules.Reports.cutOff;
import static org.pgwatchdog.replication.rules.Reports.down;
import static org.pgwatchdog.replication.rules.Reports.primary;
import static org.pgwatchdog.replication.rules.Reports.silent;
import static org.pgwatchdog.replication.rules.Reports.streaming;
import static org.pgwatchdog.replication.rules.Reports.synchronous;
import static org.pgwatchdog.replication.rules.Reports.view;
import static org.pgwatchdog.replication.rules.Reports.waiting;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.replication.epoch.Epoch;
import org.pgwatchdog.replication.epoch.Promotions;
import org.pgwatchdog.replication.report.Circumstances;
import org.pgwatchdog.replication.rules.Report.State;
import org.pgwatchdog.replication.rules.Succession.Step;

/// Which step a failover takes next. Backend 0 is the primary that is lost, unless a test says otherwise.
final class SuccessionTest {
    private static final Map<Integer, String> NAMES = Map.of(0, "s0", 1, "s1", 2, "s2");

    private Succession succession = wish(0, -1, false, NO_REPORT);
    private ClusterView view = view(0, 0, 1, 2);
    private Duration elapsed = Duration.ZERO;

    private static Succession wish(int lost, int preferred, boolean forced, Report lastPrimary) {
        return new Succession(NAMES, new Succession.Wish(lost, preferred, forced, lastPrimary));
    }

    private Step next(Report... reports) {
        return succession.next(elapsed, view, List.of(reports));
    }

    private static void assertWaits(Step step, String reason) {
        assertThat(step)
                .isInstanceOfSatisfying(
                        Step.Wait.class, it -> assertThat(it.reason()).contains(reason));
    }

    @Test
    void allAreCutOffBeforeTheFurthestIsPromoted() {
        assertThat(next(silent(0), streaming(1, 1, 90, 0), waiting(2, 1, 80, 0)))
                .isEqualTo(new Step.CutOff(List.of(1, 2)));
        assertThat(next(silent(0), cutOff(1, 1, 90), cutOff(2, 1, 95)))
                .isEqualTo(new Step.Promote(2));
        assertWaits(
                next(silent(0), cutOff(1, 1, 90), cutOff(2, 1, 95).with(State.PROMOTING)),
                "is being promoted");
        assertThat(next(silent(0), cutOff(1, 1, 90), primary(2, 2, 96)))
                .isEqualTo(new Step.Done(2));
    }

    @Test
    void anOrderedPromotionMayFinishAlthoughAServerWithMoreWalReturns() {
        assertThat(next(silent(0), cutOff(1, 1, 90))).isEqualTo(new Step.Promote(1));

        Report[] reports = {silent(0), cutOff(1, 1, 90), after(1, 90, cutOff(2, 2, 95))};
        assertWaits(next(reports), "the promotion of backend 1 may still finish");
        elapsed = Succession.PATIENCE;
        assertThat(next(reports)).isNotInstanceOf(Step.Wait.class);
    }

    @Test
    void aPrimaryThatStillRunsIsDemotedFirst() {
        assertThat(next(primary(0, 1, 90), streaming(1, 1, 90, 0))).isEqualTo(new Step.Demote(0));
        assertThat(next(primary(0, 1, 90), streaming(1, 1, 90, 0)))
                .isEqualTo(new Step.CutOff(List.of(1)));
    }

    @Test
    void thePreferredOneCatchesUpOrGivesWay() {
        succession = wish(0, 1, false, NO_REPORT);
        assertThat(next(silent(0), cutOff(1, 1, 90), cutOff(2, 1, 95)))
                .isEqualTo(new Step.CatchUp(1, 2));
        succession.catchUpFailed();
        assertThat(next(silent(0), cutOff(1, 1, 90), cutOff(2, 1, 95)))
                .isEqualTo(new Step.Promote(2));
    }

    @Test
    void theNextFailoverDoesNotRepeatAFailedCatchUpIfItCanAttachTheSource() {
        view = view(-1, 1);
        Report[] reports = {silent(0), cutOff(1, 1, 90), cutOff(2, 1, 95)};
        assertThat(next(reports)).isEqualTo(new Step.CatchUp(1, 2));
        succession.catchUpFailed();
        assertThat(next(reports)).isEqualTo(new Step.Attach(2));

        Succession earlier = succession;
        succession = wish(0, -1, false, NO_REPORT);
        succession.continueAfter(earlier);
        assertThat(next(reports)).isEqualTo(new Step.Attach(2));
    }

    @Test
    void aDetachedStandbyGivesWhatItHasAndStaysDetached() {
        view = view(0, 0, 1);
        assertThat(next(silent(0), cutOff(1, 1, 90), cutOff(2, 1, 95)))
                .isEqualTo(new Step.CatchUp(1, 2));
    }

    @Test
    void anOperatorCanPassOverAServerWithoutAVoteWhoseWalCannotBeFetched() {
        view = view(0, 0, 1);
        Report[] reports = {silent(0), cutOff(1, 1, 90), cutOff(2, 1, 95)};
        succession.chooseOnlyAmong(backend -> backend != 2);
        assertThat(next(reports)).isEqualTo(new Step.CatchUp(1, 2));
        succession.catchUpFailed();
        assertWaits(
                next(reports),
                "backend 2 has WAL that the voting members at the active site cannot fetch");

        succession = wish(0, 1, true, NO_REPORT);
        succession.chooseOnlyAmong(backend -> backend != 2);
        assertThat(next(reports)).isEqualTo(new Step.CatchUp(1, 2));
        succession.catchUpFailed();
        assertThat(next(reports)).isEqualTo(new Step.Promote(1));
    }

    @Test
    void aForcedQuorumGivesUpOnlyTheHostsThatItHasNotKept() {
        succession = wish(0, -1, true, NO_REPORT);
        var keepsVoters =
                new Circumstances(
                        false,
                        true,
                        false,
                        false,
                        NO_REPORT,
                        false,
                        false,
                        ClusterRecord.NONE,
                        Promotions.NONE,
                        backend -> backend != 0,
                        _ -> false);

        assertWaits(
                succession.decide(
                        elapsed,
                        view,
                        List.of(silent(0), cutOff(1, 1, 90), silent(2)),
                        keepsVoters),
                "backend 2 was kept, but does not answer");
        assertThat(
                        succession.decide(
                                elapsed,
                                view,
                                List.of(silent(0), cutOff(1, 1, 90), cutOff(2, 1, 95)),
                                keepsVoters))
                .isEqualTo(new Step.Promote(2));
    }

    @Test
    void theWaitForAVotingStandbySaysHowToContinueWithoutOne() {
        view = view(0, 0);
        succession.chooseOnlyAmong(backend -> backend != 2);

        assertWaits(
                next(silent(0), silent(1), cutOff(2, 1, 95)),
                "force-quorum on the host of backend 2");
    }

    @Test
    void aServerThatWasLeftBehindAndIsDownCountsAsOneConfirmation() {
        Map<Integer, String> names = Map.of(0, "s0", 1, "s1", 2, "s2", 3, "s3");
        Report behind = down(1, State.CRASHED_STANDBY, 1, 95);
        Report promoted = after(1, 90, cutOff(2, 2, 92));
        Function<String, Optional<String>> objection =
                setting ->
                        new LossWithoutRecord(
                                        new DataLoss(
                                                names,
                                                new Succession.Wish(
                                                        0,
                                                        -1,
                                                        false,
                                                        synchronous(setting, primary(0, 1, 95))),
                                                List.of(promoted),
                                                List.of(behind),
                                                promoted,
                                                ClusterRecord.NONE,
                                                Epoch.NONE,
                                                Set.of(2)))
                                .missingAfterSwitchPoint(List.of(behind, promoted));

        assertThat(objection.apply("ANY 1 (s1, s2, s3)")).isPresent();
        assertThat(objection.apply("ANY 2 (s1, s2, s3)")).isEmpty();
    }

    @Test
    void aCrashedBackendThatHasMoreGetsSomeTime() {
        Report crashed = down(0, State.CRASHED_PRIMARY, 1, 100);
        assertWaits(next(crashed, cutOff(1, 1, 90)), "may start again");
        elapsed = Succession.PATIENCE;
        assertThat(next(crashed, cutOff(1, 1, 90))).isEqualTo(new Step.Promote(1));
    }

    @Test
    void aSilentSynchronousStandbyStopsAllButAForcedPromotion() {
        view = view(0, 0, 1);
        Report[] reports = {silent(0), synchronous("ANY 1 (*)", cutOff(1, 1, 90)), silent(2)};
        assertWaits(next(reports), "only on backend 2");
        succession = wish(0, -1, true, NO_REPORT);
        assertThat(next(reports)).isEqualTo(new Step.Promote(1));
    }

    @Test
    void aSilentAsynchronousStandbyStopsNothing() {
        view = view(0, 0, 1);
        succession = wish(0, -1, false, primary(0, 1, 50));
        assertThat(next(silent(0), synchronous("s0, s1", cutOff(1, 1, 90)), silent(2)))
                .isEqualTo(new Step.Promote(1));
    }

    @Test
    void aCommitMayBeOnlyOnTheLastTwoPrimaries() {
        view = view(1, 1, 2);
        succession = wish(1, -1, false, primary(1, 2, 100));
        assertWaits(
                next(silent(0), silent(1), synchronous("s1, s2", cutOff(2, 1, 50))),
                "only on backend 0");
    }

    /// Backend 1 was promoted by mistake, and is a standby again. Backend 2 has later commits of timeline 1.
    @Test
    void aStandbyThatHasDivergedFromASynchronousPrimaryDoesNotReplaceIt() {
        view = view(-1, 1);
        Report last = Reports.after(1, 190, synchronous("ANY 1 (s1, s2)", primary(0, 3, 200)));
        succession = wish(0, -1, false, last);
        elapsed = Succession.PATIENCE;
        assertWaits(
                next(
                        silent(0),
                        Reports.after(1, 150, cutOff(1, 2, 160)),
                        down(2, State.CRASHED_STANDBY, 1, 190)),
                "has diverged from that of the last primary");
    }

    @Test
    void aSuccessorThatFallsSilentHasNoRivalUntilItIsGivenUp() {
        assertThat(next(silent(0), waiting(1, 1, 95, 0), waiting(2, 1, 90, 0)))
                .isInstanceOf(Step.CutOff.class);
        assertThat(next(silent(0), cutOff(1, 1, 95), cutOff(2, 1, 90)))
                .isEqualTo(new Step.Promote(1));
        assertWaits(next(silent(0), silent(1), cutOff(2, 1, 90)), "may have been promoted");
        view = view(-1, 2);
        assertThat(next(silent(0), silent(1), cutOff(2, 1, 90))).isEqualTo(new Step.Promote(2));
    }

    @Test
    void aNextLeaderSeesThatAFailoverHadBegun() {
        assertWaits(next(silent(0), silent(1), cutOff(2, 1, 90)), "may have been promoted");
    }

    @Test
    void aSilentStandbyDoesNotDelayAFirstAsynchronousFailover() {
        assertThat(next(silent(0), silent(1), waiting(2, 1, 90, 0)))
                .isInstanceOf(Step.CutOff.class);
        assertThat(next(silent(0), silent(1), cutOff(2, 1, 90))).isEqualTo(new Step.Promote(2));
    }

    @Test
    void aStandbyThatHasReconnectedIsCutOffAgainBeforeTheLostPrimaryIsChosen() {
        Report[] reports = {cutOff(0, 1, 95), streaming(1, 1, 95, 0)};
        assertThat(next(reports)).isEqualTo(new Step.CutOff(List.of(1)));
        assertWaits(next(reports), "backend 1 is still stopping its WAL receiver");
        assertThat(next(reports)).isEqualTo(new Step.CutOff(List.of(1)));

        elapsed = Succession.PATIENCE;
        assertThat(next(reports)).isEqualTo(new Step.Attach(0));
    }

    @Test
    void theLostPrimaryMaySucceedItself() {
        view = view(-1);
        assertThat(next(cutOff(0, 1, 95), silent(1))).isEqualTo(new Step.Attach(0));
        view = view(-1, 0);
        assertThat(next(cutOff(0, 1, 95), silent(1))).isEqualTo(new Step.Promote(0));
        assertThat(next(primary(0, 2, 96), silent(1))).isEqualTo(new Step.Done(0));
    }

    @Test
    void theClustersPrimaryThatRunsAsAStandbyIsPromoted() {
        view = view(0, 0);
        succession = wish(0, 0, false, NO_REPORT);
        assertThat(next(cutOff(0, 1, 95), silent(1))).isEqualTo(new Step.Promote(0));
    }

    @Test
    void aSecondPrimaryOnTheSameTimelineIsNoSuccessor() {
        view = view(0, 0, 1);
        succession = wish(0, -1, false, primary(0, 2, 80));
        assertThat(next(silent(0), cutOff(1, 2, 90), primary(2, 2, 99)))
                .isEqualTo(new Step.Promote(1));
    }

    @Test
    void aSuccessorMayGetTheTimelineOfTheLostPrimary() {
        succession = wish(0, -1, false, primary(0, 2, 80));
        assertThat(next(silent(0), cutOff(1, 1, 70), primary(2, 2, 80)))
                .isEqualTo(new Step.Done(2));
    }

    @Test
    void oneOnAnEarlierTimelineIsNotWaitedFor() {
        succession = wish(0, 1, false, NO_REPORT);
        assertThat(next(silent(0), cutOff(1, 1, 99), cutOff(2, 2, 80)))
                .isEqualTo(new Step.Promote(2));
    }

    @Test
    void withoutAKnownLastPrimaryAllHaveToAnswer() {
        view = view(-1, 1, 2);
        succession = wish(-1, -1, false, NO_REPORT);
        assertWaits(
                next(silent(0), waiting(1, 1, 90, 0), waiting(2, 1, 90, 0)),
                "may have been the last primary");
    }
}
