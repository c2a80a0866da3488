package org.pgwatchdog.replication.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.replication.rules.Reports.after;
import static org.pgwatchdog.replication.rules.Reports.cutOff;
import static org.pgwatchdog.replication.rules.Reports.down;
import static org.pgwatchdog.replication.rules.Reports.flagged;
import static org.pgwatchdog.replication.rules.Reports.ofOtherDatabase;
import static org.pgwatchdog.replication.rules.Reports.primary;
import static org.pgwatchdog.replication.rules.Reports.silent;
import static org.pgwatchdog.replication.rules.Reports.synchronous;
import static org.pgwatchdog.replication.rules.Reports.view;
import static org.pgwatchdog.replication.rules.Reports.waiting;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.report.WalEnd;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.Report.State;
import org.pgwatchdog.replication.rules.Succession.Step;

/// A failover waits while an acknowledged commit may be missing. Backend 0 is the lost primary.
final class MissingCommitTest {
    private static final Map<Integer, String> NAMES = Map.of(0, "s0", 1, "s1", 2, "s2");
    private static final String ANY = "ANY 1 (s1, s2)";
    private static final WalBound BOUND = new WalBound("7", new WalPosition(1, 450), 0);
    private static final ClusterRecord ALONE = new ClusterRecord(3, 0, 1, Set.of(), Set.of());
    private static final ClusterRecord CONFIRMED =
            new ClusterRecord(3, 0, 1, Set.of(1, 2), Set.of());

    private ClusterView view = view(0, 0, 1, 2);
    private Succession succession = failover(0, false);

    @Test
    void aPrimaryThatHasCommittedAloneIsAwaited() {
        succession.recordIs(ALONE);

        assertWaits(
                "backend 0 has no synchronous standby",
                silent(0),
                cutOff(1, 1, 500),
                cutOff(2, 1, 500));
    }

    @Test
    void suchAPrimaryIsNotPromotedAgainAfterARestoreOrWithDamagedWal() {
        view = view(-1, 0, 1);
        succession.recordIs(ALONE.with(BOUND, Set.of()));

        assertWaits("was set back to an earlier state", cutOff(0, 1, 400), cutOff(1, 1, 300));
        assertWaits(
                "may exist only on backend 0", damaged(cutOff(0, 1, 460), 500), cutOff(1, 1, 300));
    }

    @Test
    void damagedWalOfThePrimaryDoesNotMatterIfAStandbyHasAllOfIt() {
        succession.recordIs(ALONE.with(BOUND, Set.of()));

        assertThat(next(damaged(cutOff(0, 1, 400), 500), cutOff(1, 1, 500)))
                .isEqualTo(new Step.Promote(1));
        assertWaits(
                "may exist only on backend 0", damaged(cutOff(0, 1, 400), 440), cutOff(1, 1, 500));
    }

    @Test
    void aRecordThatCannotBeReadIsAwaited() {
        succession.recordIs(ClusterRecord.UNKNOWN);

        assertWaits("to read the cluster record", silent(0), cutOff(1, 1, 500), cutOff(2, 1, 500));
        assertThat(ClusterRecord.UNKNOWN.permitsResuming(0)).as("SAFETY").isFalse();
    }

    @Test
    void onlyTheRecordedPrimaryMayResume() {
        assertThat(CONFIRMED.permitsResuming(1)).as("SAFETY").isFalse();
        assertThat(CONFIRMED.permitsResuming(0)).isTrue();
        assertThat(ClusterRecord.NONE.permitsResuming(1)).isTrue();
    }

    @Test
    void aDetachedPrimaryBelowTheBoundIsAttachedOnlyByForce() {
        view = view(-1, 2);
        Report[] reports = {primary(0, 1, 400), silent(1), silent(2)};
        succession = failover(-1, false);
        succession.recordIs(CONFIRMED.with(BOUND, Set.of()));
        assertWaits("lacks commits that were acknowledged", reports);

        succession = failover(-1, true);
        succession.recordIs(CONFIRMED.with(BOUND, Set.of()));
        assertThat(next(reports)).isEqualTo(new Step.Attach(0));
    }

    @Test
    void withoutARecordADetachedPrimaryWaitsForEverySilentServer() {
        view = view(-1, 2);
        succession = failover(-1, false);

        assertWaits(
                "may be a more recent primary", primary(0, 1, 500), silent(1), cutOff(2, 1, 500));
        assertThat(next(primary(0, 1, 500), cutOff(1, 1, 500), cutOff(2, 1, 500)))
                .isEqualTo(new Step.Attach(0));
    }

    /// It ignores the order to disconnect, and would confirm commits again if the primary came back.
    @Test
    void aStandbyThatIgnoresReloadsIsComparedOnlyWhenThePrimaryIsKnownToBeDown() {
        Report reconnecting = flagged(Flag.RELOAD_FAILS, synchronous(ANY, waiting(2, 1, 400, 0)));
        assertThat(next(silent(0), cutOff(1, 1, 500), reconnecting))
                .isEqualTo(new Step.CutOff(List.of(2)));
        assertWaits("only on backend 2", silent(0), cutOff(1, 1, 500), reconnecting);

        Report stopped = down(0, State.STOPPED, 1, 500);
        assertThat(next(stopped, cutOff(1, 1, 500), reconnecting))
                .isEqualTo(new Step.CutOff(List.of(2)));
        assertThat(next(stopped, cutOff(1, 1, 500), reconnecting)).isEqualTo(new Step.Promote(1));
    }

    /// Backend 1 was promoted before, and backend 2 has stayed on the timeline of the lost primary.
    @Test
    void aStandbyOnAnEarlierTimelineCountsWhileTheLostPrimaryMayStillWrite() {
        Report[] reports = {
            silent(0), after(1, 500, cutOff(1, 2, 510)), down(2, State.STOPPED, 1, 500)
        };
        assertThat(next(reports)).isEqualTo(new Step.Promote(1));

        succession = failover(0, false);
        succession.unfenced();

        assertWaits("only on backend 2", reports);
    }

    @Test
    void aServerOfAnotherDatabaseIsNotCompared() {
        Report other = ofOtherDatabase(cutOff(2, 1, 900));
        succession.recordIs(new ClusterRecord(3, 0, 1, Set.of(1), Set.of()));

        assertThat(next(silent(0), cutOff(1, 1, 500), other))
                .as("SAFETY")
                .isEqualTo(new Step.Promote(1));
    }

    @Test
    void anOperatorCanChooseAnotherDatabaseOnlyIfNoServerMayHaveTheLastOne() {
        Report[] reports = {
            ofOtherDatabase(cutOff(0, 1, 100)),
            ofOtherDatabase(cutOff(1, 1, 100)),
            down(2, State.EMPTY, 0, 0)
        };
        succession.recordIs(CONFIRMED.with(BOUND, Set.of()));
        assertWaits("another system identifier than the last primary; to choose", reports);

        succession = new Succession(NAMES, new Succession.Wish(0, 1, true, primary(0, 1, 500)));
        succession.recordIs(CONFIRMED.with(BOUND, Set.of()));
        assertThat(next(reports[0], reports[1], silent(2)))
                .as("SAFETY")
                .isInstanceOf(Step.Wait.class);
        assertThat(next(reports)).isEqualTo(new Step.Promote(1));
    }

    @Test
    void aForkedPrimaryMustStopUntilAnOperatorHasChosen() {
        ClusterRecord forked = CONFIRMED.forking(1);
        assertThat(Rollback.mustStop(forked, primary(0, 1, 400))).as("SAFETY").isTrue();
        assertThat(Rollback.mustStop(forked, primary(0, 2, 400))).isFalse();
        assertThat(Rollback.mustStop(CONFIRMED, primary(0, 1, 400))).isFalse();

        succession.recordIs(forked);
        assertWaits(
                "was set back to an earlier state",
                silent(0),
                cutOff(1, 1, 500),
                cutOff(2, 1, 500));
    }

    @Test
    void theCommonBoundDoesNotCoverAStandbyThatIsAddedLater() {
        ClusterRecord record =
                new ClusterRecord(3, 0, 1, Set.of(1), Set.of())
                        .with(new WalBound("7", BOUND.confirmed(), 450), Set.of());

        assertThat(record.writtenBy(0, 1, Set.of(1)).bound().common()).isEqualTo(450);
        assertThat(record.writtenBy(0, 1, Set.of(1, 2)).bound().common()).isZero();
        assertThat(List.of(record.withDetached(2, true), record.retired()))
                .allMatch(next -> next.version() == 4);
    }

    @Test
    void halfOfTheNodesCannotConfirmAVersionOfTheRecord() {
        assertThat(RecordCopy.isMajority(2, 4)).as("SAFETY").isFalse();
        assertThat(RecordCopy.isMajority(3, 4)).isTrue();
    }

    @Test
    void aBoundIsLimitedToWhatTheEarlierOneImplied() {
        var later = new WalBound("7", new WalPosition(1, 900), 800);

        assertThat(later.limitedTo(BOUND)).isEqualTo(BOUND);
        assertThat(BOUND.limitedTo(BOUND)).isEqualTo(BOUND);
        assertThat(BOUND.limitedTo(later)).isEqualTo(WalBound.NONE);
        assertThat(new WalBound("7", new WalPosition(2, 900), 0).limitedTo(BOUND))
                .isEqualTo(WalBound.NONE);
        assertThat(new WalBound("8", later.confirmed(), 0).limitedTo(BOUND))
                .isEqualTo(WalBound.NONE);
    }

    private static Succession failover(int lost, boolean forced) {
        return new Succession(
                NAMES, new Succession.Wish(lost, -1, forced, synchronous(ANY, primary(0, 1, 500))));
    }

    /// The same standby with WAL up to `end`, which it cannot replay.
    private static Report damaged(Report standby, long end) {
        Details details =
                standby.details()
                        .with(standby.details().measurements().with(new WalEnd(end, true)));
        return new Report(
                standby.backend(),
                standby.state(),
                "7",
                new WalPosition(1, end),
                standby.server(),
                Trouble.NONE,
                details);
    }

    private Step next(Report... reports) {
        return succession.next(Duration.ofMinutes(1), view, List.of(reports));
    }

    private void assertWaits(String reason, Report... reports) {
        assertThat(next(reports))
                .as("SAFETY")
                .isInstanceOf(Step.Wait.class)
                .asString()
                .contains(reason);
    }
}
