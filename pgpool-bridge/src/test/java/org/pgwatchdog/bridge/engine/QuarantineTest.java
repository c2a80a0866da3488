package org.pgwatchdog.bridge.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.bridge.engine.EngineRun.attach;
import static org.pgwatchdog.bridge.engine.EngineRun.detach;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.core.message.FailoverRequest;
import org.pgwatchdog.core.message.FailoverResult;
import org.pgwatchdog.core.model.PoolRole;

/// A backend that only this node cannot reach is kept from this pool's clients, and from nobody else's.
final class QuarantineTest {
    private final EngineRun run = EngineRun.of(Backends.streaming("..."));

    private void quarantineOne() {
        run.follows("uuu", 0);
        run.seen("aaa", 0);
        run.send(new BridgeEvent.BackendFailed(1, "no route to host"));
        run.answer(FailoverResult.CONSENSUS_MAY_FAIL);
    }

    @ParameterizedTest
    @EnumSource(names = {"NO_QUORUM", "CONSENSUS_MAY_FAIL"})
    void loneVoteEndsInQuarantine(FailoverResult result) {
        run.follows("uuu", 0);
        run.seen("aaa", 0);
        run.send(new BridgeEvent.BackendFailed(1, "no route to host"));
        run.answer(result);

        assertThat(run.last(BridgeAction.Report.class))
                .isEqualTo(new BridgeAction.Report(Backends.book("uuu", 0), List.of(1)));
        assertThat(run.changes()).containsExactly(new PoolChange.Detach(1));
        assertThat(run.told()).anyMatch(text -> text.contains("backend 1 is quarantined"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aHealthCheckThatFailsJustAfterTheQuarantineCountsOnlyIfItIsConfirmed(boolean alive) {
        quarantineOne();
        run.pass(EngineLimits.EVIDENCE_MAX.multipliedBy(2));
        run.probedLast(true);
        assertThat(run.quarantined()).isEmpty();
        run.forget();

        run.answersAgain(alive);
        run.send(new BridgeEvent.BackendFailed(1, "connect timed out"));

        assertThat(run.wanted()).isEqualTo(alive ? List.of() : List.of(detach(1, 0)));
    }

    @Test
    void aHealthCheckThatFailsJustAfterAnAttachmentIsRepeated() {
        run.follows("udu", 0);
        run.seen("ada", 0);
        run.pass(EngineLimits.EVIDENCE_MAX.multipliedBy(2));
        run.bookHeard("uuu", 0);

        run.answersAgain(true);
        run.send(new BridgeEvent.BackendFailed(1, "connect timed out"));

        assertThat(run.wanted()).isEmpty();
    }

    @Test
    void withManagedReplicationAVoteIsWithdrawnOnceEvenAfterAQuarantine() {
        EngineRun managed = EngineRun.managed(Backends.streaming("..."));
        managed.follows("uuu", 0);
        managed.seen("aaa", 0);
        managed.send(new BridgeEvent.BackendFailed(1, "no route to host"));
        managed.answer(FailoverResult.CONSENSUS_MAY_FAIL);

        managed.send(new BridgeEvent.BackendHealthy(1));
        managed.send(new BridgeEvent.BackendHealthy(1));

        assertThat(managed.wanted())
                .containsExactly(detach(1, 0), detach(1, FailoverRequest.WITHDRAWN));
    }

    @Test
    void standbyOnASilentHostIsKeptFromClientsAtOnceAndVotedOnAfterAMinute() {
        run.follows("uuu", 0);
        run.seen("aaa", 0);
        run.send(new BridgeEvent.HostSilent(1));

        assertThat(run.quarantined()).containsExactly(1);
        assertThat(run.changes()).containsExactly(new PoolChange.Detach(1));
        run.send(new BridgeEvent.ResubmitQuarantined());
        assertThat(run.wanted()).isEmpty();

        run.pass(EngineLimits.SILENT_HOST_PATIENCE);
        run.send(new BridgeEvent.HostSilent(1));
        assertThat(run.wanted()).containsExactly(detach(1, FailoverRequest.UPDATE));
    }

    @Test
    void quarantinedStandbyIsVotedOnAtOnceAfterItsPromotion() {
        run.follows("uuu", 0);
        run.seen("aaa", 0);
        run.send(new BridgeEvent.HostSilent(1));
        run.bookHeard("duu", 1);

        run.send(new BridgeEvent.ResubmitQuarantined());

        assertThat(run.wanted()).containsExactly(detach(1, FailoverRequest.UPDATE));
    }

    @Test
    void quarantinedStandbyIsVotedOnAtOnceWhileThereIsNoPrimary() {
        run.follows("uuu", 0);
        run.seen("aaa", 0);
        run.send(new BridgeEvent.HostSilent(1));
        run.bookHeard("duu", -1);

        run.send(new BridgeEvent.HostSilent(1));

        assertThat(run.wanted()).containsExactly(detach(1, FailoverRequest.UPDATE));
    }

    @Test
    void silentHostIsVotedOnAtOnceAfterAPowerFailureIfThereIsAClusterRecord() {
        EngineRun fenced = EngineRun.fenced(Backends.streaming("..."));
        fenced.follows("uuu", -1);
        fenced.send(new BridgeEvent.HostSilent(0));
        assertThat(fenced.wanted()).isEmpty();

        fenced.send(new BridgeEvent.RecordApplies(true));
        fenced.send(new BridgeEvent.HostSilent(0));
        assertThat(fenced.wanted()).containsExactly(detach(0, 0));
    }

    @Test
    void voteOnAQuarantinedPrimaryIsRepeatedWhileItsHostStaysSilent() {
        EngineRun fenced = EngineRun.fenced(Backends.streaming(".."));
        fenced.follows("ud", 0);
        for (int second = 0; second < 12; second++) {
            fenced.send(new BridgeEvent.HostSilent(0));
            fenced.pass(Duration.ofSeconds(1));
            if (second == 6) {
                assertThat(fenced.quarantined()).containsExactly(0);
                fenced.bookHeard("uu", 0);
            }
        }

        fenced.answer(FailoverResult.TRANSITION);
        fenced.forget();
        fenced.pass(EngineLimits.RETRY);
        assertThat(fenced.wanted()).contains(detach(0, FailoverRequest.UPDATE));
    }

    @Test
    void deferredVoteTakesPlaceIfTheHostReturnsWithoutAWorkingServer() {
        run.follows("uuu", 0);
        run.send(new BridgeEvent.HostSilent(1));
        run.send(new BridgeEvent.ResubmitQuarantined());
        run.send(new BridgeEvent.BackendFailed(1, "timeout"));
        assertThat(run.wanted()).isEmpty();

        run.pass(EngineLimits.SILENT_HOST_PATIENCE);
        run.send(new BridgeEvent.BackendFailed(1, "timeout"));
        assertThat(run.wanted()).containsExactly(detach(1, FailoverRequest.UPDATE));
    }

    @Test
    void silentPrimaryIsLeftToTheHealthCheck() {
        run.follows("uuu", 0);
        run.seen("aaa", 0);
        run.send(new BridgeEvent.HostSilent(0));

        assertThat(run.all(BridgeAction.Report.class)).isEmpty();
        assertThat(run.changes()).isEmpty();
    }

    @Test
    void poolThatDetachedItAlreadyIsLeftAsItIs() {
        run.follows("uuu", 0);
        run.seen("aaa", 0);
        run.seen("ada", 0);
        run.probed(false);
        run.answer(FailoverResult.CONSENSUS_MAY_FAIL);
        run.pass(Duration.ofMinutes(1));

        assertThat(run.changes()).isEmpty();
        assertThat(run.quarantined()).containsExactly(1);
    }

    @Test
    void quarantinedBackendIsProbedEverySecondAndComesBackWhenItLives() {
        quarantineOne();
        run.poolAnswers(true);
        run.seen("ada", 0);
        run.probed(false);
        run.pass(EngineLimits.QUARANTINE_PROBE);
        assertThat(run.all(BridgeAction.Probe.class)).hasSize(2);
        run.forget();

        run.probedLast(true);

        assertThat(run.quarantined()).isEmpty();
        assertThat(run.changes()).containsExactly(new PoolChange.Attach(1));
        assertThat(run.wanted()).isEmpty();
    }

    @Test
    void lostProbeDoesNotKeepABackendInQuarantineForEver() {
        quarantineOne();
        run.pass(EngineLimits.PROBE_PATIENCE.plus(EngineLimits.QUARANTINE_PROBE));

        assertThat(run.all(BridgeAction.Probe.class)).hasSize(2);
    }

    @Test
    void slowProbeIsNotAskedTwice() {
        quarantineOne();
        run.pass(EngineLimits.QUARANTINE_PROBE.multipliedBy(5));

        assertThat(run.all(BridgeAction.Probe.class)).hasSize(1);
    }

    @Test
    void healthCheckEndsTheQuarantineToo() {
        quarantineOne();
        run.send(new BridgeEvent.BackendHealthy(1));

        assertThat(run.quarantined()).isEmpty();
    }

    @Test
    void quarantinedBackendVotesAgainWhenAskedFor() {
        quarantineOne();
        run.forget();
        run.send(new BridgeEvent.ResubmitQuarantined());
        run.send(new BridgeEvent.ResubmitQuarantined());
        assertThat(run.wanted()).containsExactly(detach(1, FailoverRequest.UPDATE));

        run.answer(FailoverResult.CONSENSUS_MAY_FAIL);
        run.pass(Duration.ofMinutes(5));

        assertThat(run.wanted()).hasSize(1);
    }

    @Test
    void secondVoteThatFindsAMajorityEndsTheQuarantineInDetachment() {
        quarantineOne();
        run.send(new BridgeEvent.ResubmitQuarantined());
        run.answer(FailoverResult.WILL_BE_DONE);
        run.bookHeard("udu", 0);

        assertThat(run.quarantined()).isEmpty();
        run.forget();
        run.pass(Duration.ofMinutes(2));
        assertThat(run.wanted()).isEmpty();
    }

    @Test
    void nothingIsResubmittedWithoutQuarantine() {
        run.follows("uuu", 0);
        run.send(new BridgeEvent.ResubmitQuarantined());

        assertThat(run.actions()).isEmpty();
    }

    @Test
    void leadersWordKeepsTheQuarantineWhileTheBackendFails() {
        quarantineOne();
        run.poolAnswers(true);
        run.seen("ada", 0);
        run.forget();
        run.bookHeard("uuu", 0);

        assertThat(run.all(BridgeAction.Report.class)).isEmpty();
        assertThat(run.changes()).isEmpty();
        assertThat(run.wanted()).isEmpty();
    }

    @Test
    void returnedQuorumIsAskedAgainBeforeAnyClientGetsTheBackendBack() {
        run.leads("uuu", 0);
        run.seen("aaa", 0);
        run.send(new BridgeEvent.BackendFailed(1, "dead"));
        run.answer(FailoverResult.NO_QUORUM);
        run.poolAnswers(true);
        run.seen("ada", 0);
        run.forget();
        run.send(new BridgeEvent.RestoreQuarantined());

        assertThat(run.wanted()).containsExactly(detach(1, FailoverRequest.UPDATE));
        assertThat(run.all(BridgeAction.Report.class)).isEmpty();
        assertThat(run.changes()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"LEADER", "FOLLOWER"})
    void anotherRoleIsReasonEnoughToAskAgain(PoolRole role) {
        quarantineOne();
        run.poolAnswers(true);
        run.seen("ada", 0);
        run.forget();
        run.role(role);

        assertThat(run.wanted()).containsExactly(detach(1, FailoverRequest.UPDATE));
        assertThat(run.changes()).isEmpty();
    }

    @Test
    void newLeaderThatStillDisagreesLeavesItQuarantined() {
        quarantineOne();
        run.poolAnswers(true);
        run.seen("ada", 0);
        run.role(PoolRole.LEADER);
        run.answer(FailoverResult.CONSENSUS_MAY_FAIL);
        run.forget();
        run.pass(Duration.ofMinutes(5));

        assertThat(run.wanted()).isEmpty();
        assertThat(run.changes()).isEmpty();
        assertThat(run.all(BridgeAction.Report.class)).isEmpty();
    }

    @Test
    void backendThatTheBookDetachesIsNotQuarantinedWhenItComesBack() {
        quarantineOne();
        run.bookHeard("udu", 0);
        assertThat(run.quarantined()).isEmpty();
        run.forget();
        run.bookHeard("uuu", 0);

        assertThat(run.wanted()).isEmpty();
        assertThat(run.all(BridgeAction.Report.class)).isEmpty();
    }

    @Test
    void healedBackendIsNotWishedAwayAfterTheLeadersWord() {
        quarantineOne();
        run.send(new BridgeEvent.BackendHealthy(1));
        run.forget();
        run.bookHeard("uuu", 0);

        assertThat(run.wanted()).isEmpty();
    }

    @Test
    void attachingItByHandOnThisPoolEndsTheQuarantineHere() {
        quarantineOne();
        run.poolAnswers(true);
        run.seen("ada", 0);
        run.forget();
        run.seen("aaa", 0);

        assertThat(run.quarantined()).isEmpty();
        assertThat(run.wanted()).doesNotContain(attach(1));
    }

    @Test
    void orderToAttachItEndsTheQuarantineHere() {
        run.follows("uuu", 0);
        run.seen("aaa", 0);
        run.seen("ada", 0);
        run.probed(false);
        run.answer(FailoverResult.CONSENSUS_MAY_FAIL);
        run.forget();
        run.send(new BridgeEvent.Ordered(9, attach(1), "joe"));

        assertThat(run.last(BridgeAction.Answer.class).done()).isTrue();
        assertThat(run.quarantined()).isEmpty();
        assertThat(run.changes()).containsExactly(new PoolChange.Attach(1));
    }

    @Test
    void lateEffectOfOurOwnAttachmentDoesNotEndAQuarantine() {
        run.follows("uuu", 0);
        run.seen("ada", 0);
        assertThat(run.changes()).containsExactly(new PoolChange.Attach(1));
        run.send(new BridgeEvent.BackendFailed(1, "dead"));
        run.answer(FailoverResult.CONSENSUS_MAY_FAIL);
        run.forget();
        run.seen("aaa", 0);
        run.send(new BridgeEvent.PoolAnswered(new PoolChange.Attach(1), true, ""));
        run.seen("aaa", 0);

        assertThat(run.all(BridgeAction.Report.class)).isEmpty();
        assertThat(run.changes()).containsExactly(new PoolChange.Detach(1));
    }

    @Test
    void attachmentThatFailsToFindVotesIsNoQuarantine() {
        run.follows("udu", 0);
        run.send(new BridgeEvent.Ordered(9, attach(1), "joe"));
        run.answer(FailoverResult.NO_QUORUM);
        run.pass(EngineLimits.RETRY);

        assertThat(run.wanted()).containsExactly(attach(1), attach(1));
        assertThat(run.all(BridgeAction.Report.class)).isEmpty();
    }

    @Test
    void leaderReportsItsQuarantineWithTheBookUnchanged() {
        run.leads("uuu", 0);
        run.send(new BridgeEvent.BackendFailed(0, "dead"));
        run.answer(FailoverResult.CONSENSUS_MAY_FAIL);

        assertThat(run.last(BridgeAction.Report.class).statuses())
                .isEqualTo(Backends.book("uuu", 0));
        assertThat(run.quarantined()).containsExactly(0);
    }

    @Test
    void failureOfAllIsNoReasonToGiveUpAny() {
        run.follows("uuu", 0);
        run.seen("aaa", 0);
        run.othersAnswer(false);
        run.send(new BridgeEvent.BackendFailed(1, "timed out"));
        run.send(new BridgeEvent.BackendFailed(0, "timed out"));
        run.send(new BridgeEvent.BackendFailed(2, "timed out"));
        run.pass(Duration.ofMinutes(10));

        assertThat(run.wanted()).isEmpty();
        assertThat(run.quarantined()).containsExactly(0, 1, 2);
        assertThat(run.told())
                .anyMatch(text -> text.contains("this node cannot reach any other backend"));
    }

    @Test
    void standbyThatNobodyCanGiveBackIsVotedOnAtOnce() {
        EngineRun withoutPcp = EngineRun.of(Backends.streaming("..").withoutPcp());
        withoutPcp.follows("uu", 0);
        withoutPcp.othersAnswer(false);
        withoutPcp.send(new BridgeEvent.BackendFailed(1, "connection refused"));
        withoutPcp.send(new BridgeEvent.BackendFailed(0, "connection refused"));
        withoutPcp.pass(Duration.ofSeconds(1));

        assertThat(withoutPcp.wanted()).containsExactly(detach(1, 0));
        assertThat(withoutPcp.quarantined()).containsExactly(0);
    }

    @Test
    void whoStaysSilentAfterABlackoutIsVotedOnLater() {
        run.follows("uuu", 0);
        run.seen("aaa", 0);
        run.othersAnswer(false);
        run.send(new BridgeEvent.BackendFailed(0, "timed out"));
        run.send(new BridgeEvent.BackendFailed(1, "timed out"));
        run.send(new BridgeEvent.BackendFailed(2, "timed out"));
        run.pass(Duration.ofMinutes(1));

        run.othersAnswer(true);
        run.send(new BridgeEvent.BackendHealthy(1));
        run.send(new BridgeEvent.BackendHealthy(2));
        run.send(new BridgeEvent.ResubmitQuarantined());
        assertThat(run.wanted()).isEmpty();
        run.pass(EngineLimits.AFTER_BLACKOUT);

        assertThat(run.wanted()).containsExactly(detach(0, FailoverRequest.UPDATE));
    }

    @Test
    void poolKeepsItsBackendsThroughABlackoutAndLosesOnlyTheOneThatStaysSilent() {
        run.follows("uuu", 0);
        run.seen("aaa", 0);
        run.othersAnswer(false);
        for (int id = 0; id < 3; id++) {
            run.send(new BridgeEvent.BackendFailed(id, "timed out"));
        }
        run.pass(Duration.ofMinutes(1));
        run.othersAnswer(true);
        run.send(new BridgeEvent.BackendHealthy(0));
        run.pass(Duration.ofSeconds(1));
        run.send(new BridgeEvent.BackendHealthy(1));
        run.pass(Duration.ofSeconds(1));
        assertThat(run.changes()).isEmpty();

        run.pass(EngineLimits.OTHERS_RETURN);

        assertThat(run.changes()).containsExactly(new PoolChange.Detach(2));
    }

    @Test
    void onlyBackendIsNeverGivenUp() {
        EngineRun alone = EngineRun.of(Backends.streaming("."));
        alone.leads("u", 0);
        alone.send(new BridgeEvent.BackendFailed(0, "connection refused"));
        alone.pass(Duration.ofSeconds(1));
        assertThat(alone.wanted()).isEmpty();
        assertThat(alone.quarantined()).containsExactly(0);

        alone.send(new BridgeEvent.BackendHealthy(0));

        assertThat(alone.quarantined()).isEmpty();
    }

    /// The primary dies while its standbys wait to follow it.
    @Test
    void onlyBackendIsVotedOnAsSoonAsAnotherCanTakeOver() {
        run.follows("dud", 1);
        run.seen("dad", 1);
        run.send(new BridgeEvent.BackendFailed(1, "connection refused"));
        run.pass(Duration.ofMinutes(1));
        assertThat(run.wanted()).isEmpty();
        assertThat(run.quarantined()).containsExactly(1);

        run.bookHeard("duw", 1);

        assertThat(run.wanted()).containsExactly(detach(1, FailoverRequest.UPDATE));
        assertThat(run.changes()).isEmpty();
    }

    @Test
    void poolGetsItsPrimaryBackFirstAfterABlackout() {
        run.follows("uuu", 0);
        run.seen("aaa", 0);
        run.othersAnswer(false);
        run.send(new BridgeEvent.BackendFailed(0, "timed out"));
        run.send(new BridgeEvent.BackendFailed(1, "timed out"));
        run.send(new BridgeEvent.BackendFailed(2, "timed out"));
        run.pass(Duration.ofSeconds(1));
        run.seen("pid 2", "ddd", 0);
        run.forget();

        run.send(new BridgeEvent.BackendHealthy(1));
        assertThat(run.changes()).isEmpty();
        run.send(new BridgeEvent.BackendHealthy(0));

        assertThat(run.changes()).containsExactly(new PoolChange.Attach(0));
    }

    /// The pool would search for its primary, and take no other order meanwhile. After a cut that primary may have been replaced.
    @Test
    void noStandbyIsAttachedInThePoolWhileItsPrimaryIsInQuarantine() {
        EngineRun cut = EngineRun.of(Backends.streaming("..."));
        cut.follows("uuu", 0);
        cut.seen("aaa", 0);
        cut.send(new BridgeEvent.HostSilent(1));
        cut.poolAnswers(true);
        cut.seen("ada", 0);
        cut.send(new BridgeEvent.BackendFailed(0, "no login"));
        cut.answer(FailoverResult.NO_QUORUM);
        cut.forget();

        cut.send(new BridgeEvent.BackendHealthy(1));
        assertThat(cut.changes()).isEmpty();

        cut.send(new BridgeEvent.BackendHealthy(0));
        assertThat(cut.changes()).containsExactly(new PoolChange.Attach(1));
    }
}
