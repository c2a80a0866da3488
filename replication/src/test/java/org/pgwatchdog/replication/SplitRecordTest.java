package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.Trouble;

/// The primary fails when its standbys have a WAL record only up to the end of a segment.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
@Tag("ci")
final class SplitRecordTest {
    private static final int SEGMENT = 1 << 20;

    @Test
    void theOtherStandbyAndTheFormerPrimaryFollowWithoutTheRecord() throws Exception {
        try (Faults faults = Faults.inSynchronousCluster(Faults.ARCHIVE)) {
            Trio trio = faults.trio();
            losePrimaryWithinRecord(faults, 3);
            trio.outOfTouch = 2;
            faults.failOver(1, "1");
            assertThat(trio.primary).isEqualTo(1);
            assertThat(trio.report(2).receiver().isCutOff())
                    .as("SAFETY: it does not connect with the record")
                    .isTrue();
            // The primary now has the segment that the standby would request.
            faults.writeWal(1, 4000);

            // A pause does not prevent a failover, so it must not keep the standby away either.
            trio.outOfTouch = -1;
            trio.awaitFollowing(2);
            trio.paused = false;
            trio.sql(1, "INSERT INTO written VALUES (2)");
            faults.bringBack(0);
            trio.awaitFollowing(0);
            trio.awaitRows("1,2");

            assertThat(trio.events)
                    .noneMatch(one -> one.contains("rewinding") || one.contains("damaged"));
            trio.until("the archive", () -> trio.report(2).has(Details.Flag.USES_ARCHIVE));
            faults.assertNoPanic();
        }
    }

    /// Its `primary_conninfo` already names the next primary, as it does if the same server is promoted again after a power failure.
    @Test
    void aStandbyThatReturnsLaterDoesNotConnectByItself() throws Exception {
        try (Faults faults = new Faults(new Trio().form())) {
            Trio trio = faults.trio();
            losePrimaryWithinRecord(faults, 1);
            faults.lose(2);
            faults.failOver(1, "");
            trio.sql(1, "INSERT INTO written VALUES (1)");
            faults.writeWal(1, 2000);
            trio.sh(
                    "sed -i 's/%d/%d/' d2/postgresql.auto.conf"
                            .formatted(trio.plan().member(0).port(), trio.plan().member(1).port()));

            faults.bringBack(2);
            trio.paused = false;
            trio.awaitFollowing(2);
            trio.until(Trio.ROWS, () -> trio.rows(2).equals("1"));
            faults.assertNoPanic();
        }
    }

    /// The WAL receiver of recent minor releases waits for a source that is less than a segment behind, and SQL then shows that source's timeline.
    @Test
    void aStandbyThatWaitsForTheNewTimelineIsStillOnItsOwn() throws Exception {
        try (Faults faults = new Faults(new Trio().form())) {
            Trio trio = faults.trio();
            assumeTrue(
                    trio.report(0).server().version() >= ManagedServer.RELOADS,
                    "needs a primary_conninfo that a reload changes");
            losePrimaryWithinRecord(faults, 1);
            trio.sql(1, "SELECT pg_promote()");
            trio.sql(1, "INSERT INTO written VALUES (1)");
            trio.sh(
                    "sed -i -e 's/%d/%d/' d2/postgresql.auto.conf"
                            .formatted(trio.plan().member(0).port(), trio.plan().member(1).port()));
            trio.server(2).timelineFiles().holdStreaming();
            trio.until("the history file", () -> trio.server(2).timelineFiles().hasHistory(2));

            trio.primary = 1;
            trio.paused = false;

            trio.awaitFollowing(2);
            trio.until(Trio.ROWS, () -> trio.rows(2).equals("1"));
            faults.assertNoPanic();
        }
    }

    /// Its node has missed the failover, and its WAL receiver still waits for the old primary.
    @Test
    @Tag("night")
    void aStandbyThatStillSeemsToStreamIsDisconnectedAndMeasuredFirst() throws Exception {
        try (Faults faults = new Faults(new Trio().form())) {
            Trio trio = faults.trio();
            splitRecord(faults, 1);
            trio.cutOff(1);
            trio.stopNode(0);
            faults.signal("STOP", 0, "walsender");
            try {
                trio.sql(1, "SELECT pg_promote()");
                trio.sql(1, "INSERT INTO written VALUES (1)");
                faults.writeWal(1, 2000);
                trio.primary = 1;
                trio.paused = false;
                trio.until(
                        Trio.ROWS,
                        () -> trio.node(2).report(2).streamsFrom(1) && trio.rows(2).equals("1"));
            } finally {
                faults.signal("CONT", 0, "wal");
                trio.paused = true;
                trio.startNode(0);
            }
            faults.assertNoPanic();
        }
    }

    /// Leaves both standbys with so many segments of a record. Without its WAL writer, a primary flushes only at the end of a segment.
    private static void splitRecord(Faults faults, int segments) throws Exception {
        Trio trio = faults.trio();
        trio.paused = true;
        trio.sql(
                0,
                "SELECT pg_logical_emit_message(true, '', ''); SELECT pg_switch_wal(); SELECT pg_logical_emit_message(true, '', '')");
        faults.signal("STOP", 0, "walwriter");
        trio.sql(
                0,
                "SELECT pg_logical_emit_message(false, '', repeat('x', %d))"
                        .formatted(segments * SEGMENT + SEGMENT / 2));
        faults.signal("HUP", 0, "walsender");
        faults.awaitReceipt(1, 2);
    }

    private static void losePrimaryWithinRecord(Faults faults, int segments) throws Exception {
        Trio trio = faults.trio();
        splitRecord(faults, segments);
        // The WAL writer must not flush the rest.
        trio.sh(
                "pid=$(head -1 d0/postmaster.pid); kill -STOP $pid; pkill -KILL -P $pid -f walwriter; kill -QUIT $pid; kill -CONT $pid");
        trio.until("the crash", () -> !trio.server(0).runs());
        trio.loseForGood(0);
        for (int id : List.of(1, 2)) {
            trio.until("the split record", () -> trio.report(id).has(Details.Flag.SPLIT_RECORD));
            assertThat(trio.report(id).details().warning(Trouble.Code.WAL_DAMAGED)).isEmpty();
        }
    }
}
