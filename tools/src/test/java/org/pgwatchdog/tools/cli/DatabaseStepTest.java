package org.pgwatchdog.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.replication.Order;
import org.pgwatchdog.replication.Reply;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.rules.WalHistory;

class DatabaseStepTest {
    @ParameterizedTest
    @CsvSource({
        "PRIMARY, NONE, true",
        "PRIMARY, UNUSED_SLOT, true",
        "PRIMARY, COMMITS_WAIT, true",
        "PRIMARY, ARCHIVER_FAILING, true",
        "PRIMARY, WAL_STALLED, false",
        "PRIMARY, SECOND_PRIMARY, false",
        "STOPPED, PENDING_RESTART, false"
    })
    void harmlessTroublesOfAWorkingServerDoNotFailTheCommand(
            Report.State state, Trouble.Code code, boolean done) {
        Report report = Report.of(1, state).with(new Trouble(code, "cause", "remedy"));
        Reply reply = new Reply(Trouble.NONE, "", report, WalHistory.NONE, 0, false);

        assertThat(DatabaseStep.outcome(Order.of(Order.Kind.COPY, 1), reply).done())
                .isEqualTo(done);
    }

    @Test
    void aRefusedBaseBackupFailsTheCommandAlthoughTheStandbyHasReturned() {
        Reply reply =
                new Reply(
                        Trouble.NONE,
                        "no space",
                        Report.of(1, Report.State.STANDBY),
                        WalHistory.NONE,
                        0,
                        false);

        assertThat(DatabaseStep.outcome(Order.of(Order.Kind.COPY, 1), reply))
                .isEqualTo(ControlAnswer.failed("backend 1: no space"));
    }

    @Test
    void aRefusalToDiscardIsShownInsteadOfTheServersProblem() {
        Report report =
                Report.of(1, Report.State.STANDBY)
                        .with(Trouble.needsCopy(Trouble.Code.REWIND_REFUSED, 1, "diverged"));
        Reply reply = new Reply(Trouble.NONE, "use --force", report, WalHistory.NONE, 0, false);

        assertThat(DatabaseStep.outcome(Order.of(Order.Kind.DISCARD_AND_COPY, 1), reply))
                .isEqualTo(ControlAnswer.failed("backend 1: use --force"));
    }

    @Test
    void aFailedCommandDoesNotAdviseItself() {
        Trouble empty =
                Trouble.needsCopy(Trouble.Code.NO_DATABASE, 1, "its data directory is empty");
        Reply reply =
                new Reply(
                        Trouble.NONE,
                        "",
                        Report.of(1, Report.State.EMPTY).with(empty),
                        WalHistory.NONE,
                        0,
                        false);

        assertThat(DatabaseStep.outcome(Order.of(Order.Kind.COPY, 1), reply).text())
                .contains("a running primary")
                .doesNotContain("database copy");
        assertThat(DatabaseStep.outcome(Order.of(Order.Kind.REJOIN, 1), reply).text())
                .contains("database copy 1");
    }
}
