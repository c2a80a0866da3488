package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.pgwatchdog.command.progress.LongStep.Kind;
import org.pgwatchdog.command.progress.StepProgress;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.replication.report.ReplayTime;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.sql.Sql;

/// Real standbys that need a long time to replay their WAL.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
@Tag("ci")
class SlowReplayTest {
    /// A standby that does not stream tries the archive before each segment in `pg_wal`. It therefore replays one segment of 1 MB a
    /// second while its data directory contains the file `slow`.
    private static final String SLOW = "restore_command = 'test ! -e slow || sleep 1; false'";

    @Test
    void promotionIsPredictedAndContinuesBeyondItsTimeLimit() throws Exception {
        try (Trio trio = new Trio(SLOW).form()) {
            trio.paused = true;
            pauseReplay(trio, 1, 2);
            writeSegments(trio, 50, 1, 2);
            replaySlowly(trio, 1);
            trio.sql(0, "INSERT INTO written VALUES (1)");
            writeSegments(trio, 1, 2);
            replaySlowly(trio, 2);

            trio.until("a long prediction", () -> trio.forecast().replayTime().toSeconds() > 10);
            awaitStep(trio, 1, step -> step.is(Kind.REPLAY) && step.remainingMillis() > 10_000);
            trio.stop(0, "immediate");
            trio.loseForGood(0);
            trio.attached.remove(0);
            trio.primary = -1;
            Reply reply =
                    trio.leader().carryOut(new Order(Order.Kind.REPLACE_PRIMARY, 0, 1, "", true));

            assertThat(reply.failure()).isEqualTo(Trouble.NONE);
            assertThat(reply.text()).startsWith("backend 1 is promoted");
            assertThat(trio.rows(1)).as(Trio.ROWS).isEqualTo("1");
        }
    }

    @Test
    void restartedStandbysShowTheirProgressAndNeedNoOperator() throws Exception {
        try (Trio trio = new Trio(SLOW).form()) {
            pauseReplay(trio, 1, 2);
            writeSegments(trio, 70, 1, 2);
            trio.sh("touch d1/slow d2/slow; echo 'hot_standby = off' >>d2/postgresql.conf");
            trio.stop(1, "immediate");
            trio.stop(2, "immediate");

            awaitStep(trio, 1, step -> step.is(Kind.REPLAY) && step.remainingMillis() > 0);
            awaitStep(trio, 2, step -> step.is(Kind.START) && step.remainingMillis() > 0);
            assertThat(ReplayTime.toReplay(trio.report(1))).isGreaterThan(Duration.ofSeconds(10));
            trio.sh("rm d1/slow d2/slow");
            trio.awaitFollowing(1);
            assertThat(trio.events).noneMatch(event -> event.contains("database copy"));

            // Looking for more WAL twice a second is no progress.
            trio.stop(0, "fast");
            awaitStep(trio, 2, step -> step.idleMillis() > 4_000);
        }
    }

    @Test
    void restoreCommandHangsOnlyWhenItDeliversNoData() throws Exception {
        String command =
                "case %f in *.history) exit 1; esac; while sleep 0.1; do test -e hang || echo >>%p; done";
        try (Trio trio = new Trio("restore_command = '" + command + "'")) {
            trio.stop(1, "fast");
            trio.sh("touch d1/standby.signal; pg_ctl -D d1 -W -l log1 start >/dev/null");
            LocalServer server = trio.server(1);
            Path file = trio.data(1).resolve("pg_wal/RECOVERYXLOG");
            Duration limit = Duration.ofSeconds(4);

            trio.until("six seconds of data", () -> Files.exists(file) && Files.size(file) > 60);
            assertThat(server.waitsForArchive(limit)).isFalse();
            trio.sh("touch d1/hang");
            trio.until("a command that hangs", () -> server.waitsForArchive(limit));
        }
    }

    /// Both commands run after PostgreSQL has removed `standby.signal`. A restart would not help against the second one.
    @Test
    void atTheEndOfAPromotionOnlyRestoreCommandCountsAsHanging() throws Exception {
        try (Trio trio =
                new Trio(
                        "restore_command = 'until test %f != 00000001.history -o -e go; do sleep 0.1; done; false %p'",
                        "recovery_end_command = 'touch ending; until test -e end; do sleep 0.1; done'")) {
            trio.stop(1, "fast");
            trio.sh("touch d1/standby.signal; pg_ctl -D d1 -l log1 start; pg_ctl -D d1 -W promote");
            LocalServer server = trio.server(1);

            trio.until("the promotion", () -> !server.data().isStillStandby());
            trio.until("a command that hangs", () -> server.waitsForArchive(Duration.ZERO));
            trio.sh("touch d1/go");
            trio.until("the last command", () -> Files.exists(trio.data(1).resolve("ending")));
            assertThat(server.waitsForArchive(Duration.ZERO)).isFalse();
            trio.sh("touch d1/end");
        }
    }

    @Test
    void statusDoesNotTakeAnOlderReportForLag() throws Exception {
        try (Trio trio =
                        new Trio(
                                        "synchronous_standby_names = 'ANY 2 (*)'",
                                        "synchronous_commit = remote_apply")
                                .form();
                Sql session = trio.session(0)) {
            trio.until(
                    "no lag, although the primary's report is the latest",
                    () -> {
                        trio.report(1);
                        session.ask("SET synchronous_commit = remote_apply");
                        session.ask(
                                "SELECT pg_logical_emit_message(true, '', repeat('x', 500000))",
                                Trio.PATIENCE);
                        trio.report(0);
                        List<Report> reports = trio.leader().reports();
                        return reports.get(1).lagBehind(reports.get(0)) < 100_000;
                    });
        }
    }

    private static void pauseReplay(Trio trio, int... standbys) throws Exception {
        for (int id : standbys) {
            trio.sql(id, "SELECT pg_wal_replay_pause()");
        }
    }

    private static void writeSegments(Trio trio, int count, int... receivers) throws Exception {
        trio.sql(
                0,
                "SELECT count(pg_logical_emit_message(false, '', repeat('x', 65536))) FROM generate_series(1, 16 * %d); CHECKPOINT"
                        .formatted(count));
        for (int id : receivers) {
            trio.until("the WAL on backend " + id, () -> trio.report(id).hasAllOf(trio.report(0)));
        }
    }

    private static void replaySlowly(Trio trio, int id) throws Exception {
        trio.sh("touch d" + id + "/slow");
        trio.cutOff(id);
        trio.sql(id, "SELECT pg_wal_replay_resume()");
    }

    private static void awaitStep(Trio trio, int id, Predicate<StepProgress> wanted) {
        trio.until(
                "the step of backend " + id,
                () -> trio.report(id).details().measurements().steps().stream().anyMatch(wanted));
    }
}
