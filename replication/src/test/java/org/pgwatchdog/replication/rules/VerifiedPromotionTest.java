package org.pgwatchdog.replication.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.replication.rules.Reports.after;
import static org.pgwatchdog.replication.rules.Reports.cutOff;
import static org.pgwatchdog.replication.rules.Reports.primary;
import static org.pgwatchdog.replication.rules.Reports.silent;
import static org.pgwatchdog.replication.rules.Reports.view;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.epoch.Choice;
import org.pgwatchdog.replication.epoch.Epoch;
import org.pgwatchdog.replication.epoch.FullCopy;
import org.pgwatchdog.replication.epoch.FullRecord;
import org.pgwatchdog.replication.rules.Report.State;
import org.pgwatchdog.replication.rules.Succession.Step;

/// The rules for positions and epochs, in situations that are hard to arrange with real servers.
final class VerifiedPromotionTest {
    private static final Succession.Wish AFTER_BACKEND_0 =
            new Succession.Wish(0, -1, false, Reports.NO_REPORT);

    private static final Map<Integer, String> NAMES = Map.of(0, "a", 1, "b", 2, "c");
    private static final FullRecord RECORD =
            FullRecord.of(ClusterRecord.NONE.writtenBy(0, 1, Set.of(1, 2))).withEpochs(true);
    private static final Report SUCCESSOR = Reports.synchronous("ANY 1 (a, c)", cutOff(1, 1, 200));

    private static FullRecord choose(Report successor, Report... reports) {
        return new Choice(RECORD, successor, List.of(reports), false, 0).record(NAMES);
    }

    @Test
    void noStandbyIsRecordedWhileAServerWithUnknownWalCouldConnect() {
        assertThat(
                        choose(SUCCESSOR, Report.unknown(0), SUCCESSOR, Report.unknown(2))
                                .base()
                                .standbys())
                .as("SAFETY")
                .isEmpty();
        assertThat(
                        choose(SUCCESSOR, Report.unknown(0), SUCCESSOR, cutOff(2, 1, 200))
                                .base()
                                .standbys())
                .containsExactly(0, 2);
    }

    /// Backend 0 can have followed the verified successor, which is lost before it has written the record, and is then chosen again.
    @Test
    void aRepeatedChoiceRemembersThatAFormerPrimaryMayHaveFollowed() {
        FullRecord record = choose(SUCCESSOR, Report.unknown(0), SUCCESSOR, cutOff(2, 1, 200));
        assertThat(record.epoch().exclusive()).isTrue();
        Epoch verified =
                record.epoch().verifiedBy(Reports.after(1, 200, Reports.primary(1, 2, 210)));
        record = record.with(record.base(), record.promotions().with(verified));
        Report again =
                Reports.after(1, 200, Reports.synchronous("ANY 1 (a, c)", cutOff(1, 2, 210)));

        for (int choice = 0; choice < 2; choice++) {
            record =
                    new Choice(
                                    record,
                                    again,
                                    List.of(Report.unknown(0), again, cutOff(2, 1, 200)),
                                    false,
                                    0)
                            .record(NAMES);
            assertThat(record.epoch().provesNoCommitOn(1)).as("SAFETY").isFalse();
            assertThat(record.epoch().exclusive()).as("SAFETY").isFalse();
        }
    }

    /// The record has never named backend 2, as after a site switchover or a forced quorum.
    @Test
    void aStandbyThatTheRecordDoesNotCoverIsRecordedOnlyWithAllWalOfTheSuccessor() {
        FullRecord record = FullRecord.of(ClusterRecord.NONE.writtenBy(0, 1, Set.of()));
        Report successor = Reports.synchronous("ANY 1 (c)", cutOff(1, 1, 200));
        LongFunction<Set<Integer>> standbysWith =
                lsn ->
                        new Choice(
                                        record,
                                        successor,
                                        List.of(successor, cutOff(2, 1, lsn)),
                                        false,
                                        0)
                                .record(Map.of(1, "b", 2, "c"))
                                .base()
                                .standbys();

        assertThat(standbysWith.apply(199)).as("SAFETY").isEmpty();
        assertThat(standbysWith.apply(200)).containsExactly(2);
    }

    private static Step next(FullRecord record, Report... reports) {
        Succession succession = succession(record, AFTER_BACKEND_0);
        Step step = succession.next(Succession.PATIENCE, view(-1, 2), List.of(reports));
        return step instanceof Step.CutOff
                ? succession.next(Succession.PATIENCE, view(-1, 2), List.of(reports))
                : step;
    }

    /// Backend 2 still names the lost primary as its source, so only the record shows the first promotion.
    @Test
    void aSilentSuccessorIsDetachedBeforeItIsReplaced() {
        FullRecord chosen = choose(SUCCESSOR, cutOff(0, 1, 200), SUCCESSOR, cutOff(2, 1, 200));
        Succession succession = succession(chosen, AFTER_BACKEND_0);
        Step _ =
                succession.next(
                        Duration.ZERO,
                        view(0, 0, 1, 2),
                        List.of(cutOff(0, 1, 200), silent(1), Reports.waiting(2, 1, 200, 0)));
        List<Report> reports = List.of(cutOff(0, 1, 200), silent(1), cutOff(2, 1, 200));

        assertThat(succession.next(Succession.PATIENCE, view(0, 0, 1, 2), reports))
                .isInstanceOf(Step.Wait.class);
        assertThat(succession.next(Succession.PATIENCE, view(0, 0, 2), reports))
                .isEqualTo(new Step.Promote(2));
    }

    private static Step nextWithAllAttached(
            FullRecord record, Succession.Wish wish, Report... reports) {
        return succession(record, wish)
                .next(Succession.PATIENCE, view(-1, 0, 1, 2), List.of(reports));
    }

    private static Succession succession(FullRecord record, Succession.Wish wish) {
        var succession = new Succession(NAMES, wish);
        succession.recordIs(record.base());
        succession.promotionsAre(record.promotions());
        return succession;
    }

    /// Backend 0 has replaced backend 1, and has committed alone. A new leader repeats that failover after a restart of backend 0.
    @Test
    void aRepeatedFailoverNeedsOnlyTheRecordedPrimary() {
        FullRecord record = FullRecord.of(ClusterRecord.NONE.writtenBy(0, 2, Set.of()));
        var wish = new Succession.Wish(1, -1, false, Reports.NO_REPORT);
        Report recorded = Reports.synchronous("ANY 1 (b, c)", after(1, 200, cutOff(0, 2, 300)));
        Report starting = cutOff(1, 1, 210).with(Report.State.STARTING);

        assertThat(nextWithAllAttached(record, wish, recorded, starting, silent(2)))
                .isEqualTo(new Step.Promote(0));
        assertThat(nextWithAllAttached(record, wish, recorded, silent(1), silent(2)))
                .as("SAFETY: backend 1 may have been promoted by hand")
                .isInstanceOf(Step.Wait.class);
    }

    /// Backend 1 was frozen after its promotion to timeline 2, and backend 0 has replaced it. An outdated status names backend 1.
    @Test
    void aLostPrimaryOnATimelineBeforeTheRecordedOneBlocksNoFailover() {
        FullRecord record = FullRecord.of(ClusterRecord.NONE.writtenBy(0, 3, Set.of()));
        Report recorded = after(1, 200, Reports.synchronous("ANY 1 (b)", cutOff(0, 3, 300)));
        IntFunction<Step> stepAfter =
                timeline -> {
                    Report last = Reports.synchronous("ANY 1 (a)", primary(1, timeline, 210));
                    var wish = new Succession.Wish(1, -1, false, after(1, 200, last));
                    return nextWithAllAttached(record, wish, recorded, silent(1));
                };

        assertThat(stepAfter.apply(2)).isEqualTo(new Step.Promote(0));
        assertThat(stepAfter.apply(4)).as("SAFETY").isInstanceOf(Step.Wait.class);
    }

    @Test
    void aSuccessorNoLongerCountsAsDetachedByAnOperator() {
        ClusterRecord record = RECORD.base().withDetached(1, true).withDetached(2, true);

        assertThat(record.promoting(SUCCESSOR, NAMES).detached()).containsExactly(2);
    }

    /// After a power failure, no node remembers the primary. Backend 1 has its later commits, but is detached or still starting.
    @Test
    void theVerifiedTimelineShowsThatAStandbyWasPromotedByMistake() {
        var wish = new Succession.Wish(-1, -1, false, Reports.NO_REPORT);
        Report stray = after(1, 100, Reports.waiting(2, 2, 110, 0));
        for (Report other : List.of(cutOff(1, 1, 200), cutOff(1, 1, 200).with(State.STARTING))) {
            var succession = new Succession(NAMES, wish);
            succession.recordIs(RECORD.base());
            succession.promotionsAre(RECORD.promotions());
            Step _ = succession.next(Duration.ZERO, view(-1, 2), List.of(silent(0), other, stray));
            List<Report> reports = List.of(silent(0), other, after(1, 100, cutOff(2, 2, 110)));

            assertThat(succession.next(Succession.PATIENCE, view(-1, 2), reports))
                    .as("SAFETY")
                    .isInstanceOf(other.is(State.STANDBY) ? Step.Attach.class : Step.Wait.class);
        }
    }

    /// An earlier attempt has disconnected backend 1. After a restart, SQL would show its WAL only up to a damaged record.
    @Test
    void aStandbyWithoutItsNodeIsNotComparedThroughSql() {
        Report read = cutOff(1, 1, 150);
        Report unread = read.with(read.details().with(Details.Flag.NODE_UNREACHABLE));

        assertThat(next(RECORD, silent(0), read, cutOff(2, 1, 160))).isEqualTo(new Step.Promote(2));
        assertThat(next(RECORD, silent(0), unread, cutOff(2, 1, 160)))
                .as("SAFETY")
                .isInstanceOfSatisfying(
                        Step.Wait.class,
                        wait -> assertThat(wait.reason()).contains("pgwatchdog does not answer"));
    }

    @Test
    void aStandbyWhoseWalWasNotReadIsNotDismissedForItsTimeline() {
        FullRecord record = FullRecord.of(ClusterRecord.NONE.writtenBy(0, 2, Set.of(1, 2)));
        Report other = after(1, 100, cutOff(2, 2, 150));

        assertThat(next(record, silent(0), cutOff(1, 1, 50), other)).isEqualTo(new Step.Promote(2));
        assertThat(
                        next(
                                record,
                                silent(0),
                                cutOff(1, 1, 50).withoutSource(Report.Activity.BUSY),
                                other))
                .isInstanceOf(Step.Wait.class);
    }

    @Test
    void aReplacementMustReachThePositionOfTheLostSuccessor() {
        FullRecord chosen = choose(SUCCESSOR, silent(0), SUCCESSOR, cutOff(2, 1, 150));

        assertThat(next(chosen, cutOff(0, 1, 150), silent(1), cutOff(2, 1, 150)))
                .asString()
                .contains("lacks some of that WAL");
        assertThat(next(chosen, cutOff(0, 1, 200), silent(1), cutOff(2, 1, 200)))
                .isEqualTo(new Step.Promote(2));
    }

    @Test
    void walThatNoSynchronousStandbyHadIsNotRequired() {
        Report former = cutOff(0, 1, 300);

        assertThat(choose(former, former, SUCCESSOR, cutOff(2, 1, 150)).epoch().required().offset())
                .isEqualTo(200);
        assertThat(choose(former, former, SUCCESSOR, silent(2)).epoch().required().offset())
                .isEqualTo(300);
    }

    @Test
    void aSuccessorIsDiscardedOnlyIfItCannotHaveAcknowledgedACommit() {
        Report other = cutOff(2, 1, 200);
        Report[] later = {silent(0), after(1, 100, cutOff(1, 2, 120)), other};
        Report asynchronous = cutOff(1, 1, 200);

        assertThat(next(choose(SUCCESSOR, silent(0), SUCCESSOR, other), later))
                .isEqualTo(new Step.Promote(2));
        assertThat(next(choose(SUCCESSOR, cutOff(0, 1, 200), SUCCESSOR, silent(2)), later))
                .as("a standby could connect")
                .isInstanceOf(Step.Wait.class);
        assertThat(next(choose(asynchronous, silent(0), asynchronous, other), later))
                .as("its commits did not wait")
                .isInstanceOf(Step.Wait.class);
    }

    @Test
    void anEmptyFormerPrimaryIsNotNeededIfNoServerCanHaveCommittedSinceTheChoice() {
        Report empty = Report.of(0, Report.State.EMPTY);
        Report other = cutOff(2, 1, 200);
        FullCopy copy =
                FullCopy.proposal(
                        new RecordCopy.Ballot(1, 1), choose(SUCCESSOR, empty, SUCCESSOR, other));
        FullRecord chosen = FullCopy.parse(copy.format()).orElseThrow().record();

        assertThat(next(chosen, empty, silent(1), other)).isEqualTo(new Step.Promote(2));
        assertThat(next(chosen, empty, silent(1), cutOff(2, 1, 199))).isInstanceOf(Step.Wait.class);
        assertThat(
                        next(
                                chosen.verifiedBy(after(1, 200, primary(1, 2, 900))),
                                empty,
                                silent(1),
                                other))
                .as("standbys could follow the successor")
                .isInstanceOf(Step.Wait.class);
        assertThat(next(choose(SUCCESSOR, silent(0), SUCCESSOR, other), empty, silent(1), other))
                .as("the former primary could have resumed")
                .isInstanceOf(Step.Wait.class);
    }

    /// The leader was frozen during its failover. Meanwhile, the successor committed with backend 2, and was lost.
    @Test
    void aStandbyOnTheVerifiedTimelineIsNotTakenForAStray() {
        var succession =
                new Succession(NAMES, new Succession.Wish(0, -1, false, primary(0, 1, 210)));
        Step _ =
                succession.next(
                        Duration.ZERO,
                        view(0, 0, 1, 2),
                        List.of(silent(0), SUCCESSOR, Reports.waiting(2, 1, 200, 0)));
        FullRecord later =
                choose(SUCCESSOR, silent(0), SUCCESSOR, cutOff(2, 1, 200))
                        .verifiedBy(after(1, 200, primary(1, 2, 300)));
        succession.recordIs(later.base().writtenBy(1, 2, Set.of(2)));
        succession.promotionsAre(later.promotions());

        assertThat(
                        succession.next(
                                Succession.PATIENCE,
                                view(-1, 0, 2),
                                List.of(
                                        cutOff(0, 1, 210),
                                        silent(1),
                                        after(1, 200, cutOff(2, 2, 300)))))
                .as("SAFETY")
                .isEqualTo(new Step.Promote(2));
    }

    @Test
    void aReplacedSuccessorThatWasToldToFetchWalMayConfirmTheFirstCommits() {
        Report former = Reports.synchronous("ANY 1 (b, c)", cutOff(0, 1, 300));
        List<Report> reports = List.of(former, silent(1), cutOff(2, 1, 200));
        FullRecord chosen = choose(SUCCESSOR, silent(0), SUCCESSOR, cutOff(2, 1, 200));
        String stored =
                FullCopy.proposal(new RecordCopy.Ballot(1, 1), chosen.beforeCatchUpOf(SUCCESSOR, 0))
                        .format();
        FullRecord redirected = FullCopy.parse(stored).orElseThrow().record();

        assertThat(
                        new Choice(chosen, former, reports, false, 0)
                                .record(NAMES)
                                .epoch()
                                .provesNoCommitOn(0))
                .isTrue();
        assertThat(
                        new Choice(redirected, former, reports, false, 0)
                                .record(NAMES)
                                .epoch()
                                .provesNoCommitOn(0))
                .as("SAFETY")
                .isFalse();
    }

    @Test
    void walFromACatchUpDoesNotCountAsConfirmed() {
        FullRecord chosen = choose(SUCCESSOR, silent(0), SUCCESSOR, cutOff(2, 1, 150));
        Report further = cutOff(2, 1, 210);

        assertThat(
                        chosen.beforeCatchUpOf(cutOff(2, 1, 150), 0)
                                .promotions()
                                .mayHaveConfirmed(further))
                .isFalse();
        assertThat(chosen.beforeCatchUpOf(further, 0).promotions().mayHaveConfirmed(further))
                .as("it has received WAL since the choice")
                .isTrue();
    }

    @Test
    void onlyASwitchPointAtTheRequiredPositionIsStored() {
        FullRecord chosen = choose(SUCCESSOR, silent(0), SUCCESSOR, cutOff(2, 1, 150));

        assertThat(chosen.verifiedBy(after(1, 199, primary(1, 2, 900)))).isEqualTo(chosen);
        assertThat(chosen.verifiedBy(after(1, 200, primary(2, 2, 900)))).isEqualTo(chosen);
        assertThat(chosen.verifiedBy(after(1, 200, primary(1, 2, 900))).epoch().start())
                .isEqualTo(new WalPosition(2, 200));
    }

    @Test
    void aTwinWithoutAnEpochIsStillRecognizedAfterTheNextChoice() {
        ClusterRecord record =
                ClusterRecord.NONE
                        .writtenBy(0, 2, Set.of(2))
                        .with(new WalBound("7", new WalPosition(2, 150), 0), Set.of())
                        .promoting(cutOff(2, 2, 150), NAMES);

        assertThat(Rollback.isLateSuccessor(record, primary(1, 2, 900))).isTrue();
        assertThat(Rollback.isLateSuccessor(record, primary(0, 2, 900))).isFalse();
    }

    @Test
    void anUnrecordedPrimaryResumesOnlyIfItsFilesShowALaterTimeline() {
        ClusterRecord withoutBound = ClusterRecord.NONE.writtenBy(1, 2, Set.of());

        assertThat(Rollback.mayBeLaterPrimary(withoutBound, silent(0), NAMES)).isFalse();
        assertThat(Rollback.mayBeLaterPrimary(withoutBound, primary(0, 1, 100), NAMES)).isFalse();
        assertThat(
                        Rollback.mayBeLaterPrimary(
                                withoutBound, after(2, 50, primary(0, 3, 100)), NAMES))
                .isTrue();
    }
}
