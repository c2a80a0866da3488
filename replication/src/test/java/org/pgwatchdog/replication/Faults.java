package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.FailoverLimits;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.SynchronousMode;
import org.pgwatchdog.replication.rules.Trouble;

/// Arranges faults at exact moments in a [Trio].
record Faults(Trio trio) implements AutoCloseable {
    /// The settings for a WAL archive that all servers share.
    static final String ARCHIVE =
            "archive_mode = on\narchive_command = 'cp %p copy && mv copy ../archive/%f'\nrestore_command = 'cp ../archive/%f %p 2>/dev/null'";

    /// Forms a cluster in which both standbys are synchronous and have row 1, and no commit completes without one of them.
    static Faults inSynchronousCluster(String... settings) throws Exception {
        return inSynchronousCluster(new Trio(settings));
    }

    /// The same with servers that have not been started yet.
    static Faults inSynchronousCluster(Trio trio) throws Exception {
        trio.sh("mkdir archive");
        trio.limits = new FailoverLimits(-1, Duration.ZERO, SynchronousMode.STRICT);
        trio.form().awaitRecord(0, 1, 2);
        trio.until("the first epoch", () -> trio.record().epoch().isStored());
        Faults faults = new Faults(trio);
        faults.awaitPrepared(1, 2);
        trio.sql(0, "SELECT pg_switch_wal(); CHECKPOINT; INSERT INTO written VALUES (1)");
        trio.awaitRows("1");
        return faults;
    }

    /// Waits until the first commits of these standbys would be synchronous.
    void awaitPrepared(int... standbys) {
        for (int id : standbys) {
            trio.until(
                    "the setting of backend " + id,
                    () -> {
                        Report standby = trio.report(id);
                        return standby.server().synchronousNames().contains("db" + trio.primary)
                                && !standby.has(Details.Flag.CHECKPOINTER_BUSY);
                    });
        }
    }

    /// Ends a server and makes its files unreadable, as if its host were lost.
    void lose(int id) throws Exception {
        trio.stop(id, "immediate");
        trio.loseForGood(id);
    }

    /// Loses backend 0 while the stopped backend 2 has WAL that backend 1 lacks.
    ///
    /// @param statements what backend 0 executes in that WAL
    void losePrimaryWithBackend2Ahead(String... statements) throws Exception {
        trio.paused = true;
        trio.stop(2, "fast");
        trio.awaitRecord(0, 1);
        trio.sql(0, "SELECT pg_logical_emit_message(true, '', '')");
        trio.cutOff(1);
        for (String statement : statements) {
            trio.sql(0, statement);
        }
        writeWal(0, 300);
        lose(0);
        trio.sh("cp d0/pg_wal/0* d2/pg_wal/");
    }

    void bringBack(int id) throws Exception {
        trio.sh("mv d%1$d/global/lost d%1$d/global/pg_control".formatted(id));
    }

    /// Sends a signal to the children of a server's postmaster that have this word in their titles.
    void signal(String signal, int id, String title) throws Exception {
        trio.sh("pkill -%s -P $(head -1 d%d/postmaster.pid) -f '%s'".formatted(signal, id, title));
    }

    /// Restarts a standby after a crash, with a replay that stands still at the next commit.
    void restartWithSlowReplay(int id) throws Exception {
        trio.sql(id, "ALTER SYSTEM SET recovery_min_apply_delay = '1h'");
        trio.stop(id, "immediate");
        trio.start(id);
    }

    void pauseReplay(int id) throws IOException {
        trio.sql(id, "SELECT pg_wal_replay_pause()");
    }

    /// Writes and flushes WAL that needs no standby, and returns an LSN in its middle.
    long writeWal(int id, int kilobytes) throws IOException {
        trio.sql(
                id,
                "SET synchronous_commit = local; SELECT count(pg_logical_emit_message(true, '', repeat('x', 1000))) FROM generate_series(1, %d)"
                        .formatted(kilobytes));
        return flushed(id) - kilobytes * 500L;
    }

    long flushed(int primary) throws IOException {
        return Long.parseLong(trio.sql(primary, "SELECT pg_current_wal_flush_lsn() - '0/0'"));
    }

    void awaitReceipt(int... standbys) throws IOException {
        long end = flushed(trio.primary);
        for (int id : standbys) {
            trio.until(
                    "the WAL on backend " + id, () -> trio.report(id).position().offset() >= end);
        }
    }

    /// Fills the WAL page with this LSN of timeline 1 with zeros.
    void damagePage(int id, long lsn) throws IOException {
        overwrite(id, lsn - lsn % 8192, new byte[8192]);
    }

    void overwrite(int id, long lsn, byte[] bytes) throws IOException {
        try (FileChannel file = FileChannel.open(segment(id, lsn), StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(bytes), lsn % (1 << 20));
        }
    }

    Path segment(int id, long lsn) {
        return trio.data(id).resolve("pg_wal/00000001%016X".formatted(lsn >> 20));
    }

    /// Asserts that a commit does not complete while the primary sends no WAL.
    void assertCommitsWait(int primary) throws Exception {
        signal("STOP", primary, "walsender");
        try {
            Task<Boolean> commit =
                    Task.run(
                            "test-commit",
                            () ->
                                    unchecked(() ->
                                            trio.sql(
                                                    primary,
                                                    "SELECT pg_logical_emit_message(true, 'must wait', '')")));
            trio.until(
                    "the commit",
                    () ->
                            commit.result().isDone()
                                    || !trio.sql(
                                                    primary,
                                                    "SELECT 1 FROM pg_stat_activity WHERE wait_event = 'SyncRep' AND query ~ 'must wait'")
                                            .isEmpty());
            assertThat(commit.result()).as("SAFETY: a commit waits for a standby").isNotDone();
        } finally {
            signal("CONT", primary, "walsender");
        }
    }

    /// pgwatchdog starts a server with the log file of its last start, or with one of its own.
    String serverLogs() throws Exception {
        return trio.sh("cat log? *.log 2>/dev/null || :");
    }

    void assertNoPanic() throws Exception {
        assertThat(serverLogs().lines())
                .as("SAFETY: no server has crashed")
                .isNotEmpty()
                .noneMatch(line -> line.contains("PANIC"));
    }

    /// Replaces the primary, and asserts that its successor has these rows.
    void failOver(int preferred, String rows) throws IOException {
        assertThat(trio.failOver(preferred).failure())
                .as("%s", trio.promotions)
                .isEqualTo(Trouble.NONE);
        assertThat(trio.rows(trio.primary)).as(Trio.ROWS).isEqualTo(rows);
    }

    /// Detaches the primary, and waits until the leader gives this reason for promoting no standby.
    void awaitRefusal(String reason) {
        trio.attached.remove(trio.primary);
        trio.primary = -1;
        trio.until(
                "the reason: " + reason, () -> trio.leader().vacancy().orElse("").contains(reason));
    }

    /// Runs a step in a callback that cannot throw a checked exception.
    static void unchecked(Callable<?> step) {
        try {
            step.call();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    void awaitEvent(String text) {
        trio.until(
                "the event: " + text,
                () -> trio.events.stream().anyMatch(one -> one.contains(text)));
    }

    @Override
    public void close() {
        try {
            trio.close();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
