package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.report.Measurements;
import org.pgwatchdog.replication.report.WalEnd;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Succession;
import org.pgwatchdog.replication.rules.Trouble;

class PromotionLogTest {
    private final List<String> events = new ArrayList<>();
    private final PromotionLog log =
            new PromotionLog(
                    new Succession.Wish(0, -1, false, Report.unknown(0)),
                    (_, text) -> events.add(text),
                    (_, kept, _) -> events.add("commits kept: " + kept));

    private static Report standby(int backend, long lsn) {
        return new Report(
                backend,
                Report.State.STANDBY,
                "1",
                new WalPosition(1, lsn),
                Report.Server.UNKNOWN,
                Trouble.NONE);
    }

    private static Report promotedAt(long switchPoint) {
        return new Report(
                1,
                Report.State.PRIMARY,
                "1",
                new WalPosition(2, 0x100),
                Report.Server.UNKNOWN,
                Trouble.NONE,
                Details.NONE.withHistory(List.of(new WalPosition(1, switchPoint))));
    }

    private static Report readFromDisk(Report report) {
        return report.with(
                Details.NONE.with(
                        Measurements.NONE.with(new WalEnd(report.position().offset(), false))));
    }

    @Test
    void nothingIsClaimedIfTheNewTimelineBeginsTooEarly() {
        Report successor = readFromDisk(standby(1, 0x20));
        log.promoting(successor, Map.of(0, Report.unknown(0), 1, successor), 0, true);
        log.done(promotedAt(0x18));
        assertThat(events.get(1)).startsWith("the amount of lost WAL is unknown");
        assertThat(events).endsWith("commits kept: false");
    }

    @Test
    void nothingIsClaimedIfAPositionIsKnownOnlyFromSql() {
        Report successor = readFromDisk(standby(1, 0x20));
        log.promoting(
                successor,
                Map.of(0, Report.unknown(0), 1, successor, 2, standby(2, 0x10)),
                0,
                true);
        log.done(promotedAt(0x20));
        assertThat(events).endsWith("commits kept: false");
    }

    @Test
    void theLossIsUnknownIfTheOldPrimaryDoesNotRespond() {
        Map<Integer, Report> reports =
                Map.of(0, Report.unknown(0), 1, standby(1, 0x20), 2, standby(2, 0x10));
        log.promoting(standby(1, 0x20), reports, 0, false);
        log.promoting(standby(1, 0x20), reports, 0, false);
        assertThat(events).hasSize(1);
        assertThat(events.getLast())
                .isEqualTo(
                        "promoting backend 1 at LSN 0/20 on timeline 1, because it has the most WAL");
        log.done(promotedAt(0x20));
        assertThat(events.get(1)).startsWith("the amount of lost WAL is unknown");
        assertThat(events).endsWith("commits kept: false");
    }

    @Test
    void noAcknowledgedCommitIsLostIfTheSuccessorIsProvenToHaveThem() {
        Report successor = readFromDisk(standby(1, 0x20));
        log.promoting(successor, Map.of(0, Report.unknown(0), 1, successor), 0, true);
        assertThat(events).as("before the verification").hasSize(1);
        log.done(promotedAt(0x20));
        assertThat(events.get(1)).startsWith("no acknowledged commit is lost");
        assertThat(events).endsWith("commits kept: true");
    }

    @Test
    void aServerThatAwaitsItsRestartIsNotSaidToHaveCrashed() {
        log.start(Map.of(0, Report.of(0, Report.State.CRASHED_STANDBY)));
        assertThat(events.getFirst()).endsWith("backend 0 is not running");
    }

    @Test
    void aPrimaryThatWasNotPromotedHereIsNoChange() {
        log.done(promotedAt(0x20));
        assertThat(events).isEmpty();
    }

    @Test
    void theSummaryAgreesWithTheEvents() {
        Report stopped =
                new Report(
                        0,
                        Report.State.STOPPED,
                        "1",
                        new WalPosition(1, 0x20),
                        Report.Server.UNKNOWN,
                        Trouble.NONE);
        assertThat(summary(new Succession.Wish(0, 1, false, stopped), true, stopped, 0))
                .contains(
                        new PromotionSummary(
                                "switchover", OptionalInt.of(0), 1, OptionalLong.of(0)));
        assertThat(summary(new Succession.Wish(0, -1, false, stopped), false, stopped, 96))
                .contains(
                        new PromotionSummary(
                                "failover", OptionalInt.of(0), 1, OptionalLong.of(96)));
        Report silent = Report.unknown(0);
        assertThat(summary(new Succession.Wish(-1, 1, true, silent), false, silent, 96))
                .contains(
                        new PromotionSummary(
                                "forced promotion", OptionalInt.empty(), 1, OptionalLong.empty()));
        assertThat(PromotionSummary.read("", "", "backend 1 runs as the primary")).isEmpty();
    }

    private static Optional<PromotionSummary> summary(
            Succession.Wish wish, boolean planned, Report old, long lossBytes) {
        Map<PromotionEvent, String> texts = new EnumMap<>(PromotionEvent.class);
        List<PromotionSummary> recorded = new ArrayList<>();
        var promotion =
                new PromotionLog(
                        wish,
                        texts::put,
                        (summary, _, text) -> {
                            recorded.add(summary);
                            texts.put(PromotionEvent.PRIMARY_CHANGED, text);
                        });
        if (planned) {
            promotion.planned();
        }
        Map<Integer, Report> reports = Map.of(0, old, 1, standby(1, 0x20));
        promotion.start(reports);
        promotion.promoting(standby(1, 0x20), reports, lossBytes, false);
        promotion.done(promotedAt(0x20));
        Optional<PromotionSummary> read =
                PromotionSummary.read(
                        texts.getOrDefault(PromotionEvent.PROMOTION_STARTED, ""),
                        texts.getOrDefault(PromotionEvent.PROMOTION_LOSS, ""),
                        texts.getOrDefault(PromotionEvent.PRIMARY_CHANGED, ""));
        assertThat(read).contains(recorded.getFirst());
        return read;
    }
}
