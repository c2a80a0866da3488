package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.pgwatchdog.replication.rules.FailoverLimits;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.SynchronousMode;
import org.pgwatchdog.replication.rules.Trouble;

/// Real servers whose hosts are about to shut down.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class HostDrainTest {
    private static final Order LEAVE = Order.of(Order.Kind.LEAVE, -1);

    @Test
    void hostsLeaveOneAfterTheOtherAndTheLastPrimaryStays() throws Exception {
        Trio created = new Trio();
        created.limits = new FailoverLimits(-1, Duration.ZERO, SynchronousMode.ON);
        try (Trio trio = created.form()) {
            trio.awaitRecord(0, 1, 2);
            trio.sql(0, "INSERT INTO written VALUES (1)");

            trio.shuttingDown.addAll(List.of(1, 2));
            assertThat(trio.node(0).carryOut(LEAVE).failure().toString())
                    .contains("are shutting down");
            assertThat(trio.primary).isZero();
            trio.shuttingDown.clear();

            assertThat(trio.node(1).carryOut(LEAVE).text()).isEqualTo("backend 1 is detached");
            await().during(Duration.ofSeconds(1)).until(() -> !trio.attached.contains(1));
            assertThat(trio.report(1).streamsFrom(0)).isTrue();
            assertThat(trio.attached).containsExactlyInAnyOrder(0, 2);

            assertThat(trio.node(0).carryOut(LEAVE).text())
                    .isEqualTo("backend 2 is the primary now");
            await().during(Duration.ofSeconds(2)).until(() -> !trio.server(0).runs());

            assertThat(trio.node(2).carryOut(LEAVE).failure().toString())
                    .contains("there is no attached standby");
            assertThat(trio.report(2).is(Report.State.PRIMARY)).isTrue();
            assertThat(trio.attached).containsExactly(2);

            // One host boots again. The shutdown of the other one is canceled.
            trio.stopNode(1);
            trio.startNode(1);
            assertThat(trio.leader().carryOut(Order.of(Order.Kind.REJOIN, 0)).failure())
                    .isEqualTo(Trouble.NONE);
            trio.awaitFollowing(0, 1);
            trio.awaitRows("1");
        }
    }
}
