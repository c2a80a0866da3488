package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.database.timeline.WalContents;
import org.pgwatchdog.replication.report.WalEnd;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.sql.Sql;
import org.pgwatchdog.replication.step.Polling;
import org.pgwatchdog.session.SessionException;

/// Compares what pgwatchdog reads from `pg_wal` with what PostgreSQL has written.
@Tag("slow")
@Tag("ci")
final class WalContentsTest {
    private static final int PAGE = 8192;
    private static final int SEGMENT = 1 << 20;

    @Test
    void theEndIsExactForRecordsOfAnySizeInRecycledSegments() throws Exception {
        try (Trio trio = new Trio("autovacuum = off").form();
                Sql primary = trio.session(0);
                Sql standby = trio.session(1)) {
            Random random = new Random(1);
            WalContents wal = trio.server(1).walContents();
            for (int round = 0; round < 120; round++) {
                long before = number(standby, "pg_last_wal_replay_lsn()");
                primary.ask(
                        "SELECT pg_logical_emit_message(true, '', repeat('x', %d)) FROM generate_series(1, %d)"
                                .formatted(
                                        random.nextInt(1 << random.nextInt(22)),
                                        1 + random.nextInt(3)),
                        Trio.PATIENCE);
                if (round % 7 == 0) {
                    primary.ask("SELECT pg_switch_wal()", Trio.PATIENCE);
                }
                long written = number(primary, "pg_current_wal_flush_lsn()");
                assertThat(
                                Polling.until(
                                        Trio.PATIENCE,
                                        () ->
                                                number(standby, "pg_last_wal_replay_lsn()")
                                                        >= written))
                        .isTrue();

                WalContents.Extent extent = wal.afterReplay(new WalPosition(1, before), 0);

                // The background writer can add a record at any time.
                assertThat(extent.end().offset())
                        .isBetween(written, number(primary, "pg_current_wal_flush_lsn()"));
                assertThat(extent.damaged()).isFalse();
                assertThat(wal.isIntact(before, extent.end())).isTrue();
                assertThat(
                                wal.mayHaveCommit(
                                        before,
                                        extent.end(),
                                        Instant.now().minus(Duration.ofMinutes(10))))
                        .isTrue();
                assertThat(wal.mayHaveCommit(before, extent.end(), Instant.now())).isFalse();
                if (round % 10 == 0) {
                    trio.sql(0, "CHECKPOINT");
                    trio.sql(1, "CHECKPOINT");
                }
            }
            assertThatThrownBy(() -> wal.afterReplay(new WalPosition(1, SEGMENT), 0))
                    .as("recycled WAL is not damaged")
                    .hasMessageContaining("restartpoint");
        }
    }

    @Test
    void theLastCommitIsFoundAndTwinTimelinesHaveDifferentChecksums() throws Exception {
        try (Faults faults =
                new Faults(new Trio("autovacuum = off", "wal_keep_size = 64MB").form())) {
            Trio trio = faults.trio();
            Instant before = Instant.now();
            trio.sql(0, "INSERT INTO written VALUES (1)");
            Instant after = Instant.now();
            trio.sql(
                    0,
                    "SELECT pg_logical_emit_message(false, '', repeat('x', %d)), pg_switch_wal()"
                            .formatted(3 * SEGMENT));
            trio.stop(0, "fast");
            List<WalPosition> ends = new ArrayList<>();
            for (int twin : List.of(1, 2)) {
                assertThat(trio.sql(twin, "SELECT pg_promote()")).isEqualTo("t");
                ends.add(new WalPosition(2, faults.flushed(twin)));
            }
            List<WalPosition> history = trio.server(1).storedWal().history();
            assertThat(trio.server(2).storedWal().history()).isEqualTo(history);
            WalContents one = trio.server(1).walContents();
            WalContents other = trio.server(2).walContents();
            var switchPoint = new WalPosition(2, history.getLast().offset());
            WalPosition common =
                    Collections.min(ends, Comparator.comparingLong(WalPosition::offset));

            assertThat(one.lastCommit(switchPoint).orElseThrow()).isBetween(before, after);
            assertThat(one.checksum(switchPoint))
                    .isPresent()
                    .isEqualTo(other.checksum(switchPoint));
            assertThat(one.checksum(common)).isPresent().isNotEqualTo(other.checksum(common));
        }
    }

    @Test
    void damageIsDistinguishedFromAnIncompleteOrOldRecord() throws Exception {
        try (Faults faults =
                new Faults(
                        new Trio(
                                "autovacuum = off",
                                "wal_level = minimal",
                                "max_wal_senders = 0"))) {
            Trio trio = faults.trio();
            String message = "SELECT pg_logical_emit_message(false, '', repeat('x', %d)) - '0/0';";
            List<Long> ends =
                    trio.sql(
                                    0,
                                    "SELECT pg_switch_wal() - '0/0';"
                                            + message.formatted(10).repeat(2)
                                            + message.formatted(3 * SEGMENT)
                                            + message.formatted(10).repeat(2)
                                            + "INSERT INTO written VALUES (1)")
                            .lines()
                            .skip(1)
                            .map(Long::valueOf)
                            .toList();
            long end = faults.flushed(0);
            trio.stop(0, "immediate");
            trio.sh("cp -a d0/pg_wal intact");
            WalContents wal = trio.server(0).walContents();
            long beforeLong = ends.get(1);
            long afterLong = ends.get(2);
            var last = new WalPosition(1, ends.getLast());
            assertThat(wal.mayHaveCommit(ends.getFirst(), last, Instant.MIN)).isFalse();
            assertThat(read(trio, afterLong, 0)).as("intact").isEqualTo(new WalEnd(end, false));

            faults.damagePage(0, beforeLong + SEGMENT);
            assertThat(wal.isIntact(ends.getFirst(), new WalPosition(1, end))).isFalse();
            assertThat(read(trio, beforeLong, 0))
                    .as("the first page of a segment")
                    .isEqualTo(new WalEnd(end, true));

            Files.delete(faults.segment(0, beforeLong + SEGMENT));
            assertThat(read(trio, beforeLong, 0))
                    .as("a missing segment")
                    .isEqualTo(new WalEnd(end, true));

            faults.overwrite(0, afterLong + 30, new byte[] {77});
            assertThat(read(trio, afterLong, 0))
                    .as("a byte on the last page")
                    .isEqualTo(new WalEnd(end, true));

            faults.damagePage(0, end);
            assertThat(read(trio, beforeLong, end))
                    .as("the last page, which was received")
                    .isEqualTo(new WalEnd(end, true));

            faults.damagePage(0, end);
            assertThat(read(trio, beforeLong, end - end % PAGE))
                    .as("an incomplete record")
                    .isEqualTo(new WalEnd(beforeLong, false));

            byte[] first = Files.readAllBytes(faults.segment(0, beforeLong));
            faults.overwrite(
                    0,
                    end,
                    Arrays.copyOfRange(
                            first,
                            (int) (ends.getFirst() % SEGMENT),
                            (int) (beforeLong % SEGMENT)));
            assertThat(read(trio, end, end))
                    .as("an old record in a recycled page")
                    .isEqualTo(new WalEnd(end, false));
        }
    }

    /// A running server does not read `PG_VERSION` of its data directory again.
    @Test
    void aFailoverUsesThePositionsOfSqlIfTheMajorVersionIsUnknown() throws Exception {
        try (Faults faults = new Faults(new Trio().form())) {
            Trio trio = faults.trio();
            trio.sql(0, "INSERT INTO written VALUES (1)");
            faults.awaitReceipt(1, 2);
            trio.sh("echo 99 >d1/PG_VERSION; echo 99 >d2/PG_VERSION");
            faults.lose(0);

            trio.until(
                    "a position from SQL",
                    () ->
                            trio.report(1).is(Report.State.STANDBY)
                                    && !trio.report(1).receiver().streams());
            assertThat(WalEnd.isVerified(trio.report(1))).isFalse();
            assertThat(
                            trio.node(1)
                                    .readiness()
                                    .getFirst()
                                    .check(
                                            ServerReadinessTest.VIEW,
                                            ServerReadinessTest.CLIENTS,
                                            false))
                    .anyMatch(one -> one.trouble().cause().contains("runs PostgreSQL 99"));
            assertThat(trio.failOver(1).failure()).isEqualTo(Trouble.NONE);
            trio.sh("cp d0/PG_VERSION d1");
            assertThat(trio.rows(1)).isEqualTo("1");
        }
    }

    @Test
    void walIsFoundBeyondAnyNumberOfMissingSegments() throws Exception {
        try (Faults faults =
                new Faults(
                        new Trio(
                                "autovacuum = off",
                                "wal_level = minimal",
                                "max_wal_senders = 0"))) {
            Trio trio = faults.trio();
            trio.sql(0, "SELECT pg_switch_wal(); INSERT INTO written VALUES (1)");
            long start = faults.flushed(0);
            trio.sql(
                    0,
                    "SELECT pg_logical_emit_message(true, '', repeat('x', %d))"
                            .formatted(5 * SEGMENT));
            trio.sql(0, "INSERT INTO written VALUES (2)");
            long end = faults.flushed(0);
            trio.stop(0, "immediate");
            WalContents wal = trio.server(0).walContents();
            var replayed = new WalPosition(1, start);

            for (int missing = 1; missing <= 4; missing++) {
                Files.delete(faults.segment(0, start + (long) missing * SEGMENT));
                assertThat(wal.afterReplay(replayed, 0))
                        .as("SAFETY: %d missing segments", missing)
                        .isEqualTo(
                                new WalContents.Extent(
                                        new WalPosition(1, end), List.of(), true, false));
            }
            Files.delete(faults.segment(0, end));
            assertThat(wal.afterReplay(replayed, 0))
                    .isEqualTo(new WalContents.Extent(replayed, List.of(), false, true));
        }
    }

    /// A promotion fills the rest of the segment with copies of its last page, and `pg_rewind` passes that file on.
    @Tag("night")
    @Test
    void theEndIsExactInTheFirstSegmentOfATimeline() throws Exception {
        try (Faults faults = new Faults(new Trio("autovacuum = off").form())) {
            Trio trio = faults.trio();
            String commit =
                    "SELECT pg_logical_emit_message(true, '', repeat('x', %d)) FROM generate_series(1, %d)";
            trio.sql(0, "SELECT pg_switch_wal(); " + commit.formatted(1, 250));
            faults.awaitReceipt(1, 2);
            faults.lose(0);
            faults.failOver(1, "");
            trio.awaitFollowing(2);
            trio.paused = true;
            trio.stop(2, "fast");
            trio.sh("cp d1/pg_wal/00000002* d2/pg_wal/");
            trio.start(2);
            trio.paused = false;

            WalContents wal = trio.server(2).walContents();
            try (Sql primary = trio.session(1);
                    Sql standby = trio.session(2)) {
                for (int round = 0; round < 200; round++) {
                    primary.ask(commit.formatted(round, 1), Trio.PATIENCE);
                    long written = number(primary, "pg_current_wal_flush_lsn()");
                    assertThat(
                                    Polling.until(
                                            Trio.PATIENCE,
                                            () ->
                                                    number(standby, "pg_last_wal_replay_lsn()")
                                                            >= written))
                            .isTrue();

                    WalContents.Extent extent = wal.afterReplay(new WalPosition(2, written), 0);

                    assertThat(extent.end().offset())
                            .isBetween(written, number(primary, "pg_current_wal_flush_lsn()"));
                    assertThat(extent.damaged()).isFalse();
                }
            }
        }
    }

    /// Reads the end of the WAL, and then undoes the damage.
    private static WalEnd read(Trio trio, long replayed, long received) throws Exception {
        WalContents.Extent extent =
                trio.server(0).walContents().afterReplay(new WalPosition(1, replayed), received);
        trio.sh("cp intact/0* d0/pg_wal");
        return new WalEnd(extent.end().offset(), extent.damaged());
    }

    private static long number(Sql sql, String lsn) throws SessionException {
        return Long.parseLong(
                sql.ask("SELECT " + lsn + " - '0/0'", Trio.PATIENCE).getFirst().getFirst());
    }
}
