package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pgwatchdog.replication.ConfigurationChange.Effect;
import org.pgwatchdog.replication.ConfigurationChange.Kind;
import org.pgwatchdog.replication.ConfigurationChange.Outcome;
import org.pgwatchdog.replication.configuration.Deviation;
import org.pgwatchdog.replication.configuration.Deviation.Cause;
import org.pgwatchdog.replication.configuration.ServerReconciler;
import org.pgwatchdog.replication.configuration.ServerResult;
import org.pgwatchdog.replication.configuration.StoredChange;
import org.pgwatchdog.replication.configuration.StoredChanges;
import org.pgwatchdog.replication.fitness.Suitability;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.HostFinding;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.sql.ConfigurationCheck;
import org.pgwatchdog.replication.sql.Sql;

/// Real servers validate changes, are repaired, and apply the changes that they have missed.
@Tag("slow")
class ServerConfigurationTest {
    private static final String REJECT = "host all locked all reject\n";

    private static Trio trio;

    private StoredChanges stored = StoredChanges.NONE;

    @BeforeAll
    static void createServers() throws Exception {
        trio = new Trio();
        // A fourth, stopped server has WAL segments of the usual size, and cannot use huge pages.
        trio.sh(
                """
                initdb -D d3 --no-sync -A trust
                echo "ssl_max_protocol_version = 'TLSv1.2'" >>d3/postgresql.conf
                echo "shared_memory_type = sysv" >>d3/postgresql.conf
                sed 's/ ".*//' d0/postmaster.opts >d3/postmaster.opts
                """);
    }

    @AfterAll
    static void removeServers() throws Exception {
        trio.close();
    }

    @ParameterizedTest
    @CsvSource({
        "max_wal_size, 16, must be at least twice",
        "min_wal_size, 16, must be at least twice",
        "superuser_reserved_connections, 100, would leave no connections",
        "shared_buffers, 7TB, 90 % of this host's memory",
        "huge_pages, on, needs shared_memory_type",
        "ssl_min_protocol_version, TLSv1.3, cannot be higher",
        "max_files_per_process, 64, must be at least",
        "work_mem, lots, invalid value for parameter",
        "lc_messages, absent, invalid value for parameter",
        "work_meme, 4MB, unrecognized configuration parameter",
        "shared_preload_libraries, absent, is not installed",
        "session_preload_libraries, absent, is not installed",
        "work_mem, postgres://app:hunter2@db, not shown"
    })
    void valueWithWhichTheServerWouldNotStartIsRefused(String name, String value, String reason)
            throws Exception {
        Outcome outcome = server(3).run(set(name, value), true);

        assertThat(outcome.effect()).isEqualTo(Effect.REFUSED);
        assertThat(outcome.details().getFirst()).contains(reason).doesNotContain("hunter2");
        assertThat(trio.sh("cat d3/postgresql.auto.conf")).doesNotContain(name);
    }

    @Test
    void stoppedServerWithSeveralErrorsIsRepaired() throws Exception {
        trio.stop(0, "fast");
        trio.sh(
                "printf 'work_meme = 1\\nwork_mem = lots\\nmax_connections = 2\\n' >>d0/postgresql.auto.conf");

        assertThat(server(0).change(set("work_mem", "more"), true).isAccepted()).isFalse();
        assertThat(apply(0, set("work_mem", "5MB")).parameter().warnings().getFirst())
                .contains("would still not start", "work_meme");
        apply(0, reset("work_meme"));
        assertThat(apply(0, reset("max_connections")).parameter().warnings()).isEmpty();

        trio.start(0);
        assertThat(trio.sql(0, "SHOW work_mem")).isEqualTo("5MB");
    }

    @Test
    void invalidSettingOfAnExtensionIsOnlyAWarning() throws Exception {
        assertThat(
                        apply(0, set("shared_preload_libraries", "pg_stat_statements"))
                                .outcome()
                                .needsRestart())
                .isTrue();
        assertThat(apply(0, set("pg_stat_statements.trak", "all")).parameter().warnings())
                .hasSize(1);
        apply(0, set("pg_stat_statements.track", "everything"));
        trio.stop(0, "fast");
        trio.start(0);

        try (Sql session = trio.session(0)) {
            assertThat(new ConfigurationCheck(session).addTo(Details.NONE).warnings())
                    .extracting(Trouble::code)
                    .containsExactly(Trouble.Code.SETTING_IGNORED);
        }
        apply(0, reset("pg_stat_statements.trak"));
        apply(0, reset("pg_stat_statements.track"));
        assertThat(
                        server(0)
                                .change(set("pg_stat_statements.track", "everything"), true)
                                .isAccepted())
                .isFalse();
        assertThat(trio.sh("cat d0/postgresql.auto.conf")).doesNotContain("pg_stat_statements.");
    }

    @Test
    void secretIsNeitherShownNorCopied() throws Exception {
        assertThat(apply(0, set("pgrst.db_uri", "hunter2")).toString()).doesNotContain("hunter2");
        ConfigurationCopy.store(trio.server(0));

        assertThat(trio.sql(0, "SHOW pgrst.db_uri")).isEqualTo("hunter2");
        assertThat(trio.sh("cat d0/pgwatchdog.configuration"))
                .doesNotContain("hunter2")
                .contains("intended_differences=,pgrst.db_uri");
        assertThat(ConfigurationCopy.stored(trio.server(0)::askAsOwner).orElseThrow().intended())
                .doesNotContain("pgrst.db_uri");
    }

    @Test
    void missedParametersAreAppliedOnce() throws Exception {
        trio.sql(1, "ALTER SYSTEM SET work_mem = '5MB'");
        store(set("work_mem", "6MB"), "5MB");
        store(set("superuser_reserved_connections", "120"));
        store(set("max_connections", "200"));
        stored =
                stored.with(
                        List.of(new StoredChange(1, "1234", List.of(), set("app.foreign", "1"))));
        assertThat(reconciler(1).reconcile(stored, Optional.of("maintenance mode is on")))
                .hasSize(3)
                .allMatch(one -> one.cause() == Cause.POSTPONED);

        assertThat(reconcile(1)).isEmpty();
        assertThat(trio.sql(1, "SHOW work_mem")).isEqualTo("6MB");
        assertThat(trio.sh("cat d1/postgresql.auto.conf"))
                .contains("'120'")
                .doesNotContain("app.foreign");
        trio.sh("mkdir backup; cp d1/postgresql.auto.conf d1/pgwatchdog.applied backup");

        trio.sql(1, "ALTER SYSTEM SET work_mem = '5MB'");
        assertThat(reconcile(1)).containsExactly(Cause.EDITED);
        store(set("work_mem", "7MB"));
        assertThat(reconcile(1)).containsExactly(Cause.REFUSED);
        assertThat(trio.sh("cat d1/postgresql.auto.conf")).contains("'5MB'");

        trio.sh("cp backup/* d1");
        assertThat(reconcile(1)).isEmpty();
        assertThat(trio.sql(1, "SHOW work_mem")).isEqualTo("7MB");
        store(reset("work_mem"));
        assertThat(reconcile(1)).isEmpty();
        assertThat(trio.sql(1, "SHOW work_mem")).isEqualTo("4MB");
    }

    @Test
    void changeThatIsInvalidOnThisHostMakesItUnfit() throws Exception {
        store(set("shared_buffers", "7TB"));

        HostFinding finding =
                reconciler(2).reconcile(stored, Optional.empty()).getFirst().finding();

        assertThat(finding.kind().asPrimary()).isEqualTo(Suitability.UNFIT);
        assertThat(finding.trouble().cause())
                .contains("backend 2 lacks", "shared_buffers", "memory");
        store(set("pgwatchdog.intended_differences", "shared_buffers"));
        assertThat(reconcile(2)).isEmpty();
    }

    @Test
    void missedRulesAreAppliedOnce() throws Exception {
        Path file = trio.data(2).resolve("pg_hba.conf");
        String original = Files.readString(file);
        store(new ConfigurationChange(Kind.RULES, "", "", REJECT + original, ""));
        trio.stop(2, "fast");
        assertThat(reconcile(2)).containsExactly(Cause.POSTPONED);
        trio.start(2);

        assertThat(reconcile(2)).isEmpty();
        assertThat(file).hasContent(REJECT + original);
        Files.writeString(file, "# A comment\r\n" + REJECT + original);
        assertThat(reconcile(2)).isEmpty();
        Files.writeString(file, original);
        assertThat(reconcile(2)).containsExactly(Cause.EDITED);

        Path other = trio.data(1).resolve("pg_hba.conf");
        Files.setLastModifiedTime(other, FileTime.from(Instant.now()));
        assertThat(reconcile(1))
                .as("edited while its node was down")
                .containsExactly(Cause.REFUSED);
        trio.sh("grep -E '^(pgwatchdog |rules)' d2/pgwatchdog.applied >d1/pgwatchdog.applied");
        assertThat(reconcile(1)).as("joined after the edit").containsExactly(Cause.EDITED);
        assertThat(List.of(file, other)).allSatisfy(one -> assertThat(one).hasContent(original));
    }

    private void store(ConfigurationChange change, String... replaced) {
        long version = StoredChange.versionAfter(stored.highestVersion(), Instant.now(), 0);
        stored =
                stored.with(
                        List.of(
                                new StoredChange(
                                        version,
                                        "",
                                        Stream.of(replaced).map(StoredChange::digest).toList(),
                                        change)));
    }

    /// Uses a new reconciler, as a restarted daemon would.
    private List<Cause> reconcile(int id) throws IOException {
        return reconciler(id).reconcile(stored, Optional.empty()).stream()
                .map(Deviation::cause)
                .toList();
    }

    private static ServerReconciler reconciler(int id) {
        return new ServerReconciler(server(id), trio.events::add);
    }

    private static ServerResult apply(int id, ConfigurationChange change) {
        ServerResult result = server(id).change(change, true);
        assertThat(result.outcome().effect()).as(result.toString()).isEqualTo(Effect.CHANGED);
        return result;
    }

    private static ServerConfigurator server(int id) {
        return new ServerConfigurator(
                id, trio.server(id), new ClusterLogins(trio.plan(), List.of()));
    }

    private static ConfigurationChange set(String name, String value) {
        return ConfigurationChange.of(Kind.SET, name, value);
    }

    private static ConfigurationChange reset(String name) {
        return ConfigurationChange.of(Kind.RESET, name, "");
    }
}
