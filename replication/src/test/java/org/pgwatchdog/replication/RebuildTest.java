package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.database.rebuild.RebuildOptions;
import org.pgwatchdog.replication.rules.FailoverLimits;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.SynchronousMode;
import org.pgwatchdog.replication.rules.Trouble;

/// Rebuilds of real servers that destroy the old files, stall, or outlive their node.
@Tag("slow")
@Tag("ci")
class RebuildTest {
    private static final String PGBACKREST = "pgbackrest --config=%s/pgbackrest.conf --stanza=main";
    private static final String SENDER =
            "SELECT pid FROM pg_stat_replication WHERE state = 'backup'";

    @Test
    void discardLeavesTheSynchronousSetFirstAndSurvivesARestart() throws Exception {
        try (Trio trio = new Trio()) {
            trio.limits = new FailoverLimits(-1, Duration.ZERO, SynchronousMode.ON);
            trio.form().awaitRecord(0, 1, 2);
            HostFileSamples.create(trio, 1);
            String hostFiles = HostFileSamples.describe(trio, 1);
            trio.sh("rm -r d1.replaced-*");
            restart(trio, 1, new RebuildOptions("", 2 << 20));

            request(trio, Order.Kind.DISCARD_AND_COPY, 1, false);
            String sender = suspendBackup(trio);
            assertThat(trio.data(1).resolve("base")).doesNotExist();
            assertThat(trio.record().base().standbys()).as("SAFETY: the record").containsExactly(2);
            trio.sh("! pg_ctl -D d1 -w -l log1 start");
            trio.sql(0, "INSERT INTO written VALUES (1)");
            restart(trio, 1, trio.rebuild);
            request(trio, Order.Kind.DISCARD_AND_COPY, 1, false);
            trio.sh("kill -CONT " + sender);

            assertThat(result(trio, 1)).isEmpty();
            trio.awaitRecord(0, 1, 2);
            trio.awaitRows("1");
            assertThat(trio.events)
                    .as("one for the new host, and this one")
                    .filteredOn(event -> event.startsWith("backend 1 is being rebuilt"))
                    .hasSize(2);
            assertThat(HostFileSamples.describe(trio, 1)).isEqualTo(hostFiles);
            assertThat(trio.sh("ls -d d1*")).isEqualTo("d1");
        }
    }

    @Test
    void divergedServerNeedsForceAndAStalledBackupCanBeRepeated() throws Exception {
        try (Trio trio = new Trio().form()) {
            trio.paused = true;
            restart(trio, 1, new RebuildOptions("", 32 << 10, Duration.ofSeconds(8)));
            trio.sql(
                    1,
                    "SELECT pg_promote(); SELECT pg_logical_emit_message(true, '', 'only here')");
            trio.stop(1, "fast");

            assertThat(rebuild(trio, Order.Kind.DISCARD_AND_COPY))
                    .contains("nothing was deleted", "--force");
            assertThat(trio.data(1).resolve("global/pg_control"))
                    .as("SAFETY: the old files")
                    .exists();

            request(trio, Order.Kind.DISCARD_AND_COPY, 1, true);
            String sender = suspendBackup(trio);
            assertThat(result(trio, 1))
                    .contains("has been discarded", "the base backup has made no progress");
            trio.sh("kill -CONT " + sender);
            assertThat(trio.report(1).state()).isEqualTo(Report.State.EMPTY);
            assertThat(trio.sh("grep -rl 'only here' d1*"))
                    .startsWith("d1.diverged-")
                    .hasLineCount(1);

            restart(trio, 1, RebuildOptions.DEFAULTS);
            assertThat(rebuild(trio, Order.Kind.COPY)).isEmpty();
            trio.awaitFollowing(1);
        }
    }

    @Test
    void pgBackRestRestoresOnlyWhatDiffersAndOtherResultsAreRefused() throws Exception {
        try (Trio trio = new Trio("archive_mode = on").form()) {
            assertThat(trio.leader().carryOut(Order.of(Order.Kind.RESTORE, 1)).failure().cause())
                    .contains("replication_rebuild_command is not set");
            String restore = takeBackup(trio) + " --pg1-path=\"$PGDATA\" restore";
            trio.sql(0, "INSERT INTO written VALUES (1)");
            trio.awaitRows("1");
            trio.useUpLog(3);
            trio.stop(1, "fast");
            trio.sh("mv d1/pg_wal wal1; ln -s $PWD/wal1 d1/pg_wal; ln d1/base/1/1259 unchanged");
            // Only root can read this directory of a mounted volume.
            Files.createDirectory(
                    trio.data(1).resolve("pg_wal/lost+found"),
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rwx------")));
            HostFileSamples.create(trio, 1);
            String hostFiles = HostFileSamples.describe(trio, 1);
            restart(trio, 1, new RebuildOptions("cd \"$PGDATA/..\" && . ./restore", 0));
            assertThat(look(trio, 1).text())
                    .as("what a command learns if its request was lost in the restart")
                    .contains("the rebuild may not have begun");

            script(
                    trio,
                    "echo run >>runs; while [ ! -e go ] && [ -e runs ]; do sleep 0.2; done; "
                            + restore
                            + " --delta");
            request(trio, Order.Kind.RESTORE, 1, false);
            trio.until("the command", () -> Files.exists(trio.data(1).resolveSibling("runs")));
            trio.stopNode(1);
            assertThat(look(trio, 1).succeeded()).as("no result without the node").isFalse();
            trio.sh("touch go");
            trio.until(
                    "the unverified result",
                    () ->
                            Files.exists(
                                    trio.data(1).resolve("global/pg_control.pgwatchdog-unusable")));
            trio.startNode(1);
            trio.awaitFollowing(1);
            trio.awaitRows("1");
            assertThat(trio.sh("test unchanged -ef d1/base/1/1259; cat runs")).isEqualTo("run");

            script(trio, "echo 'ERROR: no repository'; exit 3");
            assertThat(rebuild(trio, Order.Kind.RESTORE))
                    .contains("has been discarded", "no repository");
            script(trio, "true");
            assertThat(rebuild(trio, Order.Kind.RESTORE)).contains("has restored no database");
            script(trio, "cp -a d2.replaced-*/. d1");
            assertThat(rebuild(trio, Order.Kind.RESTORE))
                    .contains("the backup has the system identifier");
            trio.sh("! pg_ctl -D d1 -w -l log1 start");

            script(trio, restore);
            assertThat(rebuild(trio, Order.Kind.DISCARD_AND_RESTORE)).isEmpty();
            trio.awaitFollowing(1);
            trio.awaitRows("1");
            assertThat(HostFileSamples.describe(trio, 1)).isEqualTo(hostFiles);
            assertThat(trio.sh("readlink d1/pg_wal")).endsWith("/wal1");
        }
    }

    /// @return the command for pgBackRest with its options
    private static String takeBackup(Trio trio) throws Exception {
        String command = PGBACKREST.formatted(trio.data(0).getParent());
        trio.sh(
                """
                cat >pgbackrest.conf <<EOF
                [global]
                repo1-path=$PWD/repository
                lock-path=$PWD/locks
                spool-path=$PWD/spool
                log-level-file=off
                compress-type=none
                start-fast=y
                [main]
                pg1-path=$PWD/d0
                pg1-socket-path=$PWD
                pg1-port=%d
                EOF
                %s stanza-create
                """
                        .formatted(trio.plan().member(0).port(), command));
        trio.sql(
                0,
                "ALTER SYSTEM SET archive_command = '"
                        + command
                        + " archive-push %p'; SELECT pg_reload_conf()");
        trio.sh(command + " backup");
        return command;
    }

    private static void script(Trio trio, String text) throws IOException {
        Files.writeString(trio.data(1).resolveSibling("restore"), text + "\n");
    }

    /// Stops the process that sends the files, while the WAL is still being streamed.
    private static String suspendBackup(Trio trio) throws Exception {
        trio.until("the base backup", () -> look(trio, 1).progress() != null);
        String sender = trio.sql(0, SENDER);
        trio.sh("kill -STOP " + sender);
        return sender;
    }

    private static void restart(Trio trio, int id, RebuildOptions options) {
        trio.stopNode(id);
        trio.rebuild = options;
        trio.startNode(id);
    }

    private static String rebuild(Trio trio, Order.Kind kind) {
        request(trio, kind, 1, false);
        return result(trio, 1);
    }

    private static void request(Trio trio, Order.Kind kind, int id, boolean forced) {
        assertThat(trio.leader().carryOut(new Order(kind, id, -1, "", forced)).failure())
                .isEqualTo(Trouble.NONE);
    }

    /// Why the rebuild has failed; empty if it has not.
    private static String result(Trio trio, int id) {
        trio.until("the end of the rebuild", () -> !look(trio, id).busy());
        return look(trio, id).text();
    }

    private static Reply look(Trio trio, int id) {
        return trio.leader().carryOut(new Order(Order.Kind.LOOK, id, -1, "", true));
    }
}
