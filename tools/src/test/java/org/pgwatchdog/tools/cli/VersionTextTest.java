package org.pgwatchdog.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.daemon.status.Version;

final class VersionTextTest {
    @Test
    void packageAddsItsVersionAsSecondLine(@TempDir Path home) throws IOException {
        Files.writeString(home.resolve("pgwatchdog.version"), "1.2.3~20260131235959\n");

        assertThat(VersionText.lines(home.resolve("runtime")))
                .containsExactly(
                        "pgwatchdog " + Version.text(), "package version 1.2.3~20260131235959");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--version", "status --version", "route check -V"})
    void everyCommandPrintsTheVersion(String arguments) {
        var out = new StringWriter();

        int exitCode =
                Commands.commandLine().setOut(new PrintWriter(out)).execute(arguments.split(" "));

        assertThat(exitCode).isZero();
        assertThat(out.toString()).isEqualTo("pgwatchdog " + Version.text() + "\n");
    }

    @Test
    void programWithoutPackagePrintsOneLine(@TempDir Path home) {
        assertThat(VersionText.lines(home.resolve("runtime")))
                .containsExactly("pgwatchdog " + Version.text());
    }
}
