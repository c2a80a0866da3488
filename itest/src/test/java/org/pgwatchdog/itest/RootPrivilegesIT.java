package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.daemon.service.FenceDropIn;
import org.pgwatchdog.itest.net.Layout;
import org.pgwatchdog.itest.net.TestHosts;
import org.pgwatchdog.itest.systemd.ShippedUnit;
import org.pgwatchdog.itest.systemd.SystemdHost;

/// Root types the commands and systemd runs the units, on a host whose user postgres has changed its own files. Root's files
/// stay as they are, and no program that postgres names runs as root.
@RequiresSystemd
class RootPrivilegesIT {
    private static final String POOL = "/etc/pgpool2/pgpool.conf";
    private static final String CLUSTER = "/etc/postgresql/15/own";
    private static final String DATA = "/var/lib/postgresql/15/own";
    private static final String STATE = "/var/lib/pgwatchdog";

    /// A file that postgres can read but not write.
    private static final String OF_ROOT = "/etc/of-root";

    private static final String RULES = "local all all trust\n";

    private static final String NODE =
            """
            hostname0 = '127.0.0.1'
            wd_port0 = 9000
            pgpool_port0 = 9999
            heartbeat_hostname0 = '127.0.0.1'
            heartbeat_port0 = 9694
            hostname1 = '192.0.2.7'
            wd_port1 = 9000
            pgpool_port1 = 9999
            heartbeat_hostname1 = '192.0.2.7'
            heartbeat_port1 = 9694
            wd_authkey = 'Zk3vQp8sXw1LmN6tRb9YcH2dJf5GaU7e'
            """;

    private static final String BACKEND =
            """
            backend_hostname0 = '127.0.0.1'
            backend_port0 = 6543
            backend_data_directory0 = '%s'
            """
                    .formatted(DATA);

    private TestHosts hosts;
    private SystemdHost systemd;

    @BeforeEach
    void boot() {
        hosts = TestHosts.create(Layout.SWITCH, 1, 0);
        systemd = SystemdHost.boot(hosts.host(0));
        ShippedUnit.install(systemd);
        root("rm -rf /etc/pgpool2 && install -d -o postgres " + STATE);
        systemd.write(POOL, NODE);
        systemd.write("/etc/pgpool2/pgpool_node_id", "0\n");
        systemd.write(OF_ROOT, RULES);
    }

    @AfterEach
    void close() {
        try {
            assertThat(root("stat -c %U:%a " + OF_ROOT + " && cat " + OF_ROOT))
                    .isEqualTo("root:644\n" + RULES.strip());
        } finally {
            systemd.close();
            hosts.close();
        }
    }

    @Test
    void setupAndDoctorActInPostgresqlsFilesAsPostgres() {
        systemd.write(POOL, NODE + BACKEND);
        root("pg_createcluster 15 own -p 6543 -- --no-sync");
        postgres(
                "cd %s && mv pg_hba.conf kept && ln -s %s pg_hba.conf".formatted(CLUSTER, OF_ROOT));
        root("systemctl start postgresql@15-own");

        assertThat(type("setup --edit-pgpool --edit-postgresql"))
                .contains("user postgres has no permission to write " + CLUSTER + "/pg_hba.conf");
        assertThat(root("ls /etc/pgpool2")).doesNotContain("before-pgwatchdog");

        postgres("cd %s && rm pg_hba.conf && cp %s pg_hba.conf".formatted(CLUSTER, OF_ROOT));
        assertThat(type("setup --edit-pgpool --edit-postgresql"))
                .contains("written: " + CLUSTER + "/pg_hba.conf", "written: " + POOL);

        postgres(
                """
                cd /tmp && echo /tmp/postgres >postmaster.opts && cp postmaster.opts %s
                printf '#!/bin/sh\\nid -un >>/tmp/users\\nexit 1\\n' >psql && chmod +x psql
                """
                        .formatted(DATA));
        type("setup --edit-postgresql");
        assertThat(type("doctor")).contains("checked as user postgres");
        // One call by setup, and one by each of doctor's checks replication and roles.
        assertThat(root("cat /tmp/users")).isEqualTo("postgres\npostgres\npostgres");

        // The path now leads to a directory of root, in which postgres has placed the same files.
        postgres(
                "cp %1$s/PG_VERSION %1$s/postmaster.pid /tmp && mv %1$s %1$s.moved && ln -s /tmp %1$s"
                        .formatted(DATA));
        assertThat(type("setup --edit-postgresql")).contains("cannot be asked");
        assertThat(root("cat /tmp/users")).doesNotContain("root");
    }

    @Test
    void setupWritesNoFileOfRootThatAConfigurationOfPostgresNames() {
        root("chown -R postgres: /etc/pgpool2");
        postgres("ln -s " + OF_ROOT + " /etc/pgpool2/pcp.conf");
        assertThat(type("setup --edit-pgpool"))
                .contains("no permission to write /etc/pgpool2/pcp.conf");

        postgres("rm /etc/pgpool2/pcp.conf && echo \"pool_passwd = '" + OF_ROOT + "'\" >>" + POOL);
        assertThat(type("setup --edit-pgpool --manage-replication"))
                .contains("no permission to write " + OF_ROOT);

        postgres("sed -i /^pool_passwd/d " + POOL);
        assertThat(type("setup --edit-pgpool --manage-replication"))
                .contains("written: /etc/pgpool2/pool_passwd", "written: /etc/pgwatchdog/pcppass");
        assertThat(root("find /etc/pgpool2 ! -user postgres")).isEmpty();
    }

    @Test
    void vipRunsItsCommandsAsTheServiceDoes() {
        systemd.write(
                POOL,
                NODE
                        + """
                        delegate_ip = '10.213.7.7'
                        if_up_cmd = '/bin/sh /etc/up.sh $_IP_$'
                        if_down_cmd = '/sbin/ip addr del $_IP_$/32 dev lo'
                        arping_cmd = ''
                        """);
        systemd.write("/etc/up.sh", "ip addr add $1/32 dev lo && id -un >/tmp/users\n");
        systemd.write("/etc/pgwatchdog/environment", "touch /tmp/evaluated\n");
        root("chown postgres /etc/pgwatchdog/environment");

        String printed = type("vip up");

        assertThat(root("ip addr show lo")).as(printed).contains("10.213.7.7");
        assertThat(root("cat /tmp/users")).isEqualTo("postgres");
        assertThat(printed).contains("only root should be able to change /etc/pgwatchdog");
        assertThat(root("ls /tmp")).doesNotContain("evaluated");
    }

    @Test
    void theMarkOfARestartFollowsNoLink() {
        systemd.write("/etc/pgpool2/pgwatchdog.conf", "local_pgpool = off\nbridge_mode = 'off'\n");
        root("systemctl start pgwatchdog");
        postgres("ln -s " + OF_ROOT + " /run/pgwatchdog/restart");

        root("systemctl restart pgwatchdog");

        assertThat(systemd.journal(ShippedUnit.NAME)).contains("File exists");
    }

    @Test
    void theFenceAndTheStartWorkWithAnyPath() {
        String data = "/srv/it's a \"b\" \\n %n 100% $HOME ${HOME} `id` ; ä\\";
        String unit = "postgres-any.service";
        systemd.copy(
                Path.of(
                        "../database/src/main/resources/org/pgwatchdog/database",
                        FenceDropIn.SCRIPT),
                FenceDropIn.script().toString(),
                "0644");
        for (String name : new String[] {"postgresql.socket", "postgresql@.service"}) {
            Path source = Path.of("../packaging/systemd/pgwatchdog-" + name);
            systemd.copy(source, "/etc/systemd/system/" + source.getFileName(), "0644");
        }
        systemd.write(
                "/etc/systemd/system/" + unit, "[Service]\nType=oneshot\nExecStart=/bin/true\n");
        FenceDropIn dropIn = new FenceDropIn(unit, Path.of(STATE), Path.of(data));
        systemd.write("/" + dropIn.file(), dropIn.text());
        systemd.write(data + "/PG_VERSION", "15\n");
        systemd.write(STATE + "/primary-fence.servers", "replaced " + data + "\n");
        systemd.run("chown", "postgres", data).orThrow();
        root("systemctl daemon-reload && systemctl start pgwatchdog-postgresql.socket");

        assertThat(askForStart("/srv/other")).isEqualTo("no unit");
        assertThat(askForStart(data)).isEqualTo(unit + " is started");

        assertThat(systemd.run("stat", "-c", "%U:%G", data + "/standby.signal").output().strip())
                .isEqualTo("postgres:postgres");
    }

    /// Perl comes with Debian's PostgreSQL packages.
    private String askForStart(String data) {
        String client =
                "$s = IO::Socket::UNIX->new('/run/pgwatchdog-postgresql.sock') or die;"
                        + " print $s qq($ARGV[0]\\n); print <$s>";
        return systemd.runAs("postgres", "perl", "-MIO::Socket::UNIX", "-e", client, data)
                .orThrow()
                .output()
                .strip();
    }

    /// What the command prints, however it ends.
    private String type(String words) {
        return root(ShippedUnit.program() + " " + words + " 2>&1 || :");
    }

    private String root(String script) {
        return systemd.run("sh", "-ec", script).orThrow().output().strip();
    }

    private void postgres(String script) {
        systemd.runAs("postgres", "sh", "-ec", script).orThrow();
    }
}
