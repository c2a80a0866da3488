package org.pgwatchdog.tools.doctor.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.command.CommandOutcome;
import org.pgwatchdog.database.messages.ProgramFailure;
import org.pgwatchdog.replication.ReplicationPlan;
import org.pgwatchdog.replication.fitness.FindingKind;
import org.pgwatchdog.replication.inspection.HostComparison;
import org.pgwatchdog.session.SessionException;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.tools.doctor.check.Result;

final class StandbyHostCheckTest {
    @Test
    void whatCouldNotBeComparedIsNoWarning() {
        assertThat(results()).containsExactly(Result.OK);
        assertThat(
                        results(
                                FindingKind.INCONCLUSIVE,
                                FindingKind.HOST_DIFFERS,
                                FindingKind.STANDBY_WOULD_FAIL))
                .containsExactly(Result.FAIL, Result.WARN, Result.SKIPPED);
    }

    @Test
    void aMissingExtensionFailsAsItDoesInThePrediction() {
        assertThat(results(FindingKind.SOFTWARE_MISSING)).containsExactly(Result.FAIL);
    }

    @Test
    void aComparisonThatRanOutOfTimeIsUndecided() {
        var unread = FindingKind.TIMED_OUT.onHost("shop", "remedy");
        var comparison =
                new HostComparison(
                        new ReplicationPlan.Member(0, "pg1", 5432, "backend0"), List.of(unread));

        assertThat(StandbyHostCheck.findings(1, comparison))
                .extracting(CheckFinding::result)
                .containsExactly(Result.UNDECIDED);
        assertThat(
                        StandbyHostCheck.notCompared(
                                        1,
                                        new IOException(
                                                "pg1",
                                                SessionException.late(Duration.ofSeconds(2))))
                                .result())
                .isEqualTo(Result.UNDECIDED);
        assertThat(
                        StandbyHostCheck.notCompared(1, new IOException("pg1: it is a standby"))
                                .result())
                .isEqualTo(Result.SKIPPED);
    }

    @Test
    void onlyATimeoutMakesAnErrorOfPsqlUndecided() {
        assertThat(
                        Stream.of(
                                new CommandOutcome.TimedOut(Duration.ofSeconds(10), "", List.of()),
                                new CommandOutcome.Exited(
                                        2,
                                        "psql: error: connection to server at pg1 failed: timeout expired"),
                                new CommandOutcome.Exited(2, "psql: error: Connection refused"),
                                new CommandOutcome.Exited(
                                        3,
                                        "ERROR:  unrecognized configuration parameter transaction_timeout")))
                .map(outcome ->
                        StandbyHostCheck.notCompared(1, ProgramFailure.of("psql", outcome))
                                .result())
                .containsExactly(
                        Result.UNDECIDED, Result.UNDECIDED, Result.SKIPPED, Result.SKIPPED);
    }

    private static List<Result> results(FindingKind... kinds) {
        HostComparison comparison =
                new HostComparison(
                        new ReplicationPlan.Member(0, "pg1", 5432, "backend0"),
                        Stream.of(kinds).map(one -> one.onHost("text", "remedy")).toList());
        return StandbyHostCheck.findings(1, comparison).stream().map(CheckFinding::result).toList();
    }
}
