package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Command;
import org.pgwatchdog.itest.net.Layout;
import org.pgwatchdog.itest.net.TestHosts;
import org.pgwatchdog.itest.systemd.ShippedUnit;
import org.pgwatchdog.itest.systemd.SystemdHost;

/// What the service believes about its host: an address that comes late is late, a database that its unit hides is
/// not dead, and its commands can do what they can do outside.
@RequiresSystemd
class ServiceSurroundingsIT {
    private static final Duration START = Duration.ofSeconds(90);
    private static final Duration WATCHED = Duration.ofSeconds(10);
    private static final String LATE = "10.213.7.7";

    private static final String NODE =
            """
            hostname0 = '%s'
            wd_port0 = 9000
            pgpool_port0 = 9999
            heartbeat_hostname0 = '127.0.0.1'
            heartbeat_port0 = 9694
            """;

    private static final String DATABASES =
            """
            backend_hostname0 = '127.0.0.1'
            backend_port0 = 5499
            backend_hostname1 = '/tmp'
            backend_port1 = 5433
            backend_data_directory1 = '/var/lib/postgresql/it'
            health_check_period = 1
            health_check_user = 'postgres'
            failover_command = 'test %d = 1 || $(ls -d /usr/lib/postgresql/*/bin | tail -1)/pg_ctl -D %R promote'
            """;

    /// A standby without a primary, on the socket that PostgreSQL's own default names.
    private static final String STANDBY =
            """
            set -e
            b=$(ls -d /usr/lib/postgresql/*/bin | tail -1); d=/var/lib/postgresql/it
            $b/initdb -D $d -A trust -U postgres -N >/dev/null
            touch $d/standby.signal
            $b/pg_ctl -D $d -l $d/log -w -o "-p 5433 -k /tmp -c listen_addresses=" start
            """;

    private static final String CAGE =
            """
            [Service]
            PrivateTmp=yes
            ProtectSystem=strict
            NoNewPrivileges=yes
            """;

    private TestHosts hosts;
    private SystemdHost systemd;

    @BeforeEach
    void boot() {
        hosts = TestHosts.create(Layout.SWITCH, 1, 0);
        systemd = SystemdHost.boot(hosts.host(0));
        ShippedUnit.install(systemd);
        systemd.write("/etc/pgpool2/pgpool_node_id", "0\n");
    }

    @AfterEach
    void close() {
        systemd.close();
        hosts.close();
    }

    @Test
    void anAddressThatComesLateIsWaitedFor() {
        configure(NODE.formatted(LATE), "bridge_mode = 'off'\n");
        systemd.run("systemctl", "start", "--no-block", ShippedUnit.NAME).orThrow();
        awaitProperty("StatusText", "waiting to start: hostname0 = '" + LATE + "'");
        assertThat(systemd.property(ShippedUnit.NAME, "NRestarts")).isEqualTo("0");

        systemd.run("ip", "addr", "add", LATE + "/32", "dev", "lo").orThrow();

        awaitProperty("StatusText", "taking part in the cluster");
        assertThat(systemd.property(ShippedUnit.NAME, "ActiveState")).isEqualTo("active");
    }

    @Test
    void commandsOfTheServiceCanDoWhatTheyCanDoOutside() {
        startStandby();
        configure(NODE.formatted("127.0.0.1") + DATABASES, "bridge_mode = 'managed'\n");
        systemd.run("systemctl", "start", ShippedUnit.NAME).orThrow();

        awaitJournal("failover_command succeeded");
        assertThat(ask("select pg_is_in_recovery()")).isEqualTo("f");
        assertThat(doctor()).contains("examiner", "checked by the running daemon");
    }

    @Test
    void aDatabaseThatTheUnitHidesIsNotDead() {
        startStandby();
        systemd.write("/etc/systemd/system/pgwatchdog.service.d/cage.conf", CAGE);
        systemd.run("systemctl", "daemon-reload").orThrow();
        configure(
                NODE.formatted("127.0.0.1")
                        + DATABASES
                                .replace("backend_hostname0", "#")
                                .replace("backend_port0", "#")
                                .replace("'test %d = 1 || ", "'sudo "),
                "bridge_mode = 'managed'\nwd_ipc_socket_dir = '/run/pgwatchdog'\n");
        systemd.run("systemctl", "start", ShippedUnit.NAME).orThrow();

        awaitJournal("backend 1 cannot be checked from this node");
        Await.during(
                "no failover",
                WATCHED,
                () ->
                        Optional.of(systemd.journal(ShippedUnit.NAME))
                                .filter(journal -> journal.contains("failover_command")));
        assertThat(doctor())
                .contains("checked by the running daemon")
                .contains("failover_command uses sudo, which cannot work")
                .contains("this process has a private /tmp")
                .contains("commands cannot write to /var/lib/postgresql/it");
    }

    private void configure(String pool, String own) {
        systemd.write("/etc/pgpool2/pgpool.conf", pool);
        systemd.write("/etc/pgpool2/pgwatchdog.conf", "local_pgpool = off\n" + own);
    }

    private void startStandby() {
        systemd.runAs("postgres", "sh", "-c", STANDBY).orThrow();
        assertThat(ask("select pg_is_in_recovery()")).isEqualTo("t");
    }

    private String ask(String query) {
        return systemd.runAs(
                        "postgres", "psql", "-h", "/tmp", "-p", "5433", "-Atc", query, "postgres")
                .orThrow()
                .output()
                .strip();
    }

    private String doctor() {
        Command doctor =
                systemd.run(
                        ShippedUnit.program(),
                        "doctor",
                        "-f",
                        "/etc/pgpool2/pgpool.conf",
                        "-f",
                        "/etc/pgpool2/pgwatchdog.conf");
        return doctor.output() + doctor.errors();
    }

    private void awaitProperty(String name, String beginning) {
        Await.until(
                name + " " + beginning,
                START,
                () ->
                        systemd.property(ShippedUnit.NAME, name).startsWith(beginning)
                                ? Optional.empty()
                                : Optional.of(systemd.journal(ShippedUnit.NAME)));
    }

    private void awaitJournal(String words) {
        Await.until(
                words,
                START,
                () ->
                        Optional.of(systemd.journal(ShippedUnit.NAME))
                                .filter(journal -> !journal.contains(words)));
    }
}
