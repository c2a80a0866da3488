package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.pgwatchdog.database.ConfigurationFiles;
import org.pgwatchdog.database.Upstream;

/// The archive delivers a segment that is shorter than a standby's own, or that continues beyond the switch point.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
@Tag("ci")
final class ArchivedWalTest {
    private static final String WITH_PARTIAL = "cp ../archive/%f %p || cp ../archive/%f.partial %p";

    /// The standbys lose their connection first, and are then started again before any node acts, as after a power failure.
    @Test
    void anUnfinishedSegmentDoesNotReplaceConfirmedCommits() throws Exception {
        try (Faults faults =
                Faults.inSynchronousCluster("restore_command = '" + WITH_PARTIAL + "'")) {
            Trio trio = faults.trio();
            commitBeyondTheArchive(faults);
            faults.lose(0);
            trio.until(
                    "the refusal",
                    () -> faults.serverLogs().contains("ignoring the archived file"));
            for (int id : List.of(1, 2)) {
                trio.stop(id, "immediate");
                trio.start(id);
            }

            faults.failOver(1, "1,2");

            trio.paused = false;
            trio.awaitFollowing(2);
            trio.until(
                    "the primary's own setting",
                    () ->
                            trio.sql(1, "SHOW restore_command").equals(WITH_PARTIAL)
                                    || trio.report(1).server().version() < 14);
            assertThat(trio.data(1).resolve("postgresql.auto.conf"))
                    .content()
                    .doesNotContain("restore_command");
            faults.assertNoPanic();
        }
    }

    /// It gets its archive back just before the promotion, which reads the last record again.
    @Test
    @Tag("night")
    void aFormerPrimaryIsPromotedAgainWithItsOwnSegment() throws Exception {
        try (Faults faults =
                Faults.inSynchronousCluster("restore_command = '" + WITH_PARTIAL + "'")) {
            Trio trio = faults.trio();
            commitBeyondTheArchive(faults);
            faults.lose(1);
            faults.lose(2);
            trio.stop(0, "immediate");
            trio.server(0).start(true);
            trio.primary = -1;

            faults.failOver(0, "1,2");
            faults.assertNoPanic();
        }
    }

    /// `ssh` exits with 255 when the archive is on the lost host. PostgreSQL shuts down after any status above 125.
    @Test
    void anArchiveThatCannotBeReachedDoesNotStopTheStandbys() throws Exception {
        try (Faults faults =
                Faults.inSynchronousCluster(
                        "restore_command = 'test ! -e ../unreachable || exit 255; false'")) {
            Trio trio = faults.trio();
            awaitCommand(trio, 1, "pgwatchdog");
            awaitCommand(trio, 2, "pgwatchdog");
            trio.sh("touch unreachable");
            faults.lose(0);

            faults.failOver(1, "1");

            trio.awaitFollowing(2);
            assertThat(faults.serverLogs()).doesNotContain("could not restore file");
        }
    }

    /// PostgreSQL fetches the history file of the previous timeline after it has removed `standby.signal`.
    @Test
    @Tag("night")
    void anArchiveThatHangsAtTheEndOfAPromotionDoesNotPreventIt() throws Exception {
        try (Faults faults =
                Faults.inSynchronousCluster(
                        "restore_command = 'test %f != 00000001.history || sleep 600; cp ../archive/%f %p'")) {
            Trio trio = faults.trio();
            faults.lose(0);

            trio.failOver(1);

            int standby = trio.awaitEitherSuccessor();
            trio.awaitFollowing(standby);
            trio.sql(trio.primary, "INSERT INTO written VALUES (2)");
            trio.until(Trio.ROWS, () -> trio.rows(standby).equals("1,2"));
        }
    }

    /// The promotion reads the last record again, and PostgreSQL then shuts down if the file has the wrong size.
    @Test
    @Tag("night")
    void aSegmentWhoseArchivingWasInterruptedDoesNotStopThePromotion() throws Exception {
        try (Faults faults =
                Faults.inSynchronousCluster("restore_command = 'cp ../archive/%f %p'")) {
            Trio trio = faults.trio();
            awaitCommand(trio, 1, "pgwatchdog");
            awaitCommand(trio, 2, "pgwatchdog");
            String segment = trio.sql(0, "SELECT pg_walfile_name(pg_switch_wal())");
            faults.awaitReceipt(1, 2);
            trio.sh("head -c 64K d0/pg_wal/%1$s >archive/%1$s".formatted(segment));
            faults.lose(0);

            faults.failOver(1, "1");

            assertThat(faults.serverLogs()).doesNotContain("has wrong size");
        }
    }

    /// A WAL receiver asks the primary for the history file of each ID that the promotion has skipped, if it cannot get it from the archive.
    @Test
    void theTimelinesOfTrialRestoresDoNotKeepAStandbyFromFollowing() throws Exception {
        try (Faults faults =
                Faults.inSynchronousCluster("restore_command = 'cp ../archive/%f %p'")) {
            Trio trio = faults.trio();
            trio.sh(
                    "for id in 2 3; do printf '1\\t0/200000\\ttrial\\n' >archive/0000000$id.history; done");
            faults.lose(0);

            faults.failOver(1, "1");

            assertThat(trio.report(1).timeline()).isEqualTo(4);
            trio.awaitFollowing(2);
        }
    }

    /// A WAL sender reads the end of timeline 1 from the file of timeline 2, which the second promotion renames to `*.partial`.
    @Test
    void aStandbyFollowsTwoPromotionsWithinOneSegment() throws Exception {
        try (Faults faults = new Faults(new Trio(Faults.ARCHIVE))) {
            Trio trio = faults.trio();
            trio.sh("mkdir archive");
            trio.form().sql(0, "SELECT pg_switch_wal(); INSERT INTO written VALUES (1)");
            trio.awaitRows("1");
            trio.stop(2, "fast");
            trio.attached.remove(2);
            trio.sql(0, "INSERT INTO written VALUES (2)");
            faults.awaitReceipt(1);
            trio.stop(0, "immediate");
            faults.failOver(1, "1,2");
            trio.awaitFollowing(0);
            trio.sql(1, "INSERT INTO written VALUES (3)");
            faults.awaitReceipt(0);
            trio.stop(1, "immediate");
            faults.failOver(0, "1,2,3");
            assertThat(trio.report(0).details().history())
                    .map(end -> end.offset() >> 20)
                    .containsExactly(faults.flushed(0) >> 20, faults.flushed(0) >> 20);

            trio.start(2);

            trio.awaitRows("1,2,3");
            assertThat(trio.sh("ls archive d0/pg_wal/archive_status"))
                    .doesNotContainPattern("(?m)^00000002[0-9A-F]{16}(\\.ready)?$");
        }
    }

    /// pg_receivewal fills the rest of its segment with zeros.
    private static void commitBeyondTheArchive(Faults faults) throws Exception {
        Trio trio = faults.trio();
        for (int id : List.of(1, 2)) {
            awaitCommand(trio, id, "pgwatchdog");
        }
        trio.paused = true;
        trio.sh("echo local replication all trust >>d0/pg_hba.conf; pg_ctl -D d0 reload");
        trio.sh(
                "pg_receivewal -h \"$PWD\" -p %d -D archive --synchronous >/dev/null 2>&1 & echo $! >receiver"
                        .formatted(trio.plan().member(0).port()));
        trio.until(
                "the archive",
                () ->
                        trio.sql(
                                        0,
                                        "SELECT flush_lsn = pg_current_wal_flush_lsn() FROM pg_stat_replication WHERE application_name = 'pg_receivewal'")
                                .equals("t"));
        trio.sh("kill -KILL $(cat receiver); ls archive/*.partial");
        trio.sql(0, "INSERT INTO written VALUES (2)");
        faults.awaitReceipt(1, 2);
    }

    @Test
    void theCheckFollowsTheOperatorsSetting() throws Exception {
        try (Trio trio = new Trio().form()) {
            assumeTrue(
                    trio.report(1).server().version() >= 14,
                    "needs a restore_command that a reload changes");
            assertThat(trio.sql(1, "SHOW restore_command")).isEmpty();
            trio.sh(
                    "echo \"restore_command = 'echo ''first é'' >../fetched; false # %f'\" >>d1/postgresql.conf; pg_ctl -D d1 reload");
            awaitCommand(trio, 1, "pgwatchdog");
            trio.sh("sed -i s/first/second/ d1/postgresql.conf; pg_ctl -D d1 reload");
            awaitCommand(trio, 1, "second");
            trio.sh("rm -f fetched");
            new Faults(trio).signal("TERM", 1, "walreceiver");
            trio.until(
                    "the operator's command", () -> trio.sh("cat fetched || :").equals("second é"));

            trio.sql(
                    1, "ALTER SYSTEM SET restore_command = 'false third'; SELECT pg_reload_conf()");
            awaitCommand(trio, 1, "third'; status");
            assertThat(new ConfigurationFiles(trio.server(1)).parameters())
                    .containsEntry("restore_command", "false third");

            trio.sh("sed -i '$s/third/fourth/' d1/postgresql.auto.conf; pg_ctl -D d1 reload");
            awaitCommand(trio, 1, "fourth'\\''; status");

            trio.sh("sed -i /^restore_command/d d1/postgresql.conf");
            trio.sql(1, "ALTER SYSTEM RESET restore_command; SELECT pg_reload_conf()");
            trio.until("no command", () -> trio.sql(1, "SHOW restore_command").isEmpty());
        }
    }

    private static void awaitCommand(Trio trio, int id, String part) {
        trio.until(
                part + " in the restore_command of backend " + id,
                () -> trio.sql(id, "SHOW restore_command").contains(part));
    }

    @Test
    void aSegmentThatIsArchivedAfterTheFailoverDoesNotDivertALaggingStandby() throws Exception {
        try (Faults faults =
                Faults.inSynchronousCluster("restore_command = 'cp ../archive/%f %p'")) {
            Trio trio = faults.trio();
            trio.paused = true;
            faults.pauseReplay(2);
            faults.writeWal(0, 1);
            trio.sql(0, "SELECT pg_switch_wal(); INSERT INTO written VALUES (2)");
            faults.awaitReceipt(1, 2);
            trio.cutOff(1);
            trio.cutOff(2);
            String segment =
                    trio.sql(
                            0,
                            "SET synchronous_commit = local; INSERT INTO written VALUES (-1); SELECT pg_walfile_name(pg_switch_wal())");
            faults.lose(0);
            faults.failOver(1, "1,2");
            trio.sh("cp d0/pg_wal/%s d1/pg_wal/*.history archive".formatted(segment));
            trio.paused = false;
            trio.until("the new source", () -> trio.report(2).receiver().source() == 1);

            trio.sql(2, "SELECT pg_wal_replay_resume()");

            trio.awaitFollowing(2);
            trio.until("the archive", () -> !trio.server(2).isArchiveSuspended());
            assertThat(trio.rows(2)).as(Trio.ROWS).isEqualTo("1,2");
            assertThat(trio.events).noneMatch(one -> one.contains("rewinding"));
        }
    }

    @Test
    void aFormerPrimaryThatGetsASourceDoesNotGetItsArchiveYet() throws Exception {
        try (Faults faults =
                Faults.inSynchronousCluster(
                        "restore_command = 'touch ../fetched-by-${PWD##*/}; false'")) {
            Trio trio = faults.trio();
            assumeTrue(
                    trio.report(0).server().version() >= 14,
                    "needs a restore_command that a reload changes");
            trio.paused = true;
            trio.stop(0, "fast");
            trio.server(0).start(false);
            assertThat(trio.server(0).isIsolated()).isTrue();

            assertThat(
                            trio.server(0)
                                    .receiveFrom(
                                            new Upstream(
                                                    "host=127.0.0.1 port="
                                                            + trio.plan().member(1).port(),
                                                    "",
                                                    "")))
                    .isTrue();

            assertThat(trio.server(0).isIsolated()).isFalse();
            trio.until(
                    "its WAL receiver",
                    () -> trio.sql(0, "SHOW primary_conninfo").contains("127.0.0.1"));
            await().during(Duration.ofSeconds(2))
                    .until(() -> trio.sh("ls fetched-by-d0 2>/dev/null || :").isEmpty());
            trio.server(0).restoreArchiveAccess();
            trio.until(
                    "the archive", () -> !trio.sh("ls fetched-by-d0 2>/dev/null || :").isEmpty());
        }
    }
}
