package org.pgwatchdog.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.command.time.Task;
import org.slf4j.Logger;

/// Capabilities belong to a thread, so a worker that was started before [Account#become] has none afterwards.
final class KeptCapabilitiesTest {
    @Test
    void workHasTheCapabilitiesOfTheThreadThatLeftRoot() throws URISyntaxException {
        assumeTrue(Account.isProcessRoot(), "only root can become another user");
        List<String> classPath = new ArrayList<>();
        for (Class<?> type : List.of(Program.class, Account.class, Logger.class)) {
            classPath.add(
                    Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI())
                            .toString());
        }
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        List<String> arguments =
                List.of(
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        String.join(":", classPath),
                        Program.class.getName());

        CommandOutcome outcome =
                new CommandRunner()
                        .runQuietly(
                                new CommandLine("java", java, arguments, Map.of()),
                                Duration.ofMinutes(2));

        assertThat(outcome.printed()).containsPattern("caller (CapEff:\\s+\\w+), worker \\1");
    }

    static final class Program {
        static void main() throws IOException, InterruptedException {
            String _ = ofWorker();
            // The worker must be idle, or the pool would start another one anyway.
            Thread.sleep(300);
            Account.named("nobody").orElseThrow().become();
            System.out.println("caller " + capabilities() + ", worker " + ofWorker());
        }

        private static String ofWorker() {
            return Task.start("test", Program::capabilities)
                    .await(Duration.ofMinutes(1))
                    .orElseThrow();
        }

        private static String capabilities() {
            try {
                return Files.readAllLines(Path.of("/proc/thread-self/status")).stream()
                        .filter(line -> line.startsWith("CapEff"))
                        .findFirst()
                        .orElseThrow();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
