package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.database.rebuild.RebuildOptions;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.Evidence;
import org.pgwatchdog.replication.rules.FailoverLimits;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.SynchronousMode;
import org.pgwatchdog.replication.rules.Trouble;

/// Real standbys that stream, but could not take part in a failover.
@Tag("slow")
final class StandbyFitnessTest {
    @Test
    void suchAStandbyLeavesTheSynchronousSetSoThatAFailoverStaysPossible() throws Exception {
        try (Trio trio = new Trio()) {
            trio.limits = new FailoverLimits(-1, Duration.ZERO, SynchronousMode.ON);
            trio.form().awaitRecord(0, 1, 2);
            trio.stopNode(1);
            trio.rebuild = new RebuildOptions("", 64 << 10);
            trio.startNode(1);
            trio.evidence = Optional.of(new Observed(trio));

            trio.sh("echo 'work_men = 8MB' >>d1/postgresql.conf");
            trio.awaitRecord(0, 2);
            trio.sh("sed -i /work_men/d d1/postgresql.conf");
            trio.awaitRecord(0, 1, 2);

            assertThat(trio.leader().carryOut(Order.of(Order.Kind.COPY, 1)).failure())
                    .isEqualTo(Trouble.NONE);
            trio.awaitRecord(0, 2);
            trio.until("the prediction", () -> trio.forecast().isReady());
            assertThat(trio.report(1).state()).isEqualTo(Report.State.REPAIRING);
            assertThat(trio.sql(1, "SELECT status FROM pg_stat_wal_receiver"))
                    .isEqualTo("streaming");
            trio.sql(0, "INSERT INTO written VALUES (1)");

            String sender = "SELECT pid FROM pg_stat_replication WHERE state = 'backup'";
            trio.until("the base backup", () -> !trio.sql(0, sender).isEmpty());
            trio.paused = true;
            trio.stop(0, "immediate");
            trio.loseForGood(0);
            assertThat(trio.failOver(-1).failure()).isEqualTo(Trouble.NONE);
            assertThat(trio.rows(trio.primary)).as(Trio.ROWS).isEqualTo("1");
        }
    }

    /// Collects what each node observes, as the daemons do.
    private record Observed(Trio trio) implements EvidenceSource {
        @Override
        public Evidence last() {
            List<Evidence.Host> hosts =
                    Stream.of(0, 1, 2)
                            .map(id ->
                                    new Evidence.Host(
                                            id,
                                            Set.of(id),
                                            true,
                                            trio.node(id).readiness().getFirst().observed(),
                                            ""))
                            .toList();
            return new Evidence(
                    new ClusterView(true, false, trio.primary, trio.attached), hosts, 0, 2, true);
        }

        @Override
        public Evidence recent() {
            return last();
        }

        @Override
        public Evidence fresh() {
            return last();
        }
    }
}
