package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble;

/// Real servers that are suspended in part or completely.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class SlowServersTest {
    private static final String POSTMASTER = "$(head -n 1 d0/postmaster.pid)";

    @Test
    void aPrimaryIsOnlySlowAsLongAsItsCommitsReachAStandby() throws Exception {
        try (Trio trio = new Trio().form()) {
            trio.paused = true;
            SlowServers seenByStandby = trio.node(1).slowServers();

            String nextTransaction = "SELECT txid_snapshot_xmax(txid_current_snapshot())";
            long before = Long.parseLong(trio.sql(2, nextTransaction));

            // No login completes from now on, and no client writes.
            trio.sh("kill -STOP " + POSTMASTER);
            try {
                trio.until("evidence for the primary", () -> seenByStandby.isOnlySlow(0));
                trio.until(
                        "test commits",
                        () -> Long.parseLong(trio.sql(2, nextTransaction)) > before + 3);
                trio.until("evidence for a standby", () -> seenByStandby.isOnlySlow(2));
                assertThat(trio.leader().slowServers().review(0, false))
                        .contains(
                                "it accepts connections from the other hosts, and its commits reach a standby");
                assertThat(trio.leader().slowServers().review(0, true))
                        .as("if logins hang")
                        .isEmpty();

                // The open session still answers, but no WAL leaves the host.
                trio.sh("pkill -STOP -P " + POSTMASTER + " -f walsender");
                trio.until("the end of the evidence", () -> !seenByStandby.isOnlySlow(0));
                assertThat(trio.leader().slowServers().review(0, false)).isEmpty();
            } finally {
                trio.sh("pkill -CONT -P " + POSTMASTER + "; kill -CONT " + POSTMASTER);
            }

            trio.stop(1, "fast");
            trio.stop(2, "fast");
            assertThat(seenByStandby.isOnlySlow(2)).as("with a closed port").isFalse();
            assertThat(trio.leader().slowServers().review(0, true))
                    .contains("no standby that could be promoted is responding");
        }
    }

    @Test
    void aLateAnswerDoesNotEndTheKeptSessionAndRepeatedFailoversAreReported() throws Exception {
        try (Trio trio = new Trio().form()) {
            String query =
                    "SELECT pid FROM pg_stat_activity WHERE application_name = 'pgwatchdog_replication' AND client_addr IS NULL";
            trio.until("a single session", () -> trio.sql(0, query).matches("[0-9]+"));
            String pid = trio.sql(0, query);

            trio.sh("kill -STOP " + pid);
            try {
                assertThat(trio.report(0).state()).isEqualTo(Report.State.UNKNOWN);
                assertThat(trio.node(0).reportOrLastAnswer(0).state())
                        .as("for load balancers")
                        .isEqualTo(Report.State.PRIMARY);
            } finally {
                trio.sh("kill -CONT " + pid);
            }
            trio.until("an answer", () -> trio.report(0).is(Report.State.PRIMARY));
            assertThat(trio.sql(0, query)).isEqualTo(pid);

            for (int count = 0; count < 2; count++) {
                assertThat(trio.leader().answer(Order.of(Order.Kind.COUNT_FAILOVER, 0)))
                        .isPresent();
            }
            assertThat(trio.awaitWarning(0, Trouble.Code.REPEATED_FAILOVERS).cause())
                    .contains("2 times");
            assertThat(trio.leader().slowServers().review(0, true))
                    .hasValueSatisfying(why -> assertThat(why).contains("the next one waits"));

            trio.stop(0, "fast");
            assertThat(trio.report(0).answers()).isFalse();
            assertThat(trio.node(0).reportOrLastAnswer(0).answers()).isFalse();
        }
    }
}
