package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.sql.Sql;
import org.pgwatchdog.replication.sql.StatusQueries;
import org.pgwatchdog.session.LoginTarget;
import org.pgwatchdog.session.PoolPassword;

/// What a real primary reports about its subscription to an independent server.
@Tag("slow")
@Tag("ci")
class SubscriptionsTest {
    private static final String REMEDY =
            "ALTER SUBSCRIPTION \"Feed\" SET (synchronous_commit = on)";

    private static Trio subscribed() throws Exception {
        Trio trio = new Trio("wal_level = logical");
        trio.sql(1, "CREATE TABLE written (n int); CREATE PUBLICATION everything FOR ALL TABLES");
        trio.sql(
                0,
                "CREATE ROLE monitor LOGIN IN ROLE pg_monitor; GRANT EXECUTE ON FUNCTION pg_read_file(text, bigint, bigint, boolean) TO monitor;"
                        + " CREATE SUBSCRIPTION \"Feed\" CONNECTION '%s' PUBLICATION everything WITH (slot_name = feed)"
                                .formatted(trio.asOwner(1).conninfo()));
        trio.sql(1, "INSERT INTO written VALUES (1)");
        trio.until("the row", () -> trio.rows(0).equals("1"));
        return trio;
    }

    private static void run(Trio trio, String statements) throws Exception {
        trio.sql(0, "SET synchronous_commit = local; " + statements);
    }

    private static void requireAStandby(Trio trio) throws Exception {
        run(trio, "ALTER SYSTEM SET synchronous_standby_names = 'db2'; SELECT pg_reload_conf()");
        trio.until(
                "the setting", () -> trio.sql(0, "SHOW synchronous_standby_names").equals("db2"));
    }

    private static List<Trouble> warnings(StatusQueries queries) throws Exception {
        return queries.report().details().warnings().stream()
                .filter(one -> one.cause().contains("subscription"))
                .toList();
    }

    @Test
    void aSubscriptionThatDoesNotWaitIsNamedButDoesNotLimitFailovers() throws Exception {
        try (Trio trio = subscribed();
                Sql session = trio.session(0)) {
            var queries = new StatusQueries(trio::plan, 0, session, _ -> "");
            assertThat(warnings(queries)).as("with asynchronous replication").isEmpty();
            requireAStandby(trio);

            Report report = queries.report();
            assertThat(report.has(Flag.COMMITS_LOCALLY)).isFalse();
            assertThat(report.details().warning(Trouble.Code.COMMITS_LOCALLY).toString())
                    .contains(
                            "= off is set for subscription \"Feed\" in database postgres,", REMEDY);

            run(trio, REMEDY.replace("= on", "= remote_write"));
            assertThat(warnings(queries))
                    .extracting(Trouble::code)
                    .containsExactly(Trouble.Code.NOT_DURABLE);
            run(trio, REMEDY);
            assertThat(warnings(queries)).isEmpty();
            run(trio, REMEDY.replace("= on", "= 'LOCAL'"));
            assertThat(warnings(queries))
                    .extracting(Trouble::code)
                    .containsExactly(Trouble.Code.COMMITS_LOCALLY);

            trio.sleepIn(0, "BEGIN; LOCK pg_subscription; SELECT pg_sleep(600)");
            assertThat(warnings(queries)).as("while the catalog is locked").hasSize(1);
            run(
                    trio,
                    "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE wait_event = 'PgSleep'");
            run(trio, "ALTER SUBSCRIPTION \"Feed\" DISABLE");
            assertThat(warnings(queries)).isEmpty();
        }
    }

    @Test
    void aRoleThatMayNotReadTheSettingStillGetsAReport() throws Exception {
        try (Trio trio = subscribed()) {
            requireAStandby(trio);
            LoginTarget owner = trio.login(0);
            var monitor =
                    new LoginTarget(
                            owner.host(),
                            owner.port(),
                            "postgres",
                            "monitor",
                            PoolPassword.NONE,
                            "test");
            try (Sql session = new Sql(() -> List.of(monitor), true)) {
                var queries = new StatusQueries(trio::plan, 0, session, _ -> "");
                assertThat(warnings(queries))
                        .hasSize(queries.report().server().version() >= 14 ? 1 : 0);

                run(trio, "REVOKE SELECT ON pg_subscription FROM PUBLIC");
                assertThat(warnings(new StatusQueries(trio::plan, 0, session, _ -> ""))).isEmpty();
            }
        }
    }
}
