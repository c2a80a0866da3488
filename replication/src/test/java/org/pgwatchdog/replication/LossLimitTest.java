package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.pgwatchdog.replication.rules.FailoverLimits;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Slots;
import org.pgwatchdog.replication.rules.Trouble;

/// A failover of real servers loses neither committed rows to a stray timeline nor more WAL than the limit.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
@Tag("ci")
class LossLimitTest {
    @Test
    void standbyThatWasPromotedByMistakeNeverWins() throws Exception {
        try (Trio trio = new Trio("synchronous_standby_names = 'ANY 1 (*)'").form()) {
            trio.paused = true;
            // In place of wal_keep_size, which pg_rewind needs.
            trio.sql(2, "SELECT pg_create_physical_replication_slot('keep', true)");
            trio.sql(2, "SELECT pg_promote()");
            trio.stop(2, "fast");
            trio.sh("touch d2/standby.signal");
            trio.start(2);
            trio.sql(0, "INSERT INTO written VALUES (1)");
            trio.until("its replay", () -> trio.report(2).is(Report.State.STANDBY));
            assertThat(trio.forecast().successor()).isEqualTo(1);
            trio.obstacle = Optional.of("no quorum");
            assertThat(trio.forecast().obstacle()).isEqualTo("no quorum");
            trio.obstacle = Optional.empty();
            trio.stop(0, "immediate");

            Reply reply = trio.failOver(2);

            assertThat(reply.text())
                    .as("the stray has used timeline 2")
                    .startsWith("backend 1 is promoted, on timeline 3");
            assertThat(trio.rows(1)).as(Trio.ROWS).isEqualTo("1");
            trio.paused = false;
            trio.awaitFollowing(0, 2);
            trio.awaitRows("1");
        }
    }

    @Test
    void strayTimelineInTheArchiveKeepsNoStandbyFromStarting() throws Exception {
        try (Trio trio = withArchive()) {
            trio.paused = true;
            trio.sql(2, "SELECT pg_promote()");
            trio.until(
                    "its history file", () -> trio.sh("ls archive").contains("00000002.history"));
            trio.stop(2, "fast");
            trio.sql(0, "INSERT INTO written VALUES (1)");
            String checkpoint = "CHECKPOINT; SELECT checkpoint_lsn FROM pg_control_checkpoint()";
            String last = trio.sql(0, checkpoint);
            trio.until("a restartpoint", () -> trio.sql(1, checkpoint).equals(last));
            trio.stop(1, "immediate");
            trio.paused = false;

            trio.leader().carryOut(Order.of(Order.Kind.COPY, 2));

            trio.awaitFollowing(1, 2);
            trio.sql(0, "INSERT INTO written VALUES (2)");
            trio.awaitRows("1,2");
            trio.stop(0, "immediate");
            assertThat(trio.failOver(1).text()).startsWith("backend 1 is promoted, on timeline 3");
            trio.awaitFollowing(0, 2);
        }
    }

    @Test
    void standbyThatWasStartedWithoutItsArchiveGetsItBackWhenItNeedsIt() throws Exception {
        try (Trio trio = withArchive()) {
            assumeTrue(
                    trio.report(0).server().version() >= 14,
                    "a reload changes restore_command only from PostgreSQL 14 on");
            trio.stopNode(2);
            trio.stop(2, "fast");
            trio.paused = true;
            trio.sql(0, "SELECT pg_drop_replication_slot('" + Slots.of(2) + "')");
            trio.sql(0, "INSERT INTO written VALUES (1)");
            String segment = trio.sql(0, "SELECT pg_walfile_name(pg_current_wal_lsn())");
            trio.until(
                    "the removal of " + segment,
                    () -> {
                        trio.useUpLog(1);
                        return !trio.sh("ls d0/pg_wal").lines().toList().contains(segment);
                    });
            trio.server(2).restartWithoutArchive();
            trio.paused = false;

            trio.startNode(2);

            trio.awaitFollowing(2);
            trio.awaitRows("1");
        }
    }

    private static Trio withArchive() throws Exception {
        Trio trio =
                new Trio(
                        "archive_mode = on",
                        "archive_command = 'cp %p ../archive/part.$$ && mv ../archive/part.$$ ../archive/%f'",
                        "restore_command = 'cp ../archive/%f %p'");
        trio.sh("mkdir archive");
        return trio.form();
    }

    @Test
    void primaryIsRestartedInsteadOfLosingMoreThanTheLimit() throws Exception {
        try (Trio trio = new Trio()) {
            trio.limits = new FailoverLimits(1 << 20, Duration.ZERO);
            trio.form();
            assertThat(trio.forecast().isReady()).isTrue();
            trio.paused = true;
            trio.cutOff(1);
            trio.cutOff(2);
            trio.sql(0, "CREATE TABLE bulk AS SELECT generate_series(1, 50000) n");
            trio.until(
                    "the forecast",
                    () -> trio.forecast().obstacle().contains("replication_max_loss is 1.0 MB"));
            // With these, the server accepts no connections as a standby.
            trio.openSubtransactions(0);
            trio.stop(0, "immediate");

            Reply reply = trio.failOver(1);

            assertThat(reply.failure().cause())
                    .containsPattern("would lose [3-9]\\.\\d MB of WAL")
                    .contains("promote --force");
            trio.paused = false;
            trio.until("its promotion", () -> trio.report(0).is(Report.State.PRIMARY));
            trio.until("its attachment", () -> trio.attached.contains(0));
            trio.primary = 0;
            trio.awaitFollowing(1, 2);
            trio.until(
                    "the rows",
                    () ->
                            trio.sql(1, "SELECT count(*) FROM pg_class WHERE relname = 'bulk'")
                                    .equals("1"));
            assertThat(trio.sql(1, "SELECT count(*) FROM bulk")).isEqualTo("50000");
            assertThat(trio.events).noneMatch(event -> event.contains("rewind"));
        }
    }

    /// The old primary has no checkpoint since its own promotion, so its control file does not show how far its data files are.
    @Test
    void formerPrimaryReplaysNothingFromTheArchiveBeforeItIsRewound() throws Exception {
        try (Trio trio = withArchive()) {
            trio.sql(0, "SELECT pg_logical_emit_message(false, '', '')");
            assertThat(trio.leader().carryOut(Order.of(Order.Kind.SWITCH_OVER, -1, 1)).failure())
                    .isEqualTo(Trouble.NONE);
            trio.awaitFollowing(0, 2);
            trio.until(
                    "a checkpoint after the promotion",
                    () ->
                            trio.sql(1, "SELECT timeline_id FROM pg_control_checkpoint()")
                                    .equals("2"));
            trio.paused = true;
            trio.cutOff(0);
            trio.cutOff(2);
            trio.sql(1, "BEGIN; INSERT INTO written SELECT generate_series(1, 5000); ROLLBACK");
            // This commit flushes the WAL, whose last segment is not complete and so not archived.
            trio.sql(1, "SELECT pg_logical_emit_message(true, '', '')");
            trio.stop(1, "immediate");
            assertThat(trio.failOver(2).text()).startsWith("backend 2 is promoted");
            trio.sql(2, "INSERT INTO written VALUES (7); SELECT pg_switch_wal()");
            trio.until(
                    "the archive",
                    () -> trio.sh("ls archive").matches("(?s).*00000003[0-9A-F]{16}.*"));

            trio.server(1).start(false);

            trio.until("its own WAL", () -> trio.report(1).is(Report.State.STANDBY));
            assertThat(trio.report(1).timeline()).isEqualTo(2);
            assertThat(trio.leader().carryOut(Order.of(Order.Kind.FOLLOW, 1, 2)).failure().cause())
                    .contains("has been a primary");
            trio.paused = false;
            trio.awaitFollowing(0, 1);
            trio.awaitRows("7");
            assertThat(trio.events).anyMatch(event -> event.contains("backend 1 is rewound"));
            assertThat(trio.sql(1, "SHOW restore_command")).startsWith("sh -c 'cp ");
        }
    }
}
