package org.pgwatchdog.replication.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.replication.rules.Reports.after;
import static org.pgwatchdog.replication.rules.Reports.cutOff;
import static org.pgwatchdog.replication.rules.Reports.primary;
import static org.pgwatchdog.replication.rules.Reports.silent;
import static org.pgwatchdog.replication.rules.Reports.streaming;
import static org.pgwatchdog.replication.rules.Reports.view;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.epoch.Choice;
import org.pgwatchdog.replication.epoch.FullRecord;
import org.pgwatchdog.replication.rules.Succession.Step;

/// The rules that depend on format 2 of the cluster record.
final class WalBoundTest {
    private static final Map<Integer, String> NAMES =
            Map.of(0, "a", 1, "b", 2, "c", 3, "d", 4, "e");

    /// One standby has confirmed LSN 500, and all have reached LSN 300.
    private static final WalBound BOUND = new WalBound("7", new WalPosition(1, 500), 300);

    private static ClusterRecord record(int confirmations, Integer... standbys) {
        return new ClusterRecord(
                9, 0, 1, Set.of(standbys), Set.of(), Set.of(), confirmations, BOUND, Set.of());
    }

    private static Step failOver(ClusterRecord record, boolean forced, Report... reports) {
        var succession =
                new Succession(NAMES, new Succession.Wish(0, -1, forced, Reports.NO_REPORT));
        succession.recordIs(record);
        Integer[] answering =
                Stream.of(reports)
                        .filter(Report::answers)
                        .map(Report::backend)
                        .toArray(Integer[]::new);
        return succession.next(Succession.PATIENCE, view(-1, answering), List.of(reports));
    }

    private static void assertWaits(Step step, String reason) {
        assertThat(step)
                .isInstanceOfSatisfying(
                        Step.Wait.class, wait -> assertThat(wait.reason()).contains(reason));
    }

    @Test
    void restoredPrimaryDoesNotStandInForAMissingStandby() {
        assertWaits(
                failOver(record(1, 1), false, cutOff(0, 1, 499), silent(1), cutOff(2, 1, 500)),
                "backend 1, which does not answer");
        assertThat(failOver(record(1, 1), false, cutOff(0, 1, 500), silent(1), cutOff(2, 1, 500)))
                .isEqualTo(new Step.Promote(2));
    }

    @Test
    void restoredStandbyDoesNotCountButALaggingOneDoes() {
        assertWaits(
                failOver(record(1, 1, 2), false, silent(0), cutOff(1, 1, 299), cutOff(2, 1, 600)),
                "backend 1, which was set back");
        assertThat(
                        failOver(
                                record(1, 1, 2),
                                false,
                                silent(0),
                                cutOff(1, 1, 300),
                                cutOff(2, 1, 600)))
                .isEqualTo(new Step.Promote(2));
    }

    @Test
    void onlyForcePromotesAServerBelowTheBoundAndResetsIt() {
        Report standby = cutOff(1, 1, 400);

        assertWaits(
                failOver(record(1, 1), false, silent(0), standby), "acknowledged up to 1:0/1F4");
        assertThat(failOver(record(1, 1), true, silent(0), standby)).isEqualTo(new Step.Promote(1));
        assertThat(record(1, 1).promoting(standby, NAMES).bound()).isEqualTo(WalBound.NONE);
        assertThat(record(1, 1).promoting(cutOff(1, 1, 500), NAMES).bound().confirmed())
                .isEqualTo(BOUND.confirmed());
    }

    @Test
    void primaryIsSupersededOnlyByTheRecordedOneOnTheSameOrALaterTimeline() {
        String system = primary(1, 1, 900).systemId();
        var later = new WalPosition(2, 500);
        ClusterRecord record =
                new ClusterRecord(9, 0, 2, Set.of(1), Set.of())
                        .with(new WalBound(system, later, 0), Set.of());

        assertThat(Rollback.isSuperseded(record, primary(1, 1, 900))).isTrue();
        assertThat(Rollback.isSuperseded(record, streaming(1, 2, 100, 0))).as("standby").isFalse();
        assertThat(Rollback.isSuperseded(record, primary(1, 2, 100)))
                .as("same timeline ID")
                .isTrue();
        assertThat(Rollback.isSuperseded(record, primary(1, 3, 900)))
                .as("promoted later")
                .isFalse();
        assertThat(Rollback.isSuperseded(record, primary(0, 1, 900))).as("recorded").isFalse();
        assertThat(
                        Rollback.isSuperseded(
                                record.with(new WalBound("other", later, 0), Set.of()),
                                primary(1, 1, 900)))
                .as("after a major upgrade")
                .isFalse();
    }

    @Test
    void twoConfirmationsPermitOneMissingStandby() {
        Report[] reports = {
            silent(0), silent(1), cutOff(2, 1, 600), cutOff(3, 1, 500), cutOff(4, 1, 500)
        };

        assertThat(failOver(record(2, 1, 2, 3, 4), false, reports)).isEqualTo(new Step.Promote(2));
        assertWaits(failOver(record(1, 1, 2, 3, 4), false, reports), "backend 1");
        reports[4] = silent(4);
        assertWaits(failOver(record(2, 1, 2, 3, 4), false, reports), "and on backend 4");
    }

    @Test
    void laterTimelineReachesTheBoundOnlyIfItBranchedOffAfterIt() {
        assertThat(BOUND.isReachedBy(after(1, 500, primary(0, 2, 900)))).isTrue();
        assertThat(BOUND.isReachedBy(after(1, 499, primary(0, 2, 900)))).isFalse();
    }

    @Test
    void recoveryAndUpgradeResetTheBoundOnlyInMaintenanceMode() {
        Report recovered = after(1, 200, primary(0, 2, 250));
        Report upgraded =
                new Report(
                        0,
                        Report.State.PRIMARY,
                        "8",
                        new WalPosition(1, 900),
                        Report.Server.UNKNOWN,
                        Trouble.NONE);
        ClusterRecord record = record(1, 1, 2);

        for (Report server : List.of(recovered, upgraded)) {
            assertThat(Rollback.review(record, server, false, NAMES)).isEqualTo(record);
            assertThat(Rollback.review(record, server, true, NAMES).bound())
                    .isEqualTo(WalBound.NONE);
        }
        assertThat(Rollback.review(record, primary(0, 1, 499), true, NAMES).forked())
                .containsExactly(0);
    }

    @Test
    void serverWithAcknowledgedCommitsIsRewoundOnlyAfterTheLossWasAccepted() {
        Report promoted = after(1, 400, primary(1, 2, 450));
        var history = new WalHistory(promoted.details().history(), 0);
        var upkeep = new Upkeep(0, new Upkeep.Means("a", true, true));

        upkeep.compareWith(record(1, 1, 2));
        assertThat(upkeep.next(Duration.ZERO, view(1, 1), cutOff(0, 1, 500), promoted, history))
                .isEqualTo(Upkeep.Step.REST);
        assertThat(upkeep.trouble().code()).isEqualTo(Trouble.Code.HAS_LOST_COMMITS);

        upkeep.compareWith(record(1, 1, 2).accepting(promoted, NAMES));
        assertThat(upkeep.next(Duration.ZERO, view(1, 1), cutOff(0, 1, 500), promoted, history))
                .isEqualTo(Upkeep.Step.REWIND);
    }

    @Test
    void timelineOfALostSuccessorIsNotUsedAgain() {
        ClusterRecord promoting = record(1, 1, 2).promoting(cutOff(1, 1, 500), NAMES);

        assertThat(promoting.highestTimelineBesides(1)).isEqualTo(1);
        assertThat(promoting.highestTimelineBesides(2)).isEqualTo(2);
    }

    /// After a power failure, backend 0 is promoted again, so the record lists no replaced server.
    @Test
    void timelineOfAPrimaryThatWasPromotedAgainIsNotUsedAgain() {
        Report successor = cutOff(0, 1, 500);
        for (boolean epochs : List.of(false, true)) {
            FullRecord before = FullRecord.of(record(1, 1, 2)).withEpochs(epochs);
            FullRecord chosen =
                    new Choice(before, successor, List.of(successor), false, 0).record(NAMES);

            assertThat(before.highestTimelineBesides(1)).isEqualTo(1);
            assertThat(chosen.highestTimelineBesides(0)).isEqualTo(1);
            assertThat(chosen.highestTimelineBesides(1)).as("SAFETY").isEqualTo(2);
        }
    }

    /// Backend 1 was lost after its promotion to timeline 2. Backend 2 has confirmed commits of backend 0 on timeline 3.
    @Test
    void anOutdatedStatusDoesNotFavorAnAbandonedTimeline() {
        List<Report> reports =
                List.of(
                        silent(0),
                        after(1, 500, cutOff(1, 2, 900)),
                        after(1, 500, cutOff(2, 3, 600)));
        var succession =
                new Succession(NAMES, new Succession.Wish(-1, -1, false, Reports.NO_REPORT));

        succession.recordIs(record(1, 1, 2).writtenBy(0, 3, Set.of(1, 2)));
        assertThat(succession.next(Succession.PATIENCE, view(-1, 1), reports))
                .as("SAFETY: the recorded timeline continues")
                .isEqualTo(new Step.Attach(2));

        succession.recordIs(
                new ClusterRecord(9, 0, 1, Set.of(1, 2), Set.of(1)).with(BOUND, Set.of()));
        assertThat(succession.next(Succession.PATIENCE, view(-1, 1), reports))
                .isEqualTo(new Step.Attach(2));

        succession.recordIs(
                new ClusterRecord(9, 0, 1, Set.of(1, 2), Set.of(2)).with(BOUND, Set.of()));
        assertWaits(succession.next(Succession.PATIENCE, view(-1, 1), reports), "have diverged");
    }

    @Test
    void theRecordedPrimaryIsNotJudgedByThePrimaryOfAnOutdatedStatus() {
        var succession =
                new Succession(
                        NAMES,
                        new Succession.Wish(1, -1, false, after(1, 500, primary(1, 2, 600))));
        succession.recordIs(record(1).writtenBy(0, 3, Set.of()));
        List<Report> reports =
                List.of(after(1, 500, cutOff(0, 3, 900)), after(1, 500, cutOff(1, 2, 600)));

        assertThat(succession.next(Succession.PATIENCE, view(-1), reports))
                .isEqualTo(new Step.Attach(0));
    }

    /// Only backend 2 has the commits of timeline 2, although its own timeline was abandoned.
    @Test
    void aLostSuccessorCountsIfTheOtherStandbyHasMissedATimeline() {
        Details history =
                cutOff(2, 3, 900)
                        .details()
                        .withHistory(List.of(new WalPosition(1, 500), new WalPosition(2, 800)));
        var succession =
                new Succession(
                        NAMES, new Succession.Wish(0, -1, false, primary(0, 4, 900).with(history)));
        succession.recordIs(record(1, 1, 2).writtenBy(0, 4, Set.of(1, 2)));
        List<Report> reports =
                List.of(silent(0), cutOff(1, 1, 500), cutOff(2, 3, 900).with(history));

        assertWaits(
                succession.next(Succession.PATIENCE, view(-1, 1), reports),
                "only on the synchronous standby backend 2");
    }

    @Test
    void aReplacedPrimaryBecomesAStandbyIfItsSuccessorIsLost() {
        var succession =
                new Succession(NAMES, new Succession.Wish(0, -1, false, Reports.NO_REPORT));
        succession.recordIs(record(1, 1, 2).writtenBy(0, 2, Set.of(1, 2)));
        List<Report> reports = List.of(silent(0), primary(1, 1, 600), cutOff(2, 1, 500));

        assertThat(succession.next(Succession.PATIENCE, view(-1, 2), reports))
                .isEqualTo(new Step.Demote(1));
    }

    @Test
    void format2ExtendsFormat1AndSurvivesItsRepetition() {
        RecordCopy whole =
                RecordCopy.proposal(
                        new RecordCopy.Ballot(4, 5), record(2, 1, 2).with(BOUND, Set.of(3)));
        String format1 = "p=4-5.a=4-5.v=9.primary=0.tli=1.standbys=1,2.replaced=.detached=";

        assertThat(whole.inFormat1().format()).isEqualTo(format1);
        assertThat(whole.format()).isEqualTo(format1 + ".count=2.forked=3.wal=7,1,500,300");
        assertThat(RecordCopy.parse(format1)).contains(whole.inFormat1());
        assertThat(RecordCopy.parse(whole.format())).contains(whole);
        assertThat(whole.after(whole.inFormat1())).isEqualTo(whole);
        assertThat(RecordCopy.latest(List.of(whole.inFormat1(), whole), 3)).contains(whole);
    }
}
