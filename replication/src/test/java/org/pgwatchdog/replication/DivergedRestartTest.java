package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.pgwatchdog.database.Upstream;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.rules.Trouble;

/// A diverged standby that starts with the history file of the new timeline makes that timeline its recovery target, but replays its own WAL
/// beyond the switch point. The file usually comes from the archive.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
@Tag("ci")
final class DivergedRestartTest {
    /// Once the standby has requested the new timeline, SQL shows it on that timeline.
    @Test
    @Tag("night")
    void theStandbyIsRewoundAlthoughItHasConnected() throws Exception {
        try (Faults faults = Faults.inSynchronousCluster()) {
            Trio trio = faults.trio();
            divergeBackend2(faults);
            trio.server(2)
                    .receiveFrom(
                            new Upstream(
                                    trio.asOwner(1).conninfo() + " application_name=db2", "", ""));
            trio.sh("echo 'local replication all trust' >>d1/pg_hba.conf; pg_ctl -D d1 reload");
            startBackend2(trio);
            trio.until(
                    "a segment of the new timeline",
                    () ->
                            trio.sh("ls d2/pg_wal")
                                    .lines()
                                    .anyMatch(it -> it.matches("00000002\\w+")));

            trio.startNode(2);
            trio.paused = false;

            faults.awaitEvent("backend 2 is rewound");
            trio.awaitFollowing(2);
            trio.sql(1, "INSERT INTO written VALUES (2)");
            trio.until("the rows of the primary", () -> trio.rows(2).equals("1,2"));
        }
    }

    @Test
    void itsPromotionDoesNotClaimTheTimelineThatItLacks() throws Exception {
        try (Faults faults = Faults.inSynchronousCluster()) {
            Trio trio = faults.trio();
            divergeBackend2(faults);
            faults.lose(1);
            startBackend2(trio);
            trio.startNode(2);

            Reply forced =
                    trio.leader().carryOut(new Order(Order.Kind.REPLACE_PRIMARY, 1, 2, "", true));

            assertThat(forced.failure()).as("%s", trio.promotions).isEqualTo(Trouble.NONE);
            assertThat(trio.rows(2)).isEqualTo("1,99");
            assertThat(trio.report(2).timeline()).isGreaterThan(2);
            assertThat(trio.report(2).details().history())
                    .as("SAFETY: the ancestors of the new timeline")
                    .extracting(WalPosition::timeline)
                    .containsExactly(1L);
        }
    }

    /// Promotes backend 1 while the host of backend 2, which has one more row, is down.
    private static void divergeBackend2(Faults faults) throws Exception {
        Trio trio = faults.trio();
        faults.losePrimaryWithBackend2Ahead(
                "SET synchronous_commit = local; INSERT INTO written VALUES (99)");
        trio.stopNode(2);
        trio.attached.remove(2);
        faults.failOver(1, "1");
    }

    private static void startBackend2(Trio trio) throws Exception {
        trio.sh("cp d1/pg_wal/*.history d2/pg_wal/");
        trio.start(2);
        trio.until("the replay of the abandoned row", () -> trio.rows(2).equals("1,99"));
    }
}
