package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.command.Account;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.replication.fitness.FindingKind;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.Fitness;
import org.pgwatchdog.replication.rules.HostFinding;
import org.pgwatchdog.replication.rules.HostFinding.Result;
import org.pgwatchdog.replication.rules.HostFinding.Step;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble.Code;

/// The readiness checks on real servers.
@Tag("slow")
final class ServerReadinessTest {
    static final ClusterView VIEW = new ClusterView(true, false, 0, Set.of(0, 1, 2));
    static final ServerReadiness.Clients CLIENTS =
            new ServerReadiness.Clients(
                    List.of(), List.of(InetAddress.ofLiteral("127.0.0.1")), false, false);

    @Test
    void eachChangeAltersTheFingerprintAndIsFound() throws Exception {
        try (Trio trio = new Trio().form()) {
            Prerequisites needs = trio.prerequisites(0);
            needs.grant(needs.ofComparison(), "");
            trio.sql(0, "CREATE ROLE staff; CREATE ROLE app LOGIN IN ROLE staff");
            ConfigurationCopy.store(trio.server(0));
            ServerReadiness standby = trio.node(1).readiness().getFirst();
            trio.until("no findings", () -> standby.check(VIEW, CLIENTS, true).isEmpty());
            assertThat(standby.listenAddresses()).contains(trio.sql(1, "SHOW listen_addresses"));

            expect(
                    trio,
                    standby,
                    1,
                    "ALTER SYSTEM SET bytea_output = 'escape'",
                    "PROMOTE WARNS 1 bytea_output");
            expect(
                    trio,
                    standby,
                    1,
                    "ALTER SYSTEM SET default_transaction_read_only = on",
                    "PROMOTE FAILS 1 .*read_only");
            expect(
                    trio,
                    standby,
                    1,
                    "SELECT pg_create_physical_replication_slot('s' || n) FROM generate_series(1, 9) n",
                    "PROMOTE FAILS 1 max_replication_slots");
            trio.sh("chmod g+w d1");
            expect(trio, standby, 1, "SELECT", "BOOT WARNS 1 .*chmod g-w");
            trio.sh("chmod 700 d1");
            trio.sh("sed -i '1i host all +staff 127.0.0.0/8 reject' d1/pg_hba.conf");
            // This rule is for a role named "all", so it does not admit app.
            trio.sh("sed -i '1i host all \"all\" all md5' d1/pg_hba.conf");
            expect(trio, standby, 1, "SELECT", "ADMIT FAILS 1 .*the user app");
            expect(
                    trio,
                    standby,
                    0,
                    "ALTER ROLE pgwatchdog VALID UNTIL '2020-01-01'",
                    "FOLLOW FAILS 2 .*password");

            assertThat(standby.check(VIEW, CLIENTS, true))
                    .as("the last comparison outlasts the access to the primary")
                    .anyMatch(one -> one.step() == Step.ADMIT)
                    .anyMatch(one -> one.result() == Result.UNCHECKED);
            assertThat(trio.node(0).readiness().getFirst().check(VIEW, CLIENTS, true))
                    .anyMatch(one -> one.trouble().code() == Code.ROLE_EXPIRY);
        }
    }

    /// PostgreSQL skips that file without an error, and a failover cannot remove `primary_conninfo` from it.
    @Test
    void standbyThatCannotReadItsAutomaticSettingsIsUnfit(@TempDir Path data) throws IOException {
        Path file = Files.createFile(data.resolve("postgresql.auto.conf"));
        DurableFiles.setMode(data, 0700);
        assertThat(ServerFileFindings.of(1, new DataDirectory(data))).isEmpty();

        if (Account.isProcessRoot()) {
            Files.setAttribute(data, "unix:uid", 65534);
            DurableFiles.setMode(file, 0644);
            assertThat(ServerFileFindings.of(1, new DataDirectory(data))).isEmpty();
        }
        DurableFiles.setMode(file, Account.isProcessRoot() ? 0600 : 0);

        assertThat(ServerFileFindings.of(1, new DataDirectory(data)))
                .extracting(HostFinding::kind)
                .containsExactly(FindingKind.DISK_BROKEN);
    }

    @Test
    void aPrimaryThatWasSetBackFindsItsStandbysAhead() throws Exception {
        try (Trio trio = new Trio().form()) {
            trio.maintenance = true;
            trio.stop(0, "fast");
            trio.sh("cp -a d0 cold");
            trio.start(0);
            trio.sql(0, "INSERT INTO written SELECT generate_series(1, 10000)");
            trio.until(
                    "the rows", () -> trio.sql(1, "SELECT count(*) FROM written").equals("10000"));
            ServerReadiness primary = trio.node(0).readiness().getFirst();
            assertThat(primary.check(VIEW, CLIENTS, true))
                    .noneMatch(one -> one.step() == Step.REPLICATE);

            trio.stop(0, "fast");
            trio.sh("mv d0 later; mv cold d0");
            trio.start(0);
            trio.until(
                    "a standby that is ahead",
                    () ->
                            primary.check(VIEW, CLIENTS, true).stream()
                                    .anyMatch(one -> one.step() == Step.REPLICATE));
        }
    }

    private static void expect(
            Trio trio, ServerReadiness standby, int backend, String change, String finding)
            throws IOException {
        String before = standby.fingerprint(List.of());
        trio.sql(backend, change + "; SELECT pg_reload_conf()");
        trio.until(
                "another fingerprint after " + change,
                () -> !standby.fingerprint(List.of()).equals(before));
        trio.until(
                finding,
                () ->
                        standby.check(VIEW, CLIENTS, true).stream()
                                .map(one ->
                                        "%s %s %d %s"
                                                .formatted(
                                                        one.step(),
                                                        one.result(),
                                                        one.backend(),
                                                        one.trouble()))
                                .anyMatch(text -> text.matches(finding + ".*")));
    }

    @Test
    void aMemberWhoseNameDoesNotResolveHidesNoPrerequisite() throws Exception {
        try (Trio trio = new Trio()) {
            ReplicationPlan plan = trio.plan();
            List<ReplicationPlan.Member> members = new ArrayList<>(plan.members());
            members.add(new ReplicationPlan.Member(3, "[no:address]", 5432, "db3"));
            var larger =
                    new ReplicationPlan(
                            members,
                            plan.user(),
                            plan.password(),
                            plan.options(),
                            plan.slotLimit(),
                            plan.autoCopy(),
                            plan.slotPolicy());

            assertThat(new Prerequisites(larger, 0, trio.server(0)).lacks(false))
                    .filteredOn(lack -> lack.place() == Prerequisites.Place.ACCESS)
                    .isEqualTo(
                            trio.prerequisites(0).lacks(false).stream()
                                    .filter(lack -> lack.place() == Prerequisites.Place.ACCESS)
                                    .toList());
        }
    }

    @Test
    void aStandbyThatLacksTheFilesOfATablespaceIsFound() throws Exception {
        try (Trio trio = new Trio().form()) {
            Prerequisites needs = trio.prerequisites(0);
            needs.grant(needs.ofComparison(), "");
            ConfigurationCopy.store(trio.server(0));
            trio.sql(
                    0,
                    """
                    SET allow_in_place_tablespaces = on;
                    CREATE TABLESPACE fast LOCATION '';
                    CREATE TABLE cold TABLESPACE fast AS SELECT 1 AS n;
                    CREATE UNLOGGED TABLE scratch (n int) TABLESPACE fast;
                    """);
            ServerReadiness standby = trio.node(1).readiness().getFirst();
            trio.until(
                    "the replay",
                    () ->
                            trio.sql(1, "SELECT count(*) FROM pg_class WHERE relname = 'scratch'")
                                    .equals("1"));
            trio.until("no findings", () -> standby.check(VIEW, CLIENTS, true).isEmpty());

            // As after a start without the volume, when the replay has created the directories
            // again.
            trio.sh("rm d1/" + trio.sql(1, "SELECT pg_relation_filepath('cold')"));

            assertThat(standby.check(VIEW, CLIENTS, true))
                    .singleElement()
                    .satisfies(one -> {
                        assertThat(one.kind()).isEqualTo(FindingKind.SERVER_CANNOT_SERVE);
                        assertThat(one.trouble().toString())
                                .contains("lacks the file pg_tblspc/", "database copy 1");
                    });

            // As when the volume is mounted afterwards.
            trio.sh("touch d1/" + trio.sql(1, "SELECT pg_relation_filepath('cold')"));
            assertThat(standby.check(VIEW, CLIENTS, true))
                    .extracting(HostFinding::kind)
                    .containsExactly(FindingKind.SERVER_CANNOT_SERVE);
            trio.until(
                    "the objection",
                    () ->
                            Fitness.objection(
                                            trio.node(0)
                                                    .carryOut(Order.of(Order.Kind.LOOK, 1))
                                                    .report(),
                                            Report.unknown(0))
                                    .filter(text -> text.contains("tablespace"))
                                    .isPresent());

            assertThat(trio.node(0).carryOut(Order.of(Order.Kind.COPY, 1)).succeeded()).isTrue();
            trio.until(
                    "the base backup",
                    () -> new MissingFilesMark(trio.server(1).data().path()).read().isEmpty());
        }
    }
}
