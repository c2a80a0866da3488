package org.pgwatchdog.daemon.doctor.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.daemon.doctor.check.CheckFinding;
import org.pgwatchdog.daemon.doctor.check.Result;
import org.pgwatchdog.replication.Difference;
import org.pgwatchdog.replication.Difference.Severity;
import org.pgwatchdog.replication.PrimaryComparison;
import org.pgwatchdog.replication.ReplicationPlan;

final class StandbyHostCheckTest {
    @Test
    void whatCouldNotBeComparedIsNoWarning() {
        assertThat(results()).containsExactly(Result.OK);
        assertThat(results(Severity.NOT_COMPARED, Severity.WARNING, Severity.ERROR))
                .containsExactly(Result.FAIL, Result.WARN, Result.SKIPPED);
    }

    @Test
    void aComparisonThatRanOutOfTimeIsUndecided() {
        var unread =
                new Difference(
                        Severity.NOT_COMPARED, "shop (the time limit was reached)", "remedy");
        var comparison =
                new PrimaryComparison(
                        new ReplicationPlan.Member(0, "pg1", 5432, "backend0"), List.of(unread));

        assertThat(StandbyHostCheck.findings(1, comparison))
                .extracting(CheckFinding::result)
                .containsExactly(Result.UNDECIDED);
        assertThat(StandbyHostCheck.notCompared("pg1: the login timed out after 2000 ms").result())
                .isEqualTo(Result.UNDECIDED);
        assertThat(StandbyHostCheck.notCompared("pg1: it is a standby").result())
                .isEqualTo(Result.SKIPPED);
    }

    private static List<Result> results(Severity... severities) {
        PrimaryComparison comparison =
                new PrimaryComparison(
                        new ReplicationPlan.Member(0, "pg1", 5432, "backend0"),
                        Stream.of(severities)
                                .map(one -> new Difference(one, "text", "remedy"))
                                .toList());
        return StandbyHostCheck.findings(1, comparison).stream().map(CheckFinding::result).toList();
    }
}
