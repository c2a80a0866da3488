package org.pgwatchdog.replication.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.replication.rules.Reports.cutOff;
import static org.pgwatchdog.replication.rules.Reports.down;
import static org.pgwatchdog.replication.rules.Reports.flagged;
import static org.pgwatchdog.replication.rules.Reports.primary;
import static org.pgwatchdog.replication.rules.Reports.replaying;
import static org.pgwatchdog.replication.rules.Reports.silent;
import static org.pgwatchdog.replication.rules.Reports.streaming;
import static org.pgwatchdog.replication.rules.Reports.view;
import static org.pgwatchdog.replication.rules.Reports.waiting;

import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.database.timeline.TimelineFiles;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.Report.State;
import org.pgwatchdog.replication.rules.Trouble.Code;
import org.pgwatchdog.replication.rules.Upkeep.Step;

/// Which steps backend 1 takes. Backend 0 is the primary, on timeline 2, which began at 100.
final class UpkeepTest {
    private static final long MB = 1 << 20;
    private static final Report WELL = streaming(1, 2, 200, 0);
    private static final Report DIVERGED = cutOff(1, 1, 150);

    private Upkeep upkeep = new Upkeep(1, new Upkeep.Means("s1", true, false));
    private ClusterView view = view(0, 0);
    private Report source = primary(0, 2, 200);
    private WalHistory history = new WalHistory(List.of(new WalPosition(1, 100)), 0);
    private Duration now = Duration.ZERO;

    /// Looks once a second, and gives all steps that were named but REST.
    private Set<Step> during(int seconds, Report own) {
        Set<Step> steps = EnumSet.noneOf(Step.class);
        for (int second = 0; second < seconds; second++) {
            now = now.plusSeconds(1);
            Report asked = upkeep.needsPrimary(view, own) ? source : Reports.NO_REPORT;
            steps.add(upkeep.next(now, view, own, asked, history));
        }
        steps.remove(Step.REST);
        return steps;
    }

    @Test
    void anOldPrimaryIsStartedRewoundAndAttached() {
        assertThat(during(2, down(1, State.CRASHED_PRIMARY, 1, 90))).containsExactly(Step.START);
        assertThat(during(1, DIVERGED)).containsExactly(Step.REWIND);
        assertThat(during(2, WELL)).containsExactly(Step.ATTACH);
    }

    @Test
    void inMaintenanceModeAServerIsAttachedButNotChangedWithoutAnOrder() {
        upkeep.maintenanceIs(true);
        assertThat(during(20, down(1, State.CRASHED_PRIMARY, 1, 90))).isEmpty();
        assertThat(during(20, DIVERGED)).isEmpty();
        upkeep.ordered(now, Upkeep.Order.FOLLOW);
        assertThat(during(1, DIVERGED)).containsExactly(Step.REWIND);
        upkeep = new Upkeep(1, new Upkeep.Means("s1", true, false));
        upkeep.maintenanceIs(true);
        assertThat(during(2, WELL)).containsExactly(Step.ATTACH);
    }

    @Test
    void duringAPauseOnlyAStandbyThatIsHeldIsPointedAtThePrimary() {
        view = new ClusterView(true, true, 0, Set.of(0, 1));
        Report waiting = Reports.waiting(1, 2, 200, 0);
        assertThat(during(20, waiting)).isEmpty();
        upkeep = new Upkeep(1, new Upkeep.Means("s1", true, false));
        var held =
                new Report.Receiver(0, Report.Activity.ABSENT, TimelineFiles.MISSING_SLOT, false);
        assertThat(during(20, waiting.with(held))).containsExactly(Step.FOLLOW);
    }

    @Test
    void aStartingStandbyThatAFailoverHasDisconnectedStaysAwayFromTheOldPrimary() {
        Report starting = down(1, State.STARTING, 2, 200);
        during(1, Report.of(1, State.REPAIRING));
        assertThat(during(5, starting)).containsExactly(Step.FOLLOW);
        assertThat(during(20, Reports.flagged(Flag.DISCONNECTED, starting))).as("SAFETY").isEmpty();
    }

    @Test
    void aCrashedPrimaryIsHeldBackUnlessALaterOneAnswers() {
        source = silent(0);
        Report crashed = down(1, State.CRASHED_PRIMARY, 3, 90);
        assertThat(during(2, crashed)).containsExactly(Step.START_HELD_BACK);
    }

    @Test
    void anAttachedPrimaryOnALaterTimelineIsReportedIfTheClusterDoesNotAdoptIt() {
        view = view(0, 0, 1);
        assertThat(during(5, primary(1, 3, 300))).isEmpty();
        assertThat(upkeep.trouble()).isEqualTo(Trouble.NONE);
        assertThat(during(10, primary(1, 3, 300))).isEmpty();
        assertThat(upkeep.trouble().code()).isEqualTo(Code.SECOND_PRIMARY);
    }

    @Test
    void aCrashedPrimaryWaitsForAFailoverOnlyWhileTheClusterNamesIt() {
        Report crashed = down(1, State.CRASHED_PRIMARY, 2, 200);
        view = view(1, 0, 1);
        assertThat(during(5, crashed)).isEmpty();
        view = view(-1, 0, 1);
        assertThat(during(2, crashed)).containsExactly(Step.START_HELD_BACK);
    }

    @Test
    void aFailedBaseBackupDoesNotKeepACrashedStandbyDown() {
        source = silent(0);
        Report crashed = down(1, State.CRASHED_STANDBY, 2, 190);
        during(1, crashed);
        upkeep.ended(now, Step.COPY, new Trouble(Code.COPY_FAILED, "the primary was lost", ""));
        assertThat(during(3, crashed)).containsExactly(Step.START);
    }

    @Test
    void aPrimaryThatIsBeingReplacedStaysDownWhilePoolsWriteToIt() {
        view = view(1, 0, 1);
        assertThat(during(3, down(1, State.CRASHED_STANDBY, 1, 90))).isEmpty();
        assertThat(during(1, down(1, State.CRASHED_STANDBY, 1, 90))).containsExactly(Step.START);
    }

    @Test
    void anOldPrimaryThatItsHostHasStartedAsAStandbyFollowsAtOnce() {
        assertThat(during(1, down(1, State.STARTING, 1, 90))).isEmpty();
        assertThat(during(1, cutOff(1, 1, 100))).containsExactly(Step.FOLLOW);
    }

    @Test
    void anOldPrimaryThatStillRunsIsDetachedAndDemoted() {
        view = view(0, 0, 1);
        assertThat(during(1, primary(1, 1, 150))).containsExactly(Step.DETACH);
        view = view(0, 0);
        assertThat(during(1, primary(1, 1, 150))).containsExactly(Step.DEMOTE);
    }

    /// The backend status can come from a leader that was down during the failover.
    @Test
    void aReplacedPrimaryInAnOutdatedStatusIsDetached() {
        view = view(1, 0, 1);
        assertThat(during(1, primary(1, 1, 150))).doesNotContain(Step.DETACH);
        upkeep.compareWith(
                new ClusterRecord(9, 0, 2, Set.of(1), Set.of())
                        .with(new WalBound(source.systemId(), source.position(), 0), Set.of()));
        assertThat(during(1, primary(1, 1, 150))).containsExactly(Step.DETACH);
    }

    /// Backend 2 was the first primary and backend 1 its successor. Neither successor has written the record.
    @Test
    void aPrimaryThatTheRecordListsAsReplacedIsDetached() {
        view = view(1, 0, 1);
        upkeep.compareWith(new ClusterRecord(9, 0, 1, Set.of(1, 2), Set.of(1, 2)));
        assertThat(during(1, down(1, State.UNKNOWN, 2, 150)))
                .as("suspended")
                .containsExactly(Step.DETACH);
        assertThat(during(1, primary(1, 2, 150))).containsExactly(Step.DETACH);
        assertThat(during(1, primary(1, 3, 150))).as("promoted again").doesNotContain(Step.DETACH);
        assertThat(during(10, primary(1, 3, 150))).as("still listed").contains(Step.DETACH);
    }

    /// The replaced primary had been promoted again, so its timeline is later than the recorded one.
    @Test
    void nothingIsRewoundToMatchAReplacedPrimary() {
        upkeep.compareWith(new ClusterRecord(9, 2, 1, Set.of(0, 1), Set.of(0)));
        assertThat(during(100, DIVERGED)).as("SAFETY: steps").isEmpty();
    }

    @Test
    void nothingIsRewoundUnlessThePrimaryAnswers() {
        source = silent(0);
        assertThat(during(100, DIVERGED)).isEmpty();
    }

    @Test
    void nothingIsDoneWithoutALeader() {
        view = ClusterView.OUT_OF_TOUCH;
        assertThat(during(100, down(1, State.CRASHED_STANDBY, 2, 190))).isEmpty();
    }

    @Test
    void aRefusedRewindIsLeftToTheOperator() {
        assertThat(during(1, DIVERGED)).containsExactly(Step.REWIND);
        upkeep.ended(now, Step.REWIND, Trouble.needsCopy(Code.REWIND_REFUSED, 1, "refused"));
        assertThat(during(100, DIVERGED)).isEmpty();
        assertThat(upkeep.trouble().code()).isEqualTo(Code.REWIND_REFUSED);
        upkeep.ordered(now, Upkeep.Order.COPY);
        assertThat(during(1, DIVERGED)).containsExactly(Step.COPY);
    }

    @Test
    void aStandbyWhoseLogIsGoneIsCopiedOnlyIfThatIsAllowed() {
        history = new WalHistory(history.ends(), 180);
        assertThat(during(20, waiting(1, 2, 150, 0))).doesNotContain(Step.COPY);
        assertThat(upkeep.trouble().code()).isEqualTo(Code.LOG_MISSING);
        upkeep = new Upkeep(1, new Upkeep.Means("s1", true, true));
        assertThat(during(20, waiting(1, 2, 150, 0))).contains(Step.COPY);
    }

    @Test
    void aStandbyThatIsCutOffStaysAwayForHalfAMinute() {
        assertThat(during(1, WELL)).isEmpty();
        assertThat(during(30, cutOff(1, 2, 200))).isEmpty();
        assertThat(during(1, cutOff(1, 2, 200))).containsExactly(Step.FOLLOW);
    }

    @Test
    void alsoIfItIsStillOnAnEarlierTimeline() {
        assertThat(during(1, streaming(1, 1, 90, 0))).isEmpty();
        assertThat(during(30, cutOff(1, 1, 90))).isEmpty();
    }

    @Test
    void alsoInASecondFailoverAndWhileItStartsAgain() {
        assertThat(during(1, cutOff(1, 1, 90))).containsExactly(Step.FOLLOW);
        assertThat(during(1, WELL)).isEmpty();
        assertThat(during(10, cutOff(1, 2, 200))).isEmpty();
        assertThat(during(10, down(1, State.STARTING, 2, 190))).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"STOPPED", "CRASHED_STANDBY"})
    void aStandbyThatWasRestoredFromABackupFollowsOnCommand(State restored) {
        assertThat(during(1, WELL)).isEmpty();
        upkeep.ordered(now, Upkeep.Order.FOLLOW);
        assertThat(during(1, down(1, restored, 2, 190))).containsExactly(Step.START);
        assertThat(during(1, cutOff(1, 2, 190))).containsExactly(Step.FOLLOW);

        assertThat(during(2, WELL)).containsExactly(Step.ATTACH);
        assertThat(during(30, cutOff(1, 2, 200))).isEmpty();
    }

    @Test
    void alsoIfItsDaemonHasJustStarted() {
        assertThat(during(30, cutOff(1, 2, 200))).isEmpty();
    }

    @Test
    void butItFollowsAPrimaryThatWasPromotedSince() {
        assertThat(during(1, WELL)).isEmpty();
        assertThat(during(3, cutOff(1, 2, 200))).isEmpty();
        source = primary(0, 3, 210);
        history = new WalHistory(List.of(new WalPosition(2, 200)), 0);
        assertThat(during(1, cutOff(1, 2, 200))).containsExactly(Step.FOLLOW);
    }

    @Test
    void andItFollowsOnAnOrder() {
        upkeep.ordered(now, Upkeep.Order.FOLLOW);
        assertThat(during(1, cutOff(1, 2, 200))).containsExactly(Step.FOLLOW);
    }

    @Test
    void whatAnOperatorHasDetachedStaysSoThroughOtherFailures() {
        view = view(0, 0, 1);
        assertThat(during(100, WELL)).isEmpty();
        view = view(0, 0);
        assertThat(during(5, WELL)).isEmpty();
        view = ClusterView.OUT_OF_TOUCH;
        assertThat(during(5, WELL)).isEmpty();
        view = view(0, 0);
        assertThat(during(5, WELL)).isEmpty();
        upkeep.ordered(now, Upkeep.Order.FOLLOW);
        assertThat(during(1, WELL)).containsExactly(Step.ATTACH);
    }

    /// The keeper has just started, as after a reboot, so it has not seen the detachment itself.
    @Test
    void recordKeepsAStandbyDetachedUntilTheOperatorWantsItBack() {
        view = view(0, 0);
        upkeep.recordIs(ClusterRecord.UNKNOWN);
        assertThat(during(5, WELL)).isEmpty();
        upkeep.recordIs(ClusterRecord.NONE.writtenBy(0, 2, Set.of()).withDetached(1, true));
        assertThat(during(100, WELL)).isEmpty();
        upkeep.ordered(now, Upkeep.Order.FOLLOW);
        assertThat(during(1, WELL)).containsExactly(Step.ATTACH);
    }

    @Test
    void healthyStandbyIsAttachedAgainIfTheRecordNamesNoOperator() {
        view = view(0, 0, 1);
        assertThat(during(100, WELL)).isEmpty();
        view = view(0, 0);
        upkeep.recordIs(ClusterRecord.NONE.writtenBy(0, 2, Set.of()));
        assertThat(during(1, WELL)).containsExactly(Step.ATTACH);
    }

    @Test
    void aLateAnswerOfThePrimaryDoesNotUndoAnOperatorsDetachment() {
        view = view(0, 0, 1);
        assertThat(during(100, WELL)).isEmpty();
        view = view(0, 0);
        upkeep.noteAttachment(now, view, WELL);
        now = now.plusSeconds(20);
        assertThat(during(5, WELL)).isEmpty();
    }

    @Test
    void whatWasDetachedWhileItsHostStoodStillIsAttached() {
        view = view(0, 0, 1);
        assertThat(during(100, WELL)).isEmpty();
        now = now.plusSeconds(20);
        view = view(0, 0);
        assertThat(during(1, WELL)).containsExactly(Step.ATTACH);
    }

    @Test
    void whatAnOperatorHasStoppedStaysSoWhateverHasFailedBefore() {
        upkeep.ended(now, Step.FOLLOW, new Trouble(Code.STEP_FAILED, "it has failed", ""));
        during(1, waiting(1, 2, 190, 0));
        assertThat(during(100, down(1, State.STOPPED, 2, 190))).isEmpty();
        assertThat(upkeep.trouble().code()).isEqualTo(Code.STOPPED);
        upkeep.ordered(now, Upkeep.Order.FOLLOW);
        assertThat(during(1, down(1, State.STOPPED, 2, 190))).containsExactly(Step.START);
    }

    @Test
    void aFormerPrimaryWithThePrimarysTimelineNeverFollows() {
        assertThat(during(2, down(1, State.CRASHED_PRIMARY, 2, 120))).containsExactly(Step.START);
        assertThat(during(100, cutOff(1, 2, 130))).isEmpty();
        source = silent(0);
        during(1, cutOff(1, 2, 130));
        assertThat(upkeep.trouble().code()).isEqualTo(Code.SECOND_PRIMARY);
    }

    @Test
    void aStartThatNeverEndsIsToldAndEndsTheOrder() {
        upkeep.ordered(now, Upkeep.Order.FOLLOW);
        during(290, down(1, State.STARTING, 2, 190));
        assertThat(upkeep.trouble()).isEqualTo(Trouble.NONE);
        assertThat(during(20, down(1, State.STARTING, 2, 190))).containsExactly(Step.FOLLOW);
        assertThat(upkeep.trouble().code()).isEqualTo(Code.START_FAILED);
        assertThat(upkeep.order()).isEqualTo(Upkeep.Order.NONE);
    }

    @Test
    void replayIsProgressUntilItStalls() {
        source = primary(0, 2, 9000 * MB);
        upkeep.ordered(now, Upkeep.Order.FOLLOW);
        Report starting = down(1, State.STARTING, 2, 5000 * MB);
        Report running = waiting(1, 2, 5000 * MB, 0);
        for (Report own : List.of(starting, running)) {
            assertThat(during(3600, replaying(4000 * MB, MB, 30, own)))
                    .containsExactly(Step.FOLLOW);
            assertThat(upkeep.trouble()).isEqualTo(Trouble.NONE);
            assertThat(upkeep.order()).isEqualTo(Upkeep.Order.FOLLOW);
        }
        during(1, replaying(4000 * MB, MB, 60, running));
        assertThat(upkeep.trouble().code()).isEqualTo(Code.NOT_STREAMING);
        during(301, replaying(4000 * MB, MB, 60, starting));
        assertThat(upkeep.trouble().remedy()).contains("database copy");
    }

    /// The archive may have the WAL that the primary has removed.
    @Test
    void aStandbyIsNotRebuiltWhileItReplays() {
        upkeep = new Upkeep(1, new Upkeep.Means("s1", true, true));
        source = primary(0, 2, 9000 * MB);
        history = new WalHistory(history.ends(), 8000 * MB);
        for (Report own :
                List.of(down(1, State.STARTING, 2, 500 * MB), waiting(1, 2, 500 * MB, 0))) {
            assertThat(during(600, replaying(400 * MB, MB, 0, own))).containsExactly(Step.FOLLOW);
            assertThat(during(1, replaying(400 * MB, MB, 60, own))).containsExactly(Step.COPY);
        }
    }

    @Test
    void aStandbyThatKeepsUpWithoutAcceptingConnectionsIsReported() {
        during(301, replaying(10, MB, 0, down(1, State.STARTING, 2, 200)));
        assertThat(upkeep.trouble().remedy()).contains("hot_standby").doesNotContain("copy");
    }

    @Test
    void aStandbyIsAttachedWithinOneSecondOfReplay() {
        source = primary(0, 2, 1000 * MB);
        Report own = streaming(1, 2, 960 * MB, 0);
        assertThat(during(5, replaying(20 * MB, 20 * MB, 0, own))).isEmpty();
        assertThat(during(1, replaying(20 * MB, 100 * MB, 0, own))).containsExactly(Step.ATTACH);
    }

    @Test
    void anOrderEndsIfTheStandbyNeverReceives() {
        upkeep.ordered(now, Upkeep.Order.FOLLOW);
        during(20, waiting(1, 2, 190, 0));
        assertThat(upkeep.order()).isEqualTo(Upkeep.Order.FOLLOW);
        during(20, waiting(1, 2, 190, 0));
        assertThat(upkeep.trouble().code()).isEqualTo(Code.NOT_STREAMING);
        assertThat(upkeep.order()).isEqualTo(Upkeep.Order.NONE);
    }

    @Test
    void aFormerPrimaryIsComparedByItsFilesBeforeItFollows() {
        assertThat(during(5, flagged(Flag.ISOLATED, down(1, State.CRASHED_PRIMARY, 1, 101))))
                .containsExactly(Step.REWIND);
        assertThat(during(5, flagged(Flag.ISOLATED, down(1, State.STARTING, 1, 101))))
                .containsExactly(Step.REWIND);
        assertThat(during(5, flagged(Flag.ISOLATED, down(1, State.STARTING, 1, 100))))
                .containsExactly(Step.FOLLOW);
    }

    @Test
    void aSnapshotOfThePrimaryFollowsUnlessItHasMoreWal() {
        assertThat(during(5, flagged(Flag.ISOLATED, down(1, State.STARTING, 2, 150))))
                .containsExactly(Step.FOLLOW);
        assertThat(during(5, flagged(Flag.ISOLATED, down(1, State.STARTING, 2, 250)))).isEmpty();
        assertThat(upkeep.trouble().code()).isEqualTo(Code.SECOND_PRIMARY);
    }

    @Test
    void aDivergedStandbyThatDoesNotStartIsRewound() {
        Report crashed = down(1, State.CRASHED_STANDBY, 1, 150);
        assertThat(during(2, crashed)).containsExactly(Step.START);
        upkeep.ended(now, Step.START, new Trouble(Code.START_FAILED, "not a child", ""));
        assertThat(during(5, crashed)).containsExactly(Step.REWIND);
    }

    @Test
    void aStrayTimelineStaysKnownWhenThePrimaryFails() {
        Details history3 =
                Details.NONE.withHistory(List.of(new WalPosition(1, 100), new WalPosition(2, 150)));
        Report stray = waiting(1, 3, 160, 0).with(history3);
        assertThat(during(15, stray)).isEmpty();
        source = silent(0);
        during(5, stray);
        assertThat(upkeep.trouble().code()).isEqualTo(Code.AHEAD_OF_PRIMARY);
    }

    @Test
    void aStandbyThatWasCopiedIsAttachedHoweverLongItHadBeenWell() {
        view = view(0, 0, 1);
        assertThat(during(100, WELL)).isEmpty();
        upkeep.ordered(now, Upkeep.Order.COPY);
        assertThat(during(1, WELL)).containsExactly(Step.DETACH);
        view = view(0, 0);
        assertThat(during(1, WELL)).containsExactly(Step.COPY);
        upkeep.ended(now, Step.COPY, Trouble.NONE);
        assertThat(during(2, WELL)).containsExactly(Step.ATTACH);
    }

    @Test
    void aStandbyWithAKnownProblemIsNotAttached() {
        assertThat(during(5, WELL.with(new Trouble(Code.DISK_FULL, "full", "")))).isEmpty();
        assertThat(
                        during(
                                5,
                                WELL.with(
                                        Details.NONE.with(
                                                new Trouble(Code.REPLAY_PAUSED, "paused", "")))))
                .isEmpty();
        assertThat(upkeep.trouble().code()).isEqualTo(Code.REPLAY_PAUSED);
    }

    @Test
    void aPrimaryThatCannotWriteWalIsReportedAndThenTerminated() {
        upkeep =
                new Upkeep(
                        1,
                        new Upkeep.Means("s1", true, false),
                        new FailoverLimits(-1, Duration.ofSeconds(30)));
        view = view(1, 0, 1);
        for (int lsn = 200; lsn < 300; lsn++) {
            assertThat(during(1, flagged(Flag.WRITING_WAL, primary(1, 2, lsn)))).isEmpty();
        }
        Report stalled = flagged(Flag.WRITING_WAL, primary(1, 2, 300));
        assertThat(during(30, stalled)).isEmpty();
        assertThat(upkeep.trouble().code()).isEqualTo(Code.WAL_STALLED);
        assertThat(during(1, stalled)).containsExactly(Step.TERMINATE);
    }

    @Test
    void aNewPrimaryServesClientsBeforeItsFirstCheckpoint() {
        view = view(1, 0, 1);
        Report promoted = flagged(Flag.CHECKPOINT_DUE, primary(1, 3, 300));
        assertThat(during(10, promoted)).isEmpty();
        assertThat(during(1, promoted)).containsExactly(Step.CHECKPOINT);
    }

    @Test
    void aStandbyThatIsWellAsksEachPrimaryOnce() {
        view = view(0, 0, 1);
        assertThat(upkeep.needsPrimary(view, WELL)).isTrue();
        during(1, WELL);
        assertThat(upkeep.needsPrimary(view, WELL)).isFalse();
    }
}
