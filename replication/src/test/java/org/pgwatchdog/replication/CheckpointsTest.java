package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.command.progress.LongStep;
import org.pgwatchdog.replication.epoch.Terms;
import org.pgwatchdog.replication.order.Request;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.sql.Checkpoints;
import org.pgwatchdog.replication.sql.SqlConnector;
import org.pgwatchdog.session.LoginTarget;
import org.pgwatchdog.session.testing.BusyCheckpointer;

/// Checkpoints of a real server, with a stall limit of three seconds.
@Tag("slow")
class CheckpointsTest {
    @Test
    void aCheckpointFailsOnlyIfItStalls() throws Exception {
        try (Trio trio = new Trio()) {
            List<LoginTarget> logins = List.of(trio.login(0));
            var checkpoints =
                    new Checkpoints(() -> logins, Optional.of(trio.data(0)), Duration.ofSeconds(3));
            var slow =
                    new FutureTask<>(() -> {
                        checkpoints.write();
                        return true;
                    });
            try (var busy = new BusyCheckpointer(trio.data(0), trio.sql(0, BusyCheckpointer.PID))) {
                assertThatThrownBy(checkpoints::write)
                        .hasMessage("the checkpoint has made no progress for 3 s");

                new Thread(slow).start();
                busy.workFor(6);
                assertThat(slow).isNotDone();
                assertThat(LongStep.runningIn(trio.data(0))).hasSize(1);
            }
            assertThat(slow.get(1, TimeUnit.MINUTES)).isTrue();

            onlyEarlierReleasesGetTheSize(trio);
            onlyAWellUsedSegmentIsSwitched(trio, checkpoints);
        }
    }

    private static void onlyAWellUsedSegmentIsSwitched(Trio trio, Checkpoints checkpoints)
            throws Exception {
        String segment = "SELECT pg_walfile_name(pg_current_wal_insert_lsn())";
        String fill =
                "SELECT pg_logical_emit_message(true, 'fill', repeat('x', pg_size_bytes(current_setting('wal_segment_size'))::int / 6))";
        trio.sql(0, "SELECT pg_switch_wal()");
        trio.sql(0, fill);
        String first = trio.sql(0, segment);

        checkpoints.switchWal(false);
        assertThat(trio.sql(0, segment)).isEqualTo(first);

        trio.sql(0, fill);
        checkpoints.switchWal(false);
        assertThat(trio.sql(0, segment)).isGreaterThan(first);
    }

    private static void onlyEarlierReleasesGetTheSize(Trio trio) {
        try (var database =
                new ManagedServer(
                        new Roster(trio.plan(), trio.limits),
                        trio.plan().members().getFirst(),
                        Optional.of(trio.server(0)),
                        new SqlConnector(trio::plan, Map.of(0, trio.server(0))))) {
            Reply reply = database.carryOut(new Request.Checkpoint(0, false), Terms.NONE, () -> {});
            assertThat(reply.failure()).isEqualTo(Trouble.NONE);
            assertThat(reply.bytes()).isZero();
            assertThat(
                            database.carryOut(new Request.Checkpoint(0, true), Terms.NONE, () -> {})
                                    .bytes())
                    .isPositive();
        }
    }
}
