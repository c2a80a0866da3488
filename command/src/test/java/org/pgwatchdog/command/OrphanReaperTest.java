package org.pgwatchdog.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A process that a command has left behind, in a PID namespace whose process 1 is Java, as in a container.
@Tag("slow")
final class OrphanReaperTest {
    private static final List<String> CONTAINER =
            List.of("unshare", "--pid", "--fork", "--mount-proc", "--kill-child");

    /// What process 1 runs: a command whose child outlives it for half a second.
    static final class First {
        public static void main(String[] none) throws Exception {
            OrphanReaper.startIfFirst();
            int code = new ProcessBuilder("sh", "-c", "sleep 0.5 & exit 3").start().waitFor();
            int most = 0;
            long end = System.nanoTime() + OrphanReaper.PERIOD.toNanos() * 4;
            int left = 1;
            while (System.nanoTime() < end && (most == 0 || left > 0)) {
                Thread.sleep(100);
                left = ProcessTree.zombiesOf(1).size();
                most = Math.max(most, left);
            }
            System.out.println("exit " + code + ", most " + most + ", left " + left);
        }
    }

    @Test
    void nothingStaysOfWhatACommandLeavesBehind() throws Exception {
        List<String> probe = new ArrayList<>(CONTAINER);
        probe.add("true");
        assumeTrue(
                new ProcessBuilder(probe).start().waitFor() == 0,
                "only root can make a PID namespace");
        List<String> words = new ArrayList<>(CONTAINER);
        words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        words.addAll(List.of("--enable-native-access=ALL-UNNAMED", "-cp"));
        words.add(classPath());
        words.add(First.class.getName());
        Process container = new ProcessBuilder(words).redirectErrorStream(true).start();
        String said = new String(container.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(said).isEqualTo("exit 3, most 1, left 0\n");
    }

    private static String classPath() {
        return String.join(
                java.io.File.pathSeparator,
                System.getProperty("java.class.path"),
                System.getProperty("jdk.module.path", ""),
                location(OrphanReaper.class),
                location(OrphanReaperTest.class));
    }

    private static String location(Class<?> type) {
        return Path.of(
                        URI.create(
                                type.getProtectionDomain()
                                        .getCodeSource()
                                        .getLocation()
                                        .toString()))
                .toString();
    }
}
