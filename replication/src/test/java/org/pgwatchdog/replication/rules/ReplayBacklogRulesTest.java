package org.pgwatchdog.replication.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.replication.rules.Reports.cutOff;
import static org.pgwatchdog.replication.rules.Reports.down;
import static org.pgwatchdog.replication.rules.Reports.flagged;
import static org.pgwatchdog.replication.rules.Reports.primary;
import static org.pgwatchdog.replication.rules.Reports.replaying;
import static org.pgwatchdog.replication.rules.Reports.silent;
import static org.pgwatchdog.replication.rules.Reports.synchronous;
import static org.pgwatchdog.replication.rules.Reports.view;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.replication.report.ReplayTime;
import org.pgwatchdog.replication.rules.Report.State;
import org.pgwatchdog.replication.rules.Succession.Step;

/// How a backlog of WAL affects a failover and its prediction. Backend 0 is the primary that is lost.
final class ReplayBacklogRulesTest {
    private static final long MB = 1 << 20;
    private static final long END = 100_000 * MB;
    private static final String ANY = "ANY 1 (*)";
    private static final Map<Integer, String> NAMES = Map.of(0, "s0", 1, "s1", 2, "s2");
    private static final ClusterView VIEW = view(0, 0, 1, 2);
    private static final ClusterRecord RECORD = new ClusterRecord(4, 0, 1, Set.of(1, 2), Set.of());
    private static final Report PRIMARY = synchronous(ANY, primary(0, 1, END));

    /// A standby that has received everything, and replays 100 MB a second.
    private static Report behind(int backend, double seconds) {
        return replaying(
                (long) (seconds * 100 * MB),
                100 * MB,
                0,
                synchronous(ANY, cutOff(backend, 1, END)));
    }

    private static Succession failover(int preferred) {
        Succession succession =
                new Succession(
                        NAMES,
                        new Succession.Wish(0, preferred, false, PRIMARY),
                        FailoverLimits.NONE);
        succession.recordIs(RECORD);
        return succession;
    }

    private static Step next(Succession succession, Report first, Report second) {
        return succession.next(Duration.ZERO, VIEW, List.of(silent(0), first, second));
    }

    private static Forecast forecast(SynchronousMode mode, Report first, Report second) {
        return Rehearsal.forecast(
                NAMES,
                new FailoverLimits(-1, Duration.ZERO, mode),
                VIEW,
                List.of(PRIMARY, first, second),
                RECORD);
    }

    @Test
    void aStartWaitsForOlderWalOnlyIfItsReplayStandsStillThere() {
        Report rewound = down(1, State.STARTING, 2, END);
        long oldest = END - 16 * MB;

        assertThat(ReplayTime.waitsBefore(replaying(32 * MB, MB, 10, rewound), oldest)).isTrue();
        assertThat(ReplayTime.waitsBefore(replaying(32 * MB, MB, 1, rewound), oldest)).isFalse();
        assertThat(ReplayTime.waitsBefore(replaying(16 * MB, MB, 10, rewound), oldest)).isFalse();
        assertThat(ReplayTime.waitsBefore(replaying(END, MB, 10, rewound), oldest)).isFalse();
    }

    @Test
    void standbyThatIsReadyFirstIsPromoted() {
        assertThat(next(failover(-1), behind(1, 8), behind(2, 5))).isEqualTo(new Step.Promote(2));
        Report slow = replaying(10 * MB, MB / 10, 0, cutOff(1, 1, END));
        assertThat(next(failover(-1), slow, behind(2, 5))).isEqualTo(new Step.Promote(2));
        Report stalled = replaying(10 * MB, 100 * MB, 60, cutOff(1, 1, END));
        assertThat(next(failover(-1), stalled, behind(2, 500))).isEqualTo(new Step.Promote(2));
    }

    @Test
    void walThatMustBeFetchedCountsToo() {
        assertThat(next(failover(-1), cutOff(1, 1, END / 2), behind(2, 5)))
                .isEqualTo(new Step.Promote(2));
        assertThat(next(failover(-1), cutOff(1, 1, END - MB), behind(2, 5)))
                .isEqualTo(new Step.CatchUp(1, 2));
    }

    @Test
    void catchUpContinuesWhileItProgressesAndNoServerIsReadySooner() {
        Report before = cutOff(1, 1, END - 500 * MB);
        Report after = cutOff(1, 1, END - 400 * MB);
        Report neverPromoted = flagged(Details.Flag.NEVER_PROMOTED, behind(2, 0));
        assertThat(failover(-1).shouldRepeatCatchUp(before, after, neverPromoted)).isTrue();
        assertThat(failover(-1).shouldRepeatCatchUp(after, after, neverPromoted)).isFalse();
        assertThat(failover(-1).shouldRepeatCatchUp(before, after, behind(2, 120))).isTrue();
        assertThat(failover(-1).shouldRepeatCatchUp(before, after, behind(2, 0))).isFalse();
    }

    @Test
    void preferenceIsWorthOnlyAShortWait() {
        assertThat(next(failover(1), behind(1, 0.5), behind(2, 0))).isEqualTo(new Step.Promote(1));
        assertThat(next(failover(1), behind(1, 120), behind(2, 5))).isEqualTo(new Step.Promote(2));
        Succession switchover = failover(1);
        switchover.planned();
        assertThat(next(switchover, behind(1, 3), behind(2, 0))).isEqualTo(new Step.Promote(1));
    }

    @Test
    void varyingEstimatesDoNotChangeTheSuccessor() {
        Succession succession = failover(-1);
        assertThat(next(succession, behind(1, 100), behind(2, 110))).isEqualTo(new Step.Promote(1));
        assertThat(next(succession, behind(1, 110), behind(2, 90))).isEqualTo(new Step.Promote(1));
    }

    @Test
    void forceIsAdvisedOnlyWhenTheNeededStandbyHasStalled() {
        Report starting = down(2, State.STARTING, 1, END);
        assertThat(next(failover(-1), behind(1, 0), replaying(MB, MB, 0, starting)).toString())
                .contains("waiting until backend 2 has replayed its WAL")
                .doesNotContain("--force");
        assertThat(next(failover(-1), behind(1, 0), replaying(MB, MB, 60, starting)).toString())
                .contains("--force");
    }

    @Test
    void unsentWalOfABusyPrimaryDelaysOnlyAFailoverThatCouldLoseCommits() {
        List<Report> reports =
                List.of(
                        down(0, State.CRASHED_PRIMARY, 1, END + 30 * MB),
                        behind(1, 0),
                        behind(2, 0));
        assertThat(failover(-1).next(Duration.ZERO, VIEW, reports)).isEqualTo(new Step.Promote(1));
        Succession unrecorded = failover(-1);
        unrecorded.recordIs(ClusterRecord.NONE);
        assertThat(unrecorded.next(Duration.ZERO, VIEW, reports)).isInstanceOf(Step.Wait.class);
    }

    @Test
    void predictionIncludesTheStandbyThatMustConfirm() {
        Forecast strict = forecast(SynchronousMode.STRICT, behind(1, 2), behind(2, 120));
        assertThat(strict.isReady()).isTrue();
        assertThat(strict.successor()).isEqualTo(1);
        assertThat(strict.replayTime()).hasSeconds(120);
        assertThat(strict.warnings()).extracting(Forecast.Warning::backend).containsExactly(2);

        Forecast alone = forecast(SynchronousMode.ON, behind(1, 2), behind(2, 120));
        assertThat(alone.replayTime()).hasSeconds(5);
        assertThat(alone.warnings()).isEmpty();
    }

    @Test
    void predictionIncludesTheWalThatTheSuccessorFetches() {
        Report lacking = replaying(1000 * MB, 100 * MB, 0, cutOff(1, 1, END - 2000 * MB));
        Forecast forecast = forecast(SynchronousMode.ON, lacking, behind(2, 120));
        assertThat(forecast.successor()).isEqualTo(1);
        assertThat(forecast.replayTime()).hasSeconds(30);
        assertThat(forecast.warnings())
                .anyMatch(one ->
                        one.backend() == 1 && one.trouble().code() == Trouble.Code.REPLAY_BACKLOG);
    }
}
