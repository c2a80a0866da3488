package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.itest.cluster.ClusterPlan;
import org.pgwatchdog.itest.cluster.JavaNode;
import org.pgwatchdog.itest.cluster.NodeKind;
import org.pgwatchdog.itest.cluster.RunningCluster;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Command;
import org.pgwatchdog.itest.net.Layout;
import org.pgwatchdog.itest.net.Safety;
import org.pgwatchdog.itest.net.TestHosts;
import org.pgwatchdog.itest.systemd.ShippedUnit;
import org.pgwatchdog.itest.systemd.SystemdHost;

/// The test hosts make a test fail, and keep the log, if a daemon exits although the test has not asked for it.
@RequiresSystemd
class UnrequestedExitIT {
    private static final String ALONE =
            "local_pgpool = off\nbridge_mode = 'off'\nwd_lifecheck_method = 'external'\n";

    /// Neither a restart that the test has typed nor the power failure is reported, but a clean exit after a stray signal is.
    @Test
    void serviceThatExitsWithoutAStopJob() throws IOException {
        try (TestHosts hosts = TestHosts.create(Layout.SWITCH, 1, 0)) {
            try (SystemdHost machine = startService(hosts)) {
                machine.run("systemctl", "restart", ShippedUnit.NAME).orThrow();
                terminate(machine.mainPid(ShippedUnit.NAME).orElseThrow());
                awaitInactive(machine);
            }

            String failure = catchThrowableOfType(AssertionError.class, hosts::close).getMessage();

            assertThat(failure).containsOnlyOnce("Deactivated successfully");
            assertThat(takeKeptLog(failure)).contains("SIGTERM");
        }
    }

    @Test
    void serviceThatAnotherUnitStops() throws IOException {
        try (TestHosts hosts = TestHosts.create(Layout.SWITCH, 1, 0)) {
            try (SystemdHost machine = startService(hosts)) {
                String later =
                        "until [ -e /run/now ]; do sleep 0.1; done; systemctl stop pgwatchdog";
                machine.run("systemd-run", "sh", "-c", later).orThrow();
                Files.createFile(machine.path("/run/now"));
                awaitInactive(machine);
            }

            String failure = catchThrowableOfType(AssertionError.class, hosts::close).getMessage();

            assertThat(takeKeptLog(failure)).contains("Stopping");
        }
    }

    @Test
    void daemonThatIsStartedAgainAfterItsExit() throws IOException {
        RunningCluster cluster =
                RunningCluster.prepare(
                        ClusterPlan.of("exit", List.of(NodeKind.JAVA), NodeKind.JAVA));
        JavaNode node = (JavaNode) cluster.node(0);
        node.start();
        terminate(node.pid());
        Await.untilTrue("the exit", Command.PATIENCE, () -> !node.isRunning());
        node.reviveIfDead();

        String failure = catchThrowableOfType(AssertionError.class, cluster::close).getMessage();

        assertThat(takeKeptLog(failure)).contains("SIGTERM");
    }

    private static SystemdHost startService(TestHosts hosts) {
        SystemdHost machine = SystemdHost.boot(hosts.host(0));
        ShippedUnit.install(machine);
        ShippedUnit.configure(machine, hosts.hosts(), 0, ALONE);
        machine.run("systemctl", "start", ShippedUnit.NAME).orThrow();
        return machine;
    }

    private static void terminate(long pid) {
        assertThat(ProcessHandle.of(pid).orElseThrow().destroy()).isTrue();
    }

    private static void awaitInactive(SystemdHost machine) {
        Await.untilTrue(
                "the exit in the journal",
                Command.PATIENCE,
                () ->
                        machine.property(ShippedUnit.NAME, "ActiveState").equals("inactive")
                                && machine.run("journalctl", "--sync").succeeded());
    }

    private static String takeKeptLog(String failure) throws IOException {
        assertThat(failure).startsWith(Safety.DAEMON_RUNS).hasLineCount(1);
        Path log = Path.of(failure.substring(failure.lastIndexOf("; see ") + "; see ".length()));
        String text = Files.readString(log);
        Files.delete(log);
        return text;
    }
}
