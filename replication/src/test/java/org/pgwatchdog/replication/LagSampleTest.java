package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.observation.LagSample;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Report.State;
import org.pgwatchdog.replication.rules.Trouble;

/// The primary 0 writes 64 MB between any two queries, and the standby 1 keeps up with it.
class LagSampleTest {
    private final AtomicLong queries = new AtomicLong();
    private final LagSample sample = new LagSample(this::look);
    private volatile int slow = -1;
    private volatile int lost = -1;

    @Test
    void neitherWritesNorASlowQueryAppearAsLag() {
        await().atMost(Trio.PATIENCE).until(() -> !sample.of(0, 1).isEmpty());
        for (int backend : List.of(0, -1, 1)) {
            slow = backend;
            List<Report> reports = nextSample();
            assertThat(reports).hasSize(2).allMatch(Report::answers);
            assertThat(reports.getLast().lagBehind(reports.getFirst())).isZero();
        }

        slow = -1;
        lost = 0;
        assertThat(nextSample().getFirst().answers()).isFalse();
    }

    private List<Report> nextSample() {
        long goal = queries.get() + 4;
        return await().atMost(Trio.PATIENCE)
                .until(() -> sample.of(0, 1), _ -> queries.get() >= goal);
    }

    private Report look(int backend) {
        long lsn = queries.incrementAndGet() << 26;
        if (backend == slow) {
            return Report.unknown(backend).with(Details.NONE.with(Details.Flag.QUERY_TIMED_OUT));
        }
        if (backend == lost) {
            return Report.unknown(backend);
        }
        var server = new Report.Server(15, lsn, Report.Receiver.NONE, "", List.of());
        return new Report(
                backend,
                backend == 0 ? State.PRIMARY : State.STANDBY,
                "7",
                new WalPosition(1, lsn),
                server,
                Trouble.NONE);
    }
}
