package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.pgwatchdog.replication.advice.HostWording;
import org.pgwatchdog.replication.parameters.HostRequirements;
import org.pgwatchdog.replication.parameters.ServerProfile;
import org.pgwatchdog.replication.parameters.ServerProfile.Source;
import org.pgwatchdog.replication.sql.Sql;

/// Compares real servers, with the privileges that `setup` gives to `replication_user`.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class PrimaryComparisonTest {
    @Test
    void equalServersDoNotDifferBeforeOrAfterTheBaseBackup() throws Exception {
        try (Trio trio = new Trio()) {
            assertThat(differences(trio))
                    .satisfiesExactly(
                            one ->
                                    assertThat(one)
                                            .startsWith(
                                                    "NOT_COMPARED pg_hba.conf was not compared"),
                            one -> assertThat(one).startsWith("NOT_COMPARED timezone, "));
            assertThatIOException()
                    .isThrownBy(() -> compare(trio, 0))
                    .withMessageContaining("no other backend answers as a primary");

            trio.sh(
                    "echo 'host all x 192.0.2.1/32 ldap ldapserver=a ldapbasedn=b ldapbinddn=c ldapbindpasswd=d' >>d2/pg_hba.conf");
            assertThat(trio.prerequisites(2).ofComparison()).isEmpty();
            trio.sh("cp d1/pg_hba.conf d2");
            allowComparison(trio);
            ConfigurationCopy.store(trio.server(0));
            assertThat(trio.prerequisites(0).ofComparison()).isEmpty();
            assertThat(differences(trio)).isEmpty();

            trio.form();
            assertThat(differences(trio)).isEmpty();
        }
    }

    @Test
    void whatTheHostLacksIsListedWithTheErrorsFirst() throws Exception {
        try (Trio trio = new Trio()) {
            allowComparison(trio);
            customizePrimary(trio);
            // The servers share one file system.
            assertThat(differences(trio).getFirst())
                    .contains("tablespace fast contains files that do not belong");
            trio.sh("mv space elsewhere");

            assertThat(differences(trio))
                    .satisfiesExactly(
                            one ->
                                    assertThat(one)
                                            .matches(
                                                    "ERROR .*/space of the tablespace fast does not exist.*"),
                            one ->
                                    assertThat(one)
                                            .startsWith(
                                                    "ERROR the library audit in the primary's shared_preload"),
                            one ->
                                    assertThat(one)
                                            .startsWith(
                                                    "ERROR the locale xx_XX.UTF-8 of the database french"),
                            one ->
                                    assertThat(one)
                                            .startsWith(
                                                    "ERROR max_connections is 100 on this host and 120 on"),
                            one ->
                                    assertThat(one)
                                            .startsWith(
                                                    "WARNING the extension absent of the database shop"),
                            one ->
                                    assertThat(one)
                                            .startsWith(
                                                    "WARNING the locale yy_YY of a collation in the database shop"),
                            one ->
                                    assertThat(one)
                                            .isEqualTo(
                                                    "WARNING archive_command is set on the primary, but not on this host"),
                            one ->
                                    assertThat(one)
                                            .startsWith(
                                                    "WARNING dynamic_library_path is '$libdir' on this host"),
                            one ->
                                    assertThat(one)
                                            .isEqualTo(
                                                    "WARNING work_mem is '4MB' on this host and '32MB' on the primary"),
                            one ->
                                    assertThat(one)
                                            .endsWith(
                                                    "lacks the primary's rule \"host shop app 192.0.2.0/24 md5\""),
                            one ->
                                    assertThat(one)
                                            .matches(
                                                    "NOT_COMPARED .* were not compared: closed .*"),
                            one -> assertThat(one).startsWith("NOT_COMPARED timezone, "));

            trio.stop(1, "fast");
            assertThat(differences(trio))
                    .satisfiesExactly(
                            one -> assertThat(one).contains("tablespace fast"),
                            one -> assertThat(one).startsWith("NOT_COMPARED only the tablespaces"));
        }
    }

    @Test
    void aJoiningHostGetsBothCommandsOfTheArchiveUnlessItHasItsOwnRestoreCommand()
            throws Exception {
        try (Trio trio = new Trio()) {
            allowComparison(trio);
            trio.sh(
                    """
                    printf '%s\\n' "archive_command = 'push'" "restore_command = 'get'" >>d0/postgresql.conf
                    echo "restore_command = 'own'" >>d2/postgresql.conf
                    """);
            for (int id : List.of(0, 2)) {
                trio.stop(id, "fast");
                trio.start(id);
            }

            assertThat(copiedParameters(trio, 1))
                    .containsEntry("archive_command", "push")
                    .containsEntry("restore_command", "get");
            trio.stop(1, "fast");
            assertThat(copiedParameters(trio, 2)).doesNotContainKey("restore_command");
        }
    }

    private static Map<String, String> copiedParameters(Trio trio, int id) throws IOException {
        return PrimaryConfiguration.read(trio.plan(), id, trio.server(id), Trio.PATIENCE)
                .parameters();
    }

    /// The servers of one host have the same libraries, so only the answer about the local versions is altered.
    @Test
    void anotherVersionOfACollationLibraryIsReportedIfItIsUsed() throws Exception {
        try (Trio trio = new Trio()) {
            Source primary = query -> Sql.askAsOwner(trio.server(0), query);
            Source local =
                    query ->
                            Sql.askAsOwner(
                                    trio.server(1),
                                    query.replace("max(version)", "max(version) || '.1'"));
            ServerProfile profile = ServerProfile.read(primary);
            var settings =
                    ConfigurationPair.of(
                                    profile,
                                    profile,
                                    Optional.empty(),
                                    ConfigurationCopy.ofFiles(primary),
                                    HostWording.LOCAL)
                            .settings(Map.of());
            var needs = new HostRequirements(primary, HostWording.LOCAL);
            needs.addDatabase("postgres", primary);
            assertThat(needs.missingSoftware(local, settings)).asString().doesNotContain("ICU");

            trio.sql(0, "CREATE TABLE names (name text COLLATE \"de-x-icu\")");
            needs.addDatabase("postgres", primary);

            assertThat(needs.missingSoftware(primary, settings)).isEmpty();
            assertThat(needs.missingSoftware(local, settings))
                    .asString()
                    .containsPattern(
                            "collations of ICU have version [0-9.]+\\.1 on this host .* database postgres");
        }
    }

    private static void customizePrimary(Trio trio) throws Exception {
        Path home = trio.data(0).resolveSibling("");
        trio.sh(
                """
                mkdir space lib; cp "$(psql -XAt -d '%s' -c "SELECT setting FROM pg_config WHERE name = 'PKGLIBDIR'")/auto_explain.so" lib/audit.so
                printf '%%s\\n' "max_connections = 120" "work_mem = 32MB" "archive_command = 'copy --password=x'" \\
                    "dynamic_library_path = '$PWD/lib:\\$libdir'" >>d0/postgresql.conf
                echo 'host shop app 192.0.2.0/24 md5' >>d0/pg_hba.conf
                """
                        .formatted(trio.asOwner(0).conninfo()));
        trio.sql(
                0,
                """
                ALTER SYSTEM SET shared_preload_libraries = audit, pg_stat_statements;
                ALTER SYSTEM SET max_prepared_transactions = 5;
                CREATE TABLESPACE fast LOCATION '%s';
                CREATE DATABASE shop; CREATE DATABASE closed; CREATE DATABASE french;
                REVOKE CONNECT ON DATABASE closed FROM PUBLIC;
                UPDATE pg_database SET datcollate = 'xx_XX.UTF-8', datallowconn = false WHERE datname = 'french';
                \\connect shop
                CREATE EXTENSION hstore; CREATE EXTENSION citext;
                UPDATE pg_extension SET extname = 'absent' WHERE extname = 'citext';
                CREATE COLLATION other (locale = 'C'); CREATE TABLE t (a text COLLATE other);
                UPDATE pg_collation SET collcollate = 'yy_YY' WHERE collname = 'other';
                """
                        .formatted(home.resolve("space")));
        trio.stop(0, "fast");
        trio.start(0);
    }

    private static void allowComparison(Trio trio) throws IOException {
        Prerequisites needs = trio.prerequisites(0);
        needs.grant(needs.ofComparison(), Map.of());
    }

    private static PrimaryComparison compare(Trio trio, int id) throws IOException {
        return PrimaryComparison.of(trio.plan(), id, trio.server(id), Map.of(), Trio.PATIENCE);
    }

    private static List<String> differences(Trio trio) throws IOException {
        return compare(trio, 1).differences().stream()
                .map(one -> one.severity() + " " + one.text())
                .toList();
    }
}
