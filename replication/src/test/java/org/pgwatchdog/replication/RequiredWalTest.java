package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.FailoverLimits;
import org.pgwatchdog.replication.rules.SynchronousMode;

/// Backend 1 is the only synchronous standby. Backend 2 is never promoted, and has more WAL when the primary fails.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
@Tag("ci")
final class RequiredWalTest {
    @Test
    void aQueryThatBlocksTheCatchUpIsTerminated() throws Exception {
        try (Faults faults = form(-1)) {
            Trio trio = faults.trio();
            trio.sleepIn(1, "SELECT pg_sleep(600) FROM report");
            trio.sql(0, "TRUNCATE report; INSERT INTO written VALUES (1)");
            trio.until("the conflict", () -> trio.report(1).has(Details.Flag.REPLAY_BLOCKED));
            loseWithBackend2Ahead(faults);

            faults.failOver(-1, "1");

            assertThat(trio.primary).isEqualTo(1);
        }
    }

    @Test
    void walThatCannotBeFetchedIsLeftBehind() throws Exception {
        try (Faults faults = form(-1)) {
            Trio trio = faults.trio();
            trio.sql(0, "INSERT INTO written VALUES (1)");
            refuseReplication(trio);
            loseWithBackend2Ahead(faults);

            faults.failOver(-1, "1");

            assertThat(trio.primary).isEqualTo(1);
            trio.paused = false;
            faults.awaitEvent("backend 2 is rewound");
        }
    }

    @Test
    @Tag("night")
    void theLossLimitAppliesToThatWal() throws Exception {
        try (Faults faults = form(16 << 10)) {
            Trio trio = faults.trio();
            refuseReplication(trio);
            loseWithBackend2Ahead(faults);

            assertThat(trio.failOver(-1).failure().cause())
                    .as("SAFETY: the limit applies")
                    .contains("backend_failover_priority2 is 0");
        }
    }

    private static Faults form(long maxLoss) throws Exception {
        Trio trio = new Trio("max_standby_streaming_delay = -1", "max_standby_archive_delay = -1");
        trio.limits = new FailoverLimits(maxLoss, Duration.ZERO, SynchronousMode.ON, Map.of(2, 0));
        trio.form().awaitRecord(0, 1);
        trio.sql(0, "CREATE TABLE report AS SELECT 1");
        trio.until("the table", () -> !trio.sql(1, "SELECT to_regclass('report')").isEmpty());
        return new Faults(trio);
    }

    private static void refuseReplication(Trio trio) throws Exception {
        trio.sh("sed -i s/all,replication/all/ d2/pg_hba.conf; pg_ctl -D d2 reload");
    }

    private static void loseWithBackend2Ahead(Faults faults) throws Exception {
        Trio trio = faults.trio();
        trio.paused = true;
        trio.cutOff(1);
        faults.writeWal(0, 100);
        faults.awaitReceipt(2);
        faults.lose(0);
    }
}
