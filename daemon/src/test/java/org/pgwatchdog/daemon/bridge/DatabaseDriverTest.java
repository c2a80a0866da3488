package org.pgwatchdog.daemon.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pgwatchdog.bridge.conf.SettingsResult;
import org.pgwatchdog.bridge.conf.WatchdogSettings;

class DatabaseDriverTest {
    private static final String CLUSTER =
            """
            use_watchdog = on
            wd_authkey = 'the key of this test'
            hostname0 = '127.0.0.1'
            wd_port0 = 9000
            pgpool_port0 = 9999
            backend_clustering_mode = 'streaming_replication'
            backend_hostname0 = '127.0.0.1'
            backend_port0 = 5432
            manage_replication = on
            """;

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            value = {
                "auto_failback = off, false",
                "auto_failback = on, true",
                "manage_replication = off, true",
                "bridge_pcp_listen = '127.0.0.1:9899', false"
            })
    void replicationCheckIsPeriodicOnlyIfItsResultsAreAlwaysNeeded(
            String line, boolean needed, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("pgpool.conf"), CLUSTER + line + "\n");

        assertThat(WatchdogSettings.load(List.of(file), OptionalInt.of(0)))
                .isInstanceOfSatisfying(
                        SettingsResult.Loaded.class,
                        loaded ->
                                assertThat(DatabaseDriver.needsReplicationCheck(loaded.settings()))
                                        .isEqualTo(needed));
    }
}
