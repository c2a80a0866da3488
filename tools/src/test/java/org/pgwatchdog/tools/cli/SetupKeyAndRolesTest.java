package org.pgwatchdog.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.pgwatchdog.daemon.failover.DerivedLogins;
import org.pgwatchdog.wire.auth.AuthMethod;

/// What `setup` does with the cluster's key, and with the roles and passwords that are derived from it.
@Tag("slow")
class SetupKeyAndRolesTest {
    private static final String KEY = "the key of all three hosts";
    private static final String OTHER_KEY = "a key with a typing error";
    private static final DerivedLogins LOGINS = new DerivedLogins(KEY, AuthMethod.HMAC_SHA256);
    private static final String CHECK_ENTRY =
            LOGINS.checkRole() + ":TEXT" + LOGINS.checkPassword() + "\n";
    private static final String BLOCKED_ENTRY = "pgwatchdog:" + DerivedLogins.BLOCKED + "\n";

    @TempDir Path root;

    private final StringWriter out = new StringWriter();
    private Path pool;
    private Path poolPasswd;
    private Path keyFile;
    private Path passwordFile;

    @BeforeEach
    void install() throws IOException {
        pool =
                write(
                        "etc/pgpool2/pgpool.conf",
                        "backend_clustering_mode = 'streaming_replication'\n");
        poolPasswd = write("etc/pgpool2/pool_passwd", "app:TEXTsecret\n");
        Files.setPosixFilePermissions(poolPasswd, PosixFilePermissions.fromString("rw-r-----"));
        keyFile = root.resolve("etc/pgwatchdog/authkey");
        passwordFile = root.resolve("etc/pgwatchdog/role_password");
        write("proc/41/cmdline", "/usr/sbin/pgpool\0-n\0-f\0" + pool + "\0");
        write("proc/41/cgroup", "0::/system.slice/pgpool2.service\n");
        write("var/lib/pgsql/data/postmaster.pid", "77\n/var/lib/pgsql/data\n1\n5432\n/tmp\n*\n");
    }

    @Test
    void newClusterKeepsThePrivilegedRoleAwayFromPgpool() throws IOException {
        newCluster("--authkey", KEY);

        assertThat(pool)
                .content()
                .contains("sr_check_user = '" + LOGINS.checkRole() + "'")
                .contains("health_check_user = '" + LOGINS.checkRole() + "'");
        assertThat(poolPasswd).hasContent("app:TEXTsecret\n" + CHECK_ENTRY + BLOCKED_ENTRY);
        assertThat(passwordFile).hasContent(LOGINS.password());
        assertThat(Files.getPosixFilePermissions(passwordFile))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(out.toString())
                .doesNotContain(KEY, LOGINS.password(), LOGINS.checkPassword(), "weak");
        assertThat(newCluster("--authkey", KEY)).doesNotContain("written:");
    }

    /// A host that is added to an existing cluster must derive the password that its other hosts have.
    @Test
    void passwordIsDerivedAsInEarlierReleases() {
        assertThat(new DerivedLogins("k", AuthMethod.HMAC_SHA256).password())
                .isEqualTo("6a46689cd6fdbf8805aac4ba1c426abe9c13826a2621abcb453727553d2e9182");
    }

    @Test
    void existingClusterChangesOnlyWhenToldAndInTwoRuns() throws IOException {
        String shared = "pgwatchdog:TEXT" + LOGINS.password() + "\n";
        Files.writeString(
                pool,
                Files.readString(pool)
                        + "sr_check_user = 'pgwatchdog'\nhealth_check_user = 'pgwatchdog'\n");
        newCluster("--authkey", KEY);
        assertThat(poolPasswd).hasContent("app:TEXTsecret\n" + shared);
        assertThat(passwordFile).doesNotExist();
        assertThat(setup(0, "--edit-pgpool", "--edit-postgresql")).doesNotContain("written:");

        assertThat(setup(0, "--update-roles")).contains("&& pgwatchdog setup --update-roles");

        assertThat(poolPasswd)
                .as("the running programs still need the password")
                .hasContent("app:TEXTsecret\n" + shared + CHECK_ENTRY);
        assertThat(passwordFile).hasContent(LOGINS.password());
        assertThat(pool).content().contains("sr_check_user = '" + LOGINS.checkRole() + "'");

        assertThat(setup(0, "--update-roles")).doesNotContain("&& pgwatchdog setup");

        assertThat(poolPasswd).hasContent("app:TEXTsecret\n" + BLOCKED_ENTRY + CHECK_ENTRY);
    }

    @Test
    void passwordOfTheOperatorStays() throws IOException {
        write("etc/pgpool2/pool_passwd", "pgwatchdog:TEXTmd5 of mine\n");

        newCluster("--authkey", KEY);
        assertThat(poolPasswd).content().startsWith("pgwatchdog:TEXTmd5 of mine\n");

        setup(0, "--update-roles");
        setup(0, "--update-roles");
        newCluster("--authkey", OTHER_KEY);
        assertThat(passwordFile).hasContent("TEXTmd5 of mine");
        assertThat(poolPasswd).content().startsWith(BLOCKED_ENTRY);
    }

    @Test
    void hostWithTheWrongKeyIsRepairedByTheSameCommand() throws IOException {
        newCluster("--authkey", OTHER_KEY);

        newCluster("--authkey", KEY);

        assertThat(keyFile).hasContent(KEY);
        assertThat(passwordFile).hasContent(LOGINS.password());
        assertThat(poolPasswd).content().contains(CHECK_ENTRY);
        assertThat(pool).content().contains("sr_check_user = '" + LOGINS.checkRole() + "'");
    }

    @Test
    void unfinishedChangeOfTheKeyIsNotDisturbed() throws IOException {
        newCluster("--authkey", KEY);
        Files.writeString(keyFile, KEY + "\nnew: " + OTHER_KEY + "\n");

        assertThat(newCluster("--authkey", KEY)).doesNotContain("written:");
        assertThat(newCluster("--authkey", OTHER_KEY)).doesNotContain("written:");
    }

    @Test
    void generatedKeyIsPrintedAndKept() throws IOException {
        assertThat(newCluster("--generate-authkey", "--dry-run")).doesNotContain("was generated");

        String printed = newCluster("--generate-authkey");

        String key = Files.readString(keyFile).strip();
        assertThat(key).matches("[a-z2-9]{32}");
        assertThat(printed)
                .contains("A key was generated", "\n  " + key + "\n")
                .doesNotContain("weak");
        assertThat(newCluster("--generate-authkey")).contains("keeps its key", key);
        assertThat(keyFile).hasContent(key);
    }

    @Test
    void weakKeyWorksWithAWarning() {
        assertThat(newCluster("--authkey", "k")).contains("warning: the key is weak");
        assertThat(setup(0)).contains("fewer than 20 characters");
        assertThat(newCluster("--authkey", "ab".repeat(20))).contains("8 different characters");
    }

    @Test
    @ResourceLock("System.in")
    void keyIsReadFromAPipeWhichMustNotBeEmpty() {
        InputStream before = System.in;
        try {
            System.setIn(new ByteArrayInputStream((KEY + "\n").getBytes(StandardCharsets.UTF_8)));
            assertThat(newCluster("--authkey")).startsWith("Key of the cluster:");
            assertThat(keyFile).hasContent(KEY);

            System.setIn(new ByteArrayInputStream(new byte[] {'\n'}));
            assertThat(setup(2, "--authkey")).contains("the key of --authkey is empty");
            assertThat(setup(2, "--authkey", "")).contains("the key of --authkey is empty");
        } finally {
            System.setIn(before);
        }
    }

    private String newCluster(String... more) {
        List<String> options =
                new ArrayList<>(
                        List.of(
                                "--edit-pgpool",
                                "--edit-postgresql",
                                "--nodes=127.0.0.1,192.0.2.8,192.0.2.9",
                                "--primary=192.0.2.8"));
        options.addAll(List.of(more));
        return setup(0, options.toArray(String[]::new));
    }

    /// @return what it has printed
    private String setup(int exitCode, String... options) {
        List<String> arguments = new ArrayList<>(List.of("setup", "--root", root.toString()));
        arguments.addAll(List.of(options));
        out.getBuffer().setLength(0);
        PrintWriter printer = new PrintWriter(out, true);
        int exit =
                Commands.commandLineFor("setup")
                        .setOut(printer)
                        .setErr(printer)
                        .execute(arguments.toArray(String[]::new));
        assertThat(exit).as("%s", out).isEqualTo(exitCode);
        return out.toString();
    }

    private Path write(String name, String text) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text);
    }
}
