package org.pgwatchdog.bridge.conf;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FailoverLimitSettingsTest {
    private static final String ON =
            """
            manage_replication = on
            wd_authkey = 'key'
            backend_hostname0 = 'server1'
            backend_port0 = 5432
            """;

    @TempDir Path directory;

    @Test
    void failoverPriorityIsOneUnlessItIsWritten() throws IOException {
        assertThat(ConfFiles.loaded(directory, ON).failoverPriority(0)).isOne();
        assertThat(
                        ConfFiles.loaded(directory, ON + "backend_failover_priority0 = 0\n")
                                .failoverPriority(0))
                .isZero();
    }

    @Test
    void thereAreNoLimitsByDefault() throws IOException {
        assertThat(ConfFiles.loaded(directory, ON).failoverLimits())
                .isEqualTo(new FailoverLimitSettings(-1, Duration.ZERO));
    }

    @ParameterizedTest
    @CsvSource({"1MB, 1048576, 30, 30", "0, 0, 10, 10", "-1, -1, 2min, 120", "512, 512, 0, 0"})
    void valuesAreReadWithTheirUnits(String loss, long bytes, String timeout, long seconds)
            throws IOException {
        String lines =
                "replication_max_loss = "
                        + loss
                        + "\nreplication_stall_timeout = "
                        + timeout
                        + "\n";

        assertThat(ConfFiles.loaded(directory, ON + lines).failoverLimits())
                .isEqualTo(new FailoverLimitSettings(bytes, Duration.ofSeconds(seconds)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "9", "500ms", "9999ms"})
    void aShortStallTimeoutIsRefused(String timeout) throws IOException {
        assertThat(
                        ConfFiles.problems(
                                directory, ON + "replication_stall_timeout = " + timeout + "\n"))
                .singleElement()
                .asString()
                .contains("replication_stall_timeout", "at least 10 seconds, or 0");
    }

    @Test
    void limitsWithoutManagedReplicationCauseWarnings() throws IOException {
        String limits = "replication_max_loss = 0\nreplication_stall_timeout = 30\n";

        assertThat(ignored(limits)).hasSize(2);
        assertThat(ignored("replication_crash_recovery_timeout = 2\n")).hasSize(1);
        assertThat(ignored(ON + limits)).isEmpty();
        assertThat(ignored("replication_max_loss = -1\nreplication_stall_timeout = 0\n")).isEmpty();
    }

    @Test
    void synchronousReplicationIsOffByDefaultAndNeedsManagedReplication() throws IOException {
        String strict = "replication_synchronous = Strict\n";

        assertThat(ConfFiles.loaded(directory, ON).synchronous()).isEqualTo(SynchronousSetting.OFF);
        assertThat(ConfFiles.loaded(directory, ON + strict).synchronous())
                .isEqualTo(SynchronousSetting.STRICT);
        assertThat(ignored(strict)).hasSize(1);
        assertThat(ConfFiles.problems(directory, ON + "replication_synchronous = quorum\n"))
                .singleElement()
                .asString()
                .contains("'off', 'on', 'strict'");
    }

    @Test
    void storedMembersWithoutSynchronousReplicationCauseAWarning() throws IOException {
        String stored = ON + "watchdog_stored_members = on\n";

        assertThat(warnings(stored, "force its quorum")).hasSize(1);
        assertThat(warnings(stored + "replication_synchronous = on\n", "force its quorum"))
                .isEmpty();
    }

    private List<String> ignored(String lines) throws IOException {
        return warnings(lines, "because manage_replication is off");
    }

    private List<String> warnings(String lines, String words) throws IOException {
        var loaded =
                (SettingsResult.Loaded) ConfFiles.load(directory, ConfFiles.THREE_NODES + lines);
        return ConfFiles.shown(directory, loaded.warnings()).stream()
                .filter(warning -> warning.contains(words))
                .toList();
    }
}
