package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.FailoverLimits;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.SynchronousMode;
import org.pgwatchdog.replication.rules.Trouble;

/// Backend 1 replaces backend 0, and is lost while the other servers are switching to its timeline. It refuses their WAL
/// receivers, and the tests write the files that an interrupted receiver leaves.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
final class LostSuccessorTest {
    @Test
    void standbysWithAPartOfItsFirstSegmentCanStartAndBePromoted() throws Exception {
        try (Trio trio = formed()) {
            switchOverAndLoseTheSuccessor(trio);
            receiveHistory(trio, 0);
            receiveHistory(trio, 2);
            trio.stopNode(0);
            trio.stop(0, "immediate");
            receiveStartOfSegment(trio, 0);
            receiveStartOfSegment(trio, 2);
            trio.startNode(0);
            trio.paused = false;
            trio.until("the start", () -> trio.report(0).answers());

            failOverToBackend2(trio, 0);

            assertThat(trio.sh("cat log2")).doesNotContain("PANIC");
            theSuccessorReturns(trio);
        }
    }

    @Test
    void aStandbyThatWaitsForItsTimelineFollowsAnotherOne() throws Exception {
        try (Trio trio = formed()) {
            switchOverAndLoseTheSuccessor(trio);
            receiveHistory(trio, 0);
            receiveStartOfSegment(trio, 0);

            failOverToBackend2(trio, 0);
        }
    }

    @Test
    @Tag("night")
    void aStandbyBeforeTheSwitchPointBeginsATimelineWithATrueHistory() throws Exception {
        try (Trio trio = new Trio().form()) {
            trio.sql(0, "CHECKPOINT; INSERT INTO written VALUES (1)");
            trio.awaitRows("1");
            trio.paused = true;
            trio.cutOff(2);
            trio.sql(0, "INSERT INTO written VALUES (-1)");
            switchOverAndLoseTheSuccessor(trio);
            receiveHistory(trio, 2);
            trio.stop(0, "fast");
            trio.loseForGood(0);
            trio.attached.remove(0);

            failOverToBackend2(trio);

            assertThat(trio.report(2).details().history()).hasSize(1);
            trio.sh("mv d0/global/lost d0/global/pg_control");
            trio.start(0);
            theSuccessorReturns(trio);
        }
    }

    private static Trio formed() throws Exception {
        Trio trio = new Trio();
        trio.limits = new FailoverLimits(-1, Duration.ZERO, SynchronousMode.STRICT);
        trio.form().awaitRecord(0, 1, 2);
        for (int id : List.of(1, 2)) {
            trio.until(
                    "the setting of backend " + id,
                    () -> {
                        Report standby = trio.report(id);
                        return standby.server().synchronousNames().contains("db0")
                                && !standby.has(Details.Flag.CHECKPOINTER_BUSY);
                    });
        }
        trio.sql(
                0,
                "SELECT pg_switch_wal(); SELECT pg_logical_emit_message(false, '', repeat('x', 300000));"
                        + " INSERT INTO written VALUES (1)");
        return trio;
    }

    private static void switchOverAndLoseTheSuccessor(Trio trio) throws Exception {
        trio.paused = true;
        trio.sh("sed -i '1i host replication all 127.0.0.1/32 reject' d1/pg_hba.conf");
        trio.sql(1, "SELECT pg_reload_conf()");
        assertThat(trio.failOver(1).failure()).isEqualTo(Trouble.NONE);
        trio.until(
                "the new upstream",
                () ->
                        trio.report(0).receiver().source() == 1
                                && trio.report(2).receiver().source() == 1);
        trio.stopNode(1);
        trio.stop(1, "immediate");
    }

    private static void receiveHistory(Trio trio, int id) throws Exception {
        trio.sh(
                "cp d1/pg_wal/00000002.history part; mv part d%d/pg_wal/00000002.history"
                        .formatted(id));
        trio.until(
                "the new target timeline",
                () -> trio.sh("cat log" + id).contains("new target timeline is 2"));
    }

    /// A WAL sender sends 128 kB at a time.
    private static void receiveStartOfSegment(Trio trio, int id) throws Exception {
        trio.sh(
                """
                name=$(ls d1/pg_wal | grep -m 1 '^000000020')
                head -c 128K d1/pg_wal/$name >part
                truncate -s 1M part
                mv part d%d/pg_wal/$name
                """
                        .formatted(id));
    }

    private static void failOverToBackend2(Trio trio, int... followers) throws Exception {
        assertThat(trio.failOver(2).failure()).isEqualTo(Trouble.NONE);
        assertThat(trio.report(2).state()).isEqualTo(Report.State.PRIMARY);
        trio.paused = false;
        trio.awaitFollowing(followers);
        trio.sql(2, "INSERT INTO written VALUES (2)");
        assertThat(trio.rows(2)).as(Trio.ROWS).isEqualTo("1,2");
    }

    private static void theSuccessorReturns(Trio trio) {
        trio.startNode(1);
        trio.awaitFollowing(0, 1);
        trio.awaitRows("1,2");
    }
}
