package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.command.progress.LongStep;

/// A shutdown that waits for a session does not keep new clients away.
@Tag("slow")
final class UnrequestedShutdownTest {
    @Test
    void aSmartShutdownIsCompletedExceptInMaintenanceMode() throws Exception {
        try (Faults faults = Faults.inSynchronousCluster()) {
            Trio trio = faults.trio();
            trio.maintenance = true;
            for (int id : List.of(0, 2)) {
                trio.sleepIn(id, "SELECT pg_sleep(600)");
                trio.sh("pg_ctl -D d%d -W -m smart stop".formatted(id));
            }
            await().during(Duration.ofSeconds(10))
                    .atMost(Trio.PATIENCE)
                    .until(() -> trio.server(0).runs() && trio.server(2).runs());

            trio.maintenance = false;

            trio.until(
                    "the exit of both servers",
                    () -> !trio.server(0).runs() && !trio.server(2).runs());
            assertThat(trio.server(0).data().control().isShutDown()).isTrue();
            trio.start(2);
            faults.failOver(1, "1");
        }
    }

    @Test
    void aShutdownThatInterruptsCrashRecoveryIsCompleted() throws Exception {
        try (Faults faults = Faults.inSynchronousCluster()) {
            stopDuringCrashRecovery(faults.trio(), 0);

            faults.failOver(1, "1");
        }
    }

    @Test
    void suchAShutdownIsAlsoCompletedOnAStandby() throws Exception {
        try (Faults faults = Faults.inSynchronousCluster()) {
            Trio trio = faults.trio();
            stopDuringCrashRecovery(trio, 2);

            trio.start(2);
            trio.sql(0, "INSERT INTO later VALUES (7)");
            trio.until(
                    "the row on the standby",
                    () -> trio.sql(2, "SELECT count(*) FROM later").equals("1"));
        }
    }

    private static void stopDuringCrashRecovery(Trio trio, int id) throws Exception {
        trio.maintenance = true;
        trio.sql(0, "CHECKPOINT; CREATE TABLE later (n int)");
        trio.until("the table", () -> trio.sql(id, "SELECT to_regclass('later')").equals("later"));
        // The pipe holds the startup process up before the replay.
        trio.sh(
                """
                cd d%d
                server=$(head -n 1 postmaster.pid)
                earlier=$(pgrep -P $server -f startup || echo none)
                file=pg_logical/replorigin_checkpoint
                mv $file ../saved; mkfifo $file
                pkill -KILL -P $server -f 'background writer'
                until pgrep -P $server -f startup | grep -vx $earlier; do sleep 0.05; done
                kill -INT $server
                until grep -q stopping postmaster.pid; do sleep 0.05; done
                cat ../saved >$file; mv ../saved $file
                """
                        .formatted(id));
        await().during(Duration.ofSeconds(2))
                .atMost(Trio.PATIENCE)
                .until(() -> trio.server(id).isShutdownStuck());

        trio.maintenance = false;

        await().atMost(LongStep.STALL_LIMIT.dividedBy(2)).until(() -> !trio.server(id).runs());
    }
}
