package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble;

/// Promotions of real servers, and what becomes of the others.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class FailoverTest {
    @Test
    void successorGetsWhatAnotherStandbyHasAndTheOldPrimaryIsRewound() throws Exception {
        try (Trio trio = new Trio().form()) {
            assertThat(trio.sh("ls -d d?.replaced-*/PG_VERSION").lines())
                    .as("the databases that were there")
                    .hasSize(2);
            trio.paused = true;
            trio.cutOff(1);
            trio.sql(0, "INSERT INTO written VALUES (1)");
            trio.until(Trio.ROWS + ": row 1 on backend 2", () -> trio.rows(2).equals("1"));
            trio.cutOff(2);
            trio.sql(0, "INSERT INTO written VALUES (2)");
            trio.stop(0, "immediate");

            Reply reply = trio.failOver(1);

            assertThat(reply.text())
                    .startsWith(
                            "backend 1 is promoted, on timeline 2; it fetched the missing WAL from backend 2; ")
                    .endsWith(" bytes of the old primary's WAL had not reached any standby");
            assertThat(String.join("\n", trio.promotions))
                    .containsSubsequence(
                            "PROMOTION_STARTED failover: the primary has to be replaced; backend 0 has crashed at LSN 0/",
                            "PROMOTION_CANDIDATE backend 2 is a standby at LSN 0/",
                            "PROMOTION_STEP backend 1 fetches missing WAL from backend 2",
                            "PROMOTION_CHOICE promoting backend 1 at LSN 0/",
                            " bytes of WAL are lost",
                            "PRIMARY_CHANGED backend 1 has replaced backend 0 as the primary");
            trio.sql(1, "INSERT INTO written VALUES (3)");
            // As an earlier release left it on a former primary.
            trio.sh("echo 'held back by pgwatchdog' >d2/standby.signal");
            trio.paused = false;
            trio.awaitFollowing(2, 0);
            trio.until(
                    Trio.ROWS + ": the same rows",
                    () -> trio.rows(0).equals("1,3") && trio.rows(2).equals("1,3"));
            trio.until("an ordinary standby", () -> trio.sh("cat d2/standby.signal").isEmpty());
            assertThat(trio.events).anyMatch(event -> event.startsWith("backend 0 is rewound"));
            assertThat(trio.sql(1, "SELECT slot_name, active FROM pg_replication_slots ORDER BY 1"))
                    .isEqualTo("pgwatchdog_0 t\npgwatchdog_2 t");
            assertThat(trio.sh("cat log? d?/postgresql.auto.conf")).doesNotContain("secret");
        }
    }

    @Test
    void switchoverLosesNothingAndLeavesNoSlotBehind() throws Exception {
        try (Trio trio = new Trio().form()) {
            trio.sql(0, "INSERT INTO written VALUES (1)");

            Reply reply = trio.leader().carryOut(Order.of(Order.Kind.SWITCH_OVER, -1, 2));

            assertThat(reply.failure()).isEqualTo(Trouble.NONE);
            assertThat(reply.text()).startsWith("backend 2 is the primary now");
            assertThat(String.join("\n", trio.promotions))
                    .containsSubsequence(
                            "PROMOTION_STARTED switchover",
                            "it is the requested successor",
                            "no WAL is lost");
            assertThat(trio.rows(2)).as(Trio.ROWS).isEqualTo("1");
            trio.awaitFollowing(0, 1);
            trio.until("no slot on backend 0", () -> trio.report(0).server().slots().isEmpty());
            assertThat(trio.events).noneMatch(event -> event.contains("rewind"));
        }
    }

    @Test
    void noStandbyIsPromotedWhileTheOneThatConfirmedIsAway() throws Exception {
        try (Trio trio = new Trio("synchronous_standby_names = 'ANY 1 (*)'").form()) {
            trio.paused = true;
            trio.cutOff(1);
            trio.sql(0, "INSERT INTO written VALUES (1)");
            trio.stop(2, "fast");
            trio.stop(0, "immediate");

            Reply reply = trio.failOver(1);

            assertThat(reply.failure().cause())
                    .contains("a committed transaction may exist only on backend 2");
            assertThat(trio.leader().vacancy().orElseThrow()).contains("promote --force");
            assertThat(trio.node(1).vacancy().orElseThrow()).contains("promote --force");
            assertThat(trio.report(1).state()).isEqualTo(Report.State.STANDBY);
            trio.loseForGood(0);
            trio.paused = false;
            trio.start(2);
            trio.until(
                    "a primary",
                    () ->
                            trio.report(2).is(Report.State.PRIMARY)
                                    || trio.report(1).is(Report.State.PRIMARY));
            assertThat(trio.rows(trio.report(2).is(Report.State.PRIMARY) ? 2 : 1))
                    .as(Trio.ROWS)
                    .isEqualTo("1");
        }
    }

    @Test
    void databasesWithoutADaemonAreLedBySql() throws Exception {
        try (Trio trio = new Trio().form()) {
            assumeTrue(
                    trio.report(0).server().version() > 12,
                    "PostgreSQL 12 needs a restart to follow");
            trio.sql(0, "ALTER ROLE pgwatchdog SUPERUSER");
            // In place of a .pgpass on their hosts.
            trio.sh(
                    "sed -i s/scram-sha-256/trust/ d?/pg_hba.conf; for data in d?; do pg_ctl -D $data reload; done");
            trio.stopNode(1);
            trio.stopNode(2);
            trio.sql(0, "INSERT INTO written VALUES (1)");
            trio.until(
                    Trio.ROWS + ": row 1",
                    () -> trio.rows(1).equals("1") && trio.rows(2).equals("1"));
            trio.stop(0, "immediate");

            assertThat(trio.failOver(2).text()).startsWith("backend 2 is promoted");

            trio.sql(2, "INSERT INTO written VALUES (2)");
            trio.awaitFollowing(1, 0);
            trio.until(Trio.ROWS + ": row 2", () -> trio.rows(1).equals("1,2"));
        }
    }
}
