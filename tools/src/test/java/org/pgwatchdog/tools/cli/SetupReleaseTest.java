package org.pgwatchdog.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `setup` takes the release and the hash method from the program of Pgpool-II, because parameter names can mislead.
@Tag("slow")
class SetupReleaseTest {
    private static final String NODE =
            """
            use_watchdog = on
            wd_authkey = 'the key of the cluster'
            wd_hostname = 'b'
            wd_port = 9000
            other_pgpool_hostname0 = 'a'
            other_pgpool_port0 = 9999
            other_wd_port0 = 9000
            heartbeat_destination0 = 'a'
            heartbeat_destination_port0 = 9694
            """;

    private static final String OLD_PROTOCOL = "\nwatchdog_protocol = ";
    private static final String OF_3_4 = "tataraboshi";
    private static final String OF_3_7 = "amefuriboshi";

    @TempDir Path root;

    private final StringWriter out = new StringWriter();

    @ParameterizedTest
    @CsvSource({
        "tataraboshi, sr_check_database = 'postgres', true",
        "tokakiboshi, wd_priority = 1, true",
        "amefuriboshi, log_line_prefix = '', false",
        // The program has been upgraded ahead of its configuration.
        "tamahomeboshi, log_line_prefix = '', true"
    })
    void programDecidesTheProtocol(String name, String line, boolean isOld) throws IOException {
        write("etc/pgpool2/pgpool.conf", NODE + line + "\n");
        install(name, "HMAC_Init_ex");

        assertThat(setup().contains(OLD_PROTOCOL)).isEqualTo(isOld);
        assertThat(Files.exists(root.resolve("etc/pgwatchdog/pgpool.conf"))).isEqualTo(!isOld);
        assertThat(setup()).doesNotContain("wd_auth_method");
    }

    @Test
    void withoutAProgramAParameterThat35RemovedOutweighsToleratedOnes() throws IOException {
        write(
                "etc/pgpool2/pgpool.conf",
                NODE + "sr_check_database = 'postgres'\nifconfig_path = '/sbin'\n");

        assertThat(setup()).contains(OLD_PROTOCOL);
    }

    @Test
    void buildWithoutOpenSslUsesMd5() throws IOException {
        write("etc/pgpool2/pgpool.conf", NODE);
        install(OF_3_7, "pool_md5_encrypt");

        assertThat(setup()).containsPattern("wd_auth_method = '?md5");
    }

    @Test
    void nodeOfTheOldProtocolKeepsItAfterAnUpgradeOfItsPgpool() throws IOException {
        write("etc/pgpool2/pgpool.conf", NODE);
        install(OF_3_4, "HMAC_Init_ex");
        String before = setup();

        install(OF_3_7, "HMAC_Init_ex");

        assertThat(setup()).isEqualTo(before).contains(OLD_PROTOCOL);
        assertThat(root.resolve("etc/pgwatchdog/pgpool.conf")).doesNotExist();
    }

    @Test
    void earlierWrongGuessIsNamedAndCanBeCorrected() throws IOException {
        write("etc/pgpool2/pgpool.conf", NODE + "sr_check_database = 'postgres'\n");
        setup();
        install(OF_3_4, "HMAC_Init_ex");

        assertThat(setup()).doesNotContain(OLD_PROTOCOL);
        assertThat(out.toString()).contains("is of release 3.4", "run setup again");

        Files.delete(root.resolve("etc/pgwatchdog/pgpool.conf"));
        assertThat(setup()).contains(OLD_PROTOCOL);
    }

    private void install(String name, String symbol) throws IOException {
        write("usr/sbin/pgpool", "\0" + symbol + "\0%s version %s (%s)\0" + name + "\0");
    }

    private void write(String name, String text) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    /// Runs `setup`, and returns pgwatchdog's own file.
    private String setup() throws IOException {
        // The daemon runs as Pgpool-II does; here that is the user who runs this test.
        write("proc/41/cmdline", "/usr/sbin/pgpool\0-n\0");
        write("proc/41/cgroup", "0::/system.slice/pgpool2.service\n");
        int exit =
                Commands.commandLineFor("setup")
                        .setOut(new PrintWriter(out, true))
                        .setErr(new PrintWriter(out, true))
                        .execute("setup", "--root", root.toString(), "--edit-pgpool");
        assertThat(exit).as("%s", out).isZero();
        return Files.readString(root.resolve("etc/pgwatchdog/pgwatchdog.conf"));
    }
}
