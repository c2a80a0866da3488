package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.FailoverLimits;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.SynchronousMode;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.session.testing.FreePorts;

/// Real servers that go back in time or are copied, with `replication_synchronous`.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
@Tag("ci")
class RestoredServerTest {
    private static Trio formed(int confirmations) throws Exception {
        Trio trio = new Trio();
        trio.limits =
                new FailoverLimits(-1, Duration.ZERO, SynchronousMode.ON, Map.of(), confirmations);
        return trio.form();
    }

    private static ClusterRecord record(Trio trio) {
        return trio.record().base();
    }

    /// Commits the row 1 after some WAL, and waits until the bound includes it.
    private static void commit(Trio trio) throws Exception {
        trio.sql(
                0,
                "CREATE TABLE filler AS SELECT generate_series(1, 20000); INSERT INTO written VALUES (1)");
        long end = trio.report(0).position().offset();
        trio.until("the bound", () -> record(trio).bound().confirmed().offset() >= end);
    }

    /// Sets the primary back to a cold copy that lacks the row 1, and leaves it stopped in maintenance mode.
    private static void setBack(Trio trio) throws Exception {
        trio.awaitRecord(0, 1, 2);
        trio.maintenance = true;
        trio.stop(0, "fast");
        trio.sh("cp -a d0 before");
        trio.start(0);
        commit(trio);
        trio.awaitRows("1");
        trio.stop(0, "fast");
        trio.sh("mv d0 after; mv before d0");
    }

    private static void awaitVacancy(Trio trio, String reason) {
        trio.until(reason, () -> trio.leader().vacancy().orElse("").contains(reason));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void operatorChoosesBetweenTwoVersionsOfATimeline(int chosen) throws Exception {
        try (Trio trio = formed(1)) {
            setBack(trio);
            trio.start(0);
            trio.sql(0, "SET synchronous_commit = local; INSERT INTO written VALUES (2)");
            trio.until("the fork", () -> !record(trio).forked().isEmpty());
            assertThat(trio.leader().whyMaintenanceMustLast().orElseThrow())
                    .contains("was set back");

            trio.maintenance = false;
            awaitVacancy(trio, "to choose the server whose data is kept");
            trio.until("a read-only server", () -> trio.report(0).is(Report.State.STANDBY));
            Reply forced =
                    trio.leader()
                            .carryOut(new Order(Order.Kind.REPLACE_PRIMARY, -1, chosen, "", true));
            assertThat(forced.failure()).isEqualTo(Trouble.NONE);
            trio.primary = chosen;

            int other = 1 - chosen;
            List<String> rows = List.of("2", "1");
            trio.until(
                    "the advice",
                    () -> trio.report(other).trouble().remedy().endsWith("database copy " + other));
            assertThat(List.of(trio.rows(0), trio.rows(1))).as(Trio.ROWS).isEqualTo(rows);
            assertThat(trio.leader().carryOut(Order.of(Order.Kind.COPY, other)).succeeded())
                    .isTrue();
            trio.awaitFollowing(other);
            trio.until(
                    "a synchronous standby",
                    () ->
                            record(trio).standbys().contains(other)
                                    && !record(trio).forked().contains(other));
            assertThat(trio.rows(other)).as(Trio.ROWS).isEqualTo(rows.get(chosen));
        }
    }

    @Test
    void restoredPrimaryWaitsForTheServersThatHaveItsCommits() throws Exception {
        try (Trio trio = formed(1)) {
            setBack(trio);
            trio.stop(1, "fast");
            trio.stop(2, "fast");
            trio.server(0).start(true);
            assertThat(trio.awaitTrouble(0, Trouble.Code.SET_BACK).remedy())
                    .contains("pg_promote()");

            trio.maintenance = false;
            awaitVacancy(trio, "may exist only on the synchronous standby");
            trio.start(1);
            trio.start(2);

            trio.until(
                    "a primary",
                    () -> trio.report(record(trio).primary()).is(Report.State.PRIMARY));
            assertThat(trio.rows(record(trio).primary())).as(Trio.ROWS).isEqualTo("1");
        }
    }

    @Test
    void copyOfAStandbyIsNamedAndStopsConfirmingCommits() throws Exception {
        try (Trio trio = formed(2)) {
            trio.until(
                    "two confirmations",
                    () -> trio.copies.containsKey(0) && record(trio).confirmations() == 2);
            assertThat(trio.sql(0, "SHOW synchronous_standby_names"))
                    .isEqualTo("ANY 2 (\"db1\", \"db2\")");
            trio.stop(2, "fast");
            trio.sh("cp -a d2 d3; echo port = %d >>d3/postgresql.conf".formatted(FreePorts.next()));
            trio.start(3);
            commit(trio);

            assertThat(trio.awaitWarning(0, Trouble.Code.FOREIGN_STANDBY).cause())
                    .contains("backend 2", "127.0.0.1 port");
            trio.awaitRecord(0, 1);
            assertThat(trio.sql(0, "SHOW synchronous_standby_names")).isEqualTo("ANY 1 (\"db1\")");

            trio.stop(3, "fast");
            trio.start(2);
            trio.awaitRecord(0, 1, 2);
        }
    }

    @Test
    void primaryThatTheOthersCannotReachKeepsItsStandbysAndIsReplaced() throws Exception {
        try (Trio trio = formed(1)) {
            trio.awaitRecord(0, 1, 2);
            trio.sql(0, "INSERT INTO written VALUES (1); ALTER SYSTEM SET listen_addresses = ''");
            trio.stop(0, "fast");
            trio.start(0);
            trio.until(
                    "the wait",
                    () ->
                            trio.events.stream()
                                    .anyMatch(text ->
                                            text.contains("its commits wait for the failover")));

            assertThat(trio.failOver(-1).failure()).isEqualTo(Trouble.NONE);
            assertThat(trio.primary).isIn(1, 2);
            assertThat(trio.rows(trio.primary)).as(Trio.ROWS).isEqualTo("1");
        }
    }
}
