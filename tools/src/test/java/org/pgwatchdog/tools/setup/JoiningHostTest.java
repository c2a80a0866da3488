package org.pgwatchdog.tools.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.bridge.conf.SettingsResult;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.daemon.members.MemberReply;
import org.pgwatchdog.replication.membership.Member;
import org.pgwatchdog.replication.membership.Members;
import org.pgwatchdog.session.testing.PostgresServer;

/// A host that joins although it is not fresh. It gets the number 2, and has the address 127.0.0.1.
@Tag("slow")
final class JoiningHostTest {
    private static final Members TWO =
            Members.configured(
                    List.of(
                            new Member(0, "127.0.0.2", 5432, "backend0", Member.Stage.ACTIVE),
                            new Member(1, "127.0.0.3", 5432, "backend1", Member.Stage.ACTIVE)));
    private static final Members FORCED = TWO.forcedTo(List.of(0, 1), "0123456789abcdef00", 1);
    private static final String BACKENDS =
            "backend_hostname0 = '127.0.0.2'\nbackend_hostname1 = '127.0.0.3'\n";
    private static final SetupRequest REQUEST =
            new SetupRequest(
                    Path.of("/"),
                    Optional.empty(),
                    List.of(),
                    Optional.empty(),
                    Optional.empty(),
                    false,
                    Optional.empty(),
                    true,
                    new ReplicationRequest(
                            true,
                            true,
                            false,
                            Optional.of("127.0.0.2"),
                            false,
                            false,
                            false,
                            Optional.empty()),
                    false,
                    Optional.empty(),
                    "",
                    Optional.empty(),
                    Optional.empty(),
                    new AccessRequest(false, false),
                    MethodRequest.NONE);

    @TempDir Path directory;

    /// Without its own backend, the node would not manage its server, and would never finish joining.
    @Test
    void theBackendsAreWrittenUnlessTheFilesListThatOfThisHost() throws Exception {
        assertThat(writesBackends(BACKENDS)).isTrue();
        assertThat(writesBackends(BACKENDS + "backend_hostname2 = '127.0.0.4'\n")).isTrue();
        assertThat(writesBackends(BACKENDS + "backend_hostname2 = '127.0.0.1'\n")).isFalse();
    }

    @Test
    void theClustersDatabaseIsSetAsideOnlyAfterAForcedQuorum() throws Exception {
        try (PostgresServer server = serverOfACluster()) {
            String systemId = systemIdOf(server);

            assertThat(changes(server, admission(FORCED, systemId)))
                    .as("SAFETY: a rewind would discard the commits of a lost host")
                    .anyMatch(line -> line.contains("REPLACED by a base backup"));
            assertThat(changes(server, admission(TWO, systemId)))
                    .noneMatch(line -> line.contains("REPLACED"));
        }
    }

    @Test
    void theDatabaseOfAnotherClusterIsRefused() throws Exception {
        try (PostgresServer server = serverOfACluster()) {
            WatchdogSettings settings = settings(server);

            assertThatThrownBy(
                            () -> PostgresChanges.requireReplaceable(settings, admission(TWO, "1")))
                    .hasMessageContaining("contains databases or tables");
            PostgresChanges.requireReplaceable(settings, admission(TWO, systemIdOf(server)));
            PostgresChanges.requireReplaceable(settings, admission(TWO, ""));
        }
    }

    /// Under an address that it has lost, the host would never finish joining.
    @Test
    void aFormerMemberKeepsItsNameUnlessItHasMovedOrIsRenamed() throws Exception {
        Rejoin former = formerMember("127.0.0.1", "");

        assertThat(former.keptName(Optional.empty())).hasValue("127.0.0.1");
        assertThat(former.keptName(Optional.of("2"))).hasValue("127.0.0.1");
        assertThat(former.keptName(Optional.of("pg4"))).isEmpty();
        assertThat(formerMember("192.0.2.14", "").keptName(Optional.empty())).isEmpty();
        assertThat(
                        formerMember("192.0.2.14", "wd_listen_address = '127.0.0.1'\n")
                                .keptName(Optional.of("192.0.2.14")))
                .hasValue("192.0.2.14");
    }

    private Rejoin formerMember(String name, String more) throws Exception {
        WatchdogSettings settings =
                load(configurationText(directory, 5432).replace("127.0.0.1", name) + more);
        return new Rejoin(configuration(), settings);
    }

    private static PostgresServer serverOfACluster() throws Exception {
        PostgresServer server = PostgresServer.startHere();
        String owner = Files.getOwner(server.dataDirectory()).getName();
        if (!owner.equals("postgres")) {
            server.execute("CREATE USER \"" + owner + "\" SUPERUSER");
        }
        server.execute("CREATE USER pgwatchdog REPLICATION", "CREATE TABLE orders ()");
        return server;
    }

    private static String systemIdOf(PostgresServer server) throws Exception {
        return Long.toString(server.number("SELECT system_identifier FROM pg_control_system()"));
    }

    private static Admission admission(Members before, String systemId) {
        Members members = before.adding("127.0.0.1", 5432, "backend2", Member.FIRST_SITE);
        return new Admission(
                members, members.all().getLast(), Map.of(MemberReply.SYSTEM_ID, systemId));
    }

    private boolean writesBackends(String poolLines) throws Exception {
        Files.writeString(directory.resolve("pgpool.conf"), poolLines);
        Configuration conf = configuration();
        var network = new Host.Network("lo", InetAddress.ofLiteral("127.0.0.1"), 8);
        var host =
                new Host(
                        "pg3",
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(network),
                        "pgwatchdog",
                        true,
                        false,
                        false);
        return new ReplicationLines(
                        conf, host, REQUEST, roles(conf), Set.of(), Optional.of(admission(TWO, "")))
                .isNew();
    }

    private List<String> changes(PostgresServer server, Admission admission) throws Exception {
        WatchdogSettings settings = settings(server);
        Configuration conf = configuration();
        var access =
                new PoolAccess(
                        conf, REQUEST, roles(conf), new HashMap<>(), admission.nodes(), Set.of());
        return new PostgresChanges(
                        settings, REQUEST, conf, roles(conf), access, Optional.of(admission))
                .summary();
    }

    private Configuration configuration() throws Exception {
        return Configuration.read(
                directory.resolve("pgpool.conf"),
                directory.resolve("pgwatchdog.conf"),
                Optional.empty(),
                InheritedParameters.NONE);
    }

    private static RoleLines roles(Configuration conf) throws SetupRefusal {
        return new RoleLines(conf, REQUEST, new SetupKey(conf, REQUEST));
    }

    private WatchdogSettings settings(PostgresServer server) throws Exception {
        return load(configurationText(server.dataDirectory(), server.port()));
    }

    private String configurationText(Path data, int port) {
        var text =
                new StringBuilder(
                        """
                        backend_clustering_mode = 'streaming_replication'
                        wd_lifecheck_method = 'external'
                        wd_authkey = 'the key of this test cluster'
                        manage_replication = on
                        replication_user = 'pgwatchdog'
                        sr_check_user = 'pgwatchdog'
                        state_dir = '%s'
                        backend_data_directory2 = '%s'
                        """
                                .formatted(directory, data));
        for (Member member : admission(TWO, "").members().all()) {
            text.append(
                    """
                    hostname%1$d = '%2$s'
                    wd_port%1$d = 9000
                    pgpool_port%1$d = 9999
                    backend_hostname%1$d = '%2$s'
                    backend_port%1$d = %3$d
                    """
                            .formatted(member.id(), member.host(), port));
        }
        return text.toString();
    }

    private WatchdogSettings load(String text) throws Exception {
        Path file = Files.writeString(directory.resolve("pgpool.conf"), text);
        return switch (WatchdogSettings.load(List.of(file), OptionalInt.of(2))) {
            case SettingsResult.Loaded(var settings, _) -> settings;
            case SettingsResult.Invalid(var problems) ->
                    throw new AssertionError(problems.toString());
        };
    }
}
