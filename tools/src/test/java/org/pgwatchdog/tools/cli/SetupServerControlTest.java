package org.pgwatchdog.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `setup` on a host whose PostgreSQL server is not where its package has put it, or is managed by another program.
@Tag("slow")
class SetupServerControlTest {
    private static final String PRIMARY = "--primary=127.0.0.1";

    @TempDir Path root;

    @BeforeEach
    void installPgpool() throws IOException {
        write("etc/pgpool2/pgpool.conf", "backend_clustering_mode = 'streaming_replication'\n");
    }

    @ParameterizedTest
    @CsvSource({
        "/usr/bin/python3 /usr/bin/patroni /etc/patroni.yml, Patroni",
        "/opt/venv/bin/python3.12 -u -m patroni, Patroni",
        "/usr/bin/repmgrd -f /etc/repmgr.conf, repmgr",
        "/usr/bin/pg_autoctl run, pg_auto_failover"
    })
    void anotherManagerIsRefused(String command, String product) throws IOException {
        write("proc/50/cmdline", command.replace(' ', '\0'));

        for (String option : List.of(PRIMARY, "--join", "--manage-replication")) {
            assertThat(setup(2, option))
                    .contains(product + " is running on this host (process 50)");
        }
        assertThat(root.resolve("etc/pgwatchdog")).doesNotExist();
    }

    @Test
    void patroniMayStayIfPgwatchdogManagesOnlyPgpool() throws IOException {
        write("proc/50/cmdline", "patroni\0");

        assertThat(setup(0, "--dry-run")).doesNotContain("Patroni");
    }

    @Test
    void aMemberOfAClusterIsOnlyWarned() throws IOException {
        server("var/lib/pgsql/data", "postgresql");
        write("proc/50/cmdline", "journalctl\0-u\0patroni\0");
        write("proc/51/cmdline", "patroni\0");
        write("proc/51/status", "NSpid:\t51\t1\n");
        assertThat(setup(0, PRIMARY)).as("a container's Patroni").doesNotContain("Patroni");

        write("proc/51/status", "NSpid:\t51\n");
        write("etc/systemd/system/multi-user.target.wants/patroni.service", "");

        assertThat(setup(0, PRIMARY))
                .contains("warning: Patroni is running", "warning: Patroni starts at boot");
    }

    @Test
    void aServerInAnotherDirectoryNeedsItsOwnUnit() throws IOException {
        assertThat(setup(2, PRIMARY)).contains("PostgreSQL is not running");
        server("srv/data", "patroni");
        assertThat(setup(2, PRIMARY))
                .contains("is running in /srv/data, but not in a systemd unit");

        write("proc/77/cgroup", "0::/system.slice/postgresql-17.service\n");

        assertThat(setup(0, PRIMARY)).contains("backend_data_directory0 = '/srv/data'");
    }

    @Test
    void aServerInTheUsualDirectoryCanBeOutsideItsUnit() throws IOException {
        server("var/lib/pgsql/data", "patroni");

        assertThat(setup(0, PRIMARY))
                .contains("warning: PostgreSQL is running in /var/lib/pgsql/data, but not");
    }

    private void server(String data, String unit) throws IOException {
        write(data + "/postmaster.pid", "77\n/" + data + "\n1\n5432\n/tmp\n*\n");
        write("proc/77/cmdline", "/usr/bin/postgres\0");
        write("proc/77/cgroup", "0::/system.slice/" + unit + ".service\n");
        Files.createSymbolicLink(root.resolve("proc/77/cwd"), Path.of("/", data));
    }

    private void write(String name, String text) throws IOException {
        Files.createDirectories(root.resolve(name).getParent());
        Files.writeString(root.resolve(name), text);
    }

    private String setup(int exitCode, String... options) {
        Stream<String> common =
                Stream.of(
                        "setup",
                        "--root=" + root,
                        "--edit-pgpool",
                        "--authkey=a key",
                        "--nodes=127.0.0.1,192.0.2.8,192.0.2.9");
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
}
