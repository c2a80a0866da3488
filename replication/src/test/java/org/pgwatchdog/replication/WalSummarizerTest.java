package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.replication.step.Polling;

/// With an archive, a promotion waits for the WAL summarizer, which sleeps for up to 30 s on a quiet server.
@Tag("slow")
@Tag("night")
final class WalSummarizerTest {
    @Test
    void aSleepingSummarizerDoesNotDelayThePromotion() throws Exception {
        try (Faults faults =
                Faults.inSynchronousCluster("archive_mode = on", "archive_command = 'true'")) {
            Trio trio = faults.trio();
            assumeTrue(trio.report(1).server().version() >= 17, "needs summarize_wal");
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
