package org.pgwatchdog.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.bridge.conf.BridgeSettings;
import org.pgwatchdog.bridge.conf.SettingsResult;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.core.model.NodeAddress;

@Tag("slow")
class SetupCommandTest {
    private static final String WATCHDOG =
            """
            use_watchdog = on  # ours
            hostname0 = '127.0.0.1'
            wd_port0 = 9000
            pgpool_port0 = 9999
            heartbeat_hostname0 = '127.0.0.1'
            hostname1 = '192.0.2.7'
            wd_port1 = 9000
            pgpool_port1 = 9999
            heartbeat_hostname1 = '192.0.2.7'
            delegate_ip = '192.0.2.10'
            if_up_cmd = '/sbin/ip addr add $_IP_$/24 dev lo'
            wd_authkey = 'hunter2'
            failover_command = '/etc/failover.sh %d "%h" it''s'
            """;

    private static final String BACKEND =
            """
            backend_hostname0 = '127.0.0.1'
            backend_port0 = 5432
            backend_data_directory0 = '/var/lib/postgresql/15/main'
            """;

    @TempDir Path root;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private Path pool;
    private Path own;

    @BeforeEach
    void installPgpool() throws IOException {
        pool = write("etc/pgpool2/pgpool.conf", WATCHDOG);
        own = root.resolve("etc/pgwatchdog/pgwatchdog.conf");
        // The daemon runs as pgpool does; here that is who runs this test.
        write("proc/41/cmdline", "/usr/sbin/pgpool\0-n\0-f\0" + pool + "\0");
        write("proc/41/cgroup", "0::/system.slice/pgpool2.service\n");
        write("proc/42/cmdline", "pgpool: wait for connection request\0");
    }

    @Test
    void nativeNodeBecomesOneOfOursWithOneCommand() throws IOException {
        assertThat(execute("--edit-pgpool")).as("%s", err).isZero();

        WatchdogSettings settings = settings();
        assertThat(settings.cluster().localId().value()).isZero();
        assertThat(settings.bridge().commands().failover())
                .isEqualTo("/etc/failover.sh %d \"%h\" it's");
        assertThat(settings.bridge().failover().searchPrimaryNodeTimeout())
                .isEqualTo(java.time.Duration.ofMinutes(5));
        assertThat(Files.readString(pool)).contains("\nsearch_primary_node_timeout = 10\n");
        assertThat(settings.bridge().pcpUser()).isEqualTo("pgwatchdog");
        assertThat(settings.vip().methods()).containsExactly(WatchdogSettings.VipMethod.COMMAND);
        assertThat(Files.readString(pool.resolveSibling("pgpool_node_id"))).isEqualTo("0\n");
        assertThat(Files.readString(pool))
                .contains("use_watchdog = off  # ours\n", "\nfailover_command = 'pgwatchdog notify")
                .doesNotContain("follow_primary");
        assertThat(Files.readString(pool.resolveSibling("pgpool.conf.before-pgwatchdog")))
                .isEqualTo(WATCHDOG);
        assertThat(out.toString())
                .endsWith(
                        "next: systemctl enable pgwatchdog && systemctl restart pgpool2 pgwatchdog\n");
        assertThat(out.toString() + err).doesNotContain("hunter2");
    }

    @Test
    void pgpoolNoLongerJudgesPrimariesAlone() throws IOException {
        Files.writeString(pool, WATCHDOG + "detach_false_primary = on\n");

        assertThat(execute("--edit-pgpool")).as("%s", err).isZero();

        assertThat(Files.readString(pool)).contains("\ndetach_false_primary = off\n");
    }

    @ParameterizedTest
    @CsvSource({"chichiriboshi,on,true", "tamahomeboshi,on,false", "chichiriboshi,off,false"})
    void aNativeOf42KeepsItsDefaults(String release, String useWatchdog, boolean kept)
            throws IOException {
        Files.writeString(
                pool, WATCHDOG + "load_balance_mode = on\nuse_watchdog = " + useWatchdog + "\n");
        write("proc/41/comm", "pgpool\n");
        write("proc/41/exe", "\0%s version %s (%s)\0" + release + "\0");
        write("usr/sbin/pgpool", "another release, installed meanwhile");

        assertThat(execute("--edit-pgpool")).as("%s", err).isZero();

        assertThat(Files.readString(own).contains("\nfailover_require_consensus = off\n"))
                .isEqualTo(kept);
        assertThat(Files.readString(own)).doesNotContain("load_balance_mode");
    }

    /// As in Debian's pgpool.conf. It would refuse whoever comes to the virtual IP.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "listen_addresses = 'localhost'  # theirs\n",
                "",
                "listen_addresses = '192.0.2.7'\n"
            })
    void poolListensWhereTheVirtualIpIs(String line) throws IOException {
        write("etc/pgpool2/pgpool.conf", WATCHDOG + line);

        assertThat(execute("--edit-pgpool")).as("%s", err).isZero();

        assertThat(Files.readString(pool)).contains("listen_addresses = '*'");
        assertThat(out.toString()).contains("listen_addresses = '*'", "pool_hba.conf");
    }

    @Test
    void addressesThatIncludeTheVirtualIpStay() throws IOException {
        write("etc/pgpool2/pgpool.conf", WATCHDOG + "listen_addresses = '0.0.0.0'\n");

        assertThat(execute("--edit-pgpool")).as("%s", err).isZero();

        assertThat(Files.readString(pool)).contains("listen_addresses = '0.0.0.0'\n");
    }

    @ParameterizedTest
    @CsvSource({
        "sys_vendor, Amazon EC2",
        "product_version, 4.2.amazon",
        "bios_version, 4.11.amazon"
    })
    void ec2IsRecognized(String file, String content) throws IOException {
        write("sys/class/dmi/id/sys_vendor", "Xen\n");
        write("sys/class/dmi/id/" + file, content + "\n");
        write("etc/pgpool2/pgpool.conf", WATCHDOG.replace("dev lo", "dev none0"));

        assertThat(execute("--dry-run")).as("%s", err).isZero();

        assertThat(out.toString()).contains("this host is on Amazon EC2");
    }

    @Test
    void thePostgresqlOfThisHostIsFencedWhereThreeNodesVote() throws IOException {
        installPostgres("15");
        Files.writeString(
                pool,
                WATCHDOG
                        + BACKEND
                        + "hostname2 = '192.0.2.8'\nwd_port2 = 9000\npgpool_port2 = 9999\n"
                        + "heartbeat_hostname2 = '192.0.2.8'\n");

        assertThat(execute("--edit-pgpool")).as("%s", err).isZero();

        assertThat(settings().bridge().primaryFencing()).isTrue();
        Path unit = root.resolve("etc/systemd/system/postgresql@15-main.service.d/pgwatchdog.conf");
        assertThat(unit)
                .content()
                .contains("\nExecStartPre=/bin/sh -c ", "primary-fence.sh start ")
                .contains(" start /var/lib/pgwatchdog /var/lib/postgresql/15/main'\n");
        assertThat(out.toString()).contains("primary_fencing = on", "ExecStartPre=");
        assertThat(Files.readAllLines(pool))
                .filteredOn(line -> line.endsWith(" &'"))
                .singleElement()
                .asString()
                .startsWith("failback_command = ");
    }

    @Test
    void aWitnessStoreIsTheThirdVoteOfTwoNodes() throws IOException {
        installPostgres("15");
        Files.writeString(pool, WATCHDOG + BACKEND + "enable_consensus_with_half_votes = on\n");

        assertThat(execute("--edit-pgpool", "--witness", "s3://votes/billing"))
                .as("%s", err)
                .isZero();

        assertThat(settings().cluster().membership().witnessStore()).isTrue();
        assertThat(settings().cluster().halfVotes()).isFalse();
        assertThat(settings().bridge().primaryFencing()).isTrue();
    }

    @Test
    void aWitnessStoreIsRefusedIfTheClusterStoresItsMembers() throws IOException {
        Files.writeString(pool, WATCHDOG + BACKEND + "watchdog_stored_members = on\n");

        assertThat(execute("--witness", "s3://votes/billing")).isEqualTo(2);

        assertThat(err.toString()).contains("a witness store would have no vote");
    }

    @Test
    void aWitnessStoreThatIsNoneIsRefused() throws IOException {
        Files.writeString(pool, WATCHDOG + BACKEND);

        assertThat(execute("--witness", "s3://bucket-alone")).isEqualTo(2);

        assertThat(err.toString()).contains("witness_store", "s3://BUCKET/FOLDER");
    }

    @Test
    void otherwiseSetupSaysWhyItIsNot() throws IOException {
        installPostgres("15");
        Files.writeString(pool, WATCHDOG + BACKEND);

        assertThat(execute("--edit-pgpool")).as("%s", err).isZero();

        assertThat(settings().bridge().primaryFencing()).isFalse();
        assertThat(out.toString()).contains("primary_fencing stays off", "with 2 nodes");
        assertThat(Files.readString(pool)).doesNotContain(" &'");
        assertThat(root.resolve("etc/systemd/system/postgresql@15-main.service.d")).doesNotExist();
    }

    private void installPostgres(String version) throws IOException {
        write("var/lib/postgresql/15/main/PG_VERSION", version + "\n");
        write(
                "etc/postgresql/15/main/postgresql.conf",
                "data_directory = '/var/lib/postgresql/15/main'\t\t# use data in another directory\n");
    }

    /// The pgpool runs in another container, or on the host.
    @Test
    void aContainerKeepsItsAddressAndItsSecretsToItself() throws IOException {
        Files.delete(root.resolve("proc/41/cmdline"));
        write("proc/1/comm", "java\n");
        write("dev/net/tun", "");
        write("etc/pgpool2/pgpool.conf", WATCHDOG.replace("dev lo", "dev none0"));

        assertThat(execute("--edit-pgpool", "-f", pool.toString())).as("%s", err).isZero();

        assertThat(settings().vip().methods()).containsExactly(WatchdogSettings.VipMethod.ADDRESS);
        assertThat(Files.readString(own)).contains("\nvip_bound_to_process = on\n");
        assertThat(Files.getOwner(own.resolveSibling("pcppass"))).isEqualTo(Files.getOwner(root));
        assertThat(out.toString())
                .endsWith("next: restart pgpool, then start pgwatchdog's container\n");
    }

    /// Whoever adds a host copies pgpool.conf from one that is there.
    @Test
    void copiedPgpoolConfWithoutTheCommandOfTheOperatorIsRefused() throws IOException {
        execute("--edit-pgpool");
        Files.delete(own);
        Files.delete(pool.resolveSibling("pgpool.conf.before-pgwatchdog"));

        assertThat(execute("--edit-pgpool")).isEqualTo(2);

        assertThat(own).doesNotExist();
        assertThat(err.toString()).contains("failover_command", "copy this file from such a host");
    }

    @Test
    void commandsComeFromTheCopyBesidePgpoolConfIfOursAreGone() throws IOException {
        Files.writeString(
                pool,
                WATCHDOG
                        + "follow_primary_command = '/etc/follow.sh'\nsearch_primary_node_timeout = 200\n");
        execute("--edit-pgpool");
        String before = Files.readString(own);
        // This setup finds hooks, and leaves a second copy.
        Files.writeString(pool, Files.readString(pool) + "use_watchdog = on\n");
        execute("--edit-pgpool");
        Files.delete(own);

        assertThat(execute("--edit-pgpool")).as("%s", err).isZero();

        assertThat(pool.resolveSibling("pgpool.conf.before-pgwatchdog.2")).exists();
        assertThat(Files.readString(own)).isEqualTo(before);
    }

    @Test
    void missingFailoverCommandIsTold() throws IOException {
        String backends =
                "backend_hostname0 = 'a'\nbackend_port0 = 5432\n"
                        + "backend_hostname1 = 'b'\nbackend_port1 = 5432\n";
        Files.writeString(pool, WATCHDOG + backends);
        execute();
        assertThat(out.toString()).doesNotContain("promotes no standby");

        Files.delete(own);
        Files.writeString(pool, WATCHDOG + backends + "failover_command = ''\n");
        execute();
        assertThat(out.toString()).contains("promotes no standby");
    }

    @Test
    void emptyNodeIdOfPgpoolsRpmIsFilledIn() throws IOException {
        Path nodeId = Files.createFile(pool.resolveSibling("pgpool_node_id"));

        assertThat(execute()).as("%s", err).isZero();

        assertThat(Files.readString(nodeId)).isEqualTo("0\n");
    }

    @Test
    void pcpLoginFitsPgpoolsUsersAndIsSecret() throws Exception {
        execute("--edit-pgpool");

        Path passfile = own.resolveSibling("pcppass");
        String password = Files.readString(passfile).strip().replaceAll(".*:", "");
        byte[] digest =
                java.security.MessageDigest.getInstance("MD5")
                        .digest(password.getBytes(java.nio.charset.StandardCharsets.UTF_8));
        assertThat(Files.readString(pool.resolveSibling("pcp.conf")))
                .isEqualTo("pgwatchdog:" + java.util.HexFormat.of().formatHex(digest) + "\n");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(passfile)))
                .isEqualTo("rw-------");
        assertThat(out.toString()).doesNotContain(password);
    }

    @Test
    void secondRunChangesNothing() throws IOException {
        execute("--edit-pgpool");
        Map<String, String> before = contents();
        out.getBuffer().setLength(0);

        assertThat(execute("--edit-pgpool")).isZero();

        assertThat(contents()).isEqualTo(before);
        assertThat(out.toString()).contains(own + ": nothing is missing").doesNotContain("written");
    }

    /// Managed mode takes the hooks out of pgpool's file.
    @Test
    void allHooksComeBackAfterManagedMode() throws IOException {
        Files.writeString(pool, WATCHDOG + "follow_primary_command = '/follow.sh %d'\n");
        execute("--edit-pgpool");
        String relay = Files.readString(pool);
        Files.writeString(
                pool,
                relay.replaceAll(
                        "(?m)^follow_primary_command = .*", "follow_primary_command = ''"));

        assertThat(execute("--edit-pgpool")).as("%s", err).isZero();

        assertThat(Files.readString(pool)).isEqualTo(relay);
    }

    /// On some placeholders of earlier hooks, some releases of pgpool crash.
    @Test
    void hooksOfAnEarlierVersionAreReplaced() throws IOException {
        execute("--edit-pgpool");
        String today = Files.readString(pool);
        Files.writeString(
                pool,
                today.replace("--old-primary %P", "--old-primary %P --old-primary-host \"%N\""));

        assertThat(execute("--edit-pgpool")).isZero();

        assertThat(Files.readString(pool)).isEqualTo(today).contains("--old-primary %P'");
    }

    /// The archive had its program in /opt and its lines beside pgpool.conf.
    @Test
    void packageTakesThePlaceOfTheArchive() throws IOException {
        execute("--edit-pgpool");
        Files.move(own, pool.resolveSibling("pgwatchdog.conf"));
        Files.delete(pool.resolveSibling("pgpool.conf.before-pgwatchdog"));
        String archive = "'/opt/pgwatchdog/bin/pgwatchdog notify";
        Files.writeString(pool, Files.readString(pool).replace("'pgwatchdog notify", archive));
        Path program = write("usr/bin/pgwatchdog", "");
        assertThat(program.toFile().setExecutable(true)).isTrue();

        assertThat(execute("--edit-pgpool")).as("%s", err).isZero();

        assertThat(Files.readString(pool))
                .contains("failover_command = '/usr/bin/pgwatchdog notify")
                .doesNotContain("/opt");
        assertThat(settings().bridge().commands().failover()).startsWith("/etc/failover.sh");
        assertThat(out.toString()).contains("pgwatchdog.conf: its lines go to " + own);
    }

    @Test
    void loginOfAnEarlierInstallationIsReplaced() throws IOException {
        execute("--edit-pgpool");
        Files.delete(own.resolveSibling("pcppass"));
        Path users = pool.resolveSibling("pcp.conf");
        String before = "admin:0123\n" + Files.readString(users);
        Files.writeString(users, before);

        assertThat(execute("--edit-pgpool")).as("%s", err).isZero();

        assertThat(Files.readString(users))
                .isNotEqualTo(before)
                .matches("admin:0123\npgwatchdog:[0-9a-f]{32}\n");
    }

    @Test
    void withoutTheOptionPgpoolsFilesAreOnlyTalkedAbout() throws IOException {
        assertThat(execute()).isZero();

        assertThat(Files.readString(pool)).isEqualTo(WATCHDOG);
        assertThat(pool.resolveSibling("pcp.conf")).doesNotExist();
        assertThat(own).exists();
        assertThat(out.toString())
                .contains(
                        "use_watchdog = off   # line 1, was on",
                        "next: pgwatchdog setup --edit-pgpool");
    }

    @Test
    void dryRunWritesNothing() throws IOException {
        Map<String, String> before = contents();

        assertThat(execute("--dry-run", "--edit-pgpool", "--authkey", "hunter3")).isZero();

        assertThat(contents()).isEqualTo(before);
        assertThat(out.toString()).contains("bridge_pcp_user = 'pgwatchdog'", "is usable");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    *                    | localhost
                    localhost            | localhost
                    192.0.2.6, 192.0.2.7 | 192.0.2.6
                    ''                   | /run/pcp
                    """)
    void pcpIsLookedForWhereThePoolHasIt(String addresses, String host) throws IOException {
        Files.writeString(
                pool,
                WATCHDOG
                        + "pcp_socket_dir = '/run/pcp'\npcp_listen_addresses = '"
                        + addresses
                        + "'\n");

        assertThat(execute()).as("%s", err).isZero();

        assertThat(settings().bridge().pcp().host()).isEqualTo(host);
    }

    @ParameterizedTest
    @CsvSource({
        "streaming_replication, 5, true",
        "streaming_replication, 0, false",
        "native_replication, 5, false"
    })
    void relayModeIgnoresErrorsOfSessionsIfAHealthCheckFindsFailures(
            String mode, int period, boolean ignores) throws IOException {
        Files.writeString(
                pool,
                WATCHDOG
                        + "backend_hostname0 = 'db'\nbackend_port0 = 5432\n"
                        + "backend_clustering_mode = '%s'\nhealth_check_period = %d\n"
                                .formatted(mode, period));

        assertThat(execute("--edit-pgpool")).as("%s", err).isZero();
        // The built-in watchdogs of the other hosts would report a difference.
        assertThat(Files.readString(pool)).doesNotContain("failover_on_backend_error");
        assertThat(out.toString().contains("when all hosts are migrated")).isEqualTo(ignores);

        assertThat(execute("--edit-pgpool")).as("%s", err).isZero();
        assertThat(Files.readAllLines(pool))
                .filteredOn(line -> line.matches("failover_on_backend_(error|shutdown) = off"))
                .hasSize(ignores ? 2 : 0);
    }

    @Test
    void managedModeTakesTheHealthCheckFromPgpool() throws IOException {
        write("etc/pgwatchdog/pgwatchdog.conf", "bridge_mode = 'managed'\n");
        Files.writeString(
                pool,
                WATCHDOG
                        + "backend_hostname0 = 'db'\nbackend_port0 = 5432\nhealth_check_period = 7\n"
                        // As in pgpool's sample; its default is on all the same.
                        + "#failover_on_backend_shutdown = off\n");

        assertThat(execute("--edit-pgpool")).as("%s", err).isZero();

        assertThat(Files.readString(pool))
                .contains(
                        "\nhealth_check_period = 0\n",
                        "\nfailover_on_backend_shutdown = off\n",
                        "\nsearch_primary_node_timeout = 10\n",
                        "\nfailover_command = ''\n")
                .doesNotContain("pgwatchdog notify");
        assertThat(Files.readString(own)).contains("\nhealth_check_period = 7\n");
        assertThat(Files.readString(own)).contains("\nsearch_primary_node_timeout = 300\n");
        out.getBuffer().setLength(0);
        assertThat(execute("--edit-pgpool")).isZero();
        assertThat(out.toString()).doesNotContain("written", "stays");
    }

    @ParameterizedTest
    @CsvSource({"'', true", "child_life_time = 60, false"})
    void managedReplicationHasChildrenAcceptInTurnsUnlessTheOperatorChose(
            String line, boolean written) throws IOException {
        write("etc/pgwatchdog/pgwatchdog.conf", "manage_replication = on\n");
        Files.writeString(
                pool, WATCHDOG + "backend_hostname0 = 'db'\nbackend_port0 = 5432\n" + line + "\n");

        assertThat(execute("--edit-pgpool")).as("%s", err).isZero();

        assertThat(
                        Files.readString(pool)
                                .lines()
                                .filter(
                                        List.of("serialize_accept = on", "child_life_time = 0")
                                                ::contains))
                .hasSize(written ? 2 : 0);
    }

    @ParameterizedTest
    @CsvSource({
        "'', '', 1048576, 30, 2",
        "'', manage_replication = off, 1048576, 30, 2",
        "'', manage_replication = on, -1, 0, 300",
        "manage_replication = on, '', -1, 0, 300",
        "replication_max_loss = -1, '', -1, 30, 2",
        "'', replication_stall_timeout = 0, 1048576, 0, 2",
        "'', replication_crash_recovery_timeout = 60, 1048576, 30, 60"
    })
    void failoverLimitsAreAddedOnlyWhenManagedReplicationIsTurnedOn(
            String poolLine, String ownLine, long maxLoss, long stallSeconds, long recoverySeconds)
            throws IOException {
        Files.writeString(pool, WATCHDOG + BACKEND + poolLine + "\n");
        write("etc/pgwatchdog/pgwatchdog.conf", ownLine + "\n");

        assertThat(execute("--edit-pgpool", "--manage-replication")).as("%s", err).isZero();

        assertThat(settings().failoverLimits().maxLossBytes()).isEqualTo(maxLoss);
        assertThat(settings().failoverLimits().stallTimeout()).hasSeconds(stallSeconds);
        assertThat(settings().crashRecoveryTimeout()).hasSeconds(recoverySeconds);
    }

    @Test
    void passwordFileOfAnImageIsWrittenBelowItsRoot(@TempDir Path outside) throws IOException {
        Path passwords = outside.resolve("pool_passwd");
        Files.writeString(pool, WATCHDOG + BACKEND + "pool_passwd = '" + passwords + "'\n");

        assertThat(execute("--edit-pgpool", "--manage-replication")).as("%s", err).isZero();

        assertThat(passwords).doesNotExist();
        assertThat(Path.of(root + passwords.toString())).content().startsWith("pgwatchdog:md5");
    }

    /// Whatever the modes were meanwhile, the packages name the file from before pgwatchdog.
    @Test
    void removalSaysHowToGoBack() throws Exception {
        Files.writeString(
                pool,
                WATCHDOG
                        + "backend_hostname0 = 'db'\nbackend_port0 = 5432\nhealth_check_period = 7\n");
        assertThat(removal()).isEmpty();
        for (String mode : List.of("relay", "managed", "relay")) {
            write(
                    "etc/pgwatchdog/pgwatchdog.conf",
                    "failover_command = '/mine'\nbridge_mode = " + mode);
            assertThat(execute("--edit-pgpool")).as("%s", err).isZero();

            assertThat(removal())
                    .as(mode)
                    .contains(
                            "will not promote a standby",
                            "cp -p " + pool + ".before-pgwatchdog " + pool + " ");
        }
    }

    /// Of 3.5 to 4.1, whose file is translated for the daemon, and in an unusual place. RPM has moved the environment file
    /// aside by then.
    @Test
    void removalNamesTheFileThatPgpoolReads() throws Exception {
        Path old = write("srv/pgpool.conf", "wd_hostname = ''\nwd_port = 9000\nport = 9998\n");
        write("proc/41/cmdline", "/usr/sbin/pgpool\0-f\0" + old + "\0");
        assertThat(execute("--edit-pgpool", "--nodes", "127.0.0.1,192.0.2.8"))
                .as("%s", err)
                .isZero();
        Path environment = own.resolveSibling("environment");
        assertThat(environment)
                .content()
                .isEqualTo(
                        "PGPOOL_CONF=/etc/pgwatchdog/pgpool.conf\nPGPOOL_OWN_CONF=/srv/pgpool.conf\n");
        Files.writeString(
                environment, Files.readString(environment).replace("=/", "=" + root + "/"));
        Files.move(environment, own.resolveSibling("environment.rpmsave"));

        assertThat(removal())
                .contains("cp -p " + old + ".before-pgwatchdog " + old + " ", "diff " + old)
                .contains("sed -i /^pgwatchdog:/d " + old.resolveSibling("pcp.conf"))
                .doesNotContain("etc/pgwatchdog/pgpool.conf");
    }

    /// What the scripts of both packages print after a removal.
    private String removal() throws Exception {
        String script =
                Files.readString(Path.of("..", "packaging", "common", "service.sh"))
                        .replace("/etc/pg", root + "/etc/pg");
        Process shell =
                new ProcessBuilder("sh", "-c", script + "\nsay_how_to_go_back")
                        .redirectErrorStream(true)
                        .start();
        String said = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(shell.waitFor()).as(said).isZero();
        return said;
    }

    @Test
    void linesOfTheOperatorStay() throws IOException {
        write("etc/pgwatchdog/pgwatchdog.conf", "failover_command = '/mine'\nwd_priority = 7");

        assertThat(execute()).isZero();

        assertThat(Files.readString(own))
                .startsWith("failover_command = '/mine'\nwd_priority = 7\n");
        assertThat(settings().bridge().commands().failover()).isEqualTo("/mine");
        assertThat(out.toString())
                .contains(own + ":1: failover_command = '/mine' is kept; setup would write");
    }

    @Test
    void singlePoolBecomesAClusterByNamesAndAddress() throws IOException {
        Files.writeString(pool, "port = 9998\nhostname0 = ''\n");
        assertThat(execute()).isEqualTo(2);
        assertThat(err.toString()).contains("give --nodes HOST,HOST,HOST and --vip ADDRESS");
        assertThat(own).doesNotExist();

        String[] cluster = {
            "--nodes",
            "192.0.2.8,127.0.0.1,192.0.2.9",
            "--vip",
            "192.0.2.10",
            "--authkey",
            "hunter3"
        };
        assertThat(execute(cluster)).as("%s", err).isZero();

        WatchdogSettings settings = settings();
        assertThat(settings.cluster().localId().value()).isEqualTo(1);
        assertThat(settings.cluster().localAddress().pgpoolPort()).isEqualTo(9998);
        assertThat(settings.cluster().delegateIp()).isEqualTo("192.0.2.10");
        assertThat(settings.vip().methods()).containsExactly(WatchdogSettings.VipMethod.ADDRESS);
        assertThat(Files.readString(own)).doesNotContain("hunter3");
        Map<String, String> before = contents();
        assertThat(execute(cluster)).isZero();
        assertThat(contents()).isEqualTo(before);
    }

    @Test
    void whatOnlyTheOperatorKnowsIsAskedForByName() throws IOException {
        Files.writeString(pool, WATCHDOG.replace("127.0.0.1", "192.0.2.6"));
        assertThat(execute()).isEqualTo(2);
        assertThat(err.toString())
                .contains("0 = 192.0.2.6, 1 = 192.0.2.7; give --node-id N, this node's number");

        assertThat(execute("--node-id", "2")).isEqualTo(2);
        assertThat(err.toString()).contains("there is no node 2");

        assertThat(execute("--node-id", "192.0.2.8")).isEqualTo(2);
        assertThat(err.toString()).contains("'192.0.2.8' matches no node", "1 = 192.0.2.7");

        assertThat(execute("--node-id", "1", "--nodes", "a,b")).isEqualTo(2);
        assertThat(err.toString())
                .contains(pool + " already lists the nodes: 192.0.2.6, 192.0.2.7");

        assertThat(execute("--node-id", "1", "--vip", "192.0.2.300")).isEqualTo(2);
        assertThat(err.toString()).contains("delegate_ip = '192.0.2.300': is not valid");
        assertThat(execute("--node-id", "1", "--authkey", " ")).isEqualTo(2);
        assertThat(err.toString()).contains("the key of --authkey is empty");
        assertThat(own).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"wd_priority = 1", "log_line_prefix = ''"})
    void oldNodeJoinsAsItIs(String tellTale) throws IOException {
        boolean isModern = tellTale.startsWith("wd_priority");
        Files.writeString(
                pool,
                """
                use_watchdog = on
                wd_hostname = 'b'
                wd_port = 9000
                other_pgpool_hostname0 = 'a'
                other_pgpool_port0 = 9999
                other_wd_port0 = 9000
                wd_heartbeat_port = 9694
                heartbeat_destination0 = 'a'
                heartbeat_destination_port0 = 9694
                master_slave_mode = on
                master_slave_sub_mode = 'stream'
                follow_master_command = '/follow.sh'
                """
                        + tellTale
                        + "\n");

        assertThat(execute("--edit-pgpool")).as("%s", err).isZero();

        Path read = isModern ? own.resolveSibling("pgpool.conf") : pool;
        SettingsResult result = WatchdogSettings.load(List.of(read, own), OptionalInt.empty());
        assertThat(result).isInstanceOf(SettingsResult.Loaded.class);
        WatchdogSettings settings = ((SettingsResult.Loaded) result).settings();
        assertThat(settings.cluster().localAddress().host()).isEqualTo("b");
        assertThat(settings.cluster().localId().value()).isEqualTo(isModern ? 1 : 0);
        assertThat(settings.peers().protocol())
                .isEqualTo(isModern ? WatchdogSettings.Protocol.V4 : WatchdogSettings.Protocol.V3);
        assertThat(settings.bridge().commands().followPrimary()).isEqualTo("/follow.sh");
        assertThat(Files.readString(pool))
                .contains("use_watchdog = off\n", "\nfollow_master_command = 'pgwatchdog notify")
                .doesNotContain("follow_primary_command");
        Map<String, String> before = contents();
        assertThat(execute("--edit-pgpool")).isZero();
        assertThat(contents()).isEqualTo(before);
    }

    @Test
    void oldSinglePoolBecomesACluster() throws IOException {
        Files.writeString(
                pool, "wd_hostname = ''\nwd_port = 9000\nport = 9998\nmaster_slave_mode = off\n");

        assertThat(execute("--nodes", "127.0.0.1,192.0.2.8")).as("%s", err).isZero();

        Path read = own.resolveSibling("pgpool.conf");
        SettingsResult result = WatchdogSettings.load(List.of(read, own), OptionalInt.empty());
        assertThat(result).isInstanceOf(SettingsResult.Loaded.class);
        assertThat(((SettingsResult.Loaded) result).settings().cluster().nodes())
                .extracting(NodeAddress::host)
                .containsExactly("127.0.0.1", "192.0.2.8");
    }

    @Test
    void poolElsewhereIsToldToTheService() throws IOException {
        Path other = write("opt/pgpool/etc/pgpool.conf", WATCHDOG);
        write("proc/43/cmdline", "/opt/pgpool/bin/pgpool\0-f" + other + "\0");
        write("proc/43/cgroup", "0::/\n");
        assertThat(execute()).isEqualTo(2);
        assertThat(err.toString())
                .contains("several instances of Pgpool-II are running")
                .contains("-f FILE");

        assertThat(execute("-f", other.toString())).as("%s", err).isZero();

        assertThat(Files.readString(own.resolveSibling("environment")))
                .isEqualTo("PGPOOL_CONF=/opt/pgpool/etc/pgpool.conf\n");
    }

    /// What the service reads, with the paths that its files have below the temporary root.
    private WatchdogSettings settings() throws IOException {
        String text = Files.readString(own).replace("file:/etc", "file:" + root + "/etc");
        Path read = Files.writeString(root.resolve("read.conf"), text);
        SettingsResult result = WatchdogSettings.load(List.of(pool, read), OptionalInt.empty());
        assertThat(result).isInstanceOf(SettingsResult.Loaded.class);
        assertThat(((SettingsResult.Loaded) result).settings().bridge().mode())
                .isEqualTo(BridgeSettings.Mode.RELAY);
        return ((SettingsResult.Loaded) result).settings();
    }

    private Path write(String name, String text) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text);
    }

    private Map<String, String> contents() throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.filter(Files::isRegularFile)
                    .collect(Collectors.toMap(Path::toString, SetupCommandTest::read));
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException failed) {
            throw new AssertionError(failed);
        }
    }

    private int execute(String... options) {
        List<String> arguments = new ArrayList<>(List.of("setup", "--root", root.toString()));
        arguments.addAll(List.of(options));
        return Commands.commandLineFor("setup")
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(arguments.toArray(String[]::new));
    }
}
