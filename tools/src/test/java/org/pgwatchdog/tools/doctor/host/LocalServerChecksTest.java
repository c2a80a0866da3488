package org.pgwatchdog.tools.doctor.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.bridge.conf.SettingsResult;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.replication.Prerequisites;
import org.pgwatchdog.replication.inspection.PrerequisiteFindings;
import org.pgwatchdog.session.testing.PostgresServer;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.tools.doctor.check.Result;

/// The checks of a real server, on a host whose own name has Debian's address.
@Tag("slow")
class LocalServerChecksTest {
    @TempDir Path directory;

    @Test
    void aPendingRestartAndDebiansAddressAreNoFailures() throws Exception {
        try (PostgresServer server = PostgresServer.startHere()) {
            Path data = server.dataDirectory();
            String owner = Files.getOwner(data).getName();
            if (!owner.equals("postgres")) {
                server.execute("CREATE USER \"" + owner + "\" SUPERUSER");
            }
            server.execute("ALTER SYSTEM SET hot_standby = off");
            server.configure("");
            Files.writeString(
                    data.resolve("pg_hba.conf"),
                    "local all all trust\nhost all all 127.0.0.1/32 trust\n");
            Prerequisites needs =
                    new LocalPrerequisites(settings(server, "127.0.1.1"))
                            .of(0, new LocalServer(0, data, directory));
            List<Prerequisites.Lack> lacks = needs.lacks(false);
            assertThat(lacks)
                    .noneMatch(lack -> lack.place() == Prerequisites.Place.ACCESS)
                    .noneMatch(needs::awaitsRestart);

            server.execute("ALTER SYSTEM SET hot_standby = yes");
            assertThat(lacks)
                    .filteredOn(needs::awaitsRestart)
                    .map(Prerequisites.Lack::line)
                    .containsExactly("hot_standby = on");
            assertThat(new PrerequisiteFindings(0, needs).find(false))
                    .map(CheckFinding::from)
                    .filteredOn(one ->
                            one.text().contains("hot_standby")
                                    || one.text().contains("CREATE ROLE"))
                    .map(CheckFinding::result)
                    .containsExactly(Result.WARN, Result.FAIL);
            assertThatListenAddressesMayAwaitARestart(server);
        }
    }

    private void assertThatListenAddressesMayAwaitARestart(PostgresServer server) throws Exception {
        WatchdogSettings settings = settings(server, "127.0.1.1");
        var check =
                new PrimaryAddressCheck(
                        settings,
                        DaemonView.inside(new CompletableFuture<>(), Duration.ZERO),
                        new LocalPrerequisites(settings));
        var servers = Map.of(0, new LocalServer(0, server.dataDirectory(), directory));

        assertThat(check.ofServer("192.0.2.9", servers))
                .map(CheckFinding::result)
                .containsExactly(Result.FAIL);
        // The command line of the test server would override the file.
        Path options = server.dataDirectory().resolve("postmaster.opts");
        Files.writeString(
                options,
                Files.readString(options).replaceFirst(" \"-c\" \"listen_addresses=[^\"]*\"", ""));
        server.execute("ALTER SYSTEM SET listen_addresses = '*'");
        assertThat(check.ofServer("192.0.2.9", servers))
                .map(CheckFinding::result)
                .containsExactly(Result.WARN);
    }

    @Test
    void aSuspendedPrimaryIsNotSaidToHang() throws Exception {
        try (PostgresServer server = PostgresServer.startHere()) {
            WatchdogSettings settings = settings(server, "127.0.1.1");
            assertThat(new SuspendedServers(settings).finding(0)).isEmpty();
            signal(server, "STOP");
            try {
                await().atMost(Duration.ofSeconds(30))
                        .untilAsserted(() -> {
                            CheckFinding found =
                                    new NetworkChecks(settings, new SuspendedServers(settings))
                                            .backends()
                                            .getFirst();
                            assertThat(found.result()).isEqualTo(Result.FAIL);
                            assertThat(found.toString())
                                    .contains("fencing suspends")
                                    .doesNotContain("hangs", "pg_ctl");
                        });
                WatchdogSettings remote = settings(server, "127.0.0.1");
                assertThat(
                                new NetworkChecks(remote, new SuspendedServers(remote))
                                        .backends()
                                        .toString())
                        .contains("fencing has suspended it, or it hangs")
                        .doesNotContain("pg_ctl");
            } finally {
                signal(server, "CONT");
            }
        }
    }

    private static void signal(PostgresServer server, String name) throws Exception {
        String pid =
                Files.readAllLines(server.dataDirectory().resolve("postmaster.pid")).getFirst();
        assertThat(new ProcessBuilder("kill", "-" + name, pid).start().waitFor()).isZero();
    }

    private WatchdogSettings settings(PostgresServer server, String backendHost) throws Exception {
        Path file =
                Files.writeString(
                        directory.resolve("pgpool.conf"),
                        """
                        hostname0 = '127.0.1.1'
                        wd_port0 = 9000
                        pgpool_port0 = 9999
                        hostname1 = '127.0.0.1'
                        wd_port1 = 9001
                        pgpool_port1 = 9998
                        hostname2 = '127.0.0.2'
                        wd_port2 = 9002
                        pgpool_port2 = 9997
                        wd_lifecheck_method = 'external'
                        backend_clustering_mode = 'streaming_replication'
                        backend_hostname0 = '%s'
                        backend_port0 = %d
                        backend_data_directory0 = '%s'
                        sr_check_user = 'trusting'
                        primary_fencing = on
                        """
                                .formatted(backendHost, server.port(), server.dataDirectory()));
        return switch (WatchdogSettings.load(List.of(file), OptionalInt.of(0))) {
            case SettingsResult.Loaded(var settings, _) -> settings;
            case SettingsResult.Invalid(var problems) ->
                    throw new IllegalStateException(problems.toString());
        };
    }
}
