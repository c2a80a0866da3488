package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.sql.Sql;
import org.pgwatchdog.replication.sql.StatusQueries;
import org.pgwatchdog.session.SessionException;

/// What a real primary reports about the settings that weaken its commits.
@Execution(ExecutionMode.SAME_THREAD)
@Tag("slow")
@Tag("ci")
class CommitSettingsTest {
    private static Trio trio;
    private static StatusQueries queries;
    private static Sql session;

    @BeforeAll
    static void start() throws Exception {
        trio = new Trio("synchronous_standby_names = 'ANY 1 (*)'").form();
        run("CREATE DATABASE app; CREATE ROLE \"Night's job\" LOGIN");
        session = trio.session(0);
        queries = new StatusQueries(trio::plan, 0, session, _ -> "");
    }

    @AfterAll
    static void stop() throws Exception {
        session.close();
        trio.close();
    }

    private static void run(String statements) throws IOException {
        trio.sql(0, "SET synchronous_commit = local; " + statements + "; SELECT pg_reload_conf()");
    }

    private static String warnings() throws SessionException {
        return queries.report().details().warnings().toString();
    }

    private static void awaitWarning(String text) {
        trio.until(text, () -> warnings().contains(text));
    }

    private static void awaitSafeCommits() {
        trio.until(
                "safe commits",
                () ->
                        !queries.report().has(Flag.COMMITS_LOCALLY)
                                && !warnings().contains("synchronous_commit"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    DATABASE app                       | local        | true  | database app
                    ROLE "Night's job"                 | 'OFF'        | true  | role "Night's job"
                    ROLE "Night's job" IN DATABASE app | 0            | true  | role "Night's job" in database app
                    ROLE ALL                           | false        | true  | all roles
                    DATABASE app                       | remote_write | false | database app
                    """)
    void nextReportNamesTheSetting(String target, String value, boolean local, String owner)
            throws Exception {
        assertThat(queries.report().has(Flag.COMMITS_LOCALLY)).isFalse();
        trio.sql(0, "ALTER " + target + " SET synchronous_commit = " + value);

        assertThat(queries.report().has(Flag.COMMITS_LOCALLY)).isEqualTo(local);
        String remedy = "ALTER " + target + " RESET synchronous_commit";
        assertThat(warnings()).contains("is set for " + owner + ",", remedy, "fsync = off");
        trio.sql(0, remedy);
        awaitSafeCommits();
    }

    @Test
    void ownSessionDoesNotHideTheValueOfTheServer() throws Exception {
        run(
                "ALTER DATABASE postgres SET synchronous_commit = on; ALTER SYSTEM SET synchronous_commit = off");
        awaitWarning("synchronous_commit = off is set for this server");

        run("ALTER DATABASE postgres RESET ALL; ALTER SYSTEM RESET synchronous_commit");
        awaitSafeCommits();
    }

    @Test
    void removedSettingCountsUntilItsSessionsHaveEndedAndAStandbyHasTheirCommits()
            throws Exception {
        trio.paused = true;
        trio.cutOff(1);
        trio.cutOff(2);
        run("ALTER DATABASE postgres SET synchronous_commit = local");
        trio.sleepIn(0, "SELECT pg_sleep(600)");
        trio.until("other commits wait", () -> queries.report().has(Flag.COMMITS_WAIT));

        run("ALTER DATABASE postgres RESET ALL");
        assertThat(warnings()).contains("older sessions");
        run("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE wait_event = 'PgSleep'");
        awaitWarning("no synchronous standby has all earlier commits");
        assertThat(queries.report().has(Flag.COMMITS_LOCALLY)).isTrue();

        trio.paused = false;
        awaitSafeCommits();
    }
}
