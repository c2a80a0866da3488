package org.pgwatchdog.replication.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.replication.rules.Reports.after;
import static org.pgwatchdog.replication.rules.Reports.cutOff;
import static org.pgwatchdog.replication.rules.Reports.flagged;
import static org.pgwatchdog.replication.rules.Reports.silent;
import static org.pgwatchdog.replication.rules.Reports.view;
import static org.pgwatchdog.replication.rules.Reports.waiting;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.epoch.Epoch;
import org.pgwatchdog.replication.epoch.FullRecord;
import org.pgwatchdog.replication.report.Circumstances;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.Succession.Step;

/// Failovers after all nodes have restarted. Backend 0 is the recorded primary. Backend 1 has begun timeline 2 without the last WAL of backend 0.
final class UnobservedPromotionTest {
    private static final Map<Integer, String> NAMES = Map.of(0, "a", 1, "b", 2, "c");
    private static final FullRecord RECORD =
            FullRecord.of(ClusterRecord.NONE.writtenBy(0, 1, Set.of(1, 2))).withEpochs(true);
    private static final Report FORMER = cutOff(0, 1, 500);
    private static final Report PROMOTED = flagged(Flag.ISOLATED, after(1, 300, cutOff(1, 2, 900)));
    private static final Report FOLLOWER = after(1, 300, waiting(2, 2, 900, 1));
    private static final Report BEHIND = cutOff(2, 1, 300);

    private static Step next(int lost, Report... reports) {
        return next(new Succession.Wish(lost, -1, false, Reports.NO_REPORT), reports);
    }

    private static Step next(Succession.Wish wish, Report... reports) {
        var succession = new Succession(NAMES, wish);
        succession.recordIs(RECORD.base());
        succession.promotionsAre(RECORD.promotions());
        return succession.next(Succession.PATIENCE, view(wish.lost(), 0, 1, 2), List.of(reports));
    }

    private static void assertWaitsFor(int backend, Step step) {
        assertThat(step)
                .as("SAFETY")
                .isInstanceOfSatisfying(
                        Step.Wait.class,
                        it ->
                                assertThat(it.reason())
                                        .startsWith("backend " + backend + " is on a timeline")
                                        .contains("--force --to"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, -1})
    void theOperatorMustChooseBetweenTheTimelines(int lost) {
        assertWaitsFor(1, next(lost, FORMER, PROMOTED, FOLLOWER));
        assertWaitsFor(1, next(lost, FORMER, PROMOTED, BEHIND));
        assertWaitsFor(2, next(lost, FORMER, silent(1), FOLLOWER));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void eitherTimelineCanBeChosen(int chosen) {
        var wish = new Succession.Wish(-1, chosen, true, Reports.NO_REPORT);

        assertThat(next(wish, FORMER, PROMOTED, BEHIND)).isEqualTo(new Step.Promote(chosen));
    }

    @Test
    void acceptingALossDoesNotChooseATimeline() {
        var wish = new Succession.Wish(-1, -1, true, Reports.NO_REPORT);

        assertWaitsFor(1, next(wish, FORMER, PROMOTED, BEHIND));
    }

    /// Without a record, backend 1 was lost just after its promotion, and backend 0 replaced it on timeline 3.
    @Test
    void aTimelineThatAFailoverHasAbandonedIsNotWaitedFor() {
        Report last = after(1, 300, Reports.primary(0, 3, 700));
        var succession = new Succession(NAMES, new Succession.Wish(0, -1, false, last));
        Circumstances afterLostQuorum = Reports.afterMissedWrites(last, ClusterRecord.NONE);
        List<Report> reports = List.of(silent(0), PROMOTED, after(1, 300, cutOff(2, 3, 700)));

        assertThat(succession.decide(Succession.PATIENCE, view(0, 2), reports, afterLostQuorum))
                .isEqualTo(new Step.Promote(2));
    }

    /// A failover has verified timeline 3 of backend 0, which was lost before it wrote the record.
    @Test
    void aTimelineBeforeTheVerifiedOneIsNotWaitedFor() {
        var verified =
                new Epoch(2, 0, new WalPosition(1, 300), true, true, true, new WalPosition(3, 500));
        var succession =
                new Succession(NAMES, new Succession.Wish(-1, -1, false, Reports.NO_REPORT));
        succession.recordIs(RECORD.base());
        succession.promotionsAre(RECORD.promotions().with(verified));
        List<Report> reports =
                List.of(
                        after(1, 500, cutOff(0, 3, 700)),
                        PROMOTED,
                        after(1, 500, cutOff(2, 3, 700)));

        assertThat(succession.next(Succession.PATIENCE, view(-1, 0, 2), reports))
                .isInstanceOf(Step.Promote.class)
                .isNotEqualTo(new Step.Promote(1));
    }

    @Test
    void aServerThatAnOperatorHasMadeAStandbyAgainIsNotWaitedFor() {
        Report takenBack = after(1, 300, waiting(1, 2, 900, 0));

        assertThat(next(-1, FORMER, takenBack, BEHIND)).isEqualTo(new Step.Promote(0));
    }

    @Test
    void aMistakeThatItsNodeRemembersNeedsNoOperator() {
        Report mistaken = flagged(Flag.PROMOTED_BY_MISTAKE, PROMOTED);

        assertThat(next(-1, FORMER, mistaken, FOLLOWER)).isEqualTo(new Step.Promote(0));
    }
}
