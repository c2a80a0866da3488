package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.Trouble;

/// Real WAL receivers that do not exit when `primary_conninfo` changes.
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class WalReceiverProcessTest {
    private static final String RECEIVERS = "SELECT count(*) FROM pg_stat_wal_receiver";

    /// With PostgreSQL 15.19 and later, and without `wal_receiver_timeout`, such a receiver would wait indefinitely. The time limit
    /// is shorter than that of a fast shutdown.
    @Test
    @Timeout(240)
    void standbyThatIsAheadOfItsUpstreamCanBeDisconnectedRedirectedAndStopped() throws Exception {
        try (Trio trio = new Trio("wal_receiver_timeout = 0").form()) {
            trio.paused = true;
            trio.sql(0, "INSERT INTO written VALUES (1)");
            trio.awaitRows("1");
            trio.cutOff(2);
            trio.sql(0, "SELECT pg_switch_wal(); INSERT INTO written VALUES (2)");
            trio.until("the next segment", () -> trio.rows(1).equals("1,2"));

            receiveFromLaggingStandby(trio);
            trio.until("no streaming", () -> !trio.report(1).receiver().streams());
            trio.cutOff(1);
            assertThat(trio.sql(1, RECEIVERS)).isEqualTo("0");

            receiveFromLaggingStandby(trio);
            trio.sql(0, "INSERT INTO written VALUES (3)");
            trio.until(
                    "the row from the primary",
                    () ->
                            trio.leader().carryOut(Order.of(Order.Kind.FOLLOW, 1, 0)).succeeded()
                                    && trio.rows(1).equals("1,2,3"));

            receiveFromLaggingStandby(trio);
            trio.server(1).stop();
            assertThat(trio.sh("cat log1")).doesNotContain("immediate shutdown");
        }
    }

    @Test
    void receiverOfAStandbyThatIgnoresReloadsIsTerminated() throws Exception {
        try (Trio trio = new Trio().form()) {
            trio.paused = true;
            String receiver = trio.sql(1, "SELECT pid FROM pg_stat_wal_receiver");
            trio.sh("echo 'this is no setting' >>d1/postgresql.conf");

            trio.cutOff(1);

            assertThat(trio.report(1).has(Flag.RELOAD_FAILS)).isTrue();
            assertThat(trio.sql(1, RECEIVERS + " WHERE pid = " + receiver)).isEqualTo("0");
        }
    }

    private static void receiveFromLaggingStandby(Trio trio) throws Exception {
        var log = trio.data(1).resolveSibling("log1");
        int before = Files.readString(log).length();
        assertThat(trio.leader().carryOut(Order.of(Order.Kind.CATCH_UP, 1, 2)).failure())
                .isEqualTo(Trouble.NONE);
        trio.until(
                "a receiver that is ahead",
                () -> Files.readString(log).substring(before).contains("is ahead of the"));
    }
}
