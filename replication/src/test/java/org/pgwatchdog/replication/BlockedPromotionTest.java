package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.replication.step.Polling;

/// Background processes of PostgreSQL 17 and later for which a promotion waits.
@Tag("slow")
@Tag("night")
final class BlockedPromotionTest {
    private static Path programs;

    /// In this release, a promotion waits for both processes.
    @BeforeAll
    static void install(@TempDir Path directory) throws Exception {
        programs = CondaPostgres.install(directory, "18.3");
    }

    /// Only minor releases before 17.10 and 18.4 wait for that worker. The stopped WAL sender keeps its connection open, like a lost host.
    @Test
    void aSlotSynchronizationThatWaitsForTheLostPrimaryDoesNotBlockThePromotion() throws Exception {
        try (Faults faults =
                Faults.inSynchronousCluster(
                        new Trio(programs, "wal_level = logical", "hot_standby_feedback = on"))) {
            Trio trio = faults.trio();
            trio.sql(1, "ALTER SYSTEM SET sync_replication_slots = on; SELECT pg_reload_conf()");
            String senders =
                    "SELECT pid FROM pg_stat_activity WHERE application_name ~ 'slotsync|db1' AND datname IS NOT NULL AND state = 'idle'";
            trio.until("the synchronization", () -> !trio.sql(0, senders).isEmpty());
            String sender = trio.sql(0, senders);
            trio.sh("kill -STOP " + sender);
            try {
                trio.until(
                        "the unanswered query",
                        () ->
                                trio.sql(
                                                1,
                                                "SELECT wait_event, pg_reload_conf() FROM pg_stat_activity WHERE backend_type = 'slotsync worker'")
                                        .startsWith("Libpq"));
                trio.loseForGood(0);
                trio.sh("kill -KILL $(head -1 d0/postmaster.pid)");

                faults.failOver(1, "1");
            } finally {
                trio.sh("kill -KILL " + sender + " || :");
            }
        }
    }

    /// With an archive, a promotion waits for the WAL summarizer, which sleeps for up to 30 s on a quiet server.
    @Test
    void aSleepingSummarizerDoesNotDelayThePromotion() throws Exception {
        try (Faults faults =
                Faults.inSynchronousCluster(
                        new Trio(programs, "archive_mode = on", "archive_command = 'true'"))) {
            Trio trio = faults.trio();
            trio.sql(1, "ALTER SYSTEM SET summarize_wal = on; SELECT pg_reload_conf()");
            trio.until(
                    "the summarizer",
                    () ->
                            trio.sql(
                                            1,
                                            "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'WalSummarizerWal'")
                                    .equals("1"));
            // Each time that it wakes up without new WAL, it doubles its pause.
            for (int count = 0; count < 20; count++) {
                trio.sql(1, "SELECT pg_reload_conf(), pg_sleep(0.1)");
            }
            faults.lose(0);
            long start = System.nanoTime();

            faults.failOver(1, "1");

            assertThat(Polling.since(start)).isLessThan(Duration.ofSeconds(15));
        }
    }
}
