package org.pgwatchdog.tools.doctor.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.bridge.conf.SettingsResult;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.command.CommandOutcome;
import org.pgwatchdog.daemon.service.FenceDropIn;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.tools.doctor.check.Result;

class FencingCheckTest {
    @TempDir Path directory;

    @Test
    void aHostWithoutABackendHasNothingToFence() throws Exception {
        assertThat(look("192.0.2.1").result()).isEqualTo(Result.FAIL);
    }

    @Test
    void aDirectoryThatIsNotPostgresqlsIsNamed() throws Exception {
        CheckFinding found = look("127.0.0.1");

        assertThat(found.result()).isEqualTo(Result.FAIL);
        assertThat(found.text()).contains("backend 0: ", "no PG_VERSION");
        assertThat(found.remedy()).contains("backend_data_directory0");
    }

    @Test
    void oldVersionsCannotBeFenced() throws Exception {
        write("PG_VERSION", "11\n");

        assertThat(look("127.0.0.1").text()).contains("PostgreSQL 11 cannot be fenced");
    }

    @Test
    void aServerWhoseProcessesAreHiddenIsAFailure() throws Exception {
        write("PG_VERSION", "15\n");
        write("postmaster.pid", "1\n" + data() + "\n");

        CheckFinding found = look("127.0.0.1");

        assertThat(found.result()).isEqualTo(Result.FAIL);
        assertThat(found.remedy()).contains("container");
    }

    @Test
    void aServerThatAsksNobodyBeforeItStartsIsAWarning() throws Exception {
        write("PG_VERSION", "15\n");

        CheckFinding found = look("127.0.0.1");

        assertThat(found.result()).isEqualTo(Result.WARN);
        assertThat(found.text()).contains("does not consult pgwatchdog before a start");
    }

    @Test
    void aDropInThatSplitsThePathIsAFailure() throws Exception {
        write("PG_VERSION", "15\n");
        Path cluster = Files.createDirectories(directory.resolve("etc/postgresql/15/main"));
        Files.writeString(cluster.resolve("postgresql.conf"), "data_directory = '" + data() + "'");
        Path dropIn = directory.resolve(FenceDropIn.fileOf("postgresql@15-main.service"));
        Files.createDirectories(dropIn.getParent());
        Files.writeString(
                dropIn,
                "[Service]\nExecStartPre=/bin/sh -c '[ ! -e %1$s ] || exec /bin/sh %1$s start %2$s %3$s'\n"
                        .formatted(FenceDropIn.script(), "/var/lib/pgwatchdog", data()));

        CheckFinding found = look("127.0.0.1");

        assertThat(found.result()).isEqualTo(Result.FAIL);
        assertThat(found.text()).contains(dropIn + " does not prevent", "as two arguments");
        assertThat(found.remedy()).startsWith("pgwatchdog setup");
    }

    @Test
    void aDropInThatSystemdHasNotReadAgainIsAWarning() {
        String shown = "ExecStartPre={ argv[]=/bin/sh primary-fence.sh }\nNeedDaemonReload=";

        assertThat(FencingCheck.loaded("unit", new CommandOutcome.Exited(0, shown + "no"), true))
                .isEmpty();
        assertThat(FencingCheck.loaded("unit", new CommandOutcome.Exited(0, shown + "yes"), true))
                .map(CheckFinding::remedy)
                .contains("systemctl daemon-reload");
    }

    @Test
    void fencingByRootIsAWarning() throws Exception {
        assertThat(ServiceUserCheck.finding(settings("127.0.0.1"), true))
                .map(CheckFinding::result)
                .contains(Result.WARN);
        assertThat(ServiceUserCheck.finding(settings("127.0.0.1"), false)).isEmpty();
        assertThat(ServiceUserCheck.finding(settings("192.0.2.1"), true)).isEmpty();
    }

    private Path data() {
        return directory.resolve("the data");
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(data());
        Files.writeString(data().resolve(file), text);
    }

    private CheckFinding look(String backend) throws Exception {
        List<CheckFinding> findings = new FencingCheck(settings(backend), directory).look();
        assertThat(findings).hasSize(1);
        return findings.getFirst();
    }

    private WatchdogSettings settings(String backend) throws Exception {
        Path file =
                Files.writeString(
                        directory.resolve("pgpool.conf"),
                        """
                        hostname0 = '127.0.0.1'
                        wd_port0 = 9000
                        pgpool_port0 = 9999
                        wd_lifecheck_method = 'external'
                        backend_hostname0 = '%s'
                        backend_port0 = 5432
                        backend_data_directory0 = '%s'
                        primary_fencing = on
                        """
                                .formatted(backend, data()));
        return switch (WatchdogSettings.load(List.of(file), OptionalInt.of(0))) {
            case SettingsResult.Invalid(var problems) ->
                    throw new IllegalStateException(problems.toString());
            case SettingsResult.Loaded(var settings, _) -> settings;
        };
    }
}
