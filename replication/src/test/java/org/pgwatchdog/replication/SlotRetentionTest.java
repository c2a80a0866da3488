package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.command.progress.LongStep;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.slots.SlotChange.Action;
import org.pgwatchdog.replication.slots.SlotPolicy;
import org.pgwatchdog.replication.slots.WalDisk;
import org.pgwatchdog.session.testing.FreePorts;

/// Real servers without `wal_keep_size`, so that only slots retain WAL, and the manual's commands for a fourth server.
@Tag("slow")
@Tag("ci")
final class SlotRetentionTest {
    private final int outsidePort = FreePorts.next();
    private Trio trio;

    @BeforeEach
    void createServers() throws Exception {
        trio =
                new Trio(
                        "hot_standby_feedback = on",
                        "wal_receiver_status_interval = 1s",
                        "wal_sender_timeout = 0",
                        "min_wal_size = 2MB",
                        "autovacuum = off");
    }

    @AfterEach
    void removeServers() throws Exception {
        if (trio != null) {
            trio.close();
        }
    }

    @Test
    void absentServersCatchUpAfterTwoChangesOfThePrimary() throws Exception {
        trio.slotPolicy = new SlotPolicy(25, true, List.of("offsite"));
        trio.form();
        awaitSlots(0, "true", "offsite pgwatchdog_1 pgwatchdog_2");
        awaitSlots(1, "true", "offsite pgwatchdog_0 pgwatchdog_2");
        createOutsideStandby();
        awaitSlots(0, "s.xmin IS NOT NULL", "offsite pgwatchdog_1 pgwatchdog_2");
        trio.stop(2, "fast");
        trio.attached.remove(2);
        trio.stop(3, "fast");
        writeWalAndRestartpoint(1);

        assertThat(trio.leader().carryOut(Order.of(Order.Kind.SWITCH_OVER, -1, 1)).failure())
                .isEqualTo(Trouble.NONE);
        trio.awaitFollowing(0);
        awaitSlots(0, "s.xmin IS NULL", "offsite pgwatchdog_1 pgwatchdog_2");
        trio.useUpLog(3);
        trio.start(2);
        trio.start(3);
        trio.sql(1, "INSERT INTO written VALUES (1)");
        trio.awaitFollowing(2);
        trio.awaitRows("1");
        trio.until("the row outside", () -> trio.rows(3).equals("1"));

        String before = trio.sql(1, "SELECT pg_current_wal_lsn()");
        writeWalAndRestartpoint(2);
        awaitSlots(2, "restart_lsn > '" + before + "'", "offsite pgwatchdog_0 pgwatchdog_1");
        assertThat(trio.forecast().warnings())
                .noneMatch(one -> one.trouble().code().name().contains("SLOT"));
        trio.stop(1, "fast");
        assertThat(trio.failOver(2).failure()).isEqualTo(Trouble.NONE);
        trio.sql(2, "INSERT INTO written VALUES (2)");
        trio.until("the row of the next primary outside", () -> trio.rows(3).equals("1,2"));
    }

    @Test
    void formerPrimaryIsRewoundAfterTwoFailovers() throws Exception {
        trio.slotPolicy = new SlotPolicy(25, true, List.of());
        trio.form();
        awaitSlots(2, "true", "pgwatchdog_0 pgwatchdog_1");
        trio.expectedNodes.add(2);
        trio.stopNode(2);
        String before = trio.sql(0, "SELECT pg_current_wal_lsn()");
        trio.useUpLog(2);
        // The leader advances the copies while their node is stopped.
        awaitSlots(2, "restart_lsn > '" + before + "'", "pgwatchdog_0 pgwatchdog_1");
        trio.paused = true;
        trio.startNode(2);
        trio.sql(0, "SELECT pg_switch_wal(); INSERT INTO written VALUES (1)");
        trio.awaitRows("1");
        List.of(1, 2).forEach(id -> trio.node(id).slots().maintain(id, Action.values()));
        List.of(1, 2).forEach(trio::cutOff);
        trio.sql(0, "INSERT INTO written VALUES (-1)");
        trio.stop(0, "immediate");

        assertThat(trio.failOver(1).failure()).isEqualTo(Trouble.NONE);
        writeWalAndRestartpoint(2);
        trio.stop(1, "fast");
        assertThat(trio.failOver(2).failure()).isEqualTo(Trouble.NONE);
        trio.useUpLog(3);
        trio.paused = false;

        trio.awaitFollowing(0);
        assertThat(trio.rows(0)).as(Trio.ROWS).isEqualTo("1");
        awaitSlots(0, "true", "pgwatchdog_1 pgwatchdog_2");
    }

    @Test
    void invalidatedSlotsAreReplaced() throws Exception {
        assumeTrue(
                trio.server(0).data().version() >= 13, "PostgreSQL 12 does not invalidate slots");
        trio.sql(
                0,
                "ALTER SYSTEM SET max_slot_wal_keep_size = '1MB'; SELECT pg_reload_conf();"
                        + " SELECT pg_create_physical_replication_slot(unnest(ARRAY['barman', 'pgwatchdog_1']), true)");
        trio.useUpLog(4);
        assertThat(slots(0, "wal_status = 'lost'")).isEqualTo("barman pgwatchdog_1");
        trio.slotPolicy = new SlotPolicy(0, false, List.of("barman"));
        trio.startNode(0);

        assertThat(trio.leader().carryOut(Order.of(Order.Kind.ADMIT, 0, 1)).failure())
                .isEqualTo(Trouble.NONE);
        assertThat(slots(0, "wal_status = 'reserved'")).contains("pgwatchdog_1");
        awaitSlots(0, "wal_status = 'reserved'", "barman pgwatchdog_1");
    }

    private void createOutsideStandby() throws Exception {
        trio.sql(
                0,
                "SET password_encryption = 'scram-sha-256'; CREATE ROLE outside LOGIN REPLICATION PASSWORD 'secret'");
        String ports =
                trio.plan().members().stream()
                        .map(one -> Integer.toString(one.port()))
                        .collect(Collectors.joining(","));
        trio.sh(
                "export PGPASSWORD=secret\n"
                        + commands("operate/replication-slots.md", "empty data directory:")
                                .replace("/var/lib/postgresql/15/main", "d3")
                                .replace(
                                        "pg1,pg2,pg3 port=5432",
                                        "127.0.0.1,127.0.0.1,127.0.0.1 port=" + ports));
        startFourthServer();
    }

    @Test
    void repairOutlastsTheLimitButNoSlotMayFillTheDisk() throws Exception {
        trio.slotLimit = 2 << 20;
        trio.form();
        trio.stop(2, "fast");
        try (LongStep step = LongStep.begin(trio.data(2), LongStep.Kind.BASE_BACKUP)) {
            trio.useUpLog(4);
            step.report(1, 2);
            trio.node(0).slots().maintain(0, Action.values());
        }
        trio.stopNode(2);
        trio.useUpLog(2);
        trio.node(0).slots().maintain(0, Action.values());
        trio.useUpLog(2);
        trio.startNode(2);
        trio.start(2);
        trio.sql(0, "INSERT INTO written VALUES (1)");
        trio.awaitRows("1");

        String receiver = trio.sql(2, "SELECT pid FROM pg_stat_wal_receiver");
        trio.sh("kill -STOP " + receiver);
        try {
            Path needed =
                    trio.data(0)
                            .resolve("pg_wal")
                            .resolve(trio.sql(0, "SELECT pg_walfile_name(pg_current_wal_lsn())"));
            trio.useUpLog(20);
            awaitSlots(0, "active AND pg_current_wal_lsn() - restart_lsn > 1e6", "pgwatchdog_2");
            assertThat(needed).exists();

            trio.node(0).slots().measureDisks(disk -> new WalDisk(disk.size(), 10 << 20));
            trio.sql(0, "CHECKPOINT");
            trio.until("the removal of its WAL", () -> !Files.exists(needed));
            assertThat(trio.events)
                    .anyMatch(event -> event.matches("dropped .* pgwatchdog_2 .*only 10 MB.*"));
            awaitSlots(0, "active", "pgwatchdog_1");
        } finally {
            trio.sh("kill -CONT " + receiver);
        }
    }

    @Test
    void slotFollowsTheWalStreamerOfABaseBackup() throws Exception {
        trio.slotLimit = 8 << 20;
        trio.startNode(0);
        assertThat(trio.leader().carryOut(Order.of(Order.Kind.ADMIT, 0, 2)).failure())
                .isEqualTo(Trouble.NONE);
        String before = trio.sql(0, "SELECT pg_current_wal_lsn()");
        trio.sh("echo local replication all trust >>d0/pg_hba.conf; pg_ctl -D d0 reload");
        // It ends when the server is stopped.
        trio.sh(
                "pg_basebackup -D slow -c fast --no-slot -r 32k -s 1 -d '%s application_name=pg_basebackup_pgwatchdog_2' >/dev/null 2>&1 &"
                        .formatted(trio.asOwner(0).conninfo()));
        trio.until(
                "its WAL streamer",
                () -> trio.sql(0, "SELECT count(write_lsn) FROM pg_stat_replication").equals("1"));
        trio.useUpLog(5);
        trio.until(
                "the advanced slot",
                () -> {
                    trio.node(0).slots().maintain(0, Action.values());
                    return slots(0, "restart_lsn > '" + before + "'").equals("pgwatchdog_2");
                });
    }

    @Test
    void otherSlotsAreNamedUnlessTheyAreTemporary() throws Exception {
        trio.startNode(0);
        trio.sleepIn(
                0,
                "SELECT pg_create_physical_replication_slot('pg_basebackup_1', true, true); SELECT pg_sleep(600)");
        assertThat(trio.report(0).details().warning(Trouble.Code.UNMANAGED_SLOT)).isEmpty();

        trio.sql(0, "SELECT pg_create_physical_replication_slot('barman')");
        assertThat(trio.awaitWarning(0, Trouble.Code.UNMANAGED_SLOT).cause())
                .contains("slot barman behind");
    }

    @Test
    void restoredCopyCommitsAfterTheStepsOfTheManual() throws Exception {
        trio.sql(
                0,
                "ALTER SYSTEM SET synchronous_standby_names = 'db1'; ALTER SYSTEM SET archive_mode = on;"
                        + " SELECT pg_create_physical_replication_slot('pgwatchdog_1', true)");
        trio.stop(0, "immediate");
        trio.sh(
                "cp -a d0 d3; cd d3\n"
                        + commands("operate/backup.md", "**the copy's** data directory:"));
        startFourthServer();

        trio.sql(3, "INSERT INTO written VALUES (1)");
        assertThat(trio.rows(3)).isEqualTo("1");
        assertThat(
                        trio.sql(
                                3,
                                "SELECT current_setting('archive_mode'), count(*) FROM pg_replication_slots"))
                .isEqualTo("off 0");
    }

    private void startFourthServer() throws Exception {
        trio.sh("echo port = " + outsidePort + " >>d3/postgresql.conf");
        trio.start(3);
    }

    /// The block of commands that follows these words.
    private static String commands(String page, String words) throws IOException {
        String text = Files.readString(Path.of("..", "docs", page));
        assertThat(text).contains(words);
        return text.substring(text.indexOf(words)).split("\n\n", -1)[1].replaceAll("```(sh)?", "");
    }

    /// Afterwards this standby has removed all WAL that its slots do not retain.
    private void writeWalAndRestartpoint(int standby) throws IOException {
        trio.useUpLog(4);
        Report primary = trio.report(trio.primary);
        trio.until(
                "the replay",
                () ->
                        trio.report(standby).answers()
                                && trio.report(standby).lagBehind(primary) == 0);
        trio.node(standby).slots().maintain(standby, Action.values());
        trio.sql(standby, "CHECKPOINT");
    }

    private void awaitSlots(int id, String condition, String expected) {
        trio.until(
                expected + " where " + condition + " on backend " + id,
                () -> slots(id, condition).equals(expected));
    }

    private String slots(int id, String condition) throws IOException {
        return trio.sql(
                id,
                "SELECT string_agg(slot_name, ' ' ORDER BY slot_name) FROM pg_replication_slots s WHERE "
                        + condition);
    }
}
