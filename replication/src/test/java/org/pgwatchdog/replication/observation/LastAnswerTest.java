package org.pgwatchdog.replication.observation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Report.State;
import org.pgwatchdog.replication.rules.Trouble;

class LastAnswerTest {
    private long now;
    private final LastAnswer last = new LastAnswer(() -> now);

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a slow primary, PRIMARY, UNKNOWN, 7, true, PRIMARY",
        "a slow standby, STANDBY, STARTING, 7, true, STANDBY",
        "a standby with a slow disk, STANDBY, UNKNOWN, '', true, STANDBY",
        "a primary that refuses logins, PRIMARY, UNKNOWN, 7, false, UNKNOWN",
        "a crashed primary, PRIMARY, CRASHED_PRIMARY, 7, false, CRASHED_PRIMARY",
        "a demoted primary, PRIMARY, STARTING, 7, true, STARTING",
        "a promoted standby, STANDBY, UNKNOWN, 7, true, UNKNOWN"
    })
    void onlyATimeoutKeepsTheAnswer(
            String name,
            State before,
            State after,
            String systemId,
            boolean timedOut,
            State expected) {
        last.note(Report.of(0, before));

        assertThat(stateAfter(after, systemId, timedOut)).as(name).isEqualTo(expected);
    }

    @Test
    void timeoutsNeitherProlongNorRestoreAnAnswer() {
        last.note(Report.of(0, State.PRIMARY));
        now += LastAnswer.VALIDITY.toNanos() - 1;
        assertThat(stateAfter(State.UNKNOWN, "7", true)).isEqualTo(State.PRIMARY);
        now++;
        assertThat(stateAfter(State.UNKNOWN, "7", true)).isEqualTo(State.UNKNOWN);

        last.note(Report.of(0, State.PRIMARY));
        last.note(Report.of(0, State.STOPPED));
        assertThat(stateAfter(State.UNKNOWN, "7", true)).isEqualTo(State.UNKNOWN);
    }

    @Test
    void aPrimaryIsWritableUntilItCrashesHangsOrWaitsForAStandby() {
        Report primary = Report.of(0, State.PRIMARY);
        last.note(primary);
        now += LastAnswer.VALIDITY.toNanos();
        assertThat(last.showsWritablePrimary()).isTrue();
        stateAfter(State.UNKNOWN, "7", true);
        assertThat(last.showsWritablePrimary()).isFalse();

        last.note(primary);
        last.invalidate();
        assertThat(last.showsWritablePrimary()).isFalse();

        Report waiting = primary.with(Details.NONE.with(Details.Flag.COMMITS_WAIT));
        last.note(waiting);
        assertThat(last.showsWritablePrimary()).isFalse();

        last.note(primary);
        last.note(waiting);
        assertThat(last.showsWritablePrimary()).as("a single report").isTrue();
        last.note(waiting);
        assertThat(last.showsWritablePrimary()).isFalse();
    }

    private State stateAfter(State state, String systemId, boolean timedOut) {
        Details details = timedOut ? Details.NONE.with(Details.Flag.QUERY_TIMED_OUT) : Details.NONE;
        var report =
                new Report(
                        0,
                        state,
                        systemId,
                        Report.NOWHERE,
                        Report.Server.UNKNOWN,
                        Trouble.NONE,
                        details);
        last.note(report);
        return last.orElse(report).state();
    }
}
