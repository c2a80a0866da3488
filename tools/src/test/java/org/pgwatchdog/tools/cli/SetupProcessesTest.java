package org.pgwatchdog.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pgwatchdog.command.Account;

/// What `setup` believes of a process that is named pgpool. Any user can start one.
@Tag("slow")
class SetupProcessesTest {
    private static final String CONFIGURATION =
            """
            hostname0 = '127.0.0.1'
            wd_port0 = 9000
            pgpool_port0 = 9999
            heartbeat_hostname0 = '127.0.0.1'
            hostname1 = '192.0.2.7'
            wd_port1 = 9000
            pgpool_port1 = 9999
            heartbeat_hostname1 = '192.0.2.7'
            """;

    @TempDir Path root;

    private final StringWriter printed = new StringWriter();

    @BeforeEach
    void startPgpool() throws IOException {
        write("etc/pgpool2/pgpool.conf", CONFIGURATION);
        write("proc/41/cmdline", "pgpool\0-n\0");
        write("proc/41/cgroup", "0::/\n");
    }

    @ParameterizedTest
    @CsvSource({
        "0::/system.slice/pgpool2.service, true",
        "0::/user.slice/user-1.slice/user@1.service/app.slice/pgpool2.service, false",
        "0::/system.slice/cron.service, false"
    })
    void anotherUserCountsOnlyInAUnitOfTheSystem(String group, boolean counts) throws IOException {
        assumeTrue(Account.isProcessRoot(), "only root can give directories away");
        write("proc/41/cgroup", group + "\n");
        int uid = Account.named("nobody").orElseThrow().uid();
        Files.setAttribute(root.resolve("proc/41"), "unix:uid", uid);

        assertThat(setup("--dry-run")).as("%s", printed).isZero();

        assertThat(printed.toString().contains("runs as nobody")).isEqualTo(counts);
        assertThat(printed.toString().contains("PGWATCHDOG_USER=nobody")).isEqualTo(!counts);
    }

    @ParameterizedTest
    @CsvSource({
        "/image/bin/pgpool (deleted), 0, runs as root",
        "/image/bin/passwd, 0, not running",
        "/image/bin/pgpool, 101, not running"
    })
    void aSetUserIdProgramIsNotAPgpoolOfRoot(String program, int realUid, String expected)
            throws IOException {
        assumeTrue(Account.isProcessRoot(), "the process must be root's");
        Files.createSymbolicLink(root.resolve("proc/41/exe"), Path.of(program));
        write("proc/41/status", "Name:\tpgpool\nUid:\t" + realUid + "\t0\t0\t0\n");

        assertThat(setup("--dry-run")).as("%s", printed).isZero();

        assertThat(printed.toString()).contains("pgpool.conf, " + expected);
    }

    @Test
    void anUnrelatedFileIsEditedOnlyIfTheOperatorNamesIt() throws IOException {
        Path other = write("etc/other.conf", CONFIGURATION);
        write("proc/41/cmdline", "pgpool\0-f\0" + other + "\0");

        assertThat(setup("--edit-pgpool")).isEqualTo(2);

        assertThat(printed.toString()).contains("confirm it with -f FILE");
        assertThat(other).hasContent(CONFIGURATION);
        assertThat(setup("--edit-pgpool", "-f", other.toString())).as("%s", printed).isZero();
    }

    @Test
    void thePathStaysTextForTheShellThatReadsTheEnvironmentFile() throws Exception {
        String path = "/opt/it's $(echo a) b\\/pgpool.conf";
        write("proc/41/cmdline", "pgpool\0-f\0" + write(path.substring(1), CONFIGURATION) + "\0");

        assertThat(setup()).as("%s", printed).isZero();

        String file = root.resolve("etc/pgwatchdog/environment").toString();
        Process shell =
                new ProcessBuilder("sh", "-c", ". \"$0\"; printf %s \"$PGPOOL_CONF\"", file)
                        .start();
        assertThat(shell.getInputStream()).hasContent(path);
    }

    private Path write(String name, String text) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text);
    }

    private int setup(String... options) {
        PrintWriter writer = new PrintWriter(printed, true);
        return Commands.commandLineFor("setup")
                .setOut(writer)
                .setErr(writer)
                .execute(
                        Stream.concat(
                                        Stream.of("setup", "--root", root.toString()),
                                        Stream.of(options))
                                .toArray(String[]::new));
    }
}
