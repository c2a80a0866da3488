package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Succession;
import org.pgwatchdog.replication.rules.Trouble;

class PromotionLogTest {
    private final List<String> events = new ArrayList<>();
    private final PromotionLog log =
            new PromotionLog(
                    new Succession.Wish(0, -1, false, Report.unknown(0)),
                    (_, text) -> events.add(text));

    private static Report standby(int backend, long lsn) {
        return new Report(
                backend,
                Report.State.STANDBY,
                "1",
                new WalPosition(1, lsn),
                Report.Server.UNKNOWN,
                Trouble.NONE);
    }

    @Test
    void theLossIsUnknownIfTheOldPrimaryDoesNotRespond() {
        Map<Integer, Report> reports =
                Map.of(0, Report.unknown(0), 1, standby(1, 0x20), 2, standby(2, 0x10));
        log.promoting(standby(1, 0x20), reports, 0);
        log.promoting(standby(1, 0x20), reports, 0);
        assertThat(events).hasSize(2);
        assertThat(events.getFirst()).startsWith("the amount of lost WAL is unknown");
        assertThat(events.getLast())
                .isEqualTo(
                        "promoting backend 1 at LSN 0/20 on timeline 1, because it has the most WAL");
    }

    @Test
    void aPrimaryThatWasNotPromotedHereIsNoChange() {
        log.done(1);
        assertThat(events).isEmpty();
    }
}
