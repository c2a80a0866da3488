package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.pgwatchdog.replication.rules.FailoverLimits;
import org.pgwatchdog.replication.rules.SynchronousMode;
import org.pgwatchdog.replication.rules.Trouble;

/// Real servers, of which backend 1 has the failover priority 0.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class FailoverPriorityTest {
    @Test
    void delayedStandbyIsNeitherSynchronousNorPromotedButGivesItsWal() throws Exception {
        Trio created = new Trio();
        created.limits = new FailoverLimits(-1, Duration.ZERO, SynchronousMode.ON, Map.of(1, 0));
        try (Trio trio = created.form()) {
            trio.awaitRecord(0, 2);
            assertThat(trio.forecast().successor()).isEqualTo(2);
            assertThat(
                            trio.leader()
                                    .carryOut(Order.of(Order.Kind.SWITCH_OVER, -1, 1))
                                    .failure()
                                    .toString())
                    .isEqualTo("backend 1 cannot be promoted: backend_failover_priority1 is 0");

            trio.sql(
                    1, "ALTER SYSTEM SET recovery_min_apply_delay = '1h'; SELECT pg_reload_conf()");
            trio.until("the delayed standby is detached", () -> !trio.attached.contains(1));
            trio.until(
                    "no warnings except for fsync",
                    () ->
                            trio.forecast().warnings().stream()
                                    .allMatch(one ->
                                            one.trouble().code() == Trouble.Code.NOT_DURABLE));
            trio.sql(0, "INSERT INTO written VALUES (1)");

            String sender =
                    trio.sql(
                            0,
                            "SELECT pid FROM pg_stat_replication WHERE application_name = 'db2'");
            trio.paused = true;
            trio.sh("kill -STOP " + sender);
            trio.sql(0, "SET synchronous_commit = local; INSERT INTO written VALUES (2)");
            trio.until("the WAL on backend 1", () -> trio.report(1).hasAllOf(trio.report(0)));
            trio.sh("kill -KILL $(head -n 1 d0/postmaster.pid) " + sender);
            trio.loseForGood(0);

            assertThat(trio.failOver(-1).text())
                    .contains("backend 2 is promoted", "from backend 1");
            assertThat(trio.rows(2)).as(Trio.ROWS).isEqualTo("1,2");
            assertThat(trio.rows(1)).as(Trio.ROWS).isEmpty();

            trio.paused = false;
            trio.sql(1, "ALTER SYSTEM RESET recovery_min_apply_delay; SELECT pg_reload_conf()");
            trio.awaitFollowing(1);
            trio.awaitRecord(2);
        }
    }
}
