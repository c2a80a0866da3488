package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.pgwatchdog.replication.rules.FailoverLimits;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.SynchronousMode;
import org.pgwatchdog.replication.rules.Trouble;

/// Real servers with `replication_synchronous`.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
@Tag("ci")
class SynchronousReplicationTest {
    private static final String SETTING = "SHOW synchronous_standby_names";

    private static Trio formed(SynchronousMode mode) throws Exception {
        Trio trio = new Trio();
        trio.limits = new FailoverLimits(-1, Duration.ZERO, mode);
        return trio.form();
    }

    @Test
    void primaryGoesOnAloneAndIsThenNotReplacedByAStandby() throws Exception {
        try (Trio trio = formed(SynchronousMode.ON)) {
            trio.awaitRecord(0, 1, 2);
            trio.paused = true;
            trio.stop(2, "fast");
            trio.awaitRecord(0, 1);
            assertThat(trio.sql(0, SETTING)).isEqualTo("ANY 1 (\"db1\")");
            assertThat(trio.forecast().successor()).isEqualTo(1);

            String receiver = trio.sql(1, "SELECT pid FROM pg_stat_wal_receiver");
            trio.sh("kill -STOP " + receiver);
            trio.sql(0, "INSERT INTO written VALUES (1)");
            trio.awaitRecord(0);
            assertThat(trio.forecast().obstacle()).contains("has no synchronous standby");
            trio.stop(0, "immediate");
            trio.sh("kill -KILL " + receiver);
            trio.attached.remove(0);
            trio.primary = -1;
            trio.loseForGood(0);
            trio.paused = false;

            trio.until(
                    "the refusal",
                    () ->
                            trio.leader()
                                    .vacancy()
                                    .orElse("")
                                    .contains(
                                            "a committed transaction may exist only on that server"));
            trio.sh("mv d0/global/lost d0/global/pg_control");
            trio.until(
                    "a primary",
                    () ->
                            trio.report(0).is(Report.State.PRIMARY)
                                    || trio.report(1).is(Report.State.PRIMARY));
            assertThat(trio.rows(trio.report(0).is(Report.State.PRIMARY) ? 0 : 1))
                    .as(Trio.ROWS)
                    .isEqualTo("1");
        }
    }

    /// The standbys have the commit before they become synchronous, and send no further status message unless they get more WAL.
    @Test
    void aNewSettingReleasesTheWaitingCommit() throws Exception {
        try (Trio trio =
                new Trio(
                        "wal_receiver_status_interval = 1h",
                        "wal_receiver_timeout = 0",
                        "wal_sender_timeout = 0",
                        "autovacuum = off")) {
            trio.limits = new FailoverLimits(-1, Duration.ZERO, SynchronousMode.STRICT);
            trio.form().awaitRecord(0, 1, 2);
            // The background writer would write a WAL record every 15 s.
            String writer =
                    trio.sql(
                            0,
                            "SELECT pid FROM pg_stat_activity WHERE backend_type = 'background writer'");
            trio.sh("kill -STOP " + writer);
            try {
                trio.stopNode(0);
                trio.server(0).manageSynchronousStandbys("absent");
                trio.until("the setting", () -> trio.sql(0, SETTING).equals("absent"));
                trio.sh(
                        "psql '%s' -c 'INSERT INTO written VALUES (1)' >/dev/null 2>&1 &"
                                .formatted(trio.asOwner(0).conninfo()));
                trio.until(
                        "the row on the standbys",
                        () -> (trio.rows(1) + trio.rows(2)).equals("11"));
                assertThat(trio.rows(0)).isEmpty();

                trio.startNode(0);

                trio.until("the commit", () -> trio.rows(0).equals("1"));
            } finally {
                trio.sh("kill -CONT " + writer);
            }
        }
    }

    /// A base backup brings the primary's setting, which the standby's node replaces only in its next round.
    @Test
    void aSwitchoverWaitsUntilTheSuccessorHasTheSettingOfAStandby() throws Exception {
        try (Trio trio = formed(SynchronousMode.STRICT)) {
            trio.awaitRecord(0, 1, 2);
            trio.until("the setting of a standby", () -> trio.sql(1, SETTING).contains("db0"));
            trio.server(1).manageSynchronousStandbys(trio.sql(0, SETTING));
            trio.events.clear();

            Reply reply = trio.leader().carryOut(Order.of(Order.Kind.SWITCH_OVER, -1, 1));

            assertThat(reply.failure()).isEqualTo(Trouble.NONE);
            trio.awaitRecord(1, 0, 2);
            assertThat(trio.events).noneMatch(text -> text.contains("has no synchronous standby"));
        }
    }

    /// As after a power failure of all hosts, when the primary's host does not come back. Each look at that server takes
    /// longer than one attempt to fill the vacancy may.
    @Test
    void majorityThatHasForgottenThePrimaryPromotesAStandby() throws Exception {
        try (Trio trio = formed(SynchronousMode.ON)) {
            trio.awaitRecord(0, 1, 2);
            assertThat(trio.leader().carryOut(Order.of(Order.Kind.SWITCH_OVER, -1, 2)).failure())
                    .isEqualTo(Trouble.NONE);
            trio.awaitFollowing(0, 1);
            trio.awaitRecord(2, 0, 1);
            trio.sql(2, "INSERT INTO written VALUES (1)");
            List.of(0, 1, 2).forEach(trio::stopNode);
            trio.sh("kill -STOP $(head -n 1 d2/postmaster.pid)");
            trio.attached.remove(2);
            trio.primary = -1;

            try {
                List.of(0, 1).forEach(trio::startNode);
                trio.until(
                        "a primary",
                        () ->
                                trio.report(0).is(Report.State.PRIMARY)
                                        || trio.report(1).is(Report.State.PRIMARY));
            } finally {
                trio.sh("kill -CONT $(head -n 1 d2/postmaster.pid)");
            }

            trio.primary = trio.report(0).is(Report.State.PRIMARY) ? 0 : 1;
            trio.awaitRecord(trio.primary, 1 - trio.primary);
            assertThat(trio.rows(trio.primary)).as(Trio.ROWS).isEqualTo("1");
        }
    }

    /// The attempt to stop one WAL receiver takes longer than one attempt to fill the vacancy may.
    @Test
    void primaryThatStartsAsAStandbyIsPromotedDuringAPauseAndDespiteASlowStandby()
            throws Exception {
        try (Trio trio = formed(SynchronousMode.ON)) {
            trio.awaitRecord(0, 1, 2);
            trio.sql(0, "INSERT INTO written VALUES (1)");
            trio.slowToCutOff = 2;
            trio.paused = true;

            trio.stop(0, "fast");
            trio.sh("touch d0/standby.signal");
            trio.start(0);

            trio.until("a primary", () -> trio.report(0).is(Report.State.PRIMARY));
            assertThat(trio.rows(0)).as(Trio.ROWS).isEqualTo("1");
        }
    }

    @Test
    void strictPrimaryWaitsAndTurningItOffRemovesTheSetting() throws Exception {
        try (Trio trio = formed(SynchronousMode.STRICT)) {
            trio.awaitRecord(0, 1, 2);
            trio.sql(0, "ALTER SYSTEM SET synchronous_standby_names = ''; SELECT pg_reload_conf()");
            trio.until("the setting again", () -> !trio.sql(0, SETTING).isEmpty());
            trio.stop(1, "fast");
            trio.stop(2, "fast");

            assertThat(trio.awaitTrouble(0, Trouble.Code.COMMITS_WAIT).remedy())
                    .contains("replication_synchronous = 'on'");

            trio.start(1);
            trio.limits = FailoverLimits.NONE;
            for (int id : List.of(0, 1)) {
                trio.stopNode(id);
                trio.startNode(id);
            }
            trio.until("no setting", () -> (trio.sql(0, SETTING) + trio.sql(1, SETTING)).isEmpty());
            trio.awaitRecord(-1);
        }
    }
}
