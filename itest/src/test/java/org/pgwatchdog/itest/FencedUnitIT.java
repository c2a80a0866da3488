package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.daemon.service.FenceDropIn;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Layout;
import org.pgwatchdog.itest.net.TestHosts;
import org.pgwatchdog.itest.systemd.SystemdHost;

/// PostgreSQL under Debian's own unit with what `primary_fencing` adds to it, on a host whose pgwatchdog has ended.
@RequiresSystemd
class FencedUnitIT {

    private static final String UNIT = "postgresql@15-fenced.service";
    private static final Path DATA = Path.of("/var/lib/postgresql/15/fenced");
    private static final Path STATE = Path.of("/var/lib/pgwatchdog");
    private static final String SCRIPT = "/usr/lib/pgwatchdog/lib/" + FenceDropIn.SCRIPT;
    private static final Path SOURCE =
            Path.of("../database/src/main/resources/org/pgwatchdog/database", FenceDropIn.SCRIPT);

    /// A permit that ended long ago, of the pgwatchdog number 7.
    private static final String EXPIRED =
            "printf '\\1\\0\\0\\0\\0\\0\\0\\0\\7\\0\\0\\0\\0\\0\\0\\0' && tr -d '\\n' </proc/sys/kernel/random/boot_id";

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private TestHosts hosts;
    private SystemdHost systemd;

    @BeforeEach
    void startPrimary() {
        hosts = TestHosts.create(Layout.SWITCH, 1, 0);
        systemd = SystemdHost.boot(hosts.host(0));
        systemd.copy(SOURCE, SCRIPT, "0644");
        sh("pg_createcluster 15 fenced -p 6543 && mkdir -p " + STATE);
        FenceDropIn dropIn = new FenceDropIn(UNIT, STATE, DATA);
        systemd.write("/" + dropIn.file(), dropIn.text());
        systemd.run("systemctl", "daemon-reload").orThrow();
        systemd.run("systemctl", "start", UNIT).orThrow();
        assertThat(sql("SELECT pg_is_in_recovery()")).isEqualTo("f");
        sh("echo 'primary " + DATA + "' >" + STATE + "/primary-fence.servers");
        sh("{ " + EXPIRED + "; } >" + STATE + "/primary-fence.permit");
    }

    @AfterEach
    void close() {
        systemd.close();
        hosts.close();
    }

    @Test
    void formerPrimaryTakesNoWriteUntilItIsPromoted() {
        systemd.run("systemctl", "restart", UNIT).orThrow();

        assertThat(sql("SELECT pg_is_in_recovery()")).isEqualTo("t");
        assertThat(systemd.journal(UNIT)).contains("PostgreSQL starts as a standby");

        assertThat(sql("SELECT pg_promote()")).isEqualTo("t");
        assertThat(sql("CREATE TABLE t (n int)")).isEqualTo("CREATE TABLE");
    }

    /// The host has no D-Bus, and the check runs as `postgres`.
    @Test
    void formerPrimaryStartsAsAPrimaryOnlyIfPgwatchdogIsDisabled() {
        systemd.write(
                "/usr/lib/systemd/system/pgwatchdog.service",
                "[Service]\nExecStart=/bin/true\n[Install]\nWantedBy=multi-user.target\n");
        sh("systemctl daemon-reload; systemctl restart " + UNIT);
        assertThat(sql("SELECT pg_is_in_recovery()")).isEqualTo("f");

        sh("systemctl enable pgwatchdog; systemctl restart " + UNIT);
        assertThat(sql("SELECT pg_is_in_recovery()")).isEqualTo("t");
    }

    @Test
    void suspendedPrimaryStopsAtOnce() {
        sh(
                "systemd-run --unit=guard setpriv --reuid=postgres --regid=postgres --init-groups sh "
                        + String.join(
                                " ", SCRIPT, "guard", STATE.toString(), "7", DATA.toString()));
        Await.untilTrue("the suspension", PATIENCE, () -> state().startsWith("T"));

        long start = System.nanoTime();
        systemd.run("systemctl", "stop", UNIT).orThrow();

        assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(PATIENCE);
        assertThat(systemd.property(UNIT, "ActiveState")).isEqualTo("inactive");
        systemd.run("systemctl", "start", UNIT).orThrow();
        assertThat(sql("SELECT pg_is_in_recovery()")).isEqualTo("t");
    }

    private String state() {
        return systemd.run("ps", "-o", "stat=", "-p", systemd.property(UNIT, "MainPID")).output();
    }

    private void sh(String script) {
        systemd.run("sh", "-ec", script).orThrow();
    }

    private String sql(String statement) {
        return systemd.runAs("postgres", "psql", "-p", "6543", "-Atc", statement)
                .orThrow()
                .output()
                .strip();
    }
}
