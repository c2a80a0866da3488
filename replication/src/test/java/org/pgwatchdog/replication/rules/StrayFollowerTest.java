package org.pgwatchdog.replication.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.replication.rules.Reports.after;
import static org.pgwatchdog.replication.rules.Reports.cutOff;
import static org.pgwatchdog.replication.rules.Reports.flagged;
import static org.pgwatchdog.replication.rules.Reports.primary;
import static org.pgwatchdog.replication.rules.Reports.silent;
import static org.pgwatchdog.replication.rules.Reports.view;
import static org.pgwatchdog.replication.rules.Reports.waiting;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.replication.epoch.FullRecord;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.Succession.Step;

/// Standbys that have followed a server which was promoted by mistake. Backend 0 is the primary, and backend 1 has all its WAL. Timeline 2
/// branched off earlier, on backend 2. The bound of the record is older still, so it cannot prevent the loss.
final class StrayFollowerTest {
    private static final Map<Integer, String> NAMES =
            Map.of(0, "a", 1, "b", 2, "c", 3, "d", 4, "e");
    private static final FullRecord RECORD =
            FullRecord.of(ClusterRecord.NONE.writtenBy(0, 1, Set.of(1))).withEpochs(true);
    private static final Step KEEPS_COMMITS = new Step.Promote(1);
    private static final Report MISTAKEN =
            flagged(Flag.PROMOTED_BY_MISTAKE, flagged(Flag.ISOLATED, onTimeline2(2, -1)));

    private static Report onTimeline2(int backend, int upstream) {
        return after(
                1,
                300,
                upstream == Report.Receiver.NOBODY
                        ? cutOff(backend, 2, 900)
                        : waiting(backend, 2, 900, upstream));
    }

    /// Returns the first step after the standbys have been cut off.
    private static Step failover(int lost, boolean withRecord, Report... others) {
        Report last = lost == 0 ? primary(0, 1, 500) : Reports.NO_REPORT;
        var succession = new Succession(NAMES, new Succession.Wish(lost, -1, false, last));
        if (withRecord) {
            succession.recordIs(RECORD.base());
            succession.promotionsAre(RECORD.promotions());
        }
        List<Report> reports =
                Stream.concat(Stream.of(silent(0), waiting(1, 1, 500, 0)), Stream.of(others))
                        .toList();
        ClusterView view = view(lost, 1, 3, 4);
        Step first = succession.next(Duration.ZERO, view, reports);
        assertThat(first).isInstanceOf(Step.CutOff.class);
        List<Integer> stopped = ((Step.CutOff) first).backends();
        return succession.next(
                Succession.PATIENCE,
                view,
                reports.stream()
                        .map(one -> stopped.contains(one.backend()) ? disconnected(one) : one)
                        .toList());
    }

    private static Report disconnected(Report one) {
        return one.timeline() == 1 ? cutOff(1, 1, 500) : onTimeline2(one.backend(), -1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCascadeDoesNotLegitimateTheTimeline(boolean withRecord) {
        assertThat(failover(0, withRecord, onTimeline2(2, 0), onTimeline2(3, 2)))
                .as("SAFETY")
                .isEqualTo(KEEPS_COMMITS);
        assertThat(failover(0, withRecord, onTimeline2(2, 0), onTimeline2(3, 2), onTimeline2(4, 3)))
                .as("SAFETY")
                .isEqualTo(KEEPS_COMMITS);
    }

    @Test
    void theRecordShowsItWithoutThePromotedServer() {
        assertThat(failover(0, true, silent(2), onTimeline2(3, 2)))
                .as("SAFETY")
                .isEqualTo(KEEPS_COMMITS);
    }

    @Test
    void theRecordShowsItForAnyUpstream() {
        assertThat(failover(0, true, onTimeline2(2, 0), onTimeline2(3, Report.Receiver.STRANGER)))
                .as("SAFETY")
                .isEqualTo(KEEPS_COMMITS);
        assertThat(failover(0, true, onTimeline2(2, 3), onTimeline2(3, 2)))
                .as("SAFETY")
                .isEqualTo(KEEPS_COMMITS);
    }

    @Test
    void aKnownStrayDoesNotLegitimateItsTimeline() {
        Report known = onTimeline2(2, -1).with(new Trouble(Trouble.Code.AHEAD_OF_PRIMARY, "", ""));

        assertThat(failover(0, true, known, onTimeline2(3, 2)))
                .as("SAFETY")
                .isEqualTo(KEEPS_COMMITS);
    }

    /// Fencing restarts the promoted server as a standby without an upstream.
    @Test
    void theRecordShowsItAfterTheIsolation() {
        Report isolated = flagged(Flag.ISOLATED, onTimeline2(2, -1));

        assertThat(failover(0, true, isolated, onTimeline2(3, 2)))
                .as("SAFETY")
                .isEqualTo(KEEPS_COMMITS);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 0, -1})
    void withoutARecordTheNodeOfThePromotedServerShowsIt(int upstream) {
        assertThat(failover(0, false, MISTAKEN, onTimeline2(3, upstream)))
                .as("SAFETY")
                .isEqualTo(KEEPS_COMMITS);
    }

    /// Without a record, the upstream of backend 3 is the only trace of an earlier failover.
    @Test
    void theStandbyOfASuccessorStillContinuesTheCluster() {
        assertThat(failover(0, false, silent(2), onTimeline2(3, 2)))
                .as("SAFETY")
                .isEqualTo(new Step.Promote(3));
        assertThat(failover(0, false, onTimeline2(2, -1), onTimeline2(3, 2)))
                .as("SAFETY")
                .isEqualTo(new Step.Promote(3));
    }

    /// A forced promotion goes ahead even if the record cannot be written.
    @Test
    void theStandbyOfALostPrimaryThatTheRecordLacksIsNoStray() {
        assertThat(failover(2, true, silent(2), onTimeline2(3, 2)))
                .as("SAFETY")
                .isNotEqualTo(KEEPS_COMMITS);
    }

    @Test
    void standbysThatNameEachOtherAreCompared() {
        assertThat(failover(0, false, onTimeline2(2, 3), onTimeline2(3, 2)))
                .isEqualTo(new Step.Promote(3));
    }
}
