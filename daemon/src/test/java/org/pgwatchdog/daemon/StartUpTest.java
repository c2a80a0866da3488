package org.pgwatchdog.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.session.testing.FreePorts;

/// What the daemon must not do before it is ready, because a host that comes back is missed that long.
@Tag("slow")
final class StartUpTest {
    @TempDir Path directory;

    @Test
    void theDaemonIsReadyWithoutSlowLibraryClasses() throws Exception {
        Path log = directory.resolve("classes.log");
        List<String> words = new ArrayList<>();
        words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        words.addAll(List.of("--enable-native-access=ALL-UNNAMED", "-XX:+UseSerialGC", "-Xmx96m"));
        words.addAll(List.of("-XX:TieredStopAtLevel=1", "-Xlog:class+init=info:file=" + log));
        words.addAll(List.of("-cp", System.getProperty("java.class.path")));
        words.addAll(List.of("org.pgwatchdog.daemon.Main", "run", "--node-id", "0"));
        words.addAll(List.of("-f", configuration().toString()));
        Path errors = directory.resolve("log");
        Process daemon = new ProcessBuilder(words).redirectError(errors.toFile()).start();
        try (BufferedReader output = daemon.inputReader()) {
            assertThat(output.readLine()).as(Files.readString(errors)).isEqualTo("ready");
            // Duration.multipliedBy, DecimalFormat and others compute with it; its first use takes
            // 50 ms.
            assertThat(Files.readString(log))
                    .contains("org/pgwatchdog/daemon/Main")
                    .doesNotContain("java/math/BigDecimal'");
        } finally {
            daemon.destroyForcibly().waitFor();
        }
        // The logging library has nothing to complain of.
        assertThat(Files.readString(errors)).doesNotContain("SLF4J");
    }

    private Path configuration() throws Exception {
        List<String> lines = new ArrayList<>();
        IntStream.range(0, 3)
                .forEach(node -> {
                    lines.add("hostname" + node + " = '127.0.0.1'");
                    lines.add("wd_port" + node + " = " + FreePorts.next());
                    lines.add("pgpool_port" + node + " = " + FreePorts.next());
                    lines.add("heartbeat_hostname" + node + " = '127.0.0.1'");
                    lines.add("heartbeat_port" + node + " = " + FreePorts.next());
                });
        lines.add("wd_ipc_socket_dir = '" + directory + "'");
        lines.add("http_listen = '127.0.0.1:" + FreePorts.next() + "'");
        lines.add("local_pgpool = off");
        lines.add("vip_method = 'command'");
        lines.add("delegate_ip = '127.0.0.100'");
        lines.add("if_up_cmd = '/bin/true $_IP_$'");
        lines.add("if_down_cmd = '/bin/true $_IP_$'");
        lines.add("backend_hostname0 = '127.0.0.1'");
        lines.add("backend_port0 = 5432");
        return Files.write(directory.resolve("pgwatchdog.conf"), lines);
    }
}
