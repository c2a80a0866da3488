package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.itest.cluster.DaemonLauncher;
import org.pgwatchdog.itest.net.Command;
import org.pgwatchdog.itest.net.Safety;

/// Where pgpool itself writes to all databases, one that a single pool could not reach for a while has missed writes. No
/// pool takes it back before an operator has recovered it (`operator/replicated-by-pool.sh`).
@Tag("night")
@RequiresHosts
@RunsDatabases
class ReplicatedByPoolIT {
    private static final Duration LIMIT = Duration.ofMinutes(8);
    private static final Path SCRIPT =
            Path.of("src/test/resources/operator/replicated-by-pool.sh").toAbsolutePath();
    private static final List<String> APART =
            List.of("unshare", "--net", "--ipc", "--mount", "--pid", "--fork", "--kill-child");

    @ParameterizedTest
    @ValueSource(strings = {"native_replication", "snapshot_isolation"})
    void databaseThatHasMissedWritesStaysAway(String mode, @TempDir Path directory)
            throws IOException {
        Path checkout = DaemonLauncher.CHECKOUT;
        Path program = DaemonLauncher.program(checkout);
        List<String> words = new ArrayList<>(APART);
        words.addAll(
                List.of(
                        "--mount-proc",
                        "bash",
                        SCRIPT.toString(),
                        mode,
                        program.toString(),
                        directory.toString()));
        Command typed = Command.run(LIMIT, words);

        for (String database : List.of("db0", "db1")) {
            assertThat(directory.resolve(database + "/log"))
                    .content()
                    .as(Safety.NO_PANIC)
                    .doesNotContain("PANIC:");
        }
        assertThat(typed.exit()).as(typed.output() + typed.errors()).isZero();
    }
}
