package org.pgwatchdog.replication.planned;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble;

/// A standby that is 100 GB behind a primary that writes 100 MB a second.
class CatchUpTest {
    private long second;

    static Report report(int backend, Report.State state, long megabytes) {
        var server = new Report.Server(15, megabytes << 20, Report.Receiver.NONE, "", List.of());
        return new Report(
                backend, state, "1", new WalPosition(1, megabytes << 20), server, Trouble.NONE);
    }

    private long secondsWaited(long replayRate) {
        var catchUp = new CatchUp(() -> second * 1_000_000_000);
        while (second < 3600
                && catchUp.continues(
                        report(1, Report.State.STANDBY, second * replayRate),
                        report(0, Report.State.PRIMARY, 100_000 + second * 100),
                        Duration.ofMinutes(1))) {
            second++;
        }
        return second;
    }

    @Test
    void isAwaitedWhileItsLagShrinks() {
        assertThat(secondsWaited(110)).isEqualTo(3600);
    }

    @Test
    void isNotAwaitedIfItReplaysMoreSlowlyThanThePrimaryWrites() {
        assertThat(secondsWaited(90)).isEqualTo(60);
    }
}
