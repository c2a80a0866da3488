package org.pgwatchdog.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What `setup` chooses for a new cluster, and only for a new one.
@Tag("slow")
@Tag("ci")
class SetupDefaultsTest {
    private static final String MODE = "backend_clustering_mode = 'streaming_replication'\n";
    private static final String PACKAGED_RULES =
            "# TYPE  DATABASE\r\nlocal\tall  all  trust\r\nhost all all ::1/128 trust # IPv6\r\n";
    private static final String THREE = "--nodes=127.0.0.1,192.0.2.8,192.0.2.9";
    private static final String TWO = "--nodes=127.0.0.1,192.0.2.8";
    private static final String PRIMARY = "--primary=127.0.0.1";
    private static final String SHUTDOWN_UNIT = "lib/systemd/system/pgwatchdog-shutdown.service";
    private static final String POOL_RESTART =
            "etc/systemd/system/pgpool2.service.d/10-pgwatchdog.conf";
    private static final String WANTS = "etc/systemd/system/pgwatchdog.service.wants";

    @TempDir Path root;

    private Path pool;
    private Path rules;
    private Path own;

    @BeforeEach
    void install() throws IOException {
        pool = write("etc/pgpool2/pgpool.conf", MODE);
        rules = write("etc/pgpool2/pool_hba.conf", PACKAGED_RULES);
        own = root.resolve("etc/pgwatchdog/pgwatchdog.conf");
        write(SHUTDOWN_UNIT, "");
        write("proc/41/cmdline", "/usr/sbin/pgpool\0-n\0-f\0" + pool + "\0");
        write("proc/41/cgroup", "0::/system.slice/pgpool2.service\n");
        write("var/lib/pgsql/data/postmaster.pid", "77\n/var/lib/pgsql/data\n1\n5432\n/tmp\n*\n");
    }

    @Test
    void newClusterIsSynchronousAndServesLikeOneServer() throws Exception {
        setup(0, THREE, PRIMARY);

        assertThat(own)
                .content()
                .contains("replication_synchronous = on", "bridge_pcp_listen = 'localhost:9897'")
                .contains("replication_slots_on_standbys = on", "replication_slot_limit = '25%'")
                .contains("replication_auto_switchover = on")
                .contains("leader_follows_primary = 'at_promotion'")
                .containsPattern("bridge_primary_only = '?on");
        assertThat(pool)
                .content()
                .contains(
                        "load_balance_mode = off",
                        "connection_cache = off",
                        "num_init_children = 46",
                        "reserved_connections = 1",
                        "search_primary_node_timeout = 1",
                        "ssl_cert = '/etc/pgpool2/pgpool-server.crt'",
                        "enable_pool_hba = on");
        assertThat(rules)
                .content()
                .containsSubsequence("host all postgres all reject", "hostssl")
                .doesNotContain("trust");
        assertThat(Files.getPosixFilePermissions(pool.resolveSibling("pgpool-server.key")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        try (InputStream in = Files.newInputStream(pool.resolveSibling("pgpool-server.crt"))) {
            var certificate =
                    (X509Certificate)
                            CertificateFactory.getInstance("X.509").generateCertificate(in);
            certificate.verify(certificate.getPublicKey());
            certificate.checkValidity();
            assertThat(certificate.getSubjectAlternativeNames()).contains(List.of(7, "127.0.0.1"));
        }
        Path link = root.resolve(WANTS).resolve("pgwatchdog-shutdown.service");
        assertThat(Files.readSymbolicLink(link)).isEqualTo(Path.of("/" + SHUTDOWN_UNIT));
        Files.delete(link);
        assertThat(setup(0, THREE, PRIMARY)).doesNotContain("written:", "enabled:");
        assertThat(setup(2, THREE, PRIMARY, "--asynchronous"))
                .contains("pgwatchdog config set replication_synchronous off");
        assertThat(setup(2, THREE, PRIMARY, "--load-balance"))
                .contains("pgwatchdog config set", "Turn on load balancing in a running cluster");
        assertThat(setup(2, THREE, PRIMARY, "--max-clients=200"))
                .contains("use pgwatchdog config max-clients");
    }

    @Test
    void newClusterAcceptsTheGivenNumberOfClients() {
        assertThat(setup(2, THREE, PRIMARY, "--max-clients=0")).contains("between 1 and 5000");
        assertThat(setup(0, THREE, PRIMARY, "--max-clients=200", "--dry-run"))
                .contains("num_init_children = 201", "reserved_connections = 1");
    }

    @Test
    void primaryAddressIsWrittenForANewAndForARunningCluster() {
        assertThat(setup(2, THREE, PRIMARY, "--primary-ip=pg.example"))
                .contains("the primary address 'pg.example' is not an IP address");
        assertThat(
                        setup(
                                0,
                                THREE,
                                PRIMARY,
                                "--vip=192.0.2.10",
                                "--primary-ip=192.0.2.20",
                                "--dry-run"))
                .contains("primary_ip = '192.0.2.20'", "vip_method = 'address'");
        setup(0, THREE, PRIMARY, "--vip=192.0.2.10");

        assertThat(setup(2, "--primary-ip=192.0.2.10"))
                .contains("also an address of the virtual IP");
        assertThat(setup(0, "--primary-ip=192.0.2.20"))
                .contains("next: systemctl restart pgwatchdog");

        assertThat(own).content().contains("primary_ip = '192.0.2.20'");
    }

    @Test
    void fiveHostsHaveTwoSynchronousStandbys() {
        String four = THREE + ",192.0.2.11";
        String five = four + ",192.0.2.12";
        String line = "replication_synchronous_count = 2";
        assertThat(setup(0, five, PRIMARY, "--dry-run")).contains(line);
        assertThat(setup(0, five, PRIMARY, "--dry-run", "--asynchronous")).doesNotContain(line);
        assertThat(setup(0, four, PRIMARY)).doesNotContain("replication_synchronous_count");

        setup(0, five, "--edit-postgresql");

        assertThat(own).content().contains(line);
    }

    @Test
    void lastCommandEnablesTheUnitsThatWouldNotStartAtBoot() throws IOException {
        Files.delete(root.resolve("var/lib/pgsql/data/postmaster.pid"));
        debianCluster(15, 5432);
        List<Path> units =
                List.of(
                        write("lib/systemd/system/pgpool2.service", ""),
                        write("lib/systemd/system/postgresql.service", ""));
        assertThat(setup(0, THREE, PRIMARY))
                .contains("next: systemctl enable postgresql@15-main pgpool2 pgwatchdog &&");
        assertThat(root.resolve(POOL_RESTART)).content().contains("Restart=on-failure");

        assertThat(setup(0, "--dry-run")).contains("systemctl enable pgpool2");

        Path wants =
                Files.createDirectories(root.resolve("etc/systemd/system/multi-user.target.wants"));
        for (Path unit : units) {
            Files.createSymbolicLink(wants.resolve(unit.getFileName()), unit);
        }
        assertThat(setup(0)).contains("next: systemctl enable pgwatchdog &&");
    }

    @Test
    void optionsChooseAsynchronousReplicationAndLoadBalancing() {
        assertThat(setup(2, THREE, "--asynchronous")).contains("need --primary");

        setup(0, THREE, PRIMARY, "--asynchronous", "--load-balance");

        assertThat(own)
                .content()
                .containsPattern("replication_synchronous = '?off")
                .doesNotContain("bridge_primary_only", "leader_follows_primary");
        assertThat(pool).content().contains("load_balance_mode = on", "delay_threshold = 1048576");
    }

    @Test
    void changedListOfNodesChangesTheBackendsToo() throws IOException {
        setup(0, THREE, PRIMARY);
        String created = Files.readString(pool) + Files.readString(own);

        assertThat(setup(2, THREE + ",192.0.2.11")).contains("--edit-pgpool and --edit-postgresql");
        assertThat(setup(2, THREE + ",192.0.2.11,192.0.2.12", "--edit-postgresql"))
                .contains("more than one change");
        assertThat(Files.readString(pool) + Files.readString(own)).isEqualTo(created);

        setup(0, THREE + ",192.0.2.11", "--edit-postgresql");
        setup(0, TWO + ",192.0.2.12,192.0.2.11", "--edit-postgresql");

        assertThat(pool)
                .content()
                .doesNotContain("192.0.2.9")
                .contains(
                        "backend_hostname2 = '192.0.2.12'",
                        "backend_hostname3 = '192.0.2.11'",
                        "backend_port3 = 5432",
                        "backend_data_directory3 = '/var/lib/pgsql/data'",
                        "backend_application_name3 = 'backend3'");
        assertThat(own)
                .content()
                .doesNotContain("192.0.2.9")
                .contains("\nhostname2 = '192.0.2.12'", "heartbeat_hostname3 = '192.0.2.11'");
    }

    @Test
    void joiningNeedsTheRunningCluster() {
        assertThat(setup(2, THREE, "--join", PRIMARY)).contains("either --primary or --join");
        assertThat(setup(2, THREE, "--join")).contains("cannot be used with --root");
        assertThat(own).doesNotExist();
    }

    @Test
    void twoNodesWithoutAThirdVoteStayAsynchronous() {
        setup(0, TWO, PRIMARY);

        assertThat(own).content().doesNotContain("replication_synchronous");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--witness=/mnt/votes", THREE})
    void thirdVoteMakesTheClusterSynchronous(String option) throws IOException {
        assertThat(setup(0, TWO, PRIMARY)).contains("stays off", "a third node or --witness");

        assertThat(setup(0, option, "--edit-postgresql")).doesNotContain("stays off");

        assertThat(own).content().contains("replication_synchronous = on");
        Files.writeString(own, Files.readString(own).replace("replication_synchronous = on", ""));
        assertThat(setup(0, option))
                .as("an unchanged option after an upgrade")
                .contains("stays off")
                .doesNotContain("written:");
    }

    @Test
    void thirdVoteRespectsTheOptionAsynchronous() {
        setup(0, TWO, PRIMARY, "--asynchronous");

        assertThat(setup(0, "--witness=/mnt/votes")).contains("replication_synchronous stays off");
        assertThat(setup(0, "--witness=")).contains("Without a third vote");
    }

    @Test
    void changedListUpdatesTheCountAndKeepsChosenPorts() throws IOException {
        String six = THREE + ",192.0.2.11,192.0.2.12,192.0.2.13";
        write("etc/pgwatchdog/pgwatchdog.conf", "wd_port0 = 9100\n");
        setup(0, six, PRIMARY);

        setup(0, six + ",192.0.2.14", "--edit-postgresql");

        assertThat(own)
                .content()
                .contains("replication_synchronous_count = 3", "wd_port6 = 9100")
                .doesNotContain("9000");
        assertThat(setup(2, six)).contains("cannot remove a host");
        assertThat(setup(0, six + ",192.0.2.15", "--edit-postgresql"))
                .contains("192.0.2.14 in pg_hba.conf are kept");
    }

    @Test
    void certificateFollowsAnotherVirtualIpOnlyIfItIsDeleted() throws IOException {
        setup(0, THREE, PRIMARY, "--vip=192.0.2.10");

        assertThat(setup(0, "--vip=2001:db8::10"))
                .contains("does not name 2001:db8::10", "vip_interface is kept");
        Files.delete(pool.resolveSibling("pgpool-server.crt"));
        assertThat(setup(0)).contains("a self-signed TLS certificate");
        assertThat(setup(0)).doesNotContain("does not name", "written:");
    }

    @Test
    void portOfAnotherProgramStopsOnlyTheFirstRun() throws IOException {
        write(
                "proc/net/tcp",
                "   0: 00000000:270F 00000000:0000 0A 00000000:00000000 00:00000000 00000000     0        0 4711 1\n");
        Path name = write("proc/50/comm", "haproxy\n");
        Files.createSymbolicLink(
                Files.createDirectory(name.resolveSibling("fd")).resolve("3"),
                Path.of("socket:[4711]"));
        String conflict = "TCP 9999 (port in pgpool.conf) is in use by haproxy (process 50)";

        assertThat(setup(2, THREE, PRIMARY)).contains(conflict);
        assertThat(own).doesNotExist();
        Files.writeString(name, "pgpool\n");
        assertThat(setup(0, THREE, PRIMARY)).doesNotContain("in use");
        Files.writeString(name, "haproxy\n");
        assertThat(setup(0, THREE, PRIMARY)).contains("warning: " + conflict);
    }

    @Test
    void purgeDeletesOnlyTheFilesOfPgwatchdog() throws Exception {
        setup(0, THREE, PRIMARY);
        List<String> needed =
                List.of("postgresql-server.crt", "postgresql-server.key", "if_cmd.sh");
        for (String name : needed) {
            write("etc/pgwatchdog/" + name, "");
        }
        String script =
                Files.readString(Path.of("../packaging/common/service.sh"))
                        .replace("/etc/pg", root + "/etc/pg");

        Process shell = new ProcessBuilder("sh", "-ec", script + "purge_configuration").start();

        assertThat(shell.getInputStream()).asString(StandardCharsets.UTF_8).contains("were kept");
        assertThat(shell.waitFor()).isZero();
        assertThat(own.getParent().toFile().list()).containsExactlyInAnyOrderElementsOf(needed);
    }

    @Test
    void settingsAndRulesOfTheOperatorStay() throws IOException {
        Files.writeString(pool, MODE + "num_init_children = 7\nload_balance_mode = on\n");
        Files.writeString(rules, "host all all 10.0.0.0/8 md5\n");

        setup(0, THREE, PRIMARY);

        assertThat(pool)
                .content()
                .containsOnlyOnce("num_init_children")
                .contains("num_init_children = 7", "load_balance_mode = on")
                .doesNotContain("enable_pool_hba");
        assertThat(rules).hasContent("host all all 10.0.0.0/8 md5\n");
    }

    @Test
    void outputEndsWithASummary() {
        assertThat(summary(THREE, "--primary=192.0.2.8", "--asynchronous", "--dry-run"))
                .contains(
                        "with a standby of 192.0.2.8",
                        "replication: asynchronous",
                        "would change: ")
                .endsWith("next: the same without --dry-run\n");
        assertThat(summary(THREE, "--dry-run")).contains("replication: not managed");

        String first = summary(THREE, PRIMARY);

        assertThat(first)
                .containsSubsequence(
                        "host: 127.0.0.1, one of 3 nodes, with the primary of a new cluster",
                        "replication: synchronous",
                        "changed: ",
                        root + "/etc/pgpool2",
                        "\nwarning: the key is weak",
                        "\nnext: ");
        assertThat(first.lines()).hasSizeLessThan(15);
        assertThat(summary(THREE, PRIMARY))
                .contains("changed: nothing", "replication: synchronous")
                .doesNotContain("with the primary");
    }

    private String summary(String... options) {
        String output = setup(0, options);
        return output.substring(output.indexOf("\nSummary"));
    }

    @Test
    void theDefaultsInTheSampleOfPgpool41AreNotTheOperatorsChoices() throws IOException {
        Files.writeString(
                pool,
                """
                backend_hostname0 = 'localhost'
                backend_port0 = 5432
                replication_mode = off
                master_slave_mode = off
                reserved_connections = 0
                num_init_children = 20
                ssl = off
                enable_pool_hba = off
                sr_check_user = 'nobody'
                use_watchdog = off
                wd_hostname = ''
                wd_port = 9000
                heartbeat_destination0 = 'host0_ip1'
                heartbeat_destination_port0 = 9694
                """);
        String second = "--nodes=192.0.2.8,127.0.0.1,192.0.2.9";

        setup(0, second, PRIMARY);

        assertThat(pool)
                .content()
                .contains(
                        "master_slave_mode = on",
                        "reserved_connections = 1",
                        "ssl = on",
                        "enable_pool_hba = on",
                        "num_init_children = 20")
                .doesNotContain("backend_clustering_mode", "nobody");
        assertThat(own).content().contains("manage_replication = on");
        assertThat(setup(0, second, PRIMARY))
                .contains("this node: 1 of 3")
                .doesNotContain("written:");
    }

    @Test
    void existingClusterKeepsItsBehavior() throws IOException {
        Files.writeString(
                pool,
                MODE
                        + "backend_hostname0 = '192.0.2.9'\nbackend_port0 = 5432\n"
                        + "backend_hostname1 = '192.0.2.8'\nbackend_port1 = 5432\n");

        setup(0, THREE, "--manage-replication");

        assertThat(own)
                .content()
                .doesNotContain(
                        "replication_synchronous", "bridge_primary_only", "replication_slot");
        assertThat(root.resolve(POOL_RESTART)).doesNotExist();
        assertThat(pool).content().doesNotContain("ssl", "load_balance_mode", "connection_cache");
        assertThat(rules).hasContent(PACKAGED_RULES);
        assertThat(root.resolve(WANTS)).doesNotExist();
    }

    @Test
    void existingClusterWithAQueryCacheMayRestartItsPool() throws IOException {
        write("lib/systemd/system/pgpool2.service", "");
        Files.writeString(pool, MODE + "backend_hostname0 = '192.0.2.9'\nbackend_port0 = 5432\n");
        setup(0, THREE);
        assertThat(root.resolve(POOL_RESTART)).doesNotExist();

        Files.writeString(pool, Files.readString(pool) + "memory_cache_enabled = on\n");
        assertThat(setup(0)).contains("to empty its query cache");
        assertThat(root.resolve(POOL_RESTART)).content().contains("Restart=on-failure");

        Path edited = write(POOL_RESTART, "[Service]\n");
        setup(0);
        assertThat(edited).hasContent("[Service]\n");
    }

    @Test
    void followsTheBackendsPortToTheServerOfANewMajorVersion() throws IOException {
        Files.delete(root.resolve("var/lib/pgsql/data/postmaster.pid"));
        Path oldProcess = debianCluster(15, 5432);
        setup(0, THREE, PRIMARY);
        String dropIn = "etc/systemd/system/postgresql@%d-main.service.d/pgwatchdog.conf";
        assertThat(root.resolve(dropIn.formatted(15))).exists();

        debianCluster(15, 5433);
        Files.delete(oldProcess);
        Path newProcess = debianCluster(18, 5432);
        String running = setup(0, "--dry-run");
        Files.delete(newProcess);

        assertThat(List.of(running, setup(0)))
                .allMatch(it ->
                        it.contains("backend_data_directory0 = '/var/lib/postgresql/18/main'"));
        assertThat(pool).content().doesNotContain("directory0 = '/var/lib/postgresql/15/main'");
        assertThat(root.resolve(dropIn.formatted(18))).content().contains("/postgresql/18/main");
        assertThat(root.resolve(dropIn.formatted(15))).doesNotExist();
        assertThat(setup(0)).doesNotContain("written:", "removed:");
    }

    /// @return its `postmaster.pid`
    private Path debianCluster(int version, int port) throws IOException {
        String data = "var/lib/postgresql/" + version + "/main";
        write(
                "etc/postgresql/" + version + "/main/postgresql.conf",
                "data_directory = '/" + data + "'\nport = " + port + "\t# a comment\n");
        return write(data + "/postmaster.pid", "77\n/" + data + "\n1\n" + port + "\n/tmp\n*\n");
    }

    /// @return what it has printed
    private String setup(int exitCode, String... options) {
        Stream<String> common =
                Stream.of("setup", "--root", root.toString(), "--edit-pgpool", "--authkey=a key");
        StringWriter out = new StringWriter();
        PrintWriter printer = new PrintWriter(out, true);
        int exit =
                Commands.commandLineFor("setup")
                        .setOut(printer)
                        .setErr(printer)
                        .execute(Stream.concat(common, Stream.of(options)).toArray(String[]::new));
        assertThat(exit).as("%s", out).isEqualTo(exitCode);
        return out.toString();
    }

    private Path write(String name, String text) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text);
    }
}
