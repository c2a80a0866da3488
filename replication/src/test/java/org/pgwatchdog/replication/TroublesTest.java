package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.database.Upstream;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble;

/// Real standbys that cannot follow: each is left as it is, named with its remedy, and the remedy works.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
@Tag("ci")
class TroublesTest {
    private static final String LITTLE_LOG = "min_wal_size = 2MB\nmax_wal_size = 2MB";

    @Test
    void refusedRewindChangesNothingAndACopyKeepsTheOldFiles() throws Exception {
        try (Trio trio = new Trio("full_page_writes = off").form()) {
            assertThat(trio.prerequisites(0).lacks(false))
                    .extracting(Prerequisites.Lack::line)
                    .contains("full_page_writes = on");
            trio.sql(0, "ALTER SYSTEM SET tcp_keepalives_idle = '2h'; SELECT pg_reload_conf()");
            trio.until("the advice", () -> !trio.prerequisites(0).recommendations().isEmpty());
            trio.sql(0, "ALTER SYSTEM SET tcp_keepalives_idle = 30; SELECT pg_reload_conf()");
            trio.until("no advice", () -> trio.prerequisites(0).recommendations().isEmpty());
            replacePrimaryThatHasARowOfItsOwn(trio);
            trio.paused = false;

            Trouble trouble = trio.awaitTrouble(0, Trouble.Code.REWIND_REFUSED);

            assertThat(trouble.cause()).contains("full_page_writes");
            assertThat(trouble.remedy()).endsWith("pgwatchdog database copy 0");
            trio.until("its start", () -> trio.report(0).is(Report.State.STANDBY));
            assertThat(trio.rows(0)).as(Trio.ROWS).isEqualTo("1");
            assertThat(trio.attached).doesNotContain(0);
            assertThat(trio.leader().carryOut(Order.of(Order.Kind.COPY, 1)).failure().cause())
                    .isEqualTo("backend 1 is the primary");
            trio.leader().carryOut(Order.of(Order.Kind.COPY, 0));
            trio.awaitFollowing(0);
            assertThat(trio.rows(0)).as(Trio.ROWS).isEmpty();
            assertThat(trio.sh("cat d0.replaced-*/PG_VERSION")).isNotEmpty();
        }
    }

    /// As when its host boots, or an operator starts it, between our stop and `pg_rewind`.
    @Test
    void rewindThatMeetsARunningServerLeavesItWholeAndIsRepeated() throws Exception {
        try (Trio trio = new Trio().form()) {
            replacePrimaryThatHasARowOfItsOwn(trio);
            LocalServer old = trio.server(0);
            old.start(false);
            Upstream source = trio.asOwner(1);

            assertThatIOException()
                    .isThrownBy(() -> old.rewind(source, source))
                    .withMessageContaining("pg_rewind failed");

            assertThat(old.isHalfRewound()).isFalse();
            trio.paused = false;
            trio.awaitFollowing(0);
            assertThat(trio.rows(0)).as(Trio.ROWS).isEmpty();
            assertThat(trio.events).anyMatch(event -> event.contains("backend 0 is rewound"));
        }
    }

    @Tag("night")
    @Test
    void missingSlotIsMadeAgainAndOneThatKeepsTooMuchIsDropped() throws Exception {
        try (Trio trio = new Trio(LITTLE_LOG).form()) {
            trio.stop(1, "fast");
            trio.until(
                    "a free slot",
                    () ->
                            trio.report(0).server().slots().stream()
                                    .anyMatch(slot -> !slot.active()));
            trio.sql(0, "SELECT pg_drop_replication_slot('pgwatchdog_1')");
            trio.start(1);
            trio.awaitFollowing(1);

            trio.stopNode(0);
            trio.slotLimit = 2560 << 10;
            trio.startNode(0);
            trio.stop(2, "fast");
            trio.useUpLog(4);
            trio.until("no slot for backend 2", () -> trio.report(0).server().slots().size() == 1);
            trio.useUpLog(4);
            trio.start(2);

            assertThat(trio.awaitTrouble(2, Trouble.Code.LOG_MISSING).remedy())
                    .endsWith("pgwatchdog database copy 2");
            trio.until("its detachment", () -> !trio.attached.contains(2));
            assertThat(trio.sh("ls -d d2*").lines())
                    .as("it and the database from before the first copy")
                    .hasSize(2);

            trio.stopNode(2);
            trio.autoCopy = true;
            trio.startNode(2);
            trio.awaitFollowing(2);
        }
    }

    @Test
    void wrongPasswordIsNamedAndCostsNoStream() throws Exception {
        try (Trio trio = new Trio().form()) {
            trio.sql(
                    0,
                    "SET password_encryption = 'scram-sha-256'; ALTER ROLE pgwatchdog PASSWORD 'another'");
            trio.stop(1, "immediate");

            Trouble trouble = trio.awaitTrouble(1, Trouble.Code.LOGIN_REFUSED);

            assertThat(trouble.cause()).contains("password authentication failed");
            assertThat(trouble.remedy()).contains("pool_passwd");
            assertThat(trio.prerequisites(2).loginFailure(0).orElseThrow())
                    .contains("password authentication failed");
            assertThat(trio.report(2).streamsFrom(0)).isTrue();
            trio.password("another");
            trio.leader().carryOut(Order.of(Order.Kind.REJOIN, 1));
            trio.awaitFollowing(1);
        }
    }

    @Test
    void brokenFilesAreNamedAndLeftAlone() throws Exception {
        try (Trio trio = new Trio()) {
            trio.autoCopy = true;
            trio.form();
            trio.paused = true;
            trio.stop(1, "immediate");
            trio.stop(2, "immediate");
            trio.sh(": >d1/global/pg_control; rm d2/pg_wal/0*");
            String before =
                    trio.sh(
                            "ls -d d1* d2*; find d1/base d2/base -type f ! -name '*.init' | sort | cksum");
            trio.paused = false;

            assertThat(trio.awaitTrouble(1, Trouble.Code.DISK_BROKEN).cause())
                    .contains("pg_control");
            trio.sh(
                    "echo 'shared_buffers = nonsense' >>d2/postgresql.auto.conf; pg_ctl -D d2 -m immediate stop || :");
            assertThat(trio.awaitTrouble(2, Trouble.Code.START_FAILED).cause())
                    .contains("contains errors");

            assertThat(
                            trio.sh(
                                    "ls -d d1* d2*; find d1/base d2/base -type f ! -name '*.init' | sort | cksum"))
                    .isEqualTo(before);
        }
    }

    @Test
    void anotherDatabaseIsNeverCopiedOverAndAStoppedOneStaysStopped() throws Exception {
        try (Trio trio = new Trio()) {
            trio.autoCopy = true;
            trio.sql(1, "CREATE TABLE written (n int); INSERT INTO written VALUES (7)");
            assertThat(trio.prerequisites(1).isUnused()).isFalse();
            assertThat(trio.prerequisites(2).isUnused()).isTrue();
            trio.server(2).orderCopy();
            List.of(0, 1, 2).forEach(trio::startNode);
            trio.awaitFollowing(2);
            trio.stop(2, "fast");

            trio.awaitTrouble(1, Trouble.Code.OTHER_DATABASE);
            trio.awaitTrouble(2, Trouble.Code.STOPPED);

            assertThat(trio.rows(1)).as(Trio.ROWS).isEqualTo("7");
            trio.leader().carryOut(Order.of(Order.Kind.REJOIN, 2));
            trio.awaitFollowing(2);
        }
    }

    @Test
    void standbyOfAScriptIsTakenOverWithItsSlot() throws Exception {
        try (Trio trio = new Trio().form()) {
            trio.paused = true;
            trio.sql(0, "SELECT pg_create_physical_replication_slot('of_a_script', true)");
            trio.sh("sed -i s/pgwatchdog_1/of_a_script/ d1/postgresql.auto.conf");
            trio.stop(1, "fast");
            trio.start(1);
            trio.until("the script's slot", () -> trio.report(1).streamsFrom(0));

            trio.paused = false;

            trio.until(
                    "our slots alone",
                    () ->
                            trio.sql(
                                            0,
                                            "SELECT slot_name, active FROM pg_replication_slots ORDER BY 1")
                                    .equals("pgwatchdog_1 t\npgwatchdog_2 t"));
        }
    }

    /// Leaves the keepers paused.
    private static void replacePrimaryThatHasARowOfItsOwn(Trio trio) throws Exception {
        trio.paused = true;
        trio.cutOff(1);
        trio.cutOff(2);
        trio.sql(0, "INSERT INTO written VALUES (1)");
        trio.stop(0, "immediate");
        trio.failOver(1);
    }
}
