package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.pgwatchdog.replication.parameters.ServerProfile;
import org.pgwatchdog.replication.sql.Sql;

/// Real servers whose defaults for sessions would break the queries of pgwatchdog.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class SessionDefaultsTest {
    /// @param imposed the operator's default
    /// @param expected the value in a session of pgwatchdog
    private record Default(String name, String imposed, String expected) {}

    private static final List<Default> DEFAULTS =
            List.of(
                    new Default("default_transaction_isolation", "serializable", "read committed"),
                    new Default("default_transaction_read_only", "on", "off"),
                    new Default("default_transaction_deferrable", "on", "on"),
                    new Default("statement_timeout", "1", "0"),
                    new Default("lock_timeout", "1", "0"),
                    new Default("idle_in_transaction_session_timeout", "1", "0"),
                    new Default("idle_session_timeout", "5s", "0"),
                    new Default("transaction_timeout", "5s", "0"),
                    new Default("role", "pg_read_all_settings", "none"),
                    // The quotes are an effect of quote_all_identifiers.
                    new Default("search_path", "public", "\"pg_catalog\""),
                    new Default("client_encoding", "LATIN1", "UTF8"),
                    new Default("DateStyle", "SQL, MDY", "ISO, MDY"),
                    new Default("IntervalStyle", "iso_8601", "postgres"),
                    new Default("bytea_output", "escape", "hex"),
                    new Default("standard_conforming_strings", "off", "on"),
                    new Default("backslash_quote", "off", "off"),
                    new Default("array_nulls", "off", "on"),
                    new Default("transform_null_equals", "on", "off"),
                    new Default("quote_all_identifiers", "on", "off"),
                    new Default("client_min_messages", "debug5", "error"),
                    new Default("exit_on_error", "on", "off"),
                    new Default("local_preload_libraries", "missing", ""),
                    new Default("jit", "on", "off"),
                    new Default("jit_above_cost", "0", "0"),
                    new Default("max_parallel_workers_per_gather", "8", "0"),
                    new Default("work_mem", "64kB", "4MB"),
                    new Default("temp_file_limit", "0", "0"),
                    new Default("row_security", "off", "off"));

    @Test
    void copyFailoverAndRewindWorkWithAllDefaultsAtOnce() throws Exception {
        try (Trio trio =
                new Trio(
                        "datestyle = 'iso, mdy'", "default_transaction_isolation = serializable")) {
            // This slot retains the WAL that pg_rewind needs.
            trio.sql(0, "SELECT pg_create_physical_replication_slot('retained', true)");
            List<String> known =
                    trio.sql(0, "SELECT name FROM pg_settings UNION SELECT 'role'")
                            .lines()
                            .toList();
            List<Default> defaults =
                    DEFAULTS.stream().filter(one -> known.contains(one.name())).toList();
            trio.sql(
                    0,
                    defaults.stream()
                            .map(one ->
                                    "ALTER DATABASE postgres SET %s = '%s';"
                                            .formatted(one.name(), one.imposed()))
                            .collect(Collectors.joining()));
            trio.form();

            try (Sql session = trio.session(1)) {
                for (Default one : defaults) {
                    assertThat(session.ask("SELECT current_setting('" + one.name() + "')"))
                            .as(one.name())
                            .containsExactly(List.of(one.expected()));
                }
            }
            assertThat(trio.prerequisites(1).isStandby()).isTrue();
            assertThat(trio.prerequisites(1).loginFailure(0)).isEmpty();

            trio.paused = true;
            trio.cutOff(1);
            trio.cutOff(2);
            Sql.askAsOwner(trio.server(0), "INSERT INTO public.written VALUES (1)");
            trio.stop(0, "immediate");
            assertThat(trio.failOver(1).succeeded()).isTrue();
            trio.paused = false;
            trio.awaitFollowing(0);

            assertThat(Sql.askAsOwner(trio.server(0), "SELECT count(*) FROM public.written"))
                    .containsExactly(List.of("0"));
        }
    }

    @Test
    void rolesDependNeitherOnPublicNorOnDefaults() throws Exception {
        try (Trio trio = new Trio()) {
            Prerequisites needs = trio.prerequisites(0);
            trio.sql(
                    0,
                    """
                    REVOKE CONNECT ON DATABASE postgres FROM PUBLIC;
                    REVOKE EXECUTE ON FUNCTION pg_is_in_recovery(), pg_control_system() FROM PUBLIC;
                    REVOKE SELECT ON pg_stat_replication, pg_settings FROM PUBLIC;
                    ALTER DATABASE postgres SET default_transaction_isolation = serializable;
                    ALTER DATABASE postgres SET default_transaction_read_only = on;
                    """);
            assertThat(needs.lacks(false))
                    .extracting(Prerequisites.Lack::line)
                    .contains("GRANT CONNECT ON DATABASE postgres TO pgwatchdog;");

            List<String> databases = List.of("postgres", "it's missing");
            List<Prerequisites.Lack> lacks = new ArrayList<>(needs.ofCheckRole("checker"));
            lacks.addAll(needs.ownPrivileges());
            lacks.addAll(needs.ownPrivilegesOfChecks("checker", databases));
            needs.grant(lacks, Map.of());

            assertThat(needs.ownPrivileges()).isEmpty();
            assertThat(needs.ownPrivilegesOfChecks("checker", databases)).isEmpty();
            String psql = "psql -XAt -d '" + trio.asOwner(0).conninfo() + "' -U ";
            assertThat(
                            trio.sh(
                                    psql
                                            + "checker -c 'SHOW transaction_isolation' -c 'SELECT pg_is_in_recovery(), count(*) FROM pg_stat_replication'"))
                    .isEqualTo("read committed\nf|0");
            assertThat(
                            trio.sh(
                                    psql
                                            + "pgwatchdog -c 'SELECT count(*) > 0 FROM pg_settings, pg_control_system()'"))
                    .isEqualTo("t");
            trio.sh(
                    psql
                            + "$(id -un) -c 'BEGIN READ WRITE; DROP OWNED BY checker; DROP ROLE checker; COMMIT'");
        }
    }

    @Test
    void defaultsAreStillComparedAndAMissingLibraryIsSkipped() throws Exception {
        try (Trio trio = new Trio("work_mem = 77MB");
                Sql session = trio.session(0)) {
            ServerProfile profile =
                    ServerProfile.read(query -> Sql.askAsOwner(trio.server(0), query));
            assertThat(profile.settings().get("work_mem").text()).isEqualTo("77MB");
            assertThat(profile.settings().get("work_mem").origin())
                    .isEqualTo(ServerProfile.Origin.FILE);

            trio.sql(0, "ALTER DATABASE postgres SET session_preload_libraries = missing");
            assertThat(session.ask("SELECT 1")).containsExactly(List.of("1"));
        }
    }
}
