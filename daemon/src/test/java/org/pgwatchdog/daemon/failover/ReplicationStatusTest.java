package org.pgwatchdog.daemon.failover;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.rules.Forecast;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble;

class ReplicationStatusTest {
    /// Backend 2 was promoted by mistake. The standby has replayed nothing.
    private static final List<Report> REPORTS =
            List.of(
                    report(0, Report.State.PRIMARY, new WalPosition(1, 500)),
                    report(1, Report.State.STANDBY, new WalPosition(1, 0)),
                    report(2, Report.State.PRIMARY, new WalPosition(2, 300)));

    @Test
    void lagIsMeasuredAgainstThePrimaryOfTheCluster() {
        assertThat(status(new Forecast(0, 1, 0, false, "", List.of())).lagBytes(1)).hasValue(500);
    }

    @Test
    void theHighestTimelineDecidesOnlyIfTheClusterHasNoPrimary() {
        assertThat(status(new Forecast(-1, -1, 0, false, "no primary", List.of())).lagBytes(1))
                .hasValue(300);
        assertThat(status(new Forecast(3, -1, 0, false, "no answer", List.of())).lagBytes(1))
                .isEmpty();
    }

    @Test
    void aStandbyWithOtherWalHasNoLag() {
        var ahead = new Trouble(Trouble.Code.AHEAD_OF_PRIMARY, "it is ahead", "");

        assertThat(lagOf(standby(1, 900, Report.Activity.ABSENT))).isEmpty();
        assertThat(lagOf(standby(2, 400, Report.Activity.ABSENT))).isEmpty();
        assertThat(lagOf(standby(1, 900, Report.Activity.STREAMING).with(ahead))).isEmpty();
        assertThat(lagOf(standby(1, 510, Report.Activity.STREAMING)))
                .as("a later report")
                .hasValue(0);
    }

    private static Report standby(long timeline, long lsn, Report.Activity activity) {
        var server =
                new Report.Server(
                        15, lsn, new Report.Receiver(0, activity, "", true), "", List.of());
        return new Report(
                1, Report.State.STANDBY, "1", new WalPosition(timeline, lsn), server, Trouble.NONE);
    }

    private static OptionalLong lagOf(Report standby) {
        return new ReplicationStatus(List.of(REPORTS.getFirst(), standby), Optional.empty())
                .lagBytes(1);
    }

    @Test
    void aReadyForecastNamesTheSuccessor() {
        assertJson(
                new Forecast(0, 1, 16, true, "", List.of(), false, Duration.ofMinutes(2)),
                "{ready:true,verdict:ready,pending:false,successor:1,lossBytes:16,replayMs:120000,synchronous:true,obstacle:null,warnings:[]}");
    }

    @Test
    void checksInProgressAreMarked() {
        var forecast = new Forecast(0, 1, 0, true, Forecast.PENDING, List.of(), true);

        assertJson(
                forecast,
                "{ready:false,verdict:unknown,pending:true,successor:1,lossBytes:0,replayMs:0,synchronous:true,obstacle:'%s',warnings:[]}"
                        .formatted(Forecast.PENDING));
    }

    @Test
    void controlCharactersFromOtherNodesAreReplaced() {
        Trouble trouble = new Trouble(Trouble.Code.REPLAY_PAUSED, "a\nb", "c\033d");

        assertJson(
                new Forecast(0, 1, 0, false, "", List.of(new Forecast.Warning(1, trouble)))
                        .blockedBy("e\rf"),
                """
                {ready:false,verdict:'not-possible',pending:false,successor:null,lossBytes:0,replayMs:0,synchronous:false,obstacle:'e?f',
                 warnings:[{backend:1,code:'replay-paused',cause:'a?b',remedy:'c?d'}]}
                """);
    }

    private static void assertJson(Forecast forecast, String expected) {
        assertThat(status(forecast).failoverJson().orElseThrow())
                .hasToString(JsonParser.parseString(expected).toString());
    }

    private static ReplicationStatus status(Forecast forecast) {
        return new ReplicationStatus(REPORTS, Optional.empty(), Optional.of(forecast));
    }

    private static Report report(int backend, Report.State state, WalPosition position) {
        return new Report(backend, state, "1", position, Report.Server.UNKNOWN, Trouble.NONE);
    }
}
