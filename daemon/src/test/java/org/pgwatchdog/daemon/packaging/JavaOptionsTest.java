package org.pgwatchdog.daemon.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The packaged `bin/pgwatchdog`, with a program in the place of Java that prints its arguments.
final class JavaOptionsTest {
    private static final String OWN =
            "-Xms16m -Xmx64m -XX:+UseSerialGC -XX:-UsePerfData -Dio.netty.noUnsafe=false";

    @TempDir private Path home;

    @BeforeEach
    void unpack() throws IOException {
        String launcher = Files.readString(Path.of("..", "packaging", "launcher"));
        program("bin/pgwatchdog", launcher.replace("@DAEMON_FLAGS@", OWN));
        program("runtime/bin/java", "#!/bin/sh\nprintf '%s\\n' \"$@\"\n");
    }

    @Test
    void flagsOfTheOperatorTakeThePlaceOfOurs() throws Exception {
        assertThat(flags("")).contains(OWN.split(" "));
        assertThat(flags("-Xmx128m"))
                .contains("-Xms16m", "-XX:+UseSerialGC", "-XX:-UsePerfData")
                .noneMatch(flag -> flag.startsWith("-Xmx"));
        assertThat(flags("-XX:+UsePerfData -Dio.netty.noUnsafe=true"))
                .contains("-Xmx64m")
                .doesNotContain("-XX:-UsePerfData", "-Dio.netty.noUnsafe=false");
        assertThat(flags("-XX:+UseParallelGC")).doesNotContain("-XX:+UseSerialGC");
    }

    /// Java complains about a cache that does not fit on its standard output, where `status --json` has its document.
    @Test
    void commandsUseTheCacheOfClassesWithoutAWordAboutIt() throws Exception {
        assertThat(flags("status", ""))
                .anyMatch(flag -> flag.startsWith("-XX:AOTCache="))
                .contains("-Xlog:aot=off,cds=off");
    }

    @Test
    void onlyTheClientsOfTheDaemonUseTheCacheOfTheCommands() throws Exception {
        assertThat(flags("status", "")).anyMatch(flag -> flag.endsWith("/lib/commands.aot"));
        assertThat(flags("doctor", "")).anyMatch(flag -> flag.endsWith("/lib/pgwatchdog.aot"));
        assertThat(flags("run", "")).anyMatch(flag -> flag.endsWith("/lib/pgwatchdog.aot"));
    }

    private List<String> flags(String options) throws Exception {
        return flags("run", options);
    }

    /// What the launcher gives to Java, which reads the operator's flags itself.
    private List<String> flags(String command, String options) throws Exception {
        var builder = new ProcessBuilder(home.resolve("bin/pgwatchdog").toString(), command);
        builder.environment().put("JDK_JAVA_OPTIONS", options);
        Process process = builder.redirectErrorStream(true).start();
        String printed =
                new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(printed).isZero();
        assertThat(printed).contains("\n" + command + "\n");
        return printed.lines().toList();
    }

    private void program(String name, String text) throws IOException {
        Path file = home.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }
}
