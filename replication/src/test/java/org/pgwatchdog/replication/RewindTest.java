package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.pgwatchdog.command.progress.LongStep;
import org.pgwatchdog.database.ConfigurationFiles;
import org.pgwatchdog.database.DivergedWal;
import org.pgwatchdog.database.RewindRefusal;
import org.pgwatchdog.database.Rewinder;
import org.pgwatchdog.database.TimelineHistory;
import org.pgwatchdog.database.Upstream;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble;

/// Rewinds of real servers, in the states and with the files that they have in production.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
@Tag("ci")
class RewindTest {
    private static final String ARCHIVE =
            """
            archive_mode = on
            archive_command = 'mkdir -p ../archive && test ! -e ../archive/closed && cp %p ../archive/%f'
            restore_command = 'cp ../archive/%f %p'
            """;

    @Test
    void rewindKeepsTheHostsFilesAndTheWalThatBringsLostRowsBack() throws Exception {
        try (Trio trio = new Trio(ARCHIVE).form()) {
            trio.paused = true;
            trio.sh("echo local replication all trust >>d0/pg_hba.conf; pg_ctl -D d0 reload");
            trio.sh("pg_basebackup -D d3 -c fast -X none -d '%s'".formatted(trio.asOwner(0)));
            createTablespace(trio);
            trio.sql(0, "CREATE TABLE spaced TABLESPACE space AS SELECT 1 n; CHECKPOINT");
            String removed = switchSegment(trio);
            trio.until("the archive", () -> Files.exists(home(trio, "archive/" + removed)));
            trio.sh("touch archive/closed");
            trio.sql(0, "INSERT INTO written VALUES (1)");
            String unarchived = switchSegment(trio);
            trio.sql(0, "INSERT INTO written VALUES (2)");
            cutOffWith(trio, "1,2", 1, 2);
            trio.sql(0, "INSERT INTO written VALUES (3); UPDATE spaced SET n = 3; CHECKPOINT");
            trio.stop(0, "immediate");
            promote(trio, 1);
            HostFileSamples.create(trio, 0);
            HostFileSamples.create(trio, 1);
            String files = HostFileSamples.describe(trio, 0);
            HostFileSamples.isolate(trio, 0);
            trio.sh("mv d0/pg_wal wal0; ln -s $PWD/wal0 d0/pg_wal; rm -f wal0/" + removed);
            trio.sh("chmod 400 d0/PG_VERSION d0/pg_xact/0000");

            refusesWithoutRoomOrPermission(trio);
            DivergedWal kept = prepare(trio, 0).orElseThrow();
            trio.server(0).start(false);
            trio.paused = false;
            trio.awaitFollowing(0);

            assertThat(trio.rows(0)).as(Trio.ROWS).isEqualTo("1,2");
            assertThat(trio.sql(0, "TABLE spaced")).isEqualTo("1");
            assertThat(HostFileSamples.describe(trio, 0)).isEqualTo(files);
            assertThat(trio.data(0).resolve("pg_wal")).isSymbolicLink();
            assertThat(new ConfigurationFiles(trio.server(0)).hasStartOverrides()).isFalse();
            assertThat(trio.sql(0, "SHOW restore_command")).startsWith("sh -c 'cp ");
            assertThat(trio.sh("ls -d $PWD/d0.*")).isEqualTo(kept.directory().toString());
            assertThat(trio.events).anyMatch(event -> event.contains("is in " + kept.directory()));
            assertThat(kept.directory().resolve(unarchived)).exists();
            assertThat(kept.directory().resolve("pg_control")).exists();
            assertThat(recoverAsTheReadmeSays(trio, kept)).isEqualTo("1,2,3|3");
        }
    }

    private static void refusesWithoutRoomOrPermission(Trio trio) throws Exception {
        // A sparse file that waits for the archiver is larger than the free space.
        long tooMuch = Files.getFileStore(trio.data(0)).getUsableSpace() + (10L << 30);
        String huge = "000000010000000000000001.partial";
        trio.sh(
                "cd wal0; truncate -s %d %s; touch archive_status/%2$s.ready"
                        .formatted(tooMuch, huge));
        assertThat(refusal(trio, 0, false)).hasMessageContaining("no room");
        trio.sh("rm wal0/%s wal0/archive_status/%1$s.ready".formatted(huge));
        if (System.getProperty("user.name").equals("root")) {
            Path foreign = Files.createFile(trio.data(0).resolve("global/foreign"));
            RewindRefusal refusal = refusal(trio, 0, false);
            assertThat(refusal.isCausedByForeignFile()).isTrue();
            Trouble shown = RewindRepair.foreignFile(refusal, "db0");
            assertThat(shown.cause()).contains("on host db0, /", "foreign, which belongs to root");
            assertThat(shown.remedy())
                    .contains("on host db0, run as root: chown -R ")
                    .doesNotContain("database copy");
            // The rewind that follows shows that the advised command is sufficient.
            String command = shown.remedy().substring(shown.remedy().indexOf("chown"));
            assertThat(new ProcessBuilder("sh", "-c", command).start().waitFor()).isZero();
            assertThat(Files.getOwner(foreign)).isEqualTo(Files.getOwner(trio.data(0)));
        }
    }

    private static String recoverAsTheReadmeSays(Trio trio, DivergedWal kept) throws Exception {
        List<String> settings =
                Files.readAllLines(kept.directory().resolve("README")).stream()
                        .filter(line -> line.contains(" = "))
                        .map(line ->
                                line.replace("YOUR_USUAL_RESTORE_COMMAND", "cp ../archive/%f %p"))
                        .toList();
        Files.write(trio.data(3).resolve("postgresql.auto.conf"), settings);
        trio.sh(
                """
                mkdir space; touch d3/recovery.signal
                pg_ctl -D d3 -w -l log3 -o "-h '' -p 5432" start >/dev/null
                """);
        String psql = "psql -XAt -h $PWD -p 5432 postgres -c ";
        trio.until("recovery", () -> trio.sh(psql + "'SELECT pg_is_in_recovery()'").equals("f"));
        return trio.sh(
                psql
                        + "\"SELECT string_agg(n::text, ',' ORDER BY n), (TABLE spaced) FROM written\"");
    }

    /// All servers share one host here, so each moves the directory away before the next one replays its creation.
    static void createTablespace(Trio trio) throws Exception {
        for (int id : List.of(1, 2)) {
            trio.sql(id, "SELECT pg_wal_replay_pause()");
        }
        for (int id : List.of(0, 1, 2)) {
            trio.sh("mkdir space");
            trio.sql(
                    id,
                    id == 0
                            ? "CREATE TABLESPACE space LOCATION '" + home(trio, "space") + "'"
                            : "SELECT pg_wal_replay_resume()");
            trio.until(
                    "the tablespace",
                    () ->
                            !trio.sql(id, "SELECT 1 FROM pg_tablespace WHERE spcname = 'space'")
                                    .isEmpty());
            trio.sh("mv space space%d; ln -sfn $PWD/space%1$d d%1$d/pg_tblspc/*".formatted(id));
        }
    }

    /// Server 1 crashes before the first checkpoint on its timeline. Server 0 never accepts connections again.
    @Tag("night")
    @Test
    void formerPrimariesAreRewoundAfterTwoFailoversWithoutACheckpoint() throws Exception {
        try (Trio trio = new Trio("max_prepared_transactions = 1").form()) {
            trio.paused = true;
            // As after setup, checkpoints keep the WAL that a rewind needs.
            String keep =
                    trio.server(0).data().version() < 13 ? "wal_keep_segments" : "wal_keep_size";
            trio.sh(
                    "for data in d?; do echo %s = 64 >>$data/postgresql.conf; pg_ctl -D $data reload; done"
                            .formatted(keep));
            trio.sql(0, "CHECKPOINT; CREATE TABLE filler AS SELECT generate_series(1, 100000) n");
            trio.sql(0, "INSERT INTO written VALUES (1)");
            cutOffWith(trio, "1", 1, 2);
            trio.sql(
                    0,
                    "BEGIN;"
                            + "SAVEPOINT s; INSERT INTO written VALUES (9);".repeat(100)
                            + "PREPARE TRANSACTION 'open'; CHECKPOINT");
            trio.stop(0, "immediate");
            promote(trio, 1);
            trio.leader().carryOut(Order.of(Order.Kind.CATCH_UP, 2, 1));
            trio.sql(1, "INSERT INTO written VALUES (2)");
            cutOffWith(trio, "1,2", 2);
            trio.sql(1, "INSERT INTO written VALUES (3)");
            trio.stop(1, "immediate");
            promote(trio, 2);
            assertThat(trio.server(1).data().control().checkpoint().timeline()).isEqualTo(1);
            HostFileSamples.isolate(trio, 1);
            // It is shut down cleanly before it has replayed the row that only it has.
            trio.sh("echo recovery_min_apply_delay = 1h >>d1/postgresql.conf");
            trio.server(1).start(false);
            trio.server(1).stop();
            trio.sh("sed -i '$d' d1/postgresql.conf");
            if (trio.server(1).data().version() < 16) {
                trio.sql(2, "CHECKPOINT");
                assertThatIOException()
                        .as("pg_rewind alone looks for the divergence on timeline 1")
                        .isThrownBy(() -> trio.server(1).rehearseRewind(trio.asOwner(2)))
                        .withMessageContaining("could not find previous WAL record");
            }
            HostFileSamples.isolate(trio, 0);
            trio.sh(
                    "touch d0/standby.signal; pg_ctl -D d0 -W -l log0 -o '-c hot_standby=off' start");
            trio.until(
                    "its start", () -> trio.sh("cat d0/postmaster.pid || :").endsWith("standby"));
            trio.server(0).stop();
            trio.sh("sed -i 's/ \"-c\" \"hot_standby=off\"//' d0/postmaster.opts");

            rewind(trio, 0);
            rewind(trio, 1);
            trio.paused = false;

            trio.awaitFollowing(0, 1);
            assertThat(List.of(trio.rows(0), trio.rows(1))).as(Trio.ROWS).containsOnly("1,2");
            assertThat(trio.sql(0, "TABLE pg_prepared_xacts")).isEmpty();
        }
    }

    @Tag("night")
    @Test
    void onlyLastingCausesArePermanentAndAStandbyThatHasNotDivergedIsLeftAlone() throws Exception {
        try (Trio trio = new Trio().form()) {
            trio.paused = true;
            String needed = switchSegment(trio);
            trio.sql(0, "INSERT INTO written VALUES (1)");
            cutOffWith(trio, "1", 2);
            trio.stop(2, "immediate");
            trio.sql(0, "INSERT INTO written VALUES (2)");
            cutOffWith(trio, "1,2", 1);
            trio.sh("mkdir elsewhere; cp d0/pg_wal/%s elsewhere".formatted(needed));
            trio.sql(0, "INSERT INTO written VALUES (3); CHECKPOINT");
            trio.stop(0, "immediate");
            promote(trio, 1);

            assertThat(prepare(trio, 2)).as("crashed").isEmpty();
            trio.start(2);
            trio.server(2).stop();
            WalPosition checkpoint = trio.server(2).data().control().checkpoint();
            assertThat(prepare(trio, 2)).as("shut down").isEmpty();
            assertThat(trio.server(2).data().control().checkpoint()).isEqualTo(checkpoint);

            trio.sh("rm -f d0/pg_wal/" + needed);
            moveConfigurationAsDebianDoes(trio);
            assertThat(refusal(trio, 0, true).remedy()).contains("wal_keep_s", "restore_command");
            trio.sh("echo \"restore_command = 'cp ../archive/%f %p'\" >>etc/postgresql.conf");
            assertThat(refusal(trio, 0, false)).hasMessageContaining("restore_command failed");
            trio.sh("mv elsewhere archive; mkdir space");
            trio.sql(1, "CREATE TABLESPACE space LOCATION '" + home(trio, "space") + "'");
            assertThat(refusal(trio, 0, false)).hasMessageContaining("new tablespace");
            trio.sql(1, "DROP TABLESPACE space; ALTER ROLE pgwatchdog CONNECTION LIMIT 0");
            trio.server(0).start(false);
            trio.paused = false;
            trio.until(
                    "a failed dry run",
                    () -> trio.report(0).trouble().cause().contains("too many connections"));
            assertThat(trio.events).noneMatch(event -> event.contains("is left as it is"));
            trio.sql(1, "ALTER ROLE pgwatchdog CONNECTION LIMIT -1");

            trio.awaitFollowing(0);
            assertThat(trio.rows(0)).as(Trio.ROWS).isEqualTo("1,2");
            assertThat(trio.report(0).trouble()).isEqualTo(Trouble.NONE);
        }
    }

    /// The node restarts during the crash recovery, the dry run and the rewind. The last one ends while no node runs.
    @Test
    void rewindSurvivesRestartsOfItsNode() throws Exception {
        try (Trio trio = new Trio().form()) {
            trio.paused = true;
            trio.restarting = true;
            trio.sql(0, "INSERT INTO written VALUES (1)");
            cutOffWith(trio, "1", 1, 2);
            trio.sql(0, "INSERT INTO written VALUES (2)");
            trio.stop(0, "immediate");
            promote(trio, 1);
            holdPrograms(trio);
            trio.paused = false;

            for (String step : List.of("recovery", "dry-run", "rewind")) {
                trio.until(step, () -> Files.exists(home(trio, step + ".runs")));
                trio.stopNode(0);
                trio.until("the end of the node", () -> LongStep.runningIn(trio.data(0)).isEmpty());
                trio.startNode(0);
                trio.until("its progress", () -> !LongStep.runningIn(trio.data(0)).isEmpty());
                assertThat(trio.report(0).state()).isEqualTo(Report.State.REPAIRING);
                if (step.equals("rewind")) {
                    trio.stopNode(0);
                }
                trio.sh("touch " + step + ".go");
            }
            await().atMost(Trio.PATIENCE)
                    .until(() -> trio.sh("cat backend-0.program-status").equals("000"));
            assertThat(trio.data(0).resolve("standby.signal")).exists();
            assertThat(trio.sh("cat backend-0.program*")).doesNotContain("secret");
            trio.startNode(0);

            trio.awaitFollowing(0);
            assertThat(trio.rows(0)).as(Trio.ROWS).isEqualTo("1");
            assertThat(trio.sh("cat rewind.runs")).isEqualTo("started");
            assertThat(trio.events).noneMatch(event -> event.contains("unusable"));
        }
    }

    /// Has the real programs of server 0 wait for a file. A dry run never ends by itself, as if it had terabytes to transfer.
    private static void holdPrograms(Trio trio) throws Exception {
        trio.sh(
                """
                real=$(dirname "$(command -v pg_rewind)")
                mkdir bin; ln -s "$real"/* bin; rm bin/postgres bin/pg_rewind
                cat >bin/postgres <<END
                #!/bin/sh
                program=$real/\\${0##*/}
                case "\\$*" in
                    *--single*) step=recovery ;;
                    *--dry-run*) step=dry-run ;;
                    *--source-server*) step=rewind ;;
                    *) exec \\$program "\\$@" ;;
                esac
                echo started >>$PWD/\\$step.runs
                while [ -d $PWD ] && [ ! -e $PWD/\\$step.go ]; do sleep 0.1; done
                \\$program "\\$@" || exit
                while [ -d $PWD ] && [ \\$step = dry-run ]; do sleep 0.1; done
                END
                chmod +x bin/postgres; cp bin/postgres bin/pg_rewind
                sed -i "s|^[^ ]*|$PWD/bin/postgres|" d0/postmaster.opts
                """);
    }

    @Test
    void rewindBeginsOnlyIfTheServerCanRecoverAfterwards() throws Exception {
        try (Trio trio = new Trio("checkpoint_completion_target = 0.01").form()) {
            trio.paused = true;
            String redo = checkpointOverTwoSegments(trio);
            trio.sql(0, "INSERT INTO written VALUES (1)");
            cutOffWith(trio, "1", 1, 2);
            trio.sql(0, "INSERT INTO written VALUES (2)");
            trio.stop(0, "immediate");
            promote(trio, 1);
            String first = trio.sql(1, "SELECT pg_walfile_name(pg_switch_wal())");
            trio.sh("mkdir elsewhere; mv d1/pg_wal/%s elsewhere".formatted(first));
            trio.sql(1, "INSERT INTO written VALUES (3); CHECKPOINT");
            trio.sh("rm -f d1/pg_wal/00000001????????????????");

            trio.sh("echo text >d1/base/1/note; chmod 0 d1/base/1/note");
            assertThat(refusal(trio, 0, false)).hasMessageContaining("base/1/note");
            assertThat(refusalAfter(trio, "rm d1/base/1/note", true))
                    .hasMessageContaining(first + ", which the primary has removed");
            assertThat(
                            refusalAfter(
                                    trio,
                                    "echo \"restore_command = 'cp ../archive/%f %p'\" >>d0/postgresql.conf",
                                    false))
                    .hasMessageContainingAll(first, "restore_command failed");
            assertThat(
                            refusalAfter(
                                    trio,
                                    "mv elsewhere archive; mv d0/pg_wal/" + redo + " .",
                                    false))
                    .hasMessageContaining(redo);
            trio.sh("mv " + redo + " d0/pg_wal");
            rewind(trio, 0);
            trio.paused = false;

            trio.awaitFollowing(0);
            trio.until(Trio.ROWS, () -> trio.rows(0).equals("1,3"));
        }
    }

    /// Only the archive has the first segment of the new timeline. PostgreSQL would fall back on the abandoned segment of the old one.
    @Test
    void rewoundServerReplaysNoAbandonedWalWhileTheArchiveFails() throws Exception {
        try (Trio trio = new Trio("restore_command = 'cp ../archive/%f %p'").form()) {
            trio.paused = true;
            trio.sql(0, "CREATE TABLE other (n int); CHECKPOINT; INSERT INTO written VALUES (1)");
            cutOffWith(trio, "1", 1, 2);
            trio.sql(
                    0, "INSERT INTO other SELECT generate_series(1, 9000); SELECT pg_switch_wal()");
            trio.stop(0, "immediate");
            promote(trio, 1);
            String first = trio.sql(1, "SELECT pg_walfile_name(pg_switch_wal())");
            trio.sh("mkdir archive; mv d1/pg_wal/%s archive".formatted(first));
            trio.sql(1, "INSERT INTO written VALUES (3); CHECKPOINT");
            trio.sh("rm -f d1/pg_wal/00000001????????????????");
            rewind(trio, 0);

            // With so few buffers, the replayed pages reach the disk.
            trio.sh("echo shared_buffers = 128kB >>d0/postgresql.conf");
            trio.sh("mv archive unreachable; : >log0; pg_ctl -D d0 -W -l log0 start");
            trio.until(
                    "the end of its WAL",
                    () -> trio.sh("cat log0").matches("(?s).*redo starts.*3[.]history.*"));
            trio.server(0).stop();
            trio.sh("mv unreachable archive");
            trio.server(0).start(false);
            trio.paused = false;

            trio.awaitFollowing(0);
            assertThat(trio.sql(0, "SELECT count(*) FROM other")).as(Trio.ROWS).isEqualTo("0");
            trio.until(Trio.ROWS, () -> trio.rows(0).equals("1,3"));
        }
    }

    /// Its `pg_wal` has the newest WAL, so its position does not show that it needs the archive.
    @Test
    @Tag("night")
    void rewoundServerGetsItsArchiveBackAfterAHang() throws Exception {
        try (Trio trio =
                new Trio(
                                "restore_command = 'test ! -e ../hang-%f || sleep 600; cp ../archive/%f %p'")
                        .form()) {
            assumeTrue(
                    trio.report(1).server().version() >= 14,
                    "needs a restore_command that a reload changes");
            trio.paused = true;
            trio.sql(0, "CHECKPOINT; INSERT INTO written VALUES (1)");
            cutOffWith(trio, "1", 1, 2);
            trio.sql(0, "INSERT INTO written VALUES (2)");
            trio.stop(0, "immediate");
            promote(trio, 1);
            String first = trio.sql(1, "SELECT pg_walfile_name(pg_switch_wal())");
            trio.sql(1, "INSERT INTO written VALUES (3)");
            String second = trio.sql(1, "SELECT pg_walfile_name(pg_switch_wal())");
            trio.sh("mkdir archive; cd d1/pg_wal; mv %s %s ../../archive".formatted(first, second));
            trio.sql(1, "CHECKPOINT");
            trio.sh("rm -f d1/pg_wal/00000001????????????????");
            rewind(trio, 0);
            trio.sh("touch hang-%s; pg_ctl -D d0 -W -l log0 start".formatted(second));
            trio.paused = false;

            trio.until("the restart", trio.server(0)::isArchiveSuspended);
            trio.sh("rm hang-" + second);

            trio.awaitFollowing(0);
            trio.until(Trio.ROWS, () -> trio.rows(0).equals("1,3"));
        }
    }

    private static RewindRefusal refusalAfter(Trio trio, String script, boolean permanent)
            throws Exception {
        trio.sh(script);
        return refusal(trio, 0, permanent);
    }

    /// Switches segments until that happens during a checkpoint, as it always does under load.
    ///
    /// @return the segment with the redo point, which is older than that with the checkpoint record
    private static String checkpointOverTwoSegments(Trio trio) throws Exception {
        String psql = "psql -Xq -d '%s' -c ".formatted(trio.asOwner(0).conninfo());
        trio.sql(0, "CHECKPOINT; CREATE TABLE filler AS SELECT generate_series(1, 2000) n");
        String query =
                "SELECT redo_wal_file FROM pg_control_checkpoint() WHERE redo_wal_file < pg_walfile_name(checkpoint_lsn)";
        String backup =
                trio.server(0).data().version() < 15
                        ? "pg_start_backup('spread', false, false)"
                        : "pg_backup_start('spread')";
        trio.until(
                "a spread checkpoint",
                () -> {
                    trio.sh(
                            psql
                                    + "'UPDATE filler SET n = n' -c \"SELECT "
                                    + backup
                                    + "\" & sleep 1; "
                                    + psql
                                    + "'SELECT txid_current()' -c 'SELECT pg_switch_wal()'; wait");
                    return !trio.sql(0, query).isEmpty();
                });
        return trio.sql(0, query);
    }

    /// `archive_timeout` and backups switch segments. The server then needs WAL up to the end of the segment, which is not written.
    @Test
    void aServerWhoseWalEndsWithASwitchIsRewoundUnlessThatRecordIsMissing() throws Exception {
        try (Trio trio = new Trio().form()) {
            trio.paused = true;
            trio.sql(0, "CHECKPOINT; INSERT INTO written VALUES (1)");
            cutOffWith(trio, "1", 1, 2);
            String last =
                    trio.sql(
                                    0,
                                    "SELECT pg_switch_wal(); INSERT INTO written VALUES (-1); SELECT pg_walfile_name(pg_switch_wal())")
                            .lines()
                            .toList()
                            .getLast();
            trio.stop(0, "immediate");
            promote(trio, 1);
            trio.server(0).start(false);
            trio.until("the end of its recovery", () -> trio.report(0).answers());
            trio.server(0).stop();
            trio.sh("mv d0/pg_wal/%s last".formatted(last));
            assertThat(refusal(trio, 0, true)).hasMessageContaining("to become consistent");
            trio.sh("mv last d0/pg_wal/" + last);

            trio.server(0).start(false);
            trio.paused = false;

            trio.awaitFollowing(0);
            assertThat(trio.rows(0)).as(Trio.ROWS).isEqualTo("1");
        }
    }

    private static void moveConfigurationAsDebianDoes(Trio trio) throws Exception {
        trio.sh(
                """
                mkdir etc; mv d0/postgresql.conf etc
                echo "data_directory = '$PWD/d0'" >>etc/postgresql.conf
                sed -i "s|\\$| \\"-c\\" \\"config_file=$PWD/etc/postgresql.conf\\"|" d0/postmaster.opts
                """);
    }

    private static Path home(Trio trio, String name) {
        return trio.data(0).resolveSibling(name);
    }

    /// @return the name of the segment that the first primary has completed
    private static String switchSegment(Trio trio) throws Exception {
        return trio.sql(0, "CHECKPOINT; SELECT pg_walfile_name(pg_switch_wal())");
    }

    private static void cutOffWith(Trio trio, String rows, int... standbys) {
        for (int id : standbys) {
            trio.until(Trio.ROWS + ": the rows on " + id, () -> trio.rows(id).equals(rows));
        }
        for (int id : standbys) {
            trio.cutOff(id);
        }
    }

    /// Promotes without the immediate checkpoint that a failover may request.
    private static void promote(Trio trio, int id) throws Exception {
        trio.sh("pg_ctl -D d%d -w promote".formatted(id));
        trio.attached.remove(trio.primary);
        trio.primary = id;
    }

    private static Optional<DivergedWal> prepare(Trio trio, int id) throws Exception {
        trio.sql(trio.primary, "CHECKPOINT");
        long timeline = trio.server(trio.primary).data().control().checkpoint().timeline();
        Path history = trio.data(trio.primary).resolve(TimelineHistory.file(timeline));
        return new Rewinder(trio.server(id))
                .prepare(
                        trio.asOwner(trio.primary),
                        timeline,
                        TimelineHistory.parse(Files.readString(history)));
    }

    private static void rewind(Trio trio, int id) throws Exception {
        DivergedWal kept = prepare(trio, id).orElseThrow();
        new Rewinder(trio.server(id)).execute(kept, trio.asOwner(trio.primary), Upstream.NONE);
    }

    private static RewindRefusal refusal(Trio trio, int id, boolean permanent) {
        RewindRefusal refusal =
                assertThatExceptionOfType(RewindRefusal.class)
                        .isThrownBy(() -> prepare(trio, id))
                        .actual();
        assertThat(refusal.isPermanent()).as(refusal.toString()).isEqualTo(permanent);
        assertThat(trio.server(id).isHalfRewound()).isFalse();
        return refusal;
    }
}
