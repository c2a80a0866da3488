package org.pgwatchdog.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.daemon.status.EventHistory;
import org.pgwatchdog.daemon.status.HistoryEntry;
import org.pgwatchdog.tools.client.Status;

class BackendTroubleTest {
    private static final Instant NOW = Instant.parse("2026-01-01T12:00:00Z");

    @Test
    void thePrimaryCountsMost() {
        assertThat(
                        of(
                                "{id:0,status:up,role:primary},{id:1,status:waiting,role:standby}",
                                Map.of(0, true)))
                .isEqualTo(BackendTrouble.NONE);
        assertThat(of("{status:up,role:primary},{status:down,role:standby}"))
                .isEqualTo(BackendTrouble.SOME);
        assertThat(
                        of(
                                "{id:0,status:up,role:primary},{id:1,status:up,role:standby}",
                                Map.of(0, false)))
                .isEqualTo(BackendTrouble.NO_PRIMARY);
        assertThat(of("{status:down,role:standby},{status:up,role:standby}"))
                .isEqualTo(BackendTrouble.NO_PRIMARY);
        assertThat(of("{status:up,role:main},{status:up,role:replica}"))
                .isEqualTo(BackendTrouble.NONE);
    }

    @Test
    void anOldErrorIsShownOnlyWhileThereIsNoPrimary() {
        List<HistoryEntry> errors = List.of(error(60, "failover_command failed"));

        assertThat(BackendTrouble.SOME.explained(List.of(), errors, NOW)).isEmpty();
        assertThat(BackendTrouble.NO_PRIMARY.explained(List.of(), errors, NOW)).isEqualTo(errors);
    }

    @Test
    void repeatsHideNoOtherErrorAndNothingIsShownTwice() {
        HistoryEntry first = error(9, "event 1: failover_command failed after 12 ms");
        HistoryEntry last = error(1, "event 4: no primary");
        List<HistoryEntry> errors =
                List.of(
                        first,
                        error(3, "event 2: no primary"),
                        error(2, "event 3: no primary"),
                        last);

        assertThat(BackendTrouble.SOME.explained(List.of(last), errors, NOW))
                .containsExactly(first, last);
    }

    private static HistoryEntry error(int minutesAgo, String text) {
        var history =
                new EventHistory(InstantSource.fixed(NOW.minus(Duration.ofMinutes(minutesAgo))));
        history.add(HistoryEntry.BRIDGE, NoticeLevel.ERROR, text);
        return history.entries().getFirst();
    }

    private static BackendTrouble of(String backends) {
        return of(backends, Map.of());
    }

    private static BackendTrouble of(String backends, Map<Integer, Boolean> answers) {
        Status status = Status.of(JsonParser.parseString("{backends:[" + backends + "]}"));
        return BackendTrouble.in(status.backends(), new BackendAnswers(answers, Set.of()));
    }
}
