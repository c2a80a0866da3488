package org.pgwatchdog.tools.doctor.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.bridge.conf.SettingsResult;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.daemon.wiring.VipWiring;
import org.pgwatchdog.session.testing.FreePorts;
import org.pgwatchdog.tools.doctor.AnsweringPort;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.tools.doctor.check.Result;

class PoolChecksTest {
    private static final String HOOKS =
            """
            failover_command = '/usr/bin/pgwatchdog notify failover -f pgwatchdog.conf --node %d'
            failback_command = '/usr/bin/pgwatchdog notify failback -f pgwatchdog.conf --node %d'
            follow_primary_command = 'pgwatchdog notify follow_primary -f pgwatchdog.conf --node %d'
            search_primary_node_timeout = 10
            """;

    @TempDir Path directory;

    /// pgpool's own file first, the daemon's second, as documented.
    private PoolChecks checks(String pool, String own, int port) throws Exception {
        Path pid =
                Files.writeString(directory.resolve("pid"), ProcessHandle.current().pid() + "\n");
        Path first =
                Files.writeString(
                        directory.resolve("pgpool.conf"),
                        """
                        hostname0 = '127.0.0.1'
                        wd_port0 = 9000
                        pgpool_port0 = %1$d
                        port = %1$d
                        wd_lifecheck_method = 'external'
                        """
                                        .formatted(port)
                                + pool);
        Path second =
                Files.writeString(
                        directory.resolve("pgwatchdog.conf"),
                        """
                        bridge_mode = 'relay'
                        failover_command = ''
                        failback_command = ''
                        follow_primary_command = ''
                        """
                                + ("pid_file_name = '" + pid + "'\n")
                                + own);
        List<Path> files = List.of(first, second);
        return switch (WatchdogSettings.load(files, OptionalInt.of(0))) {
            case SettingsResult.Invalid(var problems) ->
                    throw new IllegalStateException(problems.toString());
            case SettingsResult.Loaded(var settings, var warnings) ->
                    new PoolChecks(
                            new NodeSubject(
                                    settings,
                                    VipWiring.of(settings),
                                    warnings,
                                    files,
                                    directory.resolve("none")));
        };
    }

    @Test
    void pgpoolsOwnFileSaysWhetherItsWatchdogIsOn() throws Exception {
        assertThat(checks("use_watchdog = off\n", "use_watchdog = on\n", 9999).ownWatchdog())
                .extracting(CheckFinding::result)
                .isEqualTo(Result.OK);
        assertThat(checks("detach_false_primary = on\n", "", 9999).ownWatchdog().text())
                .contains("can detach the new primary");
        CheckFinding conflict = checks("use_watchdog = on\n", "", 9999).ownWatchdog();
        assertThat(conflict.result()).isEqualTo(Result.FAIL);
        assertThat(conflict.text()).contains("pgpool.conf:6: use_watchdog = on");
    }

    @Test
    void pgpoolThatListensElsewhereThanTheVirtualIpIsAFailure() throws Exception {
        try (ServerSocket pgpool = AnsweringPort.open('N')) {
            String vip =
                    "delegate_ip = '192.0.2.10'\nvip_method = 'address'\nvip_interface = 'lo'\n";
            String local = "listen_addresses = 'localhost'\n";
            CheckFinding deaf = checks(local, vip, pgpool.getLocalPort()).running();
            assertThat(deaf.result()).isEqualTo(Result.FAIL);
            assertThat(deaf.text()).contains("does not listen on the virtual IP", "'localhost'");
            String all = "listen_addresses = '*'\n";
            assertThat(checks(all, vip, pgpool.getLocalPort()).running().result())
                    .isEqualTo(Result.OK);
            assertThat(checks(local, "", pgpool.getLocalPort()).running().result())
                    .isEqualTo(Result.OK);
        }
    }

    @Test
    void pgpoolThatRunsAndAdmitsNobodyIsNotToBeStarted() throws Exception {
        CheckFinding busy = checks("", "", FreePorts.next()).running();
        assertThat(busy.result()).isEqualTo(Result.WARN);
        assertThat(busy.toString())
                .contains("all of its processes are busy")
                .doesNotContain("start");
    }

    @Test
    void pgpoolsOwnFileMustCallNotify() throws Exception {
        assertThat(checks(HOOKS, "", 9999).hooks().result()).isEqualTo(Result.OK);
        CheckFinding missing =
                checks(HOOKS.replace("failback_command", "#failback_command"), "", 9999).hooks();
        assertThat(missing.result()).isEqualTo(Result.WARN);
        assertThat(missing.text())
                .endsWith("pgwatchdog notify is missing from its failback_command");
    }

    @Test
    void pgpoolShouldKeepABackendThatIsRestarted() throws Exception {
        String on = HOOKS + "failover_on_backend_shutdown = on\n";
        CheckFinding found = checks(on, "", 9999).hooks();
        assertThat(found.result()).isEqualTo(Result.WARN);
        assertThat(found.text()).contains("clients cannot write");
    }

    @Test
    void pgpoolShouldLeaveTheDetectionOfFailuresToItsHealthCheck() throws Exception {
        String checked =
                HOOKS + "backend_hostname0 = 'db'\nbackend_port0 = 5432\nhealth_check_period = 5\n";
        CheckFinding found = checks(checked, "", 9999).hooks();
        assertThat(found.result()).isEqualTo(Result.WARN);
        assertThat(found.text()).contains("a failover without a vote");

        String off = checked + "failover_on_backend_error = off\n";
        assertThat(checks(off, "", 9999).hooks().result()).isEqualTo(Result.OK);
    }

    /// With that command, pgpool detaches all other standbys when there is a new primary.
    @Test
    void pgpoolNeedsNoFollowPrimaryCommandUnlessTheOperatorHasOne() throws Exception {
        String none = HOOKS.replace("follow_primary_command", "#follow_primary_command");
        assertThat(checks(none, "", 9999).hooks().result()).isEqualTo(Result.OK);

        String own = "follow_primary_command = '/etc/pgpool2/follow_primary.sh %d'";
        for (CheckFinding missing :
                List.of(checks(none, own, 9999).hooks(), checks(none + own, "", 9999).hooks())) {
            assertThat(missing.text())
                    .endsWith("pgwatchdog notify is missing from its follow_primary_command");
        }
    }

    @Test
    void anOlderPgpoolHasItUnderItsOldName() throws Exception {
        String old = HOOKS.replace("follow_primary_command", "follow_master_command");
        assertThat(checks(old, "", 9999).hooks().result()).isEqualTo(Result.OK);
    }

    @Test
    void pgpoolThatRefusesOrIgnoresAClientIsFull() throws Exception {
        try (ServerSocket refusing = AnsweringPort.open('E');
                ServerSocket silent = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            for (ServerSocket pgpool : List.of(refusing, silent)) {
                CheckFinding finding = checks("", "", pgpool.getLocalPort()).running();
                assertThat(finding.result()).isEqualTo(Result.WARN);
                assertThat(finding.text()).contains("all of its processes are in use");
            }
        }
    }

    @Test
    void aProxyOnThePortIsNotTakenForPgpool() throws Exception {
        try (var proxy = AnsweringPort.open('N');
                var pcp = AnsweringPort.open('N')) {
            PoolChecks stopped = checks("", "pcp_port = " + FreePorts.next(), proxy.getLocalPort());
            PoolChecks inContainer =
                    checks("", "pcp_port = " + pcp.getLocalPort(), proxy.getLocalPort());
            Files.delete(directory.resolve("pid"));
            assertThat(stopped.running().result()).isEqualTo(Result.FAIL);
            assertThat(stopped.running().text()).contains("another program listens");
            assertThat(stopped.pcp().result()).isEqualTo(Result.SKIPPED);
            assertThat(inContainer.running().result()).isEqualTo(Result.OK);
        }
    }

    @Test
    void pcpIsAskedOnlyOfARunningPgpool() throws Exception {
        String user = "bridge_pcp_user = 'pgwatchdog'\npcp_port = %d\n";
        try (var pool = AnsweringPort.open('N')) {
            int closed = FreePorts.next();
            PoolChecks running = checks("", user.formatted(closed), pool.getLocalPort());
            assertThat(running.running().result()).isEqualTo(Result.OK);
            assertThat(running.pcp().result()).isEqualTo(Result.FAIL);
            PoolChecks stopped = checks("", user.formatted(closed), closed);
            assertThat(stopped.running().result()).isEqualTo(Result.WARN);
            assertThat(stopped.pcp().text()).contains("see local-pgpool");
        }
    }
}
